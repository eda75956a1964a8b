@tool
extends EditorPlugin
## Warns of an export whose extension is unoptimized or out of date. The extension of each game adds this plugin to the
## editor, and finds it by its path.

var _check: Check


func _enter_tree() -> void:
	_check = Check.new()
	_check.game = get_class().trim_prefix("OvertimeExportCheck_")
	add_export_plugin(_check)


func _exit_tree() -> void:
	remove_export_plugin(_check)


class Check extends EditorExportPlugin:
	const WARNING := ("The extension of %s for %s is unoptimized or out of date, so prediction will be slow or wrong. "
			+ "Run \"overtime client godot\" with \"--platforms %s\", and export again.")

	## The game's name, with underscores for hyphens.
	var game := ""


	func _get_name() -> String:
		return "Overtime " + game


	func _export_file(path: String, type: String, features: PackedStringArray) -> void:
		var folder := path.get_base_dir().get_file()
		var manifest := ConfigFile.new()
		if type != "GDExtension" or folder.replace("-", "_") != game or manifest.load(path) != OK:
			return
		var unfit: String = manifest.get_value("overtime", "unfit_for_export", "")
		for platform: String in unfit.split(",", false):
			if Array(platform.split(".")).all(func(tag: String) -> bool: return tag in features):
				var text := WARNING % [folder, platform, platform]
				get_export_platform().add_message(EditorExportPlatform.EXPORT_MESSAGE_WARNING, "Overtime", text)
