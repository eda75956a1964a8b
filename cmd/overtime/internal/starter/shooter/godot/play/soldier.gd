extends Node3D
## Another player. The spawner moves and turns it.

const Types := preload("res://mygame.gd")
const Teams := preload("teams.gd")

var element: Types.SoldierState

@onready var _body: MeshInstance3D = $Body
@onready var _head: MeshInstance3D = $Head


func _ready() -> void:
	var material := StandardMaterial3D.new()
	material.albedo_color = Teams.COLORS[element.team]
	material.emission_enabled = true # so that it stands out in the shade
	material.emission = material.albedo_color * 0.4
	_body.material_override = material
	_head.material_override = material
	var torso: CapsuleMesh = _body.mesh # the model is exactly what can be hit
	torso.radius = Types.Constants.BODY_RADIUS
	torso.height = Types.Constants.EYE_HEIGHT - Types.Constants.HEAD_RADIUS
	_body.position.y = torso.height / 2
	_head.position.y = Types.Constants.EYE_HEIGHT
	_head.scale = Vector3.ONE * Types.Constants.HEAD_RADIUS * 2
