extends Node
## Plays without a player, for tests: it chases the nearest coin, sends the command once, and quits after the match.

var _calls: Mygame.Calls
var _state: Mygame.State
var _latest: Mygame.State # a predicted point does not pay for a command yet
var _has_shuffled := false


func _init(game: OvertimeMatch, calls: Mygame.Calls) -> void:
	_calls = calls
	_state = Mygame.State.of(game)
	_latest = Mygame.State.latest(game)
	game.profile = "" # so that each run is another guest
	game.controls = _chase
	game.status_changed.connect(_on_status_changed)
	calls.result_received.connect(func(result: Mygame.ResultValue) -> void: print("Winner: ", result.winner))


func _process(_delta: float) -> void:
	if _latest.me and _latest.me.points > 0 and not _has_shuffled:
		_has_shuffled = true
		var reply := await _calls.send_shuffle()
		print("Shuffle: ", reply.error.text if reply.error else "done")


func _chase() -> OvertimeControls:
	var way := Vector2.INF
	for coin: Mygame.CoinState in _state.coins if _state.me else []:
		var to_coin := Vector2(coin.x - _state.me.x, coin.y - _state.me.y)
		way = to_coin if to_coin.length() < way.length() else way
	var input := Mygame.PlayerInput.new()
	if way.is_finite():
		input.x = way.x / 20
		input.y = way.y / 20
	return input.to_controls()


func _on_status_changed(status: OvertimeStatus) -> void:
	print(status)
	if status.phase == OvertimeStatus.Phase.ENDED:
		get_tree().quit()
