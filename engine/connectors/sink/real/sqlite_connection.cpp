#include "engine/connectors/sink/real/sqlite_connection.h"

#include "engine/common/base/byte_scan.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/sqlite/sqlite.h"
#include "engine/connectors/sink/bulk_rows.h"
#include "engine/connectors/sink/pipeline_table.h"
#include "engine/connectors/sink/sql_values.h"
#include "engine/connectors/sink/table_binding.h"

#include <sqlite3.h>
#include <utility>

namespace foreshard {
namespace {

constexpr int kLockPatienceMs = 500;

void bindValue(SqliteStatement& statement, const SqlValue& value)
{
    std::visit(
        Overloaded{[&](std::monostate) { statement.bindNull(); },
                   [&](std::chrono::milliseconds time) { statement.bind(isoMoment(time.count())); },
                   [&](const SqlTypedText& typed) {
                       typed.text ? statement.bindBlob(*typed.text) : statement.bindNull();
                   },
                   [&](const auto& plain) { statement.bind(plain); }},
        value);
}

// As bindValue(), without allocations for the usual cells. `scratch` has room for kScalarTextMax
// bytes, and keeps them until the statement has run.
void bindCell(SqliteStatement& statement, const SqlTable::Column& column, const Cell& cell,
              char* scratch)
{
    const auto* const exact = std::get_if<ExactNumber>(&cell);
    const auto* const text = std::get_if<BytesView>(&cell);
    if (exact != nullptr && exact->scale == 0)
        statement.bind(exact->digits);
    else if (exact != nullptr ? !exceedsReal(column, cell)
                              : std::holds_alternative<EventTime>(cell))
        statement.bindBorrowed({scratch, writeScalar(scratch, cell)});
    else if (text != nullptr && isAsciiWithout<>(*text))
        statement.bindBorrowed(*text);
    else
        bindValue(statement, pipelineValue(column, cell));
}

std::string insertOfRows(const SqlTable& table, std::size_t count)
{
    const std::string row = sql_values::listOf(table.columns, [](const auto&) { return "?"; });
    std::string text = sql_values::insertInto(table, table.columns) + "VALUES ";
    for (std::size_t i = 0; i < count; ++i)
        text.append(i == 0 ? "(" : ",(").append(row).append(")");
    return text;
}

class SqliteConnection final : public SqlConnection {
public:
    SqliteConnection(std::string path, SqliteAccess access)
        : path_(std::move(path)), readOnly_(access == SqliteAccess::kRead)
    {
    }

    SqlDialect dialect() const override
    {
        return {{"INTEGER", "REAL", "TEXT", "TEXT", "NUMERIC", "INTEGER", "TEXT", "TEXT", "TEXT",
                 "TEXT", "TEXT"}};
    }

    Status connect() override
    {
        prepared_.reset();
        database_.reset();
        const auto explainer = std::bind_front(&SqliteConnection::explain, this);
        FS_TRY(database_, Sqlite::open(path_, {readOnly_, kLockPatienceMs, explainer}));
        if (readOnly_) return {};
        FS_TRY_STATUS(run({"PRAGMA journal_mode=WAL"}));
        FS_TRY_STATUS(run({"PRAGMA synchronous=FULL"}));
        // A long reader makes the WAL grow. This is twice its size at an automatic checkpoint.
        FS_TRY_STATUS(run({"PRAGMA journal_size_limit=8388608"}));
        return {};
    }

    Result<std::string> run(const SqlStatement& statement) override
    {
        FS_TRY_STATUS(prepare(statement.text));
        for (const SqlValue& value : statement.values)
            bindValue(*prepared_, value);
        std::string first;
        std::size_t rows = 0;
        const Status status = prepared_->eachRow([&] {
            if (rows++ == 0) first = prepared_->text(0);
        });
        // The statement was compiled, so an expression of the table has failed for a value. If the
        // table has changed instead, the next attempt does not compile.
        if (!status.ok() && status.error().code == Errc::kGap && !statement.values.empty())
            refusal_ = SqlRefusal{lastMessage_};
        FS_TRY_STATUS(status);
        if (statement.expected && rows != statement.expected->count) {
            refusal_ = SqlRefusal{statement.expected->otherwise.message};
            return statement.expected->otherwise;
        }
        return first;
    }

