#pragma once
// SqlTables says which tables the outputs of a stream make, and the statements that bring rows into
// them. The outcome does not depend on the order in which shards deliver. FORMAT.md shows the
// tables. Pure.
#include "engine/common/model/rows/output.h"
#include "engine/common/model/rows/output_layout.h"

#include <array>
#include <chrono>
#include <optional>
#include <span>
#include <string_view>
#include <variant>

namespace foreshard {

// A value in PostgreSQL's text form, with the OID of its type.
struct SqlTypedText {
    std::uint32_t type = 0;
    std::optional<std::string> text = {};  // nothing: NULL
};

// Texts are UTF-8 without NUL.
using SqlValue = std::variant<std::monostate, std::int64_t, double, std::string,
                              std::chrono::milliseconds, SqlTypedText>;

// Any other number of result rows counts as a refusal by the database.
struct ExpectedRows {
    std::size_t count = 0;
    Error otherwise;
};

struct SqlStatement {
    std::string text;
    std::vector<SqlValue> values = {};  // a time counts from 1970
    std::optional<ExpectedRows> expected = {};
};

struct SqlDialect {
    std::array<std::string_view, 11> types;       // by CellType
    bool isPostgres = false;
    std::size_t keyBytesMax = SIZE_MAX;           // that an index takes
    std::size_t nameBytesMax = SIZE_MAX;          // of a column
    std::vector<std::string> systemColumns = {};  // that every table has

    std::string_view typeOf(CellType type) const
    {
        return types.at(static_cast<std::size_t>(type));
    }
    // Adds the value; gives what stands for it in the text.
    std::string add(SqlStatement& statement, SqlValue value) const;
};

std::string sqlName(std::string_view name);

// The type of a column in PostgreSQL.
struct SqlColumnType {
    std::uint32_t oid = 0;  // 0: values are sent as they are
    char category = 0;      // pg_type.typcategory
    std::string sql = {};
};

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
        SqlColumnType stored = {};
        bool isQuotient = false;  // see OutputColumn
    };
    // The table in the database; see bindTable().
    struct Target {
        std::string sql = {};  // the qualified and quoted name
        std::string rowId = {};
        std::string ledger = {};             // the table that lists the job's keys, if there is one
        std::vector<Column> uniqueKey = {};  // of the table, for retractions without key or hash
        std::string autoKey = {};            // the column in which SQLite replaces NULL with an id
        bool allowsOnConflict = true;        // on the job's key
        bool allowsCopy = false;
        bool overridesIdentity = false;
        bool readable = true;
        bool shared = false;  // with rows that are not the job's
    };

    std::string name;
    RowEffect effect = RowEffect::kAppends;
    std::size_t top = 0;
    std::size_t keyColumns = 0;  // these come first, then the operator's
    std::vector<Column> columns = {};
    std::vector<Column> wholeKeys = {};  // added to the table with its first shortened key
    std::size_t keyBytesMax = SIZE_MAX;
    bool hasPrimaryKey = true;  // false: the key, if there is one, is a unique index
    Target target = {};

    std::vector<Column> key() const;
    bool hasRowHash() const { return columns.back().from == From::kHash; }
    // Whether the job updates or deletes rows.
    bool changesRows() const;
};

// One row to write or delete. Refers to the bytes of its batch.
struct RowChange {
    enum class Action : std::uint8_t {
        kDelete,
        kReplace,  // the row with the same SqlTable::Target::uniqueKey
        kWrite
    };

    const OutputBatch* batch = nullptr;
    std::uint32_t i = 0;
    Action action = Action::kWrite;
    OutputRow row = {};
    std::string hash = {};
};

class SqlTables {
public:
    // `log`: one table with every output. kInvalid: the tables cannot have their names.
    static Result<SqlTables> of(OutputLayout layout, const std::string& name, bool log,
                                const SqlDialect& dialect);

    const SqlDialect& dialect() const { return dialect_; }
    const std::vector<SqlTable>& all() const { return tables_; }
    // The net changes for each of `bound`, which are all() after bindTable(). Deletions come first.
    // REQUIRES: the batches are sound.
    std::vector<std::vector<RowChange>> changesOf(std::span<const OutputBatch> batches,
                                                  const std::vector<SqlTable>& bound) const;
    // `changes`: any consecutive part of a table's net changes.
    std::vector<SqlStatement> statementsFor(const SqlTable& table,
                                            std::span<const RowChange> changes) const;
    // By column.
    std::vector<SqlValue> valuesOf(const SqlTable& table, const RowChange& change) const;

private:
    SqlTables() = default;
    std::size_t tableOf(const OutputRow& row) const;

    OutputLayout layout_;
    SqlDialect dialect_;
    std::vector<SqlTable> tables_;
};

}  // namespace foreshard
