extends Control
## The crosshair, health, points, recent kills, teammates' names and the scoreboard.

const Types := preload("res://mygame.gd")
const Stage := preload("stage.gd")
const Teams := preload("teams.gd")
const View := preload("view.gd")

const PANEL := Color(0.05, 0.07, 0.1, 0.75)

var _hit := Color.TRANSPARENT # of the marker around the crosshair
var _pain := 0.0 # fades from 1
var _attacker := Vector3.ZERO
var _kills: Array[Types.KillValue] = []
var _killer := 0
var _result := ""
var _result_seconds := 0 # that were left; the next round has more

@onready var _game: OvertimeMatch = %Match
@onready var _state := Types.State.of(_game)
@onready var _stage: Stage = %Stage
@onready var _view: View = %View


func _ready() -> void:
	var calls := Types.Calls.new(_game)
	calls.hurt_received.connect(_on_hurt)
	calls.kill_received.connect(_on_kill)
	calls.result_received.connect(_on_result)
	_game.status_changed.connect(_on_status_changed)
	_game.welcomed.connect(_on_welcomed)


func _process(delta: float) -> void:
	_hit.a = move_toward(_hit.a, 0, 4 * delta)
	_pain = move_toward(_pain, 0, 1.5 * delta)
	if _result and Types.State.latest(_game).seconds > _result_seconds:
		_result = ""
	queue_redraw()


func _draw() -> void:
	if not _state.is_loaded or (_game.status.phase == OvertimeStatus.Phase.ENDED and not _result):
		return
	draw_rect(Rect2(Vector2.ZERO, size), Color(1, 0, 0, 0.2 * _pain))
	_draw_points()
	_draw_kills()
	_draw_names()
	if _view.soldier and not _result:
		_draw_soldier(_view.soldier)
	if (_view.soldier == null and not _game.welcome.is_spectator) or _result or Input.is_action_pressed(&"scores"):
		_draw_scoreboard()
	if _result and Input.mouse_mode == Input.MOUSE_MODE_CAPTURED:
		_text("Press Esc to watch the replay", Vector2(size.x / 2, size.y - 84), 18)
	_text(_headline(), Vector2(size.x / 2, 115), 30)
	_text(_stage.problem, Vector2(size.x / 2, 78), 20, Color.ORANGE)


func _headline() -> String:
	if _result or _game.status.text:
		return _result if _result else _game.status.text
	if not _state.begun:
		return "" if _state.settings.room else "Waiting for the other players"
	return "Eliminated by " + _player(_killer).name if _state.me == null and _killer else ""


func _draw_points() -> void:
	var top := Vector2(size.x / 2, 40)
	draw_rect(Rect2(top - Vector2(110, 30), Vector2(220, 42)), PANEL)
	_text("%d:%02d" % [_state.seconds / 60.0, _state.seconds % 60], top, 20)
	for i: int in _state.points.size():
		_text(str(_state.points[i]), top + Vector2(150 * i - 75, 2), 28, Teams.COLORS[i + 1])
	_text("Replay" if _game.replay else "%d ms" % (_game.round_trip * 1000), Vector2(16, 26), 14, Color.WHITE, 0)


func _draw_kills() -> void:
	for i: int in _kills.size():
		var attacker := _player(_kills[i].attacker)
		var line := "%s  %s  %s" % [attacker.name, "»" if _kills[i].head else ">", _player(_kills[i].victim).name]
		var color: Color = Teams.COLORS.get(attacker.team, Color.WHITE)
		_text(line, Vector2(size.x - 16, 28 + 22 * i), 16, color.lightened(0.3), 1)


