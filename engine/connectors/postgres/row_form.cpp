#include "engine/connectors/postgres/row_form.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/encoding/json_document.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

// Whether the catalog row is newer than the snapshot, and not older than transaction `xid`.
// Transaction ids wrap around.
bool wasWrittenSince(CatalogRow row, std::uint32_t xid, const TableCopy& copy)
{
    return row.oid > copy.copiedOid && static_cast<std::int32_t>(row.xid - xid) >= 0;
}

bool hasSameTexts(std::uint32_t type, std::uint32_t other)
{
    constexpr std::uint32_t kText = 25;
    constexpr std::uint32_t kVarchar = 1043;
    return (type == kVarchar ? kText : type) == (other == kVarchar ? kText : other);
}

bool hasCurrentColumns(const Relation& relation, const DatabaseTable& table)
{
    auto sent = relation.columns.begin();
    for (const TableColumn& column : table.columns)
        if (column.isSent && (sent == relation.columns.end() || (sent++)->name != column.name))
            return false;
    return sent == relation.columns.end();
}

// A Relation has no column numbers. But a column keeps its place unless an earlier one is dropped.
std::optional<std::size_t> findPlace(const Relation& relation, const DatabaseTable& table,
                                     const TableColumn& column, const ColumnBinding* bound)
{
    const auto found = std::ranges::find(relation.columns, column.name, &Relation::Column::name);
    std::optional<std::size_t> named;
    if (found != relation.columns.end())
        named = static_cast<std::size_t>(found - relation.columns.begin());
    if (bound == nullptr || hasCurrentColumns(relation, table)) return named;
    if (table.publishesPartitions || bound->place != table.placeOf(column))
        return column.storedName == column.name ? named : std::nullopt;
    if (bound->place >= relation.columns.size() || named.value_or(bound->place) != bound->place)
        return std::nullopt;
    return bound->place;
}

// `text` is a number, or an array of numbers.
bool exceedsDigits(BytesView text, std::size_t wholeDigits, std::size_t scale)
{
    std::size_t digits = 0;
    bool isFraction = false;
    for (const char c : text) {
        if (c < '0' || c > '9') {
            isFraction = c == '.';
            digits = 0;
        } else if (isFraction ? ++digits > scale && c != '0'
                              : (digits > 0 || c != '0') && ++digits > wholeDigits) {
            return true;
        }
    }
    return false;
}

}  // namespace

RowForm RowForm::ofSnapshot(const DatabaseTable& table)
{
    Places places(table.columns.size());
    std::size_t width = 0;
    for (std::size_t i = 0; i < places.size(); ++i)
        if (!table.columns[i].storedName.empty()) places[i] = width++;
    return {table, places, width};
}

std::optional<RowForm> RowForm::of(const Relation& relation, const DatabaseTable& table,
                                   TableCopy& copy)
{
    Places places(table.columns.size());
    for (std::size_t i = 0; i < places.size(); ++i) {
        const TableColumn& column = table.columns[i];
        if (column.storedName.empty()) continue;
        const auto found = std::ranges::find(copy.columns, column.number, &ColumnBinding::number);
        ColumnBinding* const bound = found == copy.columns.end() ? nullptr : &*found;
        const auto place = findPlace(relation, table, column, bound);
        const bool needsOldValue = column.isKey || table.needsOldRows;
        if (place && hasSameTexts(relation.columns[*place].type, column.type)
            && (relation.columns[*place].isIdentity || !needsOldValue)) {
            places[i] = place;
            if (bound != nullptr) bound->place = static_cast<std::uint16_t>(*place);
            continue;
        }
        if (column.isUsed) return std::nullopt;
        copy.stored.shape = 0;
    }
    return RowForm(table, places, relation.columns.size());
}

