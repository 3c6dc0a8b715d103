#pragma once
// The options of a lookup table, parsed. Nothing is opened here.
#include "engine/common/base/time.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

struct LookupCacheLimits {
    std::size_t rows = 100'000;
    std::size_t textBytes = std::size_t{64} << 20U;
    Nanos ttl = 10s;
};

struct LookupAddress {
    enum class Kind : std::uint8_t {
        kCsv,
        kSqlite,
        kPostgres
    };
    Kind kind = Kind::kCsv;
    std::string path;
    std::vector<std::string> dialect;               // as words, such as "decimal=,"
    std::string table;                              // in the database
    std::map<std::string, std::string> connection;  // by libpq's keywords; may hold a password
    LookupCacheLimits cache;
};

// `name` is the table's name in SQL. kInvalid names the option, and never quotes a password.
Result<LookupAddress> parseLookupAddress(Options options, const std::string& name);

// The position of each wanted column among `names`. kInvalid: one is missing or ambiguous.
Result<ColumnList> locateColumns(const Fields& wanted, const std::vector<std::string>& names);

}  // namespace foreshard::sql