func _draw_soldier(me: Types.SoldierState) -> void:
	var center := size / 2
	for i: int in 4:
		var way := Vector2.from_angle(i * PI / 2)
		draw_line(center + way * 3, center + way * 11, Color.BLACK, 4)
		draw_line(center + way * 4, center + way * 10, Color.WHITE, 2)
		draw_line(center + way.rotated(PI / 4) * 10, center + way.rotated(PI / 4) * 19, _hit, 3)
	var source := _view.to_local(_attacker)
	var angle := atan2(source.z, source.x)
	draw_arc(center, 110, angle - 0.3, angle + 0.3, 12, Color(1, 0.1, 0.1, _pain), 8)
	var health: int = me.health if me.health else 0
	draw_rect(Rect2(20, size.y - 52, 246, 32), PANEL)
	draw_rect(Rect2(23, size.y - 49, 240.0 * health / Types.Constants.MAX_HEALTH, 26), Teams.COLORS[me.team])
	_text(str(health), Vector2(32, size.y - 29), 20, Color.WHITE, 0)
	var weapon := "Railgun" if _view.weapon == Types.Constants.RAILGUN else "Rifle"
	var title := weapon if _view.is_playing else _player(me.number).name
	var grenades: int = me.grenades if me.grenades else 0
	_text("%s    Grenades: %s" % [title, grenades], size - Vector2(20, 29), 20, Color.WHITE, 1)


## Those of the teammates, or from a free camera those of all.
func _draw_names() -> void:
	var me := _view.soldier
	for other: Types.SoldierState in _state.soldiers:
		var above := other.position + Vector3.UP * (Types.Constants.BODY_HEIGHT + 0.2)
		if other != me and (me == null or other.team == me.team) and not _view.is_position_behind(above):
			var color := Teams.COLORS[other.team].lightened(0.5)
			_text(_player(other.number).name, _view.unproject_position(above), 13, color)


func _draw_scoreboard() -> void:
	var players := _state.players.duplicate()
	players.sort_custom(func(a: Types.PlayerState, b: Types.PlayerState) -> bool: return a.kills > b.kills)
	var at := Vector2(size.x / 2 - 200, 140)
	draw_rect(Rect2(at - Vector2(20, 0), Vector2(440, 26 * players.size() + 96)), PANEL)
	for team: int in Teams.NAMES:
		at.y += 38
		_draw_row(at, Teams.NAMES[team], "Kills", "Deaths", Teams.COLORS[team])
		for p: Types.PlayerState in players:
			if p.team == team:
				at.y += 26
				var color := Color.GOLD if p.number == _game.player else Color.WHITE
				_draw_row(at, p.name, str(p.kills), str(p.deaths), color)


func _draw_row(at: Vector2, who: String, kills: String, deaths: String, color: Color) -> void:
	_text(who, at, 18, color, 0)
	_text(kills, at + Vector2(320, 0), 18, color, 1)
	_text(deaths, at + Vector2(400, 0), 18, color, 1)


## [param align] is from 0, for text that starts at the position, to 1.
func _text(text: String, at: Vector2, height: int, color := Color.WHITE, align := 0.5) -> void:
	var font := get_theme_default_font()
	at.x -= align * font.get_string_size(text, HORIZONTAL_ALIGNMENT_LEFT, -1, height).x
	draw_string_outline(font, at, text, HORIZONTAL_ALIGNMENT_LEFT, -1, height, 5, PANEL)
	draw_string(font, at, text, HORIZONTAL_ALIGNMENT_LEFT, -1, height, color)


## Returns an empty one for a player who has left.
func _player(number: int) -> Types.PlayerState:
	for player: Types.PlayerState in _state.players:
		if player.number == number:
			return player
	return Types.PlayerState.new()


func _on_hurt(hurt: Types.HurtValue) -> void:
	if _view.is_of(hurt.victim):
		_pain = 1
		_attacker = Vector3(hurt.from.x, hurt.from.y, hurt.from.z)
	else:
		_hit = Color.GOLD if hurt.head else Color.WHITE


func _on_kill(kill: Types.KillValue) -> void:
	if kill.victim == _game.player:
		_killer = kill.attacker
	_kills.append(kill)
	await get_tree().create_timer(6).timeout
	_kills.erase(kill)


func _on_result(result: Types.ResultValue) -> void:
	_result = Teams.NAMES[result.winner] + " wins" if result.winner else "Nobody wins"
	_result_seconds = Types.State.latest(_game).seconds


func _on_status_changed(status: OvertimeStatus) -> void:
	if status.phase == OvertimeStatus.Phase.CONNECTING: # to another match
		_forget()


func _on_welcomed(_welcome: OvertimeWelcome) -> void:
	if _game.replay: # it may have jumped
		_forget()


func _forget() -> void:
	_result = ""
	_killer = 0
	_kills.clear()
