extends Camera3D
## The player's eyes and hands. The mouse turns the view at once; its position is the predicted one. A spectator
## or a dead player looks through the eyes of whom they follow. For a team or the overview, the camera flies freely.

const Types := preload("res://mygame.gd")

const FLY_SPEED := 12.0 # m/s

## Radians per pixel.
@export var sensitivity := 0.0022

var weapon := Types.Constants.RIFLE
## Whose eyes these are, or null.
var soldier: Types.SoldierState
## Whether the player controls that soldier.
var is_playing := false

var _is_flying := false
var _life := [] # the match and the tick of the last spawn
var _moment := 0 # of the picture that the player aims in

@onready var _game: OvertimeMatch = %Match
@onready var _state := Types.State.of(_game)
@onready var _menu: Control = %Menu
@onready var _gun: Node3D = $Gun
@onready var _soldiers: OvertimeSpawner = %Soldiers
@onready var _home := transform # above the level


func _ready() -> void:
	_game.controls = _read_input


func _process(delta: float) -> void:
	_follow_viewpoint(delta)
	var me := soldier if is_playing else null
	_moment = wrapi(roundi(_game.predicted_tick * Types.Constants.MOMENT_STEPS), -32768, 32768)
	_gun.visible = soldier != null
	if soldier:
		position = soldier.position + Vector3.UP * Types.Constants.EYE_HEIGHT
	if me and me.born != null and _life != [_game.welcome.match_id, me.born]:
		var facing: float = me.facing
		rotation = Vector3(0, facing, 0)
		_life = [_game.welcome.match_id, me.born]
	var follow := 1 - exp(-16 * delta)
	fov = lerpf(fov, 35 if me and Input.is_action_pressed(&"zoom") else 75, follow)
	_gun.position = _gun.position.lerp(Vector3.ZERO, follow)
	_gun.scale.z = lerpf(_gun.scale.z, 1.4 if weapon == Types.Constants.RAILGUN else 1.0, follow)


func _unhandled_input(event: InputEvent) -> void:
	var motion := event as InputEventMouseMotion
	if _menu.visible or (motion and _is_spectator() and not motion.button_mask):
		return
	if motion:
		var turn := motion.screen_relative * sensitivity * fov / 75
		rotation.y = wrapf(rotation.y - turn.x, -PI, PI)
		rotation.x = clampf(rotation.x - turn.y, -Types.Constants.MAX_PITCH, Types.Constants.MAX_PITCH)
	elif event.is_action_pressed(&"rifle"):
		weapon = Types.Constants.RIFLE
	elif event.is_action_pressed(&"railgun"):
		weapon = Types.Constants.RAILGUN


## Whether a player is this one, or the one who is followed.
func is_of(player: int) -> bool:
	return player != 0 and player in [_game.player, _game.viewpoint.player]


## Kicks the gun back, and returns where its muzzle is.
func recoil() -> Vector3:
	_gun.position.z = 0.04
	return _gun.to_global(Vector3(0.13, -0.11, -0.5))


func _is_spectator() -> bool:
	return _game.welcome != null and _game.welcome.is_spectator


func _follow_viewpoint(delta: float) -> void:
	soldier = _state.me
	is_playing = soldier != null and not _is_spectator()
	for other: Types.SoldierState in _state.soldiers:
		if soldier == null and other.number == _game.viewpoint.player:
			soldier = other
		_soldiers.node_of(other).set(&"visible", other != soldier)
	if soldier and not is_playing:
		rotation = Vector3(soldier.pitch, soldier.yaw, 0)
	var was_flying := _is_flying
	_is_flying = _is_spectator() and _game.viewpoint.player == 0 and not (_game.replay and _game.player)
	if _is_flying and not was_flying:
		transform = _home
	if _is_flying and not _menu.visible:
		var move := Input.get_vector(&"left", &"right", &"forward", &"back")
		position += basis * Vector3(move.x, 0, move.y) * FLY_SPEED * delta


func _read_input() -> OvertimeControls:
	var input := Types.PlayerInput.new()
	input.yaw = rotation.y
	input.pitch = rotation.x
	if not _menu.visible:
		input.move = Input.get_vector(&"left", &"right", &"forward", &"back")
		input.weapon = weapon
		input.jump = _is_down(&"jump")
		input.fire = _is_down(&"fire")
		input.throw = Input.is_action_just_pressed(&"throw")
		input.moment = _moment
	return input.to_controls()


## A click can begin and end within one frame.
static func _is_down(action: StringName) -> bool:
	return Input.is_action_pressed(action) or Input.is_action_just_pressed(action)
