// The interface of a translated module. Instances share nothing; each belongs to one thread at a time.
#pragma once

typedef struct Rules Rules;

// The host defines these two like realloc and free.
void *rules_realloc(void *block, __SIZE_TYPE__ bytes);
void rules_free(void *block);

// Starts an instance. It returns null without memory, which the other functions take for a failed instance.
Rules *rules_open(void);
void rules_close(Rules *);

// Passes a request of 32-bit words, and returns the number of words in the answer: 0 if the instance has failed.
unsigned rules_exchange(Rules *, const void *request, unsigned words);

// Copies the last answer.
void rules_answer(Rules *, void *to, unsigned words);

// Writes why the instance has failed, and returns the number of bytes: 0 if it has not. No zero is appended.
unsigned rules_failure(Rules *, char *to, unsigned capacity);
