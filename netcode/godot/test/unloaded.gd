extends SceneTree
## A menu that has not loaded the generated types must state their version too. This needs a process of its own.


func _initialize() -> void:
	var was_loaded := ResourceLoader.has_cached("res://sample/mygame.gd")
	var version := OvertimeServer.new("http://127.0.0.1:1").client_version
	print("before its types are loaded, a client states version ", version)
	quit(int(was_loaded or version != 1))
