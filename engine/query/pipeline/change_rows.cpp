#include "engine/query/pipeline/change_rows.h"

#include <algorithm>

namespace foreshard::sql {

Fields changeFields()
{
    Fields fields = {{"$unchanged", {TypeKind::kText}}, {"$table", {TypeKind::kText}}};
    for (const char* name : {"$kind", "$lsn", "$committed", "$emitted", "$old_key", "$message",
                             "$partition", "$offset", "$non_finite", "$bucket"})
        fields.push_back({name, {TypeKind::kBigint}});
    return fields;
}

void appendChange(const RowChange& change, RowBatch& rows)
{
    auto column = std::span(rows.columns).last(kChangeColumns).begin();
    for (const BytesView text : {change.unchanged, change.table})
        (column++)->texts.push_back(text);
    for (const std::int64_t cell :
         {static_cast<std::int64_t>(change.kind), change.at.lsn, change.at.committedUs,
          change.at.emittedUs, change.oldKey, change.message, change.partition, change.offset,
          change.nonFinite, change.bucket})
        (column++)->cells.push_back(cell);
}

RowChange changeAt(const RowBatch& rows, std::size_t row)
{
    RowChange change;
    auto column = std::span(rows.columns).last(kChangeColumns).begin();
    for (BytesView* const text : {&change.unchanged, &change.table})
        *text = (column++)->texts[row];
    change.kind = static_cast<ChangeKind>((column++)->cells[row]);
    for (std::int64_t* const cell :
         {&change.at.lsn, &change.at.committedUs, &change.at.emittedUs, &change.oldKey,
          &change.message, &change.partition, &change.offset, &change.nonFinite, &change.bucket})
        *cell = (column++)->cells[row];
    return change;
}

Fields declaredColumns(const SourceTable& table)
{
    Fields columns = table.columns;
    if (table.rules && table.rules->buckets > 0) columns.resize(columns.size() - kChangeColumns);
    return columns;
}

const ChangeTable* changeTableOf(const Stage& stage)
{
    const auto* const upsert = std::get_if<UpsertOperator>(&stage.operation);
    if (upsert == nullptr) return nullptr;
    const std::optional<ChangeTable>& table = upsert->changes;
    return table ? &*table : nullptr;
}

bool ignoresOffsetGaps(const SourceTable& table)
{
    return std::ranges::any_of(table.options, [](const auto& option) {
        return (option.first == kOffsetGapsOption || option.first == "offset-gaps")
               && option.second == kIgnoreOffsetGaps;
    });
}

std::int64_t offsetsBetween(std::int64_t previous, std::int64_t next)
{
    return std::clamp<std::int64_t>(next - previous, 1, 3) - 1;
}

bool isPlaceholder(BytesView text, const std::vector<std::string>& forms)
{
    constexpr std::size_t kFormBytesMax = 1024;
    if (forms.empty() || text.size() < forms.front().size() || text.size() > kFormBytesMax)
        return false;
    if (std::ranges::find(forms, text) != forms.end()) return true;
    if (!text.starts_with('[') && !text.starts_with('{')) return false;
    Bytes compact(text);
    std::erase_if(compact, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    return std::ranges::find(forms, compact) != forms.end();
}

}  // namespace foreshard::sql
