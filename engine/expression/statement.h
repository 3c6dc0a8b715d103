#pragma once
// An SQL expression as a statement for SQLite: every name of a field becomes a parameter. Fields of
// a file have no types, and SQLite would silently take 'n/a' for 0, or find 200 unlike '200'; so
// what stands beside a name decides as what its field is handed over. Pure.
#include "engine/base/bytes.h"
#include "engine/base/result.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class FieldUse : std::uint8_t {
    kAny,           // it is handed on: a number where that would be written the same, else text
    kNumber,        // it is reckoned with
    kNumberOrText,  // it is compared: 007 is 7, and a text is no number
    kText
};

struct Statement {
    struct Parameter {
        std::size_t field = 0;
        FieldUse use = FieldUse::kAny;
        bool likeFormer = false;  // ordered against the one before: both are numbers, or neither
        std::string marker = {};  // a text in any case: nullif(total, 'n/a')
    };
    std::string sql;
    std::vector<std::string> fields;  // each once
    std::vector<Parameter> parameters;
    bool meansNull = false;  // it has words that give NULL on purpose
};

// kInvalid: "likely cause: next step".
Result<Statement> statementOf(BytesView expression);

// Whether a function of SQLite may be used: it depends on its arguments alone.
bool isAllowedFunction(BytesView name);

}  // namespace foreshard
