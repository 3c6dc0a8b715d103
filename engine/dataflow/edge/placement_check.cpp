#include "engine/dataflow/edge/placement_check.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/query/pipeline/plan_codec.h"

namespace foreshard {
namespace {

BytesView partOfKey(BytesView key, std::size_t part, Bytes& scratch)
{
    if (key.find('"') != BytesView::npos) return scratch = splitList(key).at(part);
    for (; part > 0; --part)
        key.remove_prefix(key.find(',') + 1);
    return key.substr(0, key.find(','));
}

bool isCanonicalInteger(BytesView text)
{
    return !text.empty() && text.front() != '0'
           && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

}  // namespace

Result<PlacementCheck> PlacementCheck::of(const StreamSchema& schema, PartitionShare share)
{
    PlacementCheck made;
    if (share.count <= 1) return made;
    made.share_ = share;
    FS_TRY(const auto plan, sql::planOf(schema));
    const std::optional<std::size_t> part = partitionedKeyPart(schema, share.count);
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        FS_TRY(const Partitioning declared, partitioningOf(sourceText(schema, i)));
        Rule& rule = made.rules_.emplace_back(Rule{declared});
        if (part) {
            FS_TRY(const StreamSchema own, schemaOfSource(schema, i));
            rule.kind = keyFieldsOf(own).size() == 1 ? Kind::kKey : Kind::kKeyPart;
            rule.index = *part;
        }
        if (!plan || plan->sources.at(i).envelope != sql::Envelope::kNone) continue;
        const sql::Fields& columns = plan->sources[i].columns;
        const auto column = std::ranges::find(columns, declared.field, &sql::Field::name);
        if (column == columns.end()) continue;
        rule.index = static_cast<std::size_t>(column - columns.begin());
        if (column->type == sql::DataType{sql::TypeKind::kText}) rule.kind = Kind::kTextColumn;
        if (column->type.kind == sql::TypeKind::kBigint) rule.kind = Kind::kIntegerColumn;
        FS_TRY(const Dialect dialect, dialectOf(schema, i));
        FS_TRY(rule.cells, sql::CellReader::of(dialect));
    }
    if (std::ranges::count(made.rules_, Kind::kUnchecked, &Rule::kind) == std::ssize(made.rules_))
        made.rules_.clear();
    return made;
}

std::optional<BytesView> PlacementCheck::Rule::valueOf(const RecordColumns& records,
                                                       std::uint32_t row, Bytes& scratch) const
{
    switch (kind) {
        case Kind::kUnchecked:
            return std::nullopt;
        case Kind::kKey:
            return records.keys[row];
        case Kind::kKeyPart:
            return partOfKey(records.keys[row], index, scratch);
        case Kind::kTextColumn:
            return records.texts[index][row];
        case Kind::kIntegerColumn:
            break;
    }
    const BytesView text = records.texts[index][row];
    if (isCanonicalInteger(text)) return text;
    sql::Column column{{sql::TypeKind::kBigint}};
    // A value of another type is rejected later, with a better reason.
    if (!cells.read({text}, records, {&row, 1}, false, column).empty()) return std::nullopt;
    return scratch = column.isNullAt(0) ? "" : std::to_string(column.cells[0]);
}

void PlacementCheck::check(ParsedBatch& block) const
{
    if (rules_.empty()) return;
    RecordColumns& records = block.records;
    Bytes scratch;
    for (std::uint32_t row = 0; row < records.size(); ++row) {
        if (!records.isData(row)) continue;
        const Rule& rule = rules_[records.sources[row]];
        const std::optional<BytesView> value = rule.valueOf(records, row, scratch);
        if (!value || rule.declared.ownerOf(*value, share_.count) == share_.index) continue;
        // The record keeps its time, which has already advanced the source's stream time.
        RecordView record;
        record.raw = records.raw[row];
        reject(record, RejectReason::kWrongPartition);
        record.source = records.sources[row];
        record.eventTimeMs = records.eventTimes[row];
        record.streamTimeMs = records.streamTimes[row];
        countRejected(record, true, block);
        records.setParsed(row, record);
    }
}

}  // namespace foreshard
