#include "engine/connectors/parquet/arrow/arrow_columns.h"

#include "engine/common/wire/little_endian.h"

#include <arrow/array.h>
#include <arrow/array/builder_binary.h>
#include <arrow/array/builder_primitive.h>
#include <arrow/extension/json.h>
#include <arrow/util/float16.h>
#include <arrow/visit_array_inline.h>
#include <bit>
#include <parquet/exception.h>

namespace foreshard {
namespace {

template <class Value, class Read>
void fillRows(std::vector<Value>& values, std::int64_t rows, Read read)
{
    values.resize(static_cast<std::size_t>(rows));
    Value* const to = values.data();
    for (std::int64_t row = 0; row < rows; ++row)
        to[row] = static_cast<Value>(read(row));
}

ParquetKind kindOfInteger(const arrow::DataType& type)
{
    if (const auto* time = dynamic_cast<const arrow::TimestampType*>(&type))
        return time->timezone().empty() ? ParquetKind::kLocalTime : ParquetKind::kInstant;
    if (arrow::is_time(type.id())) return ParquetKind::kTimeOfDay;
    if (type.id() == arrow::Type::DURATION) return ParquetKind::kDuration;
    if (type.id() == arrow::Type::DATE32) return ParquetKind::kDate;
    if (type.id() == arrow::Type::UINT64) return ParquetKind::kUnsigned;
    return arrow::is_integer(type.id()) ? ParquetKind::kInteger : ParquetKind::kUnsupported;
}

template <class Type>
void readNumbers(const arrow::NumericArray<Type>& array, ParquetColumn& out)
{
    const auto* const values = array.raw_values();
    if constexpr (arrow::is_floating_type<Type>::value) {
        out.kind = sizeof *values == sizeof(double) ? ParquetKind::kDouble : ParquetKind::kFloat;
        fillRows(out.cells, array.length(), [values](std::int64_t row) {
            if constexpr (arrow::is_half_float_type<Type>::value)
                return std::bit_cast<std::int64_t>(
                    arrow::util::Float16::FromBits(values[row]).ToDouble());
            else
                return std::bit_cast<std::int64_t>(double{values[row]});
        });
    } else {
        out.kind = kindOfInteger(*array.type());
        out.cells.assign(values, values + array.length());
    }
    if constexpr (requires(Type type) { type.unit() == arrow::TimeUnit::SECOND; })
        out.scale = 3 * static_cast<int>(static_cast<const Type&>(*array.type()).unit());
}

template <class Array>
void readTexts(const Array& array, ParquetColumn& out)
{
    fillRows(out.texts, array.length(), [&array](std::int64_t row) {
        const BytesView text = array.GetView(row);
        return text.empty() ? kZeroLengthText : text;
    });
    if constexpr (requires { array.total_values_length(); }) {
        if (const auto size = static_cast<std::size_t>(array.total_values_length()); size > 0)
            out.allTexts = {array.GetView(0).data(), size};
    }
}

void readDecimals(const arrow::FixedSizeBinaryArray& array, ParquetColumn& out)
{
    const auto& type = static_cast<const arrow::DecimalType&>(*array.type());
    out = {{}, ParquetKind::kDecimal, type.scale(), type.precision()};
    bool fits = array.byte_width() == 16 && out.scale >= 0 && out.scale <= 18;
    fillRows(out.cells, fits ? array.length() : 0, [&](std::int64_t row) {
        const char* const bytes = array.GetView(row).data();
        const auto low = loadNumber<std::int64_t>(bytes);
        fits = fits && loadNumber<std::int64_t>(bytes + sizeof low) == low >> 63;
        return low;
    });
    if (fits) return;
    out.cells.clear();
    readTexts(array, out);
}

template <class Array>
void readLists(const Array& array, ParquetColumn& out)
{
    out.kind = array.type_id() == arrow::Type::MAP ? ParquetKind::kMap : ParquetKind::kList;
    const std::int64_t first = array.length() == 0 ? 0 : array.value_offset(0);
    fillRows(out.cells, array.length() + 1,
             [&](std::int64_t row) { return row == 0 ? 0 : array.value_offset(row) - first; });
    out.children.push_back(columnOfArray({}, *array.values()->Slice(first, out.cells.back())));
}

void readDictionary(const arrow::DictionaryArray& array, ParquetColumn& out)
{
    out = columnOfArray({}, *array.dictionary());
    if (out.kind != ParquetKind::kText && out.kind != ParquetKind::kBytes)
        out.kind = ParquetKind::kUnsupported;
    const TextColumn words = std::exchange(out.texts, {});
    fillRows(out.texts, array.length(), [&](std::int64_t row) {
        const auto index = static_cast<std::size_t>(array.GetValueIndex(row));
        return index < words.size() ? words[index] : kZeroLengthText;
    });
}

struct ArrayReader {
    template <class Array>
    arrow::Status Visit(const Array& array)  // NOLINT(readability-identifier-naming)
    {
        using Type = typename Array::TypeClass;
        if constexpr (arrow::is_boolean_type<Type>::value) {
            out.kind = ParquetKind::kBoolean;
            fillRows(out.cells, array.length(), [&](std::int64_t row) { return array.Value(row); });
        } else if constexpr (std::is_same_v<Array, arrow::NumericArray<Type>>) {
            readNumbers(array, out);
        } else if constexpr (arrow::is_decimal_type<Type>::value) {
            readDecimals(array, out);
        } else if constexpr (arrow::has_string_view<Type>::value) {
            if (!arrow::is_string(Type::type_id) && Type::type_id != arrow::Type::STRING_VIEW)
                out.kind = ParquetKind::kBytes;
            readTexts(array, out);
        } else if constexpr (arrow::is_list_like(Type::type_id)) {
            readLists(array, out);
        } else if constexpr (arrow::is_struct_type<Type>::value) {
            out.kind = ParquetKind::kStruct;
            for (int i = 0; i < array.num_fields(); ++i)
                out.children.push_back(
                    columnOfArray(array.type()->field(i)->name(), *array.field(i)));
        } else if constexpr (arrow::is_dictionary_type<Type>::value) {
            readDictionary(array, out);
        } else if constexpr (arrow::is_extension_type<Type>::value) {
            out = columnOfArray({}, *array.storage());
            const std::string name = array.extension_type()->extension_name();
            if (name == "arrow.json") out.kind = ParquetKind::kJson;
            if (name == "arrow.uuid") out.kind = ParquetKind::kUuid;
        } else {
            const bool isUntyped = arrow::is_null_type<Type>::value;
            out.kind = isUntyped ? ParquetKind::kNull : ParquetKind::kUnsupported;
        }
        return {};
    }

