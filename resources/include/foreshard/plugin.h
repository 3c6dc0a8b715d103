#pragma once
// An operator for Foreshard in C99, C++, or whatever makes a shared library with C functions.
// Define the three functions at the end of this file; there is nothing to link against:
//
//     cc -O2 -shared -fPIC -o mine.so mine.c
//     foreshard run --source csv:FILE --key FIELD --data DIR --operator 'plugin:mine.so?config=..'
//
// Without the installed package, add -I and the folder resources/include of the sources.
//
// The engine keeps a state for every key: numbers and texts, which you declare as columns. It
// checkpoints, restores and moves them, and `foreshard results` prints them. You say what one
// record does to the state of its key.
//
// That must follow from state, record and config alone: no clock, chance, files, or variables that
// outlive the call. A record is applied again after a failure, and by `foreshard results`. Calls
// come from several threads at once; those of a key come in the order of the stream.
//
// A record on which you fail, crash, or take longer than --operator-timeout is tried three times
// and then goes to the dead-letter log, without a trace in the state or the sink. exit() counts as
// a crash.
//
// The library must belong to the user or to root, and only its owner may write to it. A data
// directory is bound to its path and its SHA-256: keep it for as long as the data.
//
// NOLINTBEGIN: this is C.
#include <stddef.h>
#include <stdint.h>

// Rises with every change of this file that a compiled plug-in could notice.
#define FORESHARD_ABI 1

#define FORESHARD_COLUMNS_MAX 64
#define FORESHARD_FIELDS_MAX 64           // numbers and texts together
#define FORESHARD_TEXT_BYTES_MAX 1048576  // in one column
#define FORESHARD_OUT_BYTES_MAX 4194304   // of a record's rows: keys, texts, and 16 for each cell

#define FORESHARD_NUMBER 0
#define FORESHARD_TEXT 1

#define FORESHARD_EXPORT __attribute__((visibility("default")))

#ifdef __cplusplus
extern "C" {
#endif

// Any bytes, WITHOUT a NUL at their end.
typedef struct ForeshardText {
    const char* data;
    size_t size;
} ForeshardText;

// Only the member of its column's type counts. A NaN is shown as an empty cell.
typedef struct ForeshardValue {
    double number;
    ForeshardText text;
} ForeshardValue;

typedef struct ForeshardColumn {
    const char* name;  // up to 64 letters, digits and '_'; not "key"
    uint32_t type;     // FORESHARD_NUMBER or FORESHARD_TEXT
    double number;     // what a new key begins with
    const char* text;  // the same for a text; NULL is ""
} ForeshardColumn;

// What it points to must outlive foreshard_describe(): be static, or part of the context.
typedef struct ForeshardOperator {
    const ForeshardColumn* columns;  // at least one
    size_t column_count;
    const char* const* numbers;  // names of the fields that you want of a record as numbers
    size_t number_count;
    const char* const* texts;  // and as texts
    size_t text_count;
    void* context;                   // optional: what you made of the config
    void (*destroy)(void* context);  // optional: called last, if foreshard_describe() succeeded
} ForeshardOperator;

// One record and the state of its key. Nothing of it is valid after the call.
typedef struct ForeshardCall {
    const char* config;   // as for foreshard_describe()
    const void* context;  // yours, to be read only

    ForeshardText key;
    ForeshardText line;          // the record as it is written, without its line end
    int64_t time_ms;             // of --time, since 1970 in UTC; 0 without it
    uint64_t offset;             // its number in the stream
    const double* numbers;       // in the order of your list; NaN where the record has none
    const ForeshardText* texts;  // the same; data is NULL where the record has none

    // A value for each column: assign to them. Never write through a text's pointer. Texts are read
    // after you have returned, so assign literals, (parts of) texts of this call, or a copy().
    ForeshardValue* state;
    // A copy that the engine frees, of a text in a buffer of your own; 64 MiB in all for a record.
    ForeshardText (*copy)(const struct ForeshardCall* call, const char* data, size_t size);
    // Puts a row out to the --sink, if there is one: a value for each column, copied at once.
    // `state` is such a row.
    void (*out)(const struct ForeshardCall* call, const ForeshardValue* row);

    void* engine;  // not yours
} ForeshardCall;

// Return FORESHARD_ABI.
FORESHARD_EXPORT uint32_t foreshard_abi(void);

// Fill in `self`, which is all zero. `config` is what stands behind "?config=", or "". May be
// called several times in a process, and must say the same for the same config. Return NULL, or a
// static sentence that says what is wrong: then the stream does not start.
FORESHARD_EXPORT const char* foreshard_describe(const char* config, ForeshardOperator* self);

// Return NULL, or a static sentence that says why you fail on this record.
FORESHARD_EXPORT const char* foreshard_apply(const ForeshardCall* call);

#ifdef __cplusplus
}
#endif
// NOLINTEND
