extends PanelContainer
## The controls of a replay.

signal leave_pressed

const Teams := preload("teams.gd")

const SPEEDS: Array[float] = [0.25, 0.5, 1, 2, 4]

@export var game: OvertimeMatch

var _ids: Array = [] # of the listed viewpoints
var _is_dragging := false

@onready var _pause: Button = %Pause
@onready var _speed: OptionButton = %Speed
@onready var _position: Slider = %Position
@onready var _time: Label = %Time
@onready var _viewpoint: OptionButton = %Viewpoint


func _ready() -> void:
	for speed: float in SPEEDS:
		_speed.add_item(str(speed).trim_suffix(".0") + "×")


func _process(_delta: float) -> void:
	var replay := game.replay
	visible = replay != null and game.status.phase != OvertimeStatus.Phase.ENDED and not replay.viewpoints.is_empty()
	if not visible:
		_ids = []
		return
	_pause.text = "Again" if replay.has_ended else "Play" if replay.paused else "Pause"
	_speed.selected = SPEEDS.find(replay.speed)
	if not _is_dragging and replay.end > replay.start:
		_position.set_value_no_signal(inverse_lerp(replay.start, replay.end, replay.position))
	_time.text = "%s / %s" % [_clock(lerpf(replay.start, replay.end, _position.value)), _clock(replay.end)]
	var ids := replay.viewpoints.map(func(viewpoint: OvertimeReplayViewpoint) -> String: return viewpoint.id)
	if ids != _ids:
		_ids = ids
		_viewpoint.clear()
		for viewpoint: OvertimeReplayViewpoint in replay.viewpoints:
			_viewpoint.add_item(_title(viewpoint))
	_viewpoint.selected = _ids.find(replay.viewpoint)


static func _clock(seconds: float) -> String:
	return "%d:%02d" % [seconds / 60, fmod(seconds, 60)]


static func _title(viewpoint: OvertimeReplayViewpoint) -> String:
	if viewpoint.id.begins_with("team-"):
		return "Team %s" % Teams.NAMES.get(viewpoint.id.trim_prefix("team-").to_int(), "")
	if not viewpoint.name:
		return viewpoint.id.replace("-", " ").capitalize()
	return "Screen of " + viewpoint.name if viewpoint.id.begins_with("screen-") else viewpoint.name


func _on_pause_pressed() -> void:
	game.replay.paused = not game.replay.paused and not game.replay.has_ended
	if game.replay.has_ended:
		game.replay.seek(game.replay.start)


func _on_speed_selected(index: int) -> void:
	game.replay.speed = SPEEDS[index]


func _on_drag_started() -> void:
	_is_dragging = true


func _on_drag_ended(_has_changed: bool) -> void:
	_is_dragging = false
	game.replay.seek(lerpf(game.replay.start, game.replay.end, _position.value))


func _on_viewpoint_selected(index: int) -> void:
	game.replay.viewpoint = _ids[index]


func _on_leave_pressed() -> void:
	leave_pressed.emit()
