extends RefCounted
## Stored identities. All servers of the process with the same address and profile share one session.

const Session := preload("session.gd")

const FOLDER := "user://overtime"
const MAX_INSTANCES := 16

static var _sessions: Dictionary[String, Session] = {} # by file
static var _lock := PacketPeerUDP.new()
static var _instance := 0


static func session(url: String, profile: String) -> Session:
	var path := file(url, profile)
	if path not in _sessions:
		var config := ConfigFile.new()
		config.load(path) # a missing file is a new player
		var fresh := Session.new()
		fresh.guest = str(config.get_value("tokens", "guest", ""))
		fresh.account = str(config.get_value("tokens", "account", ""))
		fresh.dated_line = str(config.get_value("tokens", "line", ""))
		fresh.tokens_changed.connect(_save.bind(path))
		fresh.line_changed.connect(_save_line.bind(path))
		_sessions[path] = fresh
	return _sessions[path]


static func file(url: String, profile: String) -> String:
	if _instance == 0:
		_instance = claim_instance(_lock) if OS.is_debug_build() and OS.has_feature("pc") else 1
	return FOLDER.path_join("%s-%d.cfg" % [(url + "\n" + profile).sha256_text().left(16), _instance])


## Returns the lowest number, from 1, that no running instance of the project has. Godot has no file locks, so the lock
## is a loopback port, which the system also frees after a crash. Nothing is sent or read.
static func claim_instance(lock: PacketPeerUDP) -> int:
	var first_port := 20000 + OS.get_user_data_dir().hash() % 10000
	for i: int in MAX_INSTANCES:
		if lock.bind(first_port + i, "127.0.0.1") == OK:
			return i + 1
	return 1


static func _save(guest: String, account: String, path: String) -> void:
	_store({"guest": guest, "account": account}, path)


static func _save_line(dated: String, path: String) -> void:
	_store({"line": dated}, path)


static func _store(tokens: Dictionary[String, String], path: String) -> void:
	var config := ConfigFile.new()
	config.load(path) # a missing file has no other tokens
	for key: String in tokens:
		config.set_value("tokens", key, tokens[key])
	DirAccess.make_dir_recursive_absolute(FOLDER)
	var error := config.save(path + ".new")
	if error == OK:
		error = DirAccess.rename_absolute(path + ".new", path)
	if error != OK:
		push_warning("overtime: cannot save the player's tokens in %s: %s" % [path, error_string(error)])
