#pragma once
// SqlTables says which tables the outputs of a stream make, and the statements that bring rows into
// them. The outcome does not depend on the order in which shards deliver. FORMAT.md shows the
// tables. Pure.
#include "engine/common/model/output.h"
#include "engine/common/model/output_layout.h"

#include <array>
#include <chrono>
#include <span>
#include <string_view>
#include <variant>

namespace foreshard {

// Texts are UTF-8 without NUL.
using SqlValue =
    std::variant<std::monostate, std::int64_t, double, std::string, std::chrono::milliseconds>;

struct SqlStatement {
    std::string text;
    std::vector<SqlValue> values = {};  // a time counts from 1970
};

struct SqlDialect {
    std::array<std::string_view, 8> types;        // by CellType
    bool numbersValues = false;                   // $1, $2 stand for them, else ?
    std::size_t keyBytesMax = SIZE_MAX;           // that an index takes
    std::size_t nameBytesMax = SIZE_MAX;          // of a column
    std::vector<std::string> systemColumns = {};  // that every table has
    std::string rowId = "_rowid_";
    bool castsText = false;  // decimals, booleans and dates are sent as text, and need a cast

    // Adds the value; gives what stands for it in the text.
    std::string add(SqlStatement& statement, SqlValue value) const;
};

std::string sqlName(std::string_view name);

struct SqlTable {
    enum class From : std::uint8_t {
        kKey,
        kKeyPart,
        kWholeKey,  // the key or its part, if its own column is shortened
        kCell,
        kOffset,
        kShard,
        kFrame,
        kRow,
        kHash  // of all cells of a pipeline's row
    };
    struct Column {
        std::string name;
        From from = From::kCell;
        CellType type = CellType::kWhole;
        std::size_t place = 0;  // of the part or cell
        bool primary = false;
    };

    std::string name;
    RowEffect effect = RowEffect::kAppends;
    std::size_t top = 0;
    std::size_t keyColumns = 0;  // these come first, then the operator's
    std::vector<Column> columns = {};
    std::vector<Column> wholeKeys = {};  // added to the table with its first shortened key
};

class SqlTables {
public:
    // `log`: one table with every output. kInvalid: the tables cannot have their names.
    static Result<SqlTables> of(OutputLayout layout, const std::string& name, bool log,
                                const SqlDialect& dialect);

    const SqlDialect& dialect() const { return dialect_; }
    const std::vector<SqlTable>& all() const { return tables_; }
    // Of the table, then of its indexes. They leave what is there.
    std::vector<std::string> creation(const SqlTable& table) const;
    // For each of all(). REQUIRES: the batches are sound.
    std::vector<std::vector<SqlStatement>> insertion(std::span<const OutputBatch> batches) const;

private:
    SqlTables() = default;
    std::size_t tableOf(const OutputRow& row) const;

    OutputLayout layout_;
    SqlDialect dialect_;
    std::vector<SqlTable> tables_;
};

}  // namespace foreshard