    ParquetColumn out = {};
};

std::shared_ptr<arrow::Array> arrayOfNested(const ParquetColumn& column, std::size_t first,
                                            std::size_t end)
{
    arrow::TypedBufferBuilder<bool> present;
    for (std::size_t row = first; row < end; ++row)
        PARQUET_THROW_NOT_OK(present.Append(!column.isNullAt(row)));
    const auto data = std::make_shared<arrow::ArrayData>(arrowTypeOf(column), present.length(),
                                                         present.false_count());
    PARQUET_THROW_NOT_OK(present.Finish(&data->buffers.emplace_back()));
    if (column.kind == ParquetKind::kList) {
        std::vector<std::int32_t> offsets;
        for (std::size_t row = first; row <= end; ++row)
            offsets.push_back(static_cast<std::int32_t>(column.cells[row] - column.cells[first]));
        data->buffers.push_back(arrow::Buffer::FromVector(std::move(offsets)));
        first = static_cast<std::size_t>(column.cells[first]);
        end = static_cast<std::size_t>(column.cells[end]);
    }
    for (const ParquetColumn& child : column.children)
        data->child_data.push_back(arrayOfColumn(child, first, end)->data());
    return arrow::MakeArray(data);
}

}  // namespace

ParquetColumn columnOfArray(const std::string& name, const arrow::Array& array)
{
    ArrayReader reader;
    if (!arrow::VisitArrayInline(array, &reader).ok()) reader.out.kind = ParquetKind::kUnsupported;
    reader.out.name = name;
    fillRows(reader.out.nulls, array.null_count() == 0 ? 0 : array.length(),
             [&array](std::int64_t row) { return array.IsNull(row); });
    return std::move(reader.out);
}

std::shared_ptr<arrow::DataType> arrowTypeOf(const ParquetColumn& column)
{
    using enum ParquetKind;
    if (column.kind == kDecimal) return arrow::decimal128(column.precision, column.scale);
    if (column.kind == kList) return arrow::list(arrowTypeOf(column.children.front()));
    if (column.kind == kStruct) {
        arrow::FieldVector members;
        for (const ParquetColumn& member : column.children)
            members.push_back(arrow::field(member.name, arrowTypeOf(member)));
        return arrow::struct_(members);
    }
    const std::pair<ParquetKind, std::shared_ptr<arrow::DataType>> types[] = {
        {kBoolean, arrow::boolean()},
        {kInteger, arrow::int64()},
        {kDouble, arrow::float64()},
        {kDate, arrow::date32()},
        {kInstant, arrow::timestamp(arrow::TimeUnit::MICRO, "UTC")},
        {kLocalTime, arrow::timestamp(arrow::TimeUnit::MICRO)},
        {kTimeOfDay, arrow::time64(arrow::TimeUnit::MICRO)},
        {kJson, arrow::extension::json()},
        {kBytes, arrow::binary()}};
    for (const auto& [kind, type] : types)
        if (kind == column.kind) return type;
    return arrow::utf8();
}

std::shared_ptr<arrow::Array> arrayOfColumn(const ParquetColumn& column, std::size_t first,
                                            std::size_t end)
{
    if (!column.children.empty()) return arrayOfNested(column, first, end);
    // Builds the physical values, and then gives them the column's type.
    const auto build = [&]<class Value>(auto&& builder, const auto& values, Value /*type*/) {
        for (std::size_t row = first; row < end; ++row)
            PARQUET_THROW_NOT_OK(column.isNullAt(row)
                                     ? builder.AppendNull()
                                     : builder.Append(static_cast<Value>(values[row])));
        std::shared_ptr<arrow::ArrayData> data;
        PARQUET_THROW_NOT_OK(builder.FinishInternal(&data));
        data->type = arrowTypeOf(column);
        return arrow::MakeArray(data);
    };
    if (column.kind == ParquetKind::kDecimal)
        return build(arrow::FixedSizeBinaryBuilder(arrow::fixed_size_binary(16)), column.texts,
                     BytesView());
    if (column.kind > ParquetKind::kDecimal)
        return build(arrow::BinaryBuilder(), column.texts, BytesView());
    if (column.kind == ParquetKind::kBoolean)
        return build(arrow::BooleanBuilder(), column.cells, false);
    if (column.kind == ParquetKind::kDate)
        return build(arrow::Int32Builder(), column.cells, std::int32_t{});
    return build(arrow::Int64Builder(), column.cells, std::int64_t{});
}

}  // namespace foreshard
