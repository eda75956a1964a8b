class_name OvertimeReplayLink
extends OvertimeResult
## The right to watch a replay, for anybody who has it. See [method OvertimeServer.replay].

## The link.
var url: String
## Its last part, which works on every node.
var token: String
## When it stops working, in RFC 3339.
var expires: String


func _init(answer: _Answer) -> void:
	super(answer)
	url = answer.text("url")
	token = answer.text("token")
	expires = answer.text("expires")


## Returns the URL for what a player has pasted; empty if that is no link.
static func _resolve(server_url: String, link: String) -> String:
	link = link.strip_edges()
	var bare := RegEx.create_from_string(r"(?:^|[#&]replay=)([\w.~=-]+)(?:&|$)").search(link)
	if bare:
		link = "%s/v1/replays/%s" % [server_url, bare.get_string(1)]
	return link if RegEx.create_from_string(r"^https?://[^\s?#]+/v1/replays/[\w.~=-]+$").search(link) else ""
