class_name OvertimePlace
extends OvertimeResult
## Where a match is played, and the right to play in it. Pass it to [method OvertimeMatch.play_at].

## The match's id.
var match_id: String
## The name of the match's game; empty if the server does not say.
var game: String
## What others type to join, if the match is a room; otherwise empty.
var code: String
## See [member OvertimeProfile.stable_id].
var stable_id: String
## The region of the match's node when the place was issued; empty if it has none.
var region: String
## The player's role, from a queue that has roles; otherwise empty.
var role: String
## The value of each choice, from a queue that has choices.
var choices: Dictionary[String, String]
## The WebSocket address, or the link of a replay, which has no token.
var url: String
## The player token.
var token: String
## The server that has issued the place.
var server: OvertimeServer

@warning_ignore("unused_private_class_variable")
var _is_named := false # it was asked for by a name
var _is_spectator: bool
@warning_ignore_start("unused_private_class_variable")
var _options := {} # that the player has brought, for joining again
var _is_replay := false
var _replay_viewpoint := ""
var _replay_position := NAN


func _init(answer: _Answer, issuer: OvertimeServer) -> void:
	super(answer)
	match_id = answer.text("match_id")
	game = answer.text("game")
	code = answer.text("code")
	stable_id = answer.stable_id()
	region = answer.text("region")
	url = answer.text("url")
	token = answer.text("token")
	_is_spectator = answer.flag("spectator")
	server = issuer
