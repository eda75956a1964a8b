// The part of the extension interface of Godot 4.4 that extension.c uses. Later releases of Godot 4 keep it.
#pragma once

typedef unsigned char Bool;
typedef long long Int;

// Large enough for a StringName, a String or a packed array. All zero is an empty one.
typedef struct { Int opaque[2]; } Value;

enum { TYPE_STRING = 4, TYPE_STRING_NAME = 21, TYPE_PACKED_INT32_ARRAY = 30 };
enum { CALL_INVALID_ARGUMENT = 2, CALL_TOO_MANY_ARGUMENTS, CALL_TOO_FEW_ARGUMENTS };
enum { LEVEL_SCENE = 2, METHOD_NORMAL = 1 };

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
    F(void *, mem_realloc, void *, __SIZE_TYPE__) \
    F(void, mem_free, void *) \
    F(int, variant_get_type, void *) \
    F(Converter, get_variant_to_type_constructor, int) \
    F(Converter, get_variant_from_type_constructor, int) \
    F(Destructor, variant_get_ptr_destructor, int) \
    F(BuiltinMethod, variant_get_ptr_builtin_method, int, Value *, Int) \
    F(void, string_name_new_with_utf8_chars, Value *, const char *) \
    F(void, string_new_with_utf8_chars_and_len, Value *, const char *, Int) \
    F(void *, packed_int32_array_operator_index, Value *, Int) \
    F(const void *, packed_int32_array_operator_index_const, Value *, Int) \
    F(void *, classdb_construct_object2, Value *) \
    F(void, object_set_instance, void *, Value *, void *) \
    F(void, classdb_register_extension_class4, void *, Value *, Value *, ClassInfo *) \
    F(void, classdb_register_extension_class_method, void *, Value *, MethodInfo *) \
    F(void, classdb_unregister_extension_class, void *, Value *)