    bool appendsInBulk() const override { return true; }

    Status appendRows(const SqlTable& table, std::span<const OutputBatch> batches) override
    {
        constexpr std::size_t kValuesAtOnce = 256;
        BulkRows rows(table, batches);
        for (const std::size_t count : {kValuesAtOnce / table.columns.size() + 1, std::size_t{1}}) {
            if (rows.left() < count) continue;
            FS_TRY_STATUS(prepare(insertOfRows(table, count)));
            Bytes scratch(count * table.columns.size() * kScalarTextMax, '\0');
            while (rows.left() >= count) {
                char* room = scratch.data();
                for (std::size_t row = 0; row < count; ++row) {
                    rows.next();
                    for (const SqlTable::Column& column : table.columns)
                        bindCell(*prepared_, column, rows.cell(column),
                                 std::exchange(room, room + kScalarTextMax));
                }
                const Status status = prepared_->run();
                if (!status.ok() && status.error().code == Errc::kGap)
                    refusal_ = SqlRefusal{lastMessage_};
                FS_TRY_STATUS(status);
            }
        }
        return {};
    }

    std::optional<SqlRefusal> refusal() const override { return refusal_; }
    // A transaction that reads first cannot wait for the write lock later.
    Status beginTransaction() override { return runAll({{"BEGIN IMMEDIATE"}}); }

private:
    Status prepare(const std::string& text)
    {
        refusal_.reset();
        if (!database_) return Error{Errc::kUnavailable, "the database is not open"};
        if (database_->hasMoved())
            return Error{
                Errc::kCorrupt,
                std::string("the file is missing: it was deleted or renamed: restore it, or ")
                    + kResinkAdvice,
                ErrorReason::kNeedsResink};
        if (!prepared_ || text != preparedText_) {
            prepared_.reset();
            FS_TRY(SqliteStatement made, database_->prepare(text));
            prepared_.emplace(std::move(made));
            preparedText_ = text;
        }
        prepared_->reset();
        return {};
    }

    Error explain(int code, const std::string& message)
    {
        const std::string why = printable(message);
        lastMessage_ = why;
        if (code == SQLITE_BUSY || code == SQLITE_LOCKED || code == SQLITE_PROTOCOL)
            return Error{Errc::kUnavailable,
                         why + ": another program is writing to the database: end its transaction"};
        if (code == SQLITE_FULL) return Error{Errc::kUnavailable, why + ": free some space"};
        if (code == SQLITE_ERROR) return tableChanged(why);
        if (code == SQLITE_CONSTRAINT || code == SQLITE_MISMATCH) {
            refusal_ = SqlRefusal{why};
            return Error{Errc::kInvalid,
                         why + ": SQLite refused the statement: fix the cause, and restart"};
        }
        if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB)
            return Error{Errc::kCorrupt,
                         why + ": use another file, or move this one away and " + kResinkAdvice,
                         ErrorReason::kNeedsResink};
        return Error{Errc::kIo, why + ": check its folder, its permissions and the disk"};
    }

    std::string path_;
    bool readOnly_;
    std::unique_ptr<Sqlite> database_;
    std::optional<SqlRefusal> refusal_;
    std::string lastMessage_;
    std::string preparedText_;
    std::optional<SqliteStatement> prepared_;  // the last one: long ones come in runs
};

}  // namespace

std::unique_ptr<SqlConnection> sqliteConnection(const std::string& path, SqliteAccess access)
{
    // So that neither ":memory:" nor "file:" means anything but a file.
    return std::make_unique<SqliteConnection>(path.starts_with('/') ? path : "./" + path, access);
}

}  // namespace foreshard
