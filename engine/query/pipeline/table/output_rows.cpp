#include "engine/query/pipeline/table/output_rows.h"

#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

CellType cellTypeOf(DataType type)
{
    switch (type.kind) {
        case TypeKind::kBoolean:
            return CellType::kBoolean;
        case TypeKind::kBigint:
            return CellType::kWhole;
        case TypeKind::kDecimal:
        case TypeKind::kNumeric:
            return CellType::kDecimal;
        case TypeKind::kDouble:
            return CellType::kNumber;
        case TypeKind::kTimestamp:
            return type.form == TypeForm::kLocal ? CellType::kLocalTime : CellType::kTime;
        case TypeKind::kTime:
            return CellType::kTimeOfDay;
        case TypeKind::kBytes:
            return CellType::kBytes;
        case TypeKind::kDate:
            return CellType::kDate;
        case TypeKind::kJson:
            return CellType::kJson;
        case TypeKind::kNull:
        case TypeKind::kInterval:
        case TypeKind::kText:
            break;
    }
    return CellType::kText;
}

std::vector<OutputColumn> partsOfType(DataType type)
{
    Fields fields;
    if (type.isArray())
        fields.push_back({"", elementOf(type)});
    else
        fields = detailOf(type).members;
    std::vector<OutputColumn> parts;
    for (const auto& [name, part] : fields)
        parts.push_back({name, cellTypeOf(part), 0, false, part.scale, partsOfType(part)});
    return parts;
}

Cell cellOfNumeric(const Numeric& number, ByteArena& texts)
{
    const std::optional<std::int64_t> digits = number.digits.cell();
    constexpr std::int64_t kDoubleEnd = 1'000'000'000'000'000;
    if (!digits || number.scale > ExactNumber::kScaleMax
        || (number.scale > 0 && std::abs(*digits) >= kDoubleEnd))
        return LongNumber{texts.store(number.text())};
    return ExactNumber{*digits, static_cast<std::uint8_t>(number.scale)};
}

}  // namespace

Cell cellOf(const Column& column, std::size_t row, ByteArena& texts)
{
    if (column.isNullAt(row)) return {};
    switch (column.type.kind) {
        case TypeKind::kNull:
            return {};
        case TypeKind::kBoolean:
            return Boolean{column.cells[row] != 0};
        case TypeKind::kBigint:
            return ExactNumber{column.cells[row]};
        case TypeKind::kDecimal:
            return ExactNumber{column.cells[row], column.type.scale};
        case TypeKind::kDouble:
            return Number{doubleOfCell(column.cells[row])};
        case TypeKind::kTimestamp:
            if (column.type.form == TypeForm::kLocal)
                return texts.store(isoTimestamp(column.cells[row], column.type));
            return EventTime{column.millisAt(row), microsOfCell(column.cells[row], column.type)};
        case TypeKind::kNumeric:
            return cellOfNumeric(Numeric::load(column.texts[row], column.type), texts);
        case TypeKind::kText:
            if (!isPaddedChar(column.type)) return column.texts[row];
            return texts.store(paddedText(column.texts[row], column.type.modifier));
        case TypeKind::kJson:
            return JsonText{column.texts[row]};
        case TypeKind::kDate:
        case TypeKind::kInterval:
        case TypeKind::kTime:
        case TypeKind::kBytes:
            break;
    }
    Bytes text;
    appendValueText(text, Operand::of(column), row);
    return texts.store(text);
}

OutputLayout layoutOfOutput(const Output& output, SqlDialect dialect)
{
    OutputLayout layout;
    layout.output = printable(output.name);
    OperatorLayout rows{layout.output, output.retracts ? RowEffect::kChanges : RowEffect::kAppends};
    if (output.retracts) layout.cells.emplace_back(kChangeColumn);
    for (const Field& field : output.columns) {
        const bool primary = std::ranges::count(output.primaryKey, rows.columns.size()) > 0;
        rows.columns.push_back({printable(field.name), cellTypeOf(field.type), layout.cells.size(),
                                primary, field.type.scale});
        if (dialect == SqlDialect::kPostgres) rows.columns.back().parts = partsOfType(field.type);
        layout.cells.push_back(rows.columns.back().name);
    }
    layout.operators.push_back(std::move(rows));
    return layout;
}

void packSinkRows(const Output& output, const RowBatch& rows, OutputPacker& packer)
{
    ByteArena texts;
    constexpr std::size_t kSampleRows = 32;
    const std::size_t before = packer.bytes();
    for (std::size_t row = 0; row < rows.size(); ++row) {
        if (row == kSampleRows)
            packer.reserve((packer.bytes() - before) * rows.size() / (kSampleRows - 2));
        packer.beginRow(rows.origins[row], {}, rows.columns.size() + (output.retracts ? 1 : 0));
        if (output.retracts)
            packer.addCell(BytesView(rows.retracts[row] != 0 ? kDeleteWord : kInsertWord));
        for (const Field* field = output.columns.data(); const Column& column : rows.columns) {
            const DataType& declared = field++->type;
            const TypeKind kind = column.isNullAt(row) ? TypeKind::kNull : column.type.kind;
            if (kind == TypeKind::kBigint)
                packer.addCell(ExactNumber{column.cells[row]});
            else if (kind == TypeKind::kText && isPaddedChar(declared))
                packer.addCell(texts.store(paddedText(column.texts[row], declared.modifier)));
            else if (kind == TypeKind::kText)
                packer.addCell(BytesView(column.texts[row]));
            else
                packer.addCell(cellOf(column, row, texts));
        }
    }
}

}  // namespace foreshard::sql
