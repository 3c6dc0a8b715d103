#include "engine/server/sql/retried_tables.h"

#include "engine/common/model/rows/more_values.h"
#include "engine/query/lookup/lookup_tables.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <algorithm>

namespace foreshard {

Result<std::optional<RetriedTables>> RetriedTables::of(const StreamSchema& stored,
                                                       const StreamSchema& changed)
{
    RetriedTables tables;
    FS_TRY(tables.plan_, sql::planOf(stored));
    if (!tables.plan_) return std::optional<RetriedTables>();
    FS_TRY(tables.stored_, sql::SourceRows::make(*tables.plan_, stored));
    FS_TRY(tables.changed_, sql::SourceRows::make(*tables.plan_, changed));
    for (const sql::SourceTable& table : tables.plan_->sources)
        tables.textCount_ = std::max(tables.textCount_, table.columns.size());
    return std::optional(std::move(tables));
}

Bytes RetriedTables::valuesOf(ParsedBatch& parsed, std::size_t source) const
{
    parsed.records.sources.set(0, static_cast<std::uint8_t>(source));
    const std::vector<sql::RowBatch> rows = changed_.read(parsed);
    if (rows[source].size() != 1) return {};
    std::vector<std::optional<Bytes>> texts = stored_.fieldsOf(rows[source], source);
    texts.resize(textCount_);
    Bytes values;
    for (const std::optional<Bytes>& text : texts)
        packValue(values, text ? std::optional<BytesView>(*text) : std::nullopt);
    return values;
}

Result<sql::OpenLookup> storedLookupsOf(const StreamSchema& stored)
{
    FS_TRY(const auto plan, sql::planOf(stored));
    sql::Plan copy = plan ? *plan : sql::Plan{};
    for (const sql::LookupStep* const lookup : sql::lookupsOf(copy)) {
        if (std::ranges::any_of(lookup->options,
                                [](const auto& one) { return one.second == sql::kHiddenValue; }))
            return Error{Errc::kInvalid,
                         "the rows cannot be retried: the address of the lookup table "
                             + lookup->table
                             + " is not stored: correct the table, and use `foreshard run "
                               "--reprocess` (replaces the sinks' rows)"};
    }
    return sql::OpenLookup(sql::openLookup);
}

}  // namespace foreshard
