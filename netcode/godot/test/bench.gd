extends SceneTree
## Measures the client at two frames per tick, with interpolation, signals, prediction and a call of all() per frame.
## The time is the 10th percentile of the ticks, which other processes hardly disturb. The argument is a folder with the
## folders bench and trees from "traces".

const Tavern := preload("tavern.gd")
const Trace := preload("trace.gd")


func _initialize() -> void:
	print("%-36s%10s%10s" % ["GDScript", "us/frame", "ms/join"])
	for traces: String in ["bench", "trees"]:
		var folder := OS.get_cmdline_user_args()[0].path_join(traces)
		for file: String in DirAccess.get_files_at(folder):
			var trace := Trace.new(folder.path_join(file))
			var draw := _follow_rows(trace) if traces == "bench" else _follow_tree(trace)
			print("%-36s%10.0f%10.1f" % ([file.get_basename().substr(2)] + _measure(trace, draw)))
	quit()


## Returns what to call in every frame, as does the next.
func _follow_rows(trace: Trace) -> Callable:
	var lists: Array[OvertimeRows] = [trace.game.rows("thing"), trace.game.rows("tiles")]
	for list: OvertimeRows in lists:
		for event: Signal in [list.added, list.changed, list.removed]:
			event.connect(func(_row: OvertimeRow) -> void: pass)
	lists[0].predict(func(row: OvertimeRow) -> bool: return row.get_number(&"n") == trace.game.player, _step)
	return func() -> void:
		for list: OvertimeRows in lists:
			list.all()


func _follow_tree(trace: Trace) -> Callable:
	var state := Tavern.State.of(trace.game)
	state.on_add(state.props, func(prop: Tavern.PropState) -> void: prop.changed.connect(func() -> void: pass))
	state.predict(func(me: Tavern.PlayerState, _before: Object, _input: Object) -> void: me.pos.x += 3)
	return Callable()


## Returns microseconds per frame, and the milliseconds of the first tick.
func _measure(trace: Trace, draw: Callable) -> Array:
	var start := Time.get_ticks_usec()
	trace.play(0, 1, draw)
	var join := (Time.get_ticks_usec() - start) / 1000.0
	var times: Array[float] = []
	for step: int in range(1, trace.steps.size()):
		start = Time.get_ticks_usec()
		trace.play(step, step + 1, draw)
		times.append((Time.get_ticks_usec() - start) / 2.0)
	times.sort()
	trace.game.free()
	return [times[int(times.size() * 0.1)], join]


func _step(row: OvertimeRow, _before: OvertimeRow, _controls: OvertimeControls) -> void:
	row.set_number(&"x", row.get_number(&"x") + 3)
