extends PanelContainer
## Reports another player of the present match, or of the last one, to the operators.

@export var game: OvertimeMatch
## The menu's field with the server's address.
@export var address: LineEdit

var _match_id := ""

@onready var _players: OptionButton = %Players
@onready var _reason: OptionButton = %Reason
@onready var _words: LineEdit = %Words
@onready var _send: Button = %Send
@onready var _outcome: Label = %Outcome


func _ready() -> void:
	game.welcomed.connect(_on_welcomed)
	game.roster_changed.connect(_on_roster_changed)


## A player who types in a running match stands still, and soon counts as absent. So the text waits until it is over.
func _process(_delta: float) -> void:
	_words.visible = game.status.phase == OvertimeStatus.Phase.ENDED


## Whether there is anybody to report.
func has_players() -> bool:
	return _players.item_count > 0


func _on_welcomed(welcome: OvertimeWelcome) -> void:
	if welcome.match_id != _match_id and not welcome.is_spectator:
		_match_id = welcome.match_id
		_players.clear()
		_words.clear()
		_outcome.text = ""


## Those who leave stay in the list.
func _on_roster_changed(roster: Array[OvertimeMember]) -> void:
	if game.welcome == null or game.welcome.is_spectator:
		return
	for member: OvertimeMember in roster:
		if member.is_bot or member.is_spectator or member.number == game.player:
			continue
		if _players.get_item_index(member.number) < 0:
			_players.add_item("%s (player %d)" % [member.name, member.number], member.number)


func _on_send_pressed() -> void:
	_send.disabled = true
	_outcome.text = ""
	var server := game.server_at(address.text)
	var result := await server.report(_match_id, _players.get_selected_id(), _reason.text.to_lower(), _words.text)
	_outcome.text = result.error.text if result.error else "Thank you. Your report has been sent."
	_send.disabled = false
