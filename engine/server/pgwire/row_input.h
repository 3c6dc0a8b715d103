#pragma once
// Reads the rows that a client pushes with COPY or over HTTP. Pure.
#include "engine/server/pgwire/client_encoding.h"
#include "engine/server/pgwire/copy_format.h"

#include <functional>
#include <optional>

namespace foreshard::pg {

struct RowInput {
    std::vector<std::string> table = {};    // [[database.]schema.]name
    std::vector<std::string> columns = {};  // empty: all, in their order
    CopyFormat format = {};
    bool isJson = false;           // objects, or arrays of them
    bool isHeaderBinding = false;  // the header names the columns; otherwise it is skipped
};

// REQUIRES: the statement has the word FROM.
Result<RowInput> readCopyFromStatement(const Tokens& words);

struct InputValue {
    enum class Kind : std::uint8_t {
        kDefault,
        kNull,
        kText,
        kJson
    };
    Kind kind = Kind::kDefault;
    std::string text = {};
};
using TakeInputRow = std::function<Status(const std::vector<InputValue>&)>;

// Gives each row one value for each of `columns`. An error names the row.
Status readInputRows(const RowInput& input, BytesView data, const sql::Fields& columns,
                     const TakeInputRow& take);

}  // namespace foreshard::pg
