// Replays the trace on its standard input without Godot, so that sanitizers can watch; trace.mjs has the format.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "rules.h"

void *rules_realloc(void *block, size_t bytes) { return realloc(block, bytes); }
void rules_free(void *block) { free(block); }

typedef struct { unsigned n, words[1 << 17]; } List;

static int next(List *l) { return fread(&l->n, 4, 1, stdin) && fread(l->words, 4, l->n, stdin) == l->n; }

int main(void) {
    static List request, answer, failure, got;
    Rules *rules = rules_open();
    int calls = 0;
    for (; next(&request) && next(&answer) && next(&failure); calls++) {
        char text[4096] = "", expected[256] = "";
        for (unsigned i = 0; i < failure.n; i++) expected[i] = failure.words[i];
        got.n = rules_exchange(rules, request.words, request.n);
        if (got.n) rules_answer(rules, got.words, got.n);
        int failed = rules_failure(rules, text, sizeof text - 1) > 0;
        if (memcmp(&got, &answer, 4 + 4 * got.n) || failed != (failure.n > 0) || !strstr(text, expected)) {
            printf("call %d differs. %s\n", calls, text);
            return 1;
        }
        if (failed) {
            rules_close(rules);
            rules = rules_open();
        }
    }
    rules_close(rules);
    printf("%d calls\n", calls);
    return calls == 0;
}
