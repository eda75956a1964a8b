extends SceneTree
## Replays traces through the games' extensions, and compares every answer; trace.mjs has the format.
## The time is the sum of each call's fastest run.
##
##     godot --headless -s replay.gd -- RUNS GAME.trace...


func _process(_delta: float) -> bool:
	var args := OS.get_cmdline_user_args()
	for file in args.slice(1):
		_replay(file, args[0].to_int())
	return true


func _replay(file: String, runs: int) -> void:
	var game := file.get_file().get_basename()
	var type := "OvertimeRules_" + game.replace("-", "_")
	var lists := _read(file)
	var best: Dictionary[int, int] = {}
	var bystander: RefCounted = ClassDB.instantiate(type)
	for run in runs:
		var rules: RefCounted = ClassDB.instantiate(type)
		for i in range(0, lists.size(), 3):
			var began := Time.get_ticks_usec()
			var answer: PackedInt32Array = rules.exchange(lists[i])
			var took := Time.get_ticks_usec() - began
			best[i] = mini(took, best.get(i, took))
			var failure: String = rules.failure()
			var expected := lists[i + 2].to_byte_array().get_string_from_utf32()
			if answer != lists[i + 1] or failure != expected and not expected in failure:
				push_error("%s: call %d differs. %s" % [game, i / 3, failure])
				return
			if failure != "":
				if not rules.exchange(lists[0]).is_empty() or rules.failure() != failure:
					push_error("%s: the instance runs on after call %d" % [game, i / 3])
				rules = ClassDB.instantiate(type)
	if bystander.exchange(lists[0]) != lists[1]:
		push_error("%s: another instance was harmed" % game)
	var total: int = best.values().reduce(func(a: int, b: int) -> int: return a + b)
	print("%s: %d calls in %.1f ms" % [game, best.size(), total / 1000.0])


func _read(file: String) -> Array[PackedInt32Array]:
	var words := FileAccess.get_file_as_bytes(file).to_int32_array()
	var lists: Array[PackedInt32Array] = []
	var at := 0
	while at < words.size():
		lists.append(words.slice(at + 1, at + 1 + words[at]))
		at += 1 + words[at]
	return lists
