#include "engine/sink/real/sqlite_connection.h"

#include "engine/base/overloaded.h"
#include "engine/broker/handle.h"
#include "engine/model/event_time.h"
#include "engine/model/plain_text.h"

#include <sqlite3.h>

namespace foreshard {
namespace {

constexpr int kLockPatienceMs = 500;

int bindValue(sqlite3_stmt* statement, int place, const SqlValue& value)
{
    const auto text = [&](const std::string& bytes) {
        // SQLITE_TRANSIENT, whose macro casts in the old way.
        const auto copy = reinterpret_cast<sqlite3_destructor_type>(std::intptr_t{-1});
        return sqlite3_bind_text64(statement, place, bytes.data(), bytes.size(), copy, SQLITE_UTF8);
    };
    return std::visit(
        Overloaded{text, [&](std::monostate) { return sqlite3_bind_null(statement, place); },
                   [&](std::int64_t whole) { return sqlite3_bind_int64(statement, place, whole); },
                   [&](double number) { return sqlite3_bind_double(statement, place, number); },
                   [&](std::chrono::milliseconds time) { return text(isoMoment(time.count())); }},
        value);
}

class SqliteConnection final : public SqlConnection {
public:
    explicit SqliteConnection(std::string path) : path_(std::move(path)) {}

    SqlDialect dialect() const override { return {{"INTEGER", "REAL", "TEXT", "TEXT"}}; }

    Status connect() override
    {
        prepared_.reset();
        database_.reset();
        const int code = sqlite3_open_v2(path_.c_str(), Into(database_),
                                         SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, nullptr);
        FS_TRY_STATUS(outcome(code));
        sqlite3_busy_timeout(database_.get(), kLockPatienceMs);
        FS_TRY_STATUS(run({"PRAGMA journal_mode=WAL"}));
        FS_TRY_STATUS(run({"PRAGMA synchronous=FULL"}));
        return {};
    }

    Result<std::string> run(const SqlStatement& statement) override
    {
        int moved = 0;
        sqlite3_file_control(database_.get(), "main", SQLITE_FCNTL_HAS_MOVED, &moved);
        if (moved != 0)
            return Error{
                Errc::kCorrupt,
                std::string("the file is gone: it was removed or renamed: put it back, or ")
                    + kResinkAdvice};
        if (!prepared_ || statement.text != sqlite3_sql(prepared_.get())) {
            prepared_.reset();
            FS_TRY_STATUS(outcome(sqlite3_prepare_v2(database_.get(), statement.text.c_str(), -1,
                                                     Into(prepared_), nullptr)));
        }
        sqlite3_stmt* const prepared = prepared_.get();
        sqlite3_reset(prepared);
        int place = 0;
        for (const SqlValue& value : statement.values)
            FS_TRY_STATUS(outcome(bindValue(prepared, ++place, value)));
        std::string first;
        int code = sqlite3_step(prepared);
        if (const auto* text = code == SQLITE_ROW ? sqlite3_column_text(prepared, 0) : nullptr)
            first = reinterpret_cast<const char*>(text);
        while (code == SQLITE_ROW)
            code = sqlite3_step(prepared);
        FS_TRY_STATUS(outcome(code));
        return first;
    }

private:
    Status outcome(int code) const
    {
        if (code == SQLITE_OK || code == SQLITE_DONE) return {};
        const std::string why = printable(sqlite3_errmsg(database_.get()));
        if (code == SQLITE_BUSY || code == SQLITE_LOCKED || code == SQLITE_PROTOCOL)
            return Error{Errc::kUnavailable,
                         why + ": another program writes to it: end that one's transaction"};
        if (code == SQLITE_FULL) return Error{Errc::kUnavailable, why + ": free some space"};
        if (code == SQLITE_ERROR || code == SQLITE_CONSTRAINT) return tableChanged(why);
        if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB)
            return Error{Errc::kCorrupt,
                         why + ": give another file, or remove it and " + kResinkAdvice};
        return Error{Errc::kIo, why + ": check its folder, its rights and the disk"};
    }

    std::string path_;
    Handle<sqlite3, sqlite3_close_v2> database_;
    Handle<sqlite3_stmt, sqlite3_finalize> prepared_;  // the last one: long ones come in runs
};

}  // namespace

std::unique_ptr<SqlConnection> sqliteConnection(const std::string& path)
{
    // So that neither ":memory:" nor "file:" means anything but a file.
    return std::make_unique<SqliteConnection>(path.starts_with('/') ? path : "./" + path);
}

}  // namespace foreshard
