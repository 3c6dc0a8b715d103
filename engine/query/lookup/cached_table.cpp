#include "engine/query/lookup/keyed_rows.h"
#include "engine/query/lookup/table_kinds.h"
#include "engine/query/pipeline/scalar/json_view.h"

#include <algorithm>
#include <mutex>
#include <unordered_set>

namespace foreshard::sql {
namespace {

KeyedRows keySetOf(const LookupStep& step)
{
    Fields fields;
    for (const std::size_t i : step.keyColumns)
        fields.push_back(step.columns[i]);
    return {fields, allColumns(fields.size())};
}

// Empty if the key has a NULL.
std::string keyAsJson(const RowBatch& keys, std::size_t row)
{
    std::string text = "[";
    for (const Column& column : keys.columns) {
        if (column.isNullAt(row)) return {};
        json::appendValue(text += text.size() > 1 ? "," : "", Operand::of(column), row);
    }
    return text + "]";
}

class CachedTable final : public LookupTable {
public:
    CachedTable(std::unique_ptr<DatabaseRows> database, const LookupStep& step,
                LookupCacheLimits limits, LookupClock clock)
        : database_(std::move(database)),
          step_(step),
          limits_(limits),
          clock_(std::move(clock)),
          asked_(keySetOf(step)),
          rows_(step.columns, step.keyColumns)
    {
    }

    Result<Matches> find(const RowBatch& keys, ValueContext& context) override
    {
        const std::lock_guard lock(mutex_);
        dropIfExpiredOrFull();
        FS_TRY_STATUS(keys.size() == 0 ? fetch(keys, {}, context) : fetchUnknown(keys, context));
        return rows_.find(keys, context);
    }

private:
    void dropIfExpiredOrFull()
    {
        const Instant now = clock_();
        const bool full = std::max(asked_.size(), rows_.size()) > limits_.rows
                          || asked_.textBytes() + rows_.textBytes() > limits_.textBytes;
        if (now < expires_ && !full) return;
        asked_.clear();
        rows_.clear();
        expires_ = now + limits_.ttl;
    }

    Status fetchUnknown(const RowBatch& keys, ValueContext& context)
    {
        std::vector<std::uint32_t> unknown;
        std::ranges::set_difference(allRows(keys.size()), asked_.matchedKeys(keys),
                                    std::back_inserter(unknown));
        std::unordered_set<std::string> seen = {""};
        std::erase_if(unknown,
                      [&](std::uint32_t row) { return !seen.insert(keyAsJson(keys, row)).second; });
        for (RowList rest = unknown; !rest.empty();) {
            const std::size_t count = std::min(rest.size(), DatabaseRows::kKeysMax);
            FS_TRY_STATUS(fetch(keys, rest.first(count), context));
            rest = rest.subspan(count);
        }
        return {};
    }

    Status fetch(const RowBatch& keys, RowList wanted, ValueContext& context)
    {
        std::string list;
        for (const std::uint32_t row : wanted)
            appendListed(list, keyAsJson(keys, row));
        RowBatch found(step_.columns);
        FS_TRY_STATUS(database_->select("[" + list + "]", [&](std::span<const BytesView> texts) {
            appendLookupRow(found, step_, texts, context);
        }));
        if (found.size() > DatabaseRows::kRowsMax)
            return Error{
                Errc::kInvalid,
                "one batch of keys matches over a million rows: join on a more selective key"};
        // A database that ignores case also returns rows of other keys, which would be cached
        // twice.
        KeyedRows requested = keySetOf(step_);
        requested.add(keys, wanted);
        rows_.add(found, requested.matchedKeys(lookupKeysOf(found, step_.keyColumns)));
        asked_.add(keys, wanted);
        return {};
    }

    std::mutex mutex_;
    std::unique_ptr<DatabaseRows> database_;
    LookupStep step_;
    LookupCacheLimits limits_;
    LookupClock clock_;
    Instant expires_;
    KeyedRows asked_;
    KeyedRows rows_;
};

}  // namespace

std::unique_ptr<LookupTable> cachedTable(std::unique_ptr<DatabaseRows> database,
                                         const LookupStep& step, LookupCacheLimits limits,
                                         LookupClock clock)
{
    return std::make_unique<CachedTable>(std::move(database), step, limits, std::move(clock));
}

}  // namespace foreshard::sql
