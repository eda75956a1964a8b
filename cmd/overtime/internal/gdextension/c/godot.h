// The part of the extension interface of Godot 4.4 that extension.c uses, and what later releases replace it with.
#pragma once

typedef unsigned char Bool;
typedef long long Int;

// Large enough for a StringName, a String or a packed array. All zero is an empty one.
typedef struct { Int opaque[2]; } Value;

// Large enough also where Godot is built with double precision.
typedef struct { Int opaque[5]; } Variant;

enum { TYPE_INT = 2, TYPE_STRING = 4, TYPE_STRING_NAME = 21, TYPE_OBJECT = 24, TYPE_PACKED_INT32_ARRAY = 30 };
enum { CALL_INVALID_ARGUMENT = 2, CALL_TOO_MANY_ARGUMENTS, CALL_TOO_FEW_ARGUMENTS };
enum { LEVEL_SCENE = 2, LEVEL_EDITOR = 3, METHOD_NORMAL = 1 };

// The hashes of the signatures of two methods of PackedInt32Array.
#define SIZE_HASH 3173160232
#define RESIZE_HASH 848867239

typedef struct { int code, argument, expected; } CallError;

typedef void (*Converter)(void *to, void *from);
typedef void (*Destructor)(Value *);
typedef void (*BuiltinMethod)(Value *self, void **args, void *result, int count);

typedef struct {
    int level;
    void *data;
    void (*begin)(void *data, int level), (*end)(void *data, int level);
} Initialization;

typedef struct {
    Bool is_virtual, is_abstract, is_exposed, is_runtime;
    void *unused_before[12];
    void *(*create)(void *data, Bool notify);
    void (*free)(void *data, void *instance);
    void *unused_after[5];
} ClassInfo;

typedef struct {
    int type;
    Value *name, *class_name;
    unsigned hint;
    Value *hint_text;
    unsigned usage;
} PropertyInfo;

typedef struct {
    Value *name;
    void *data;
    void (*call)(void *data, void *instance, void **variants, Int count, void *result, CallError *);
    void (*typed_call)(void *data, void *instance, Value **args, Value *result);
    unsigned flags;
    Bool has_result;
    PropertyInfo *result;
    int result_metadata;
    unsigned argument_count;
    PropertyInfo *arguments;
    int *argument_metadata;
    unsigned default_count;
    void **defaults;
} MethodInfo;

// The functions that are looked up by name: F(result, name, parameters...).
#define GODOT_FUNCTIONS(F) \
    F(void, variant_call, Variant *, Value *, Variant **, Int, Variant *, CallError *) \
    F(Bool, variant_booleanize, Variant *) \
    F(void, variant_destroy, Variant *) \
    F(int, variant_get_type, void *) \
    F(Converter, get_variant_to_type_constructor, int) \
    F(Converter, get_variant_from_type_constructor, int) \
    F(Destructor, variant_get_ptr_destructor, int) \
    F(BuiltinMethod, variant_get_ptr_builtin_method, int, Value *, Int) \
    F(void, string_name_new_with_utf8_chars, Value *, const char *) \
    F(Int, string_new_with_utf8_chars_and_len2, Value *, const char *, Int) \
    F(void *, packed_int32_array_operator_index, Value *, Int) \
    F(const void *, packed_int32_array_operator_index_const, Value *, Int) \
    F(void *, global_get_singleton, Value *) \
    F(void, editor_add_plugin, Value *) \
    F(void, editor_remove_plugin, Value *) \
    F(void, object_set_instance, void *, Value *, void *) \
    F(void, classdb_register_extension_class_integer_constant, void *, Value *, Value *, Value *, Int, Bool) \
    F(void, classdb_register_extension_class_method, void *, Value *, MethodInfo *) \
    F(void, classdb_unregister_extension_class, void *, Value *)

// The functions whose names depend on the release. All versions of the last two have the same signature.
#define REPLACED_FUNCTIONS(F) \
    F(void *, mem_realloc, void *, __SIZE_TYPE__) \
    F(void, mem_free, void *) \
    F(void *, mem_realloc2, void *, __SIZE_TYPE__, Bool padded) \
    F(void, mem_free2, void *, Bool padded) \
    F(void *, construct_object, Value *) \
    F(void, register_class, void *, Value *, Value *, ClassInfo *)
