#pragma once
// The reply to JobAction::kRunStatements, in CommandReply::job (engine/server/deploy/FORMAT.md).
#include "engine/common/model/scaling/field_codec.h"

namespace foreshard {

struct StatementColumn {
    std::string name = {};
    bool isNumber = false;
};

struct StatementRow {
    std::vector<std::string> cells = {};  // as text; NULL is empty
};

// What the statements have produced so far.
struct StatementResult {
    static constexpr std::size_t kRowsMax = 1000;

    std::uint64_t ticket = 0;
    bool isDone = false;
    // Of the last statement that has returned rows.
    std::vector<StatementColumn> columns = {};
    std::vector<StatementRow> rows = {};  // the first ones
    std::uint64_t rowCount = 0;
    std::uint64_t completed = 0;             // statements
    std::vector<std::string> messages = {};  // the newest notices and command tags
    std::string error = {};
    std::uint64_t errorAt = 0;  // the character, from 1; 0: none
};

inline auto fieldsOf(StatementColumn& v) { return std::tie(v.name, v.isNumber); }
inline auto fieldsOf(StatementRow& v) { return std::tie(v.cells); }
inline auto fieldsOf(StatementResult& v)
{
    return std::tie(v.ticket, v.isDone, v.columns, v.rows, v.rowCount, v.completed, v.messages,
                    v.error, v.errorAt);
}

}  // namespace foreshard
