// Implements rules.h, and the functions that runtime.wat expects of a back end.
#include "program.h"

#define trap g0
#define logged g1
#define answer g2

enum { ALLOCATE, INITIALIZE, ROOM, EXCHANGE };
enum { OUT_OF_MEMORY = 2 };

typedef u8 __attribute__((vector_size(16), aligned(1))) Chunk;

static void copy(u8 *to, const u8 *from, u32 n) {
    for (; n >= 16; n -= 16, to += 16, from += 16) *(Chunk *)to = *(const Chunk *)from;
    for (; n >= 4; n -= 4, to += 4, from += 4) *(any_u32 *)to = *(const any_u32 *)from;
    while (n--) *to++ = *from++;
}

static void fill(u8 *to, u8 byte, u32 n) {
    for (; n >= 16; n -= 16, to += 16) *(Chunk *)to = (Chunk){0} + byte;
    for (; n >= 4; n -= 4, to += 4) *(any_u32 *)to = byte * 0x01010101u;
    while (n--) *to++ = byte;
}

u32 host_resize(Rules *r, u32 bytes) {
    u8 *memory = rules_realloc(r->memory, bytes);
    if (memory) r->memory = memory;
    return memory != 0;
}

void host_copy(Rules *r, u32 to, u32 from, u32 n) { copy(r->memory + to, r->memory + from, n); }
void host_fill(Rules *r, u32 to, u32 byte, u32 n) { fill(r->memory + to, byte, n); }
void host_log(Rules *r, u32 index, u32 byte) { r->log[index] = byte; }

Rules *rules_open(void) {
    Rules *r = rules_realloc(0, sizeof *r);
    if (!r) return 0;
    fill((u8 *)r, 0, sizeof *r);
    enter(r, ALLOCATE, 0);
    if (r->trap) return r;
    copy(r->memory, (const u8 *)image, image_size);
    enter(r, INITIALIZE, 0);
    return r;
}

void rules_close(Rules *r) {
    if (!r) return;
    if (r->memory) rules_free(r->memory);
    rules_free(r);
}

unsigned rules_exchange(Rules *r, const void *request, unsigned words) {
    if (!r) return 0;
    u32 at = enter(r, ROOM, words);
    if (r->trap) return 0;
    copy(r->memory + at, request, 4 * words);
    words = enter(r, EXCHANGE, 0);
    return r->trap ? 0 : words;
}

void rules_answer(Rules *r, void *to, unsigned words) { copy(to, r->memory + r->answer, 4 * words); }

unsigned rules_failure(Rules *r, char *to, unsigned capacity) {
    unsigned n = 0;
    for (const char *c = traps[r ? r->trap : OUT_OF_MEMORY]; *c && n < capacity; c++) to[n++] = *c;
    if (!r || !r->trap || !r->logged) return n;
    if (n < capacity) to[n++] = '\n';
    for (u32 i = 0; i < r->logged && n < capacity; i++) to[n++] = r->log[i];
    return n;
}