RowForm::RowForm(const DatabaseTable& table, const Places& places, std::size_t width)
    : width_(width), stored_(project(table, places, false)), used_(project(table, places, true))
{
    constexpr BytesView kDecimal = "NUMERIC(";
    constexpr std::int64_t kShortDigits = 18;  // up to these, a decimal has 64 bits
    for (std::size_t i = 0; i < places.size(); ++i) {
        const TableColumn& column = table.columns[i];
        if (!column.isUsed) continue;
        if (column.baseKind == 'e' && !column.isArray)
            enums_.push_back({*places[i], column.number});
        BytesView type = column.inferredType;
        if (!type.starts_with(kDecimal)) continue;
        type = type.substr(0, type.find(')')).substr(kDecimal.size());
        const std::int64_t digits = wholeInteger(type.substr(0, type.find(','))).value_or(0);
        const std::int64_t scale = wholeInteger(type.substr(type.find(' ') + 1)).value_or(0);
        const bool isShort = std::max(digits, scale) <= kShortDigits;
        decimals_.push_back({*places[i], column.storedName,
                             isShort ? static_cast<std::size_t>(kShortDigits - scale) : SIZE_MAX,
                             static_cast<std::size_t>(scale)});
    }
}

RowForm::Projection RowForm::project(const DatabaseTable& table, const Places& places,
                                     bool onlyUsed)
{
    std::vector<std::size_t> chosen;
    Relation relation;
    DatabaseTable renamed{.name = table.name};
    for (std::size_t i = 0; i < places.size(); ++i) {
        const TableColumn& column = table.columns[i];
        if (!places[i] || (onlyUsed && !column.isUsed)) continue;
        chosen.push_back(*places[i]);
        relation.columns.push_back({column.storedName, column.type});
        renamed.columns.emplace_back(column).name = column.storedName;
    }
    return {std::move(chosen), RowJson(relation, renamed)};
}

void RowForm::write(const Tuple& row, const Tuple& old, bool onlyUsed, Bytes& out,
                    std::set<std::string>& losses)
{
    const Projection& projection = onlyUsed ? used_ : stored_;
    row_.clear();
    old_.clear();
    for (const std::size_t place : projection.places) {
        row_.push_back(row[place]);
        if (!old.empty()) old_.push_back(old[place]);
    }
    projection.json.write(row_, old_, out, losses);
}

bool RowForm::hasCurrentLabels(const Tuple& row, std::uint32_t xid, const DatabaseTable& table,
                               const TableCopy& copy) const
{
    return std::ranges::all_of(enums_, [&](const EnumColumn& one) {
        if (row[one.place].kind != TupleValue::Kind::kText) return true;
        const auto column = std::ranges::find(table.columns, one.number, &TableColumn::number);
        for (std::size_t i = 0; column != table.columns.end() && i < column->labels.size(); ++i)
            if (column->labels[i] == row[one.place].text)
                return !wasWrittenSince(column->labelRows[i], xid, copy);
        return false;
    });
}

Status RowForm::checkDigits(const Tuple& row, const DatabaseTable& table) const
{
    for (const DecimalColumn& column : decimals_)
        if (exceedsDigits(row[column.place].text, column.wholeDigits, column.scale))
            return Error{Errc::kInvalid, printable("column " + column.name + " of " + table.name)
                             + " cannot be read: its type has changed, and a value "
"has more digits than the job keeps"}
                .withAdvice(kReprocessAdvice);
    return {};
}

// The transaction that creates a partition can truncate it without a trace in the catalog.
bool isProvenPartition(const Relation& partition, const Relation& parent, std::uint32_t xid,
                       const DatabaseTable& table, const TableCopy& copy)
{
    const TablePart* const part = table.findPart(partition.oid);
    if (part == nullptr || wasWrittenSince({part->oid, part->attachedBy}, xid, copy)) return false;
    return std::ranges::all_of(copy.columns, [&](const ColumnBinding& bound) {
        const auto column = std::ranges::find(table.columns, bound.number, &TableColumn::number);
        if (!table.needsOldRows && !column->isKey) return true;
        const auto sent = std::ranges::find(partition.columns, parent.columns.at(bound.place).name,
                                            &Relation::Column::name);
        return sent != partition.columns.end() && sent->isIdentity;
    });
}

}  // namespace foreshard::cdc
