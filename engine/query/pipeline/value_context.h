#pragma once
// What evaluating expressions and aggregates needs besides the rows.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/rows/text_column.h"

#include <string>

namespace foreshard::sql {

enum class SqlState : std::uint8_t;

// A value that cannot be computed (overflow, a failed cast, division by zero) is NULL, and counted.
struct ValueErrors {
    std::uint64_t count = 0;
    std::string first = {};
    SqlState state = {};  // of the first

    void add(std::string_view what, SqlState condition = {})
    {
        if (count++ != 0) return;
        first = what;
        state = condition;
    }
};

// Lives as long as the batches that were computed with it.
struct ValueContext {
    ByteArena texts = {};
    ValueErrors errors = {};
    std::uint64_t addedRows = 0;  // further copies of rows that steps have made
    // A step that would make more rows sets `hasTooManyRows`, and leaves its batch unchanged.
    std::size_t rowsMax = SIZE_MAX;
    bool hasTooManyRows = false;

    bool admitsRows(std::size_t count)
    {
        if (count > rowsMax) hasTooManyRows = true;
        return !hasTooManyRows;
    }

    // Unlike ByteArena::store(), this keeps an empty text apart from NULL.
    BytesView keep(BytesView text) { return text.empty() ? kZeroLengthText : texts.store(text); }
};

}  // namespace foreshard::sql
