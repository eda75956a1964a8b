extends Node3D
## Tracers, explosions and sounds. The player's own shots are predicted, so they show at once.

const Types := preload("res://mygame.gd")
const View := preload("view.gd")

var _rifle := _synthesize(0.12, 150, 0.7)
var _railgun := _synthesize(0.5, 420, 0.3)
var _blast := _synthesize(0.9, 50, 0.6)
var _hit := _synthesize(0.07, 1300, 0)
var _kill := _synthesize(0.35, 880, 0)
var _beam := BoxMesh.new()
var _ball := SphereMesh.new()

@onready var _game: OvertimeMatch = %Match
@onready var _view: View = %View


func _ready() -> void:
	var calls := Types.Calls.new(_game)
	calls.shot_received.connect(_on_shot)
	calls.blast_received.connect(_on_blast)
	calls.hurt_received.connect(_on_hurt)
	calls.kill_received.connect(_on_kill)


func _on_shot(shot: Types.ShotValue) -> void:
	var from := _view.recoil() if _view.is_of(shot.player) else _vector(shot.from) + Vector3.DOWN * 0.3
	var way := _vector(shot.to) - from
	var is_rail := shot.weapon == Types.Constants.RAILGUN
	var color := Color.CYAN if is_rail else Color.GOLD
	if way.length() > 0.1:
		var turn := Quaternion(Vector3.BACK, way.normalized())
		var shape := Basis(turn) * Basis.from_scale(Vector3(0.02, 0.02, way.length()))
		_flash(_beam, Transform3D(shape, from + way / 2), color, 0.5 if is_rail else 0.09)
	_flash(_ball, Transform3D(Basis() * 0.15, from + way), color, 0.25)
	_play(_railgun if is_rail else _rifle, from)


func _on_blast(blast: Types.BlastValue) -> void:
	_flash(_ball, Transform3D(Basis() * Types.Constants.BLAST_RADIUS, _vector(blast.at)), Color.DARK_ORANGE, 0.45)
	_play(_blast, _vector(blast.at))


func _on_hurt(hurt: Types.HurtValue) -> void:
	if not _view.is_of(hurt.victim):
		_play(_hit, _view.position)


func _on_kill(kill: Types.KillValue) -> void:
	for soldier: Types.SoldierState in Types.State.of(_game).soldiers:
		if soldier.number == kill.victim:
			_flash(_ball, Transform3D(Basis() * 1.6, soldier.position + Vector3.UP), Color.WHITE, 0.4)
	if _view.is_of(kill.attacker) and kill.victim != kill.attacker:
		_play(_kill, _view.position)


func _flash(mesh: Mesh, place: Transform3D, color: Color, seconds: float) -> void:
	var material := StandardMaterial3D.new()
	material.shading_mode = BaseMaterial3D.SHADING_MODE_UNSHADED
	material.transparency = BaseMaterial3D.TRANSPARENCY_ALPHA
	material.albedo_color = color
	var node := MeshInstance3D.new()
	node.mesh = mesh
	node.material_override = material
	node.transform = place
	add_child(node)
	node.create_tween().tween_property(material, ^"albedo_color:a", 0.0, seconds).finished.connect(node.queue_free)


func _play(sound: AudioStream, at: Vector3) -> void:
	var player := AudioStreamPlayer3D.new()
	player.stream = sound
	player.position = at
	player.autoplay = true
	player.max_db = 0
	player.finished.connect(player.queue_free)
	add_child(player)


static func _vector(v: Types.VecValue) -> Vector3:
	return Vector3(v.x, v.y, v.z)


## Returns a fading tone with a share of noise, so that the template needs no sound files.
static func _synthesize(seconds: float, hertz: float, noise: float) -> AudioStreamWAV:
	var sound := AudioStreamWAV.new()
	var samples := StreamPeerBuffer.new()
	for i: int in int(seconds * sound.mix_rate):
		var time := float(i) / sound.mix_rate
		samples.put_16(int(7000 * (1 - time / seconds) ** 3 * lerpf(sin(TAU * hertz * time), randf() * 2 - 1, noise)))
	sound.format = AudioStreamWAV.FORMAT_16_BITS
	sound.data = samples.data_array
	return sound
