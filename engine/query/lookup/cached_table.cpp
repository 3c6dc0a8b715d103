#include "engine/connectors/format/utf8.h"
#include "engine/query/lookup/keyed_rows.h"
#include "engine/query/lookup/table_kinds.h"
#include "engine/query/pipeline/scalar/json/json_view.h"

#include <algorithm>
#include <mutex>
#include <unordered_set>

namespace foreshard::sql {
namespace {

// Rows of `fields`, followed by the key as it was asked for. The database may spell it differently.
KeyedRows rowsByAskedKey(Fields fields, const LookupStep& step)
{
    ColumnList key;
    for (const std::size_t i : step.keyColumns) {
        key.push_back(fields.size());
        fields.push_back(step.columns[i]);
    }
    return {fields, std::move(key)};
}

// Empty if the key cannot match: it has a NULL, or bytes that are not text in a database.
std::string keyAsJson(const RowBatch& keys, std::size_t row)
{
    std::string text = "[";
    for (const Column& column : keys.columns) {
        if (column.isNullAt(row)) return {};
        Operand value = Operand::of(column);
        if (column.type.isString()) {
            const BytesView bytes = column.texts[row];
            if (!isUtf8(bytes) || bytes.find('\0') != BytesView::npos) return {};
            value.type = {TypeKind::kText};
        }
        json::appendValue(text += text.size() > 1 ? "," : "", value, row);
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
          asked_(rowsByAskedKey({}, step)),
          rows_(rowsByAskedKey(step.columns, step))
    {
    }

    Result<Matches> find(const RowBatch& keys, ValueContext& context) override
    {
        const std::lock_guard lock(mutex_);
        dropIfExpiredOrFull();
        FS_TRY_STATUS(keys.size() == 0 ? fetch(keys, {}, context) : fetchUnknown(keys, context));
        return rows_.find(keys, context, step_.columns.size());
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
        std::vector<std::uint32_t> matched;
        const auto take = [&](std::size_t key, std::span<const BytesView> texts) {
            if (key >= wanted.size()) return;
            matched.push_back(wanted[key]);
            appendLookupRow(found, step_, texts, context);
        };
        FS_TRY_STATUS(database_->select("[" + list + "]", take));
        if (found.size() > DatabaseRows::kRowsMax)
            return Error{
                Errc::kInvalid,
                "one batch of keys matches over a million rows: join on a more selective key"};
        std::ranges::move(keys.select(matched).columns, std::back_inserter(found.columns));
        rows_.add(found, allRows(found.size()));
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
