// An example of a plug-in for Foreshard. It counts how often the field `value` of a key was higher
// than the time before, keeps the field `note` of that record, and puts a row out each time.
//
//     cc -O2 -shared -fPIC -o rises.so rises.c
//     foreshard run --source csv:FILE --key FIELD --data DIR --operator plugin:rises.so
//
// To see what the engine does about bad code, give 'plugin:rises.so?config=crash:KEY', or hang:KEY,
// or fail:KEY.
#include <foreshard/plugin.h>
#include <math.h>
#include <signal.h>
#include <string.h>

enum {
    RECORDS,
    RISES,
    LAST,
    NOTE,
    COLUMNS
};

static const ForeshardColumn columns[COLUMNS] = {{"records", FORESHARD_NUMBER, 0, NULL},
                                                 {"rises", FORESHARD_NUMBER, 0, NULL},
                                                 {"last", FORESHARD_NUMBER, NAN, NULL},
                                                 {"note", FORESHARD_TEXT, 0, "none"}};
static const char* const numbers[] = {"value"};
static const char* const texts[] = {"note"};

// What follows `word` in the config; NULL when that begins otherwise.
static const char* behind(const char* config, const char* word)
{
    return strncmp(config, word, strlen(word)) == 0 ? config + strlen(word) : NULL;
}

static int told(const ForeshardCall* call, const char* word)
{
    const char* key = behind(call->config, word);
    return key && strlen(key) == call->key.size && memcmp(key, call->key.data, call->key.size) == 0;
}

uint32_t foreshard_abi(void) { return FORESHARD_ABI; }

const char* foreshard_describe(const char* config, ForeshardOperator* self)
{
    if (*config && !behind(config, "crash:") && !behind(config, "hang:")
        && !behind(config, "fail:"))
        return "its config is crash:KEY, hang:KEY or fail:KEY";
    self->columns = columns;
    self->column_count = COLUMNS;
    self->numbers = numbers;
    self->number_count = 1;
    self->texts = texts;
    self->text_count = 1;
    return NULL;
}

const char* foreshard_apply(const ForeshardCall* call)
{
    ForeshardValue* state = call->state;
    const double value = call->numbers[0];
    const int rose = value > state[LAST].number;
    state[RECORDS].number += 1;
    if (!isnan(value)) state[LAST].number = value;
    if (rose) {
        state[RISES].number += 1;
        state[NOTE].text = call->texts[0];
        call->out(call, state);
    }
    if (!*call->config) return NULL;

    if (told(call, "crash:")) raise(SIGSEGV);
    for (volatile int hangs = told(call, "hang:"); hangs;) {
    }
    return told(call, "fail:") ? "it fails on purpose" : NULL;
}
