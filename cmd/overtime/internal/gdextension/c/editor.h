// The part of extension.c that adds an editor plugin, whose behavior is a script of the addon. Unlike the plugin of an
// addon, that of an extension does not have to be enabled.

static const char plugin_script[] = "res://addons/overtime/internal/export_check.gd";
static Value plugin_class, plugin_parent, loader_name;

// Calls a method that takes one argument. The caller destroys the result.
static void call_method(void *object, const char *method, Variant *argument, Variant *result) {
    Variant self;
    Value name;
    CallError error;
    get_variant_from_type_constructor(TYPE_OBJECT)(&self, &object);
    string_name_new_with_utf8_chars(&name, method);
    variant_call(&self, &name, &argument, 1, result, &error);
    variant_get_ptr_destructor(TYPE_STRING_NAME)(&name);
    variant_destroy(&self);
}

static void attach_script(void *plugin) {
    void *loader = global_get_singleton(&loader_name);
    Value text;
    Variant path, exists, script, nothing;
    string_new_with_utf8_chars_and_len2(&text, plugin_script, sizeof plugin_script - 1);
    get_variant_from_type_constructor(TYPE_STRING)(&path, &text);
    call_method(loader, "exists", &path, &exists);
    if (variant_booleanize(&exists)) { // older addons lack it
        call_method(loader, "load", &path, &script);
        call_method(plugin, "set_script", &script, &nothing);
        variant_destroy(&script);
    }
    variant_destroy(&path);
    variant_get_ptr_destructor(TYPE_STRING)(&text);
}

static void *create_plugin(void *data, Bool notify) {
    void *plugin = construct_object(&plugin_parent);
    object_set_instance(plugin, &plugin_class, plugin); // it has no data of its own
    if (notify) {
        Int postinitialize = 0;
        Variant what, nothing;
        get_variant_from_type_constructor(TYPE_INT)(&what, &postinitialize);
        call_method(plugin, "notification", &what, &nothing);
    }
    attach_script(plugin);
    return plugin;
}

static void release_plugin(void *data, void *plugin) {}

static void add_plugin(void *library) {
    static ClassInfo info = {.is_exposed = 1, .create = create_plugin, .free = release_plugin};
    string_name_new_with_utf8_chars(&plugin_class, "OvertimeExportCheck_" GAME);
    string_name_new_with_utf8_chars(&plugin_parent, "EditorPlugin");
    string_name_new_with_utf8_chars(&loader_name, "ResourceLoader");
    register_class(library, &plugin_class, &plugin_parent, &info);
    editor_add_plugin(&plugin_class);
}

static void remove_plugin(void *library) {
    editor_remove_plugin(&plugin_class);
    classdb_unregister_extension_class(library, &plugin_class);
    Destructor destroy = variant_get_ptr_destructor(TYPE_STRING_NAME);
    destroy(&plugin_class);
    destroy(&plugin_parent);
    destroy(&loader_name);
}
