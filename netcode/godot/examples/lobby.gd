extends Node
## A lobby with rooms, queues and parties. Make it an autoload, so that the match outlasts a change of scene.

## Has a line for the player.
signal noticed(text: String)

@export var url := "http://127.0.0.1:8080"

var game := OvertimeMatch.new()
var server: OvertimeServer
var place: OvertimePlace # where the player is, or was last


func _ready() -> void:
	add_child(game) # it polls itself in every frame
	game.profile = "default" # the player stays the same after a restart
	game.status_changed.connect(func(status: OvertimeStatus) -> void: noticed.emit(str(status)))
	game.roster_changed.connect(_on_roster_changed)
	server = game.server_at(url)
	server.player_name = "Ada"
	server.queue_status_changed.connect(func(status: OvertimeQueueStatus) -> void: noticed.emit(status.summary))


func cancel() -> void:
	await server.leave_queue()


func _play(found: OvertimePlace) -> void:
	if found.error:
		noticed.emit("Cancelled." if found.error.type == "cancelled" else found.error.text)
		return
	if place and game.status.phase != OvertimeStatus.Phase.ENDED:
		if found.match_id == place.match_id:
			return
		game.leave() # frees the seat in the previous match
	place = found
	game.play_at(place)
	if place.code:
		noticed.emit("Room code: " + place.code)


func _on_roster_changed(members: Array[OvertimeMember]) -> void:
	var names := PackedStringArray()
	for member: OvertimeMember in members:
		names.append(member.name)
	noticed.emit("Players: " + ", ".join(names))


func create_room() -> void:
	_play(await server.create_room(false, 4)) # not public, four seats


func join_room(code: String) -> void:
	server.wait_to_join = true # in line, if the room's node is full
	_play(await server.join_code(code))


func is_host() -> bool:
	for member: OvertimeMember in game.roster:
		if member.is_online and not member.is_bot and not member.is_spectator:
			return member.number == game.player
	return false


func create_room_on(map: String) -> void:
	_play(await server.create_room(false, 0, {"map": map})) # 0 stands for all of the game's seats


func create_public_room() -> void:
	_play(await server.create_room(true))


func list_rooms() -> void:
	var page := await server.list_rooms()
	if page.error:
		noticed.emit(page.error.text)
		return
	for room: OvertimeRoomList.Room in page.rooms:
		noticed.emit("%s: %s, %d of %d" % [room.code, room.host, room.players, room.seats])


func watch_room(code: String) -> void:
	_play(await server.watch_code(code))


func queue() -> void:
	_play(await server.queue("casual"))


## Your buttons "Accept" and "Decline" call this.
func answer(accepts: bool) -> void:
	if accepts:
		server.accept_match()
	else:
		await server.leave_queue()


func queue_ranked() -> void:
	if not server.ready_check_started.is_connected(_open_prompt): # or connect both in _ready
		server.ready_check_started.connect(_open_prompt)
		server.ready_check_ended.connect(_close_prompt)
	_play(await server.queue("ranked"))


func _open_prompt(check: OvertimeReadyCheck) -> void:
	noticed.emit("Match found. Accept within %.0f s." % check.left)


func _close_prompt() -> void:
	noticed.emit("The ready check is over.")


func queue_as_healer() -> void:
	# "" is for no party, and {} lets the client measure the latency to each region.
	var found := await server.queue("raid", "", {}, ["healer", "tank"], {"map": ["dust", "mill"]})
	if not found.error:
		noticed.emit("You play %s on %s." % [found.role, found.choices["map"]])
	_play(found)


func queue_as_party() -> void:
	if place and place.code:
		_play(await server.queue("doubles", place.code))
	else:
		noticed.emit("Create or join a room first.")
