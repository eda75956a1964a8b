// An entry point that shows the extension the interface of Godot 4.MINOR, built with deprecated=no. The functions of
// 4.7 are played by their predecessors.
#include "godot.h"

Bool overtime_rules(void *(*find)(const char *), void *library, Initialization *out);

static void *(*find_in_godot)(const char *);

static Bool is(const char *a, const char *b) { return *a == *b && (!*a || is(a + 1, b + 1)); }

static void *find_strictly(const char *name) {
    if (is(name, "string_new_with_utf8_chars_and_len") || is(name, "classdb_register_extension_class4")) return 0;
    if (MINOR >= 6 && (is(name, "mem_realloc") || is(name, "mem_free"))) return 0;
    if (MINOR >= 7) {
        if (is(name, "classdb_register_extension_class5") || is(name, "classdb_construct_object2")) return 0;
        if (is(name, "classdb_register_extension_class6")) name = "classdb_register_extension_class5";
        if (is(name, "classdb_construct_object3")) name = "classdb_construct_object2";
    }
    return find_in_godot(name);
}

__attribute__((visibility("default"))) Bool strict(void *(*find)(const char *), void *library, Initialization *out) {
    find_in_godot = find;
    return overtime_rules(find_strictly, library, out);
}
