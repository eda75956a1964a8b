extends "module.gd"
## The served module, in a web export. The bridge to JavaScript cannot pass arrays, so words cross it in base64.
## netcode/web/src/godot/host.ts is the other side.

const Host := preload("web_host.gd")

## JavaScriptBridge in a web export, and otherwise null.
static var bridge: Variant = Engine.get_singleton(&"JavaScriptBridge") if OS.has_feature("web") else null

var _host: Variant

@warning_ignore_start("unsafe_method_access")


## The address is empty if the server has no module.
func start(url: String) -> void:
	if url.is_empty():
		error = "the server has no prediction module yet"
		return
	bridge.eval(Host.SOURCE, true)
	var loader: Variant = bridge.get_interface("overtimeGodot")
	if loader == null:
		error = "the page or the export template does not allow JavaScriptBridge.eval"
	else:
		_host = loader.start(url)


func is_ready() -> bool:
	if not error:
		error = _host.failure()
	return not error and _host.isReady()


func exchange(request: PackedInt32Array) -> PackedInt32Array:
	var answer: String = _host.exchange(Marshalls.raw_to_base64(request.to_byte_array()))
	if answer:
		return Marshalls.base64_to_raw(answer).to_int32_array()
	error = _host.failure()
	return []
