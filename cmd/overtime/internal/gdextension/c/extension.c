// A class for Godot whose objects are instances of a translated module:
//
//     exchange(request: PackedInt32Array) -> PackedInt32Array   is empty once the instance has failed
//     failure() -> String                                       says why, or is empty
//     UNOPTIMIZED                                               a constant that only a quick build has
#include "build.h" // GAME and STAMP
#include "godot.h"
#include "rules.h"

#ifdef _WIN32
#define EXPORT __declspec(dllexport)
int _DllMainCRTStartup(void *module, unsigned reason, void *reserved) { return 1; }
#else
#define EXPORT __attribute__((visibility("default")))
#endif

#define WORDS TYPE_PACKED_INT32_ARRAY

#define DECLARE(result, name, ...) static result (*name)(__VA_ARGS__);
GODOT_FUNCTIONS(DECLARE)
REPLACED_FUNCTIONS(DECLARE)

#include "editor.h"

enum { CLASS, PARENT, EXCHANGE, FAILURE, UNOPTIMIZED, REQUEST, SIZE, RESIZE, NAMES };
static const char *const texts[NAMES] = {
    "OvertimeRules_" GAME, "RefCounted", "exchange", "failure", "UNOPTIMIZED", "request", "size", "resize",
};
static Value names[NAMES], empty;
static BuiltinMethod size, resize;

void *rules_realloc(void *block, __SIZE_TYPE__ bytes) {
    return mem_realloc ? mem_realloc(block, bytes) : mem_realloc2(block, bytes, 0);
}

void rules_free(void *block) { mem_realloc ? mem_free(block) : mem_free2(block, 0); }

static void exchange(void *data, void *rules, Value **args, Value *result) {
    Int words, error;
    size(args[0], 0, &words, 0);
    words = rules_exchange(rules, words ? packed_int32_array_operator_index_const(args[0], 0) : 0, words);
    void *argument = &words;
    resize(result, &argument, &error, 1);
    if (words && !error) rules_answer(rules, packed_int32_array_operator_index(result, 0), words);
}

static void failure(void *data, void *rules, Value **args, Value *result) {
    char text[2200];
    variant_get_ptr_destructor(TYPE_STRING)(result);
    string_new_with_utf8_chars_and_len2(result, text, rules_failure(rules, text, sizeof text));
}

// Calls either method with variants. data is its MethodInfo.
static void call(void *data, void *rules, void **args, Int count, void *result, CallError *error) {
    MethodInfo *method = data;
    if (count != method->argument_count) {
        error->code = count > method->argument_count ? CALL_TOO_MANY_ARGUMENTS : CALL_TOO_FEW_ARGUMENTS;
        error->expected = method->argument_count;
        return;
    }
    if (count && variant_get_type(args[0]) != WORDS) {
        error->code = CALL_INVALID_ARGUMENT;
        error->argument = 0;
        error->expected = WORDS;
        return;
    }
    Value in = empty, out = empty, *argument = &in;
    if (count) get_variant_to_type_constructor(WORDS)(&in, args[0]);
    method->typed_call(data, rules, &argument, &out);
    get_variant_from_type_constructor(method->result->type)(result, &out);
    variant_get_ptr_destructor(WORDS)(&in);
    variant_get_ptr_destructor(method->result->type)(&out);
}

static void *create(void *data, Bool notify) {
    void *object = construct_object(&names[PARENT]);
    object_set_instance(object, &names[CLASS], rules_open());
    return object;
}

static void release(void *data, void *rules) { rules_close(rules); }

#define PROPERTY(of_type, named) &(PropertyInfo){of_type, named, .class_name = &empty, .hint_text = &empty}

static ClassInfo class_info = {.is_exposed = 1, .create = create, .free = release};
static MethodInfo methods[2] = {
    {&names[EXCHANGE], &methods[0], call, exchange, METHOD_NORMAL, .has_result = 1, PROPERTY(WORDS, &empty),
     .argument_count = 1, PROPERTY(WORDS, &names[REQUEST]), .argument_metadata = &(int){0}},
    {&names[FAILURE], &methods[1], call, failure, METHOD_NORMAL, .has_result = 1, PROPERTY(TYPE_STRING, &empty)},
};

static void begin(void *library, int level) {
    if (level == LEVEL_EDITOR) add_plugin(library);
    if (level != LEVEL_SCENE) return;
    for (int i = 0; i < NAMES; i++) string_name_new_with_utf8_chars(&names[i], texts[i]);
    size = variant_get_ptr_builtin_method(WORDS, &names[SIZE], SIZE_HASH);
    resize = variant_get_ptr_builtin_method(WORDS, &names[RESIZE], RESIZE_HASH);
    register_class(library, &names[CLASS], &names[PARENT], &class_info);
    for (int i = 0; i < 2; i++) classdb_register_extension_class_method(library, &names[CLASS], &methods[i]);
#ifndef __OPTIMIZE__
    classdb_register_extension_class_integer_constant(library, &names[CLASS], &empty, &names[UNOPTIMIZED], 1, 0);
#endif
}

static void end(void *library, int level) {
    if (level == LEVEL_EDITOR) remove_plugin(library);
    if (level != LEVEL_SCENE) return;
    classdb_unregister_extension_class(library, &names[CLASS]);
    for (int i = 0; i < NAMES; i++) variant_get_ptr_destructor(TYPE_STRING_NAME)(&names[i]);
}

// Tells the next build whether the library is up to date.
EXPORT const char overtime_stamp[] = STAMP;

// A Godot that was built with deprecated=no has only the newest version of each function. The oldest is tried first,
// because Godot logs an error for each name that it lacks, and official builds have all the old ones.
static Bool find_replaced(void *(*find)(const char *)) {
    if ((mem_realloc = find("mem_realloc"))) {
        mem_free = find("mem_free");
    } else { // since 4.6
        mem_realloc2 = find("mem_realloc2");
        mem_free2 = find("mem_free2");
    }
    if ((register_class = find("classdb_register_extension_class4")) ||
        (register_class = find("classdb_register_extension_class5"))) { // since 4.5
        construct_object = find("classdb_construct_object2");
    } else { // since 4.7; these belong together, because with them a new object already has a reference
        register_class = find("classdb_register_extension_class6");
        construct_object = find("classdb_construct_object3");
    }
    return (mem_free || (mem_realloc2 && mem_free2)) && register_class && construct_object;
}

EXPORT Bool overtime_rules(void *(*find)(const char *), void *library, Initialization *out) {
#define FIND(result, name, ...) if (!(name = find(#name))) return 0;
    GODOT_FUNCTIONS(FIND)
    if (!find_replaced(find)) return 0;
    out->level = LEVEL_SCENE;
    out->data = library;
    out->begin = begin;
    out->end = end;
    return 1;
}
