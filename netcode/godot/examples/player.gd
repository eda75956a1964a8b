extends Node
## Rooms, options, the line, sign-in, leaderboards and reports, as the manual shows them.


func play_with_friends(game: OvertimeMatch, url: String, code := "") -> void: # game is a node in your scene
	var server := game.server_at(url)
	var place: OvertimePlace
	if code:
		place = await server.join_code(code)
	else:
		place = await server.create_room()
	print(place.error.text if place.error else "Room code: " + place.code)
	game.play_at(place)


func play_in_teams(game: OvertimeMatch, url: String, color: String) -> void:
	var server := game.server_at(url)
	server.player_options = {"color": color}
	game.play_at(await server.enter("club", [], {"mode": "teams"})) # [] is for no games to rejoin


func show_waiting_rooms(server: OvertimeServer) -> void:
	var page := await server.list_rooms("club", "", 20, {"phase": "lobby"}, {"mode": "teams"})
	for room: OvertimeRoomList.Room in page.rooms:
		print(room.code, " needs a password" if room.listing.get("locked") else " is open")


func play_when_there_is_room(game: OvertimeMatch, server: OvertimeServer) -> void:
	var show_wait := func(status: OvertimeQueueStatus) -> void: print(status.summary)
	server.queue_status_changed.connect(show_wait)
	game.play_at(await server.enter())
	server.queue_status_changed.disconnect(show_wait)


func sign_in(server: OvertimeServer, id_token: String) -> void:
	var account := await server.sign_in("google", id_token)
	if account.error:
		print(account.error.text)
		return
	print("Signed in as %s." % account.name)
	if account.kept_progress:
		print("Your progress as a guest now belongs to this account.")


func show_board(server: OvertimeServer, board: String) -> void:
	var top := await server.get_board(board, "", 10) # "" is the first page
	if top.error:
		print(top.error.text)
		return
	for entry: OvertimeBoard.Entry in top.entries:
		print("%d. %s: %d" % [entry.rank, entry.name, entry.points])
	if top.me == null: # the player has no score yet
		return

	var nearby := await server.get_board_around(board, 5)
	for entry: OvertimeBoard.Entry in nearby.entries: # empty after an error
		print("Near you: %s: %d" % [entry.name, entry.points])


func show_rating(server: OvertimeServer, match_id: String) -> void:
	var rating := await server.get_rating(match_id)
	if rating.error:
		print(rating.error.text)
	elif rating.is_rated:
		print("Rating: from %.0f to %.0f" % [rating.before, rating.after])
	else:
		print(rating.text)


func report(server: OvertimeServer, match_id: String, suspect: OvertimeMember, text: String) -> void:
	var result := await server.report(match_id, suspect.number, "cheating", text)
	print(result.error.text if result.error else "You have reported %s." % suspect.name)
