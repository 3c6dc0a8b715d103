#pragma once
// The implementations of lookup tables. Their errors have the code of the cause.
#include "engine/query/lookup/lookup_address.h"
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard::sql {

// A table in a database. One thread at a time; it connects when it needs to.
class DatabaseRows {
public:
    using TakeRow = std::function<void(std::size_t key, std::span<const BytesView>)>;
    // Of one query.
    static constexpr std::size_t kKeysMax = 1000;
    static constexpr std::size_t kRowsMax = 1'000'000;

    virtual ~DatabaseRows() = default;
    // `keys` is a JSON array with an array of scalars for each key. The database decides what is
    // equal. Passes on the position of the key and the LookupStep::columns for each match, and
    // stops one match after kRowsMax.
    virtual Status select(const std::string& keys, const TakeRow& take) = 0;
};

std::unique_ptr<DatabaseRows> sqliteRows(LookupAddress address, LookupStep step);
std::unique_ptr<DatabaseRows> postgresRows(LookupAddress address, LookupStep step);

using LookupClock = std::function<Instant()>;

// Remembers the rows of each key, and which keys have none. The whole cache is dropped when it is
// full or its oldest entry expires. Without any key, find() checks that the table can be read.
std::unique_ptr<LookupTable> cachedTable(std::unique_ptr<DatabaseRows> database,
                                         const LookupStep& step, LookupCacheLimits limits,
                                         LookupClock clock);
// Holds the whole file in memory, and reads it again when it has changed.
std::unique_ptr<LookupTable> csvTable(LookupAddress address, LookupStep step);

inline std::string quotedIdentifier(std::string_view name)
{
    std::string text = "\"";
    for (const char c : name)
        text.append(c == '"' ? 2 : 1, c);
    return text + '"';
}

inline void appendListed(std::string& list, const std::string& item)
{
    list.append(list.empty() ? "" : ", ").append(item);
}

}  // namespace foreshard::sql
