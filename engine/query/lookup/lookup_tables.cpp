#include "engine/query/lookup/lookup_tables.h"

#include "engine/query/lookup/keyed_rows.h"
#include "engine/query/lookup/table_kinds.h"

namespace foreshard::sql {
namespace {

std::string lookupTask(const LookupStep& step) { return "lookup table " + step.table; }

Result<std::unique_ptr<LookupTable>> tableOfStep(const LookupStep& step)
{
    FS_TRY(const LookupAddress address,
           parseLookupAddress(step.options, step.table).during(lookupTask(step)));
    if (address.kind == LookupAddress::Kind::kCsv) return csvTable(address, step);
    const auto open = address.kind == LookupAddress::Kind::kSqlite ? sqliteRows : postgresRows;
    return cachedTable(open(address, step), step, address.cache, [] {
        return Instant{} + std::chrono::steady_clock::now().time_since_epoch();
    });
}

// Reports every failure as an outage, so that the job waits instead of losing rows.
class RepairableTable final : public LookupTable {
public:
    RepairableTable(std::unique_ptr<LookupTable> table, LookupStep step)
        : table_(std::move(table)), step_(std::move(step))
    {
    }

    Result<Matches> find(const RowBatch& keys, ValueContext& context) override
    {
        if (keys.size() == 0) return Matches{{}, RowBatch(step_.columns).columns};
        Result<Matches> matches = table_->find(keys, context);
        if (matches) return matches;
        return Error{Errc::kUnavailable, matches.error().message}.during(lookupTask(step_));
    }

private:
    std::unique_ptr<LookupTable> table_;
    LookupStep step_;
};

}  // namespace

Status checkLookupOptions(const Options& options)
{
    FS_TRY_STATUS(parseLookupAddress(options, {}));
    return {};
}

Result<std::shared_ptr<LookupTable>> openLookup(const LookupStep& step)
{
    FS_TRY(auto table, tableOfStep(step));
    return std::shared_ptr<LookupTable>(std::make_shared<RepairableTable>(std::move(table), step));
}

Status probeLookup(const LookupStep& step)
{
    FS_TRY(const auto table, tableOfStep(step));
    ValueContext context;
    const RowBatch noKeys = lookupKeysOf(RowBatch(step.columns), step.keyColumns);
    FS_TRY_STATUS(table->find(noKeys, context).during(lookupTask(step)));
    return {};
}

}  // namespace foreshard::sql
