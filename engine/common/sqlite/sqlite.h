#pragma once
// A thin cover over SQLite's C interface: one connection, statements that are prepared once. For
// one thread. The caller decides what an SQLite error means.
#include "engine/common/base/result.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

struct sqlite3;
struct sqlite3_stmt;

namespace foreshard {

class Sqlite;

class SqliteStatement {
public:
    SqliteStatement(Sqlite& database, sqlite3_stmt* statement)
        : database_(&database), statement_(statement)
    {
    }
    ~SqliteStatement();
    SqliteStatement(SqliteStatement&& other) noexcept;
    SqliteStatement& operator=(SqliteStatement&&) = delete;

    // In the order of the question marks.
    SqliteStatement& bind(std::int64_t value);
    SqliteStatement& bind(double value);
    SqliteStatement& bind(std::string_view value);
    // Without a copy. REQUIRES: the text lives until the statement has run.
    SqliteStatement& bindBorrowed(std::string_view value);
    SqliteStatement& bindBlob(std::string_view value);
    SqliteStatement& bindNull();
    // Runs it to its end and makes it ready for the next values.
    Status run();
    // True when a row is there to be read.
    Result<bool> step();
    // Steps to the end, and calls `take` on each row.
    Status eachRow(const std::function<void()>& take);
    void reset();
    double real(int column) const;
    std::int64_t number(int column) const;
    std::string text(int column) const;
    bool isNull(int column) const;

private:
    SqliteStatement& bound(int code);

    Sqlite* database_;
    sqlite3_stmt* statement_;
    int next_ = 1;
    int bindFailure_ = 0;  // step() reports it
};

class Sqlite {
public:
    struct Options {
        bool readOnly = false;
        int lockWaitMs = 0;
        // Turns SQLite's primary result code and message into an error.
        std::function<Error(int code, const std::string& message)> explain;
        bool mayChange = false;  // a read-only database may have a writer, even without a WAL
    };

    static Result<std::unique_ptr<Sqlite>> open(const std::string& path, Options options);
    ~Sqlite();
    Sqlite(const Sqlite&) = delete;
    Sqlite& operator=(const Sqlite&) = delete;

    // Somebody has removed or renamed the file: what is written is lost.
    bool hasMoved() const;
    Status execute(const std::string& sql);
    Result<SqliteStatement> prepare(const std::string& sql);
    // The first column of the first row; 0 without one.
    Result<std::int64_t> number(const std::string& sql);
    Result<std::string> word(const std::string& sql);
    Result<bool> hasColumn(const std::string& table, const std::string& column);
    Error error(int code) const;

private:
    explicit Sqlite(Options options) : options_(std::move(options)) {}

    Options options_;
    sqlite3* database_ = nullptr;
};

}  // namespace foreshard
