// What translated functions are written with.
#include "rules.h"

// A value of a type any_NAME may have any address.
#define TYPE(name, type) typedef type name; typedef type __attribute__((aligned(1))) any_##name;
TYPE(u8, unsigned char) TYPE(u16, unsigned short) TYPE(u32, unsigned) TYPE(u64, unsigned long long)
TYPE(i8, signed char) TYPE(i16, short) TYPE(i32, int) TYPE(i64, long long)
TYPE(f32, float) TYPE(f64, double)

#define REINTERPRET(From, To, x) ((union { From from; To to; }){x}.to)
#define BITS32(x) REINTERPRET(f32, u32, x)
#define BITS64(x) REINTERPRET(f64, u64, x)
#define FLOAT32(x) REINTERPRET(u32, f32, x)
#define FLOAT64(x) REINTERPRET(u64, f64, x)

#define STACK_ADDRESS (u32)(__UINTPTR_TYPE__)__builtin_frame_address(0)

// Go has already inlined what is worth it.
#define HIDDEN __attribute__((visibility("hidden"), noinline))

extern u32 (*const table[])(Rules *, u32);
extern const char *const traps[];
extern const char image[];
extern const u32 image_size;
