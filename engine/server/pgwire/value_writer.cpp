#include "engine/server/pgwire/value_writer.h"

#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/postgres_text.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/values.h"
#include "engine/server/pgwire/wire.h"

#include <algorithm>

namespace foreshard::pg {
namespace {

// An array as PostgreSQL stores it: the sizes of its dimensions, and its elements in order.
class FlatArray {
public:
    explicit FlatArray(const sql::Column& column)
        : text_(withValidUtf8(column.texts[0])),
          element_(sql::Fields{{"", sql::innermostOf(column.type)}})
    {
    }

    Status flatten()
    {
        const bool hasJson = element_.columns[0].type.kind == sql::TypeKind::kJson;
        elements_ = {text_};
        do {
            FS_TRY_STATUS(addDimension());
        } while (!hasJson && !elements_.empty() && elements_[0].starts_with('['));
        if (elements_.empty()) sizes_.clear();
        return {};
    }

    const std::vector<std::size_t>& sizes() const { return sizes_; }
    std::size_t size() const { return elements_.size(); }
    bool hasNull() const { return std::ranges::count(elements_, BytesView("null")) > 0; }

    // How many dimensions begin at element `i`.
    std::size_t bracesBefore(std::size_t i) const
    {
        std::size_t braces = 0;
        for (auto size = sizes_.rbegin(); size != sizes_.rend() && i % *size == 0; i /= *size++)
            ++braces;
        return braces;
    }

    // Null for NULL. Valid until the next call.
    Result<const sql::Column*> at(std::size_t i)
    {
        element_.clear();
        sql::Column& column = element_.columns[0];
        const BytesView text = sql::json::textOf(elements_[i], values_);
        if (isNull(text)) return {nullptr};
        if (column.type.form == sql::TypeForm::kJsonb)
            sql::readElement(column, elements_[i], values_);
        else if (column.type.isString())
            column.texts.push_back(column.type.kind == sql::TypeKind::kJson ? elements_[i] : text);
        else if (!sql::appendParsedValue(column, text, values_))
            return irregular();
        return {&column};
    }

private:
    static Error irregular()
    {
        return {Errc::kInvalid,
                "an array cannot be sent: its parts differ in length or type: cast it to JSON"};
    }

    Status addDimension()
    {
        std::vector<BytesView> inner;
        const auto size = static_cast<std::size_t>(sql::json::itemCount(elements_[0]));
        for (const BytesView part : elements_) {
            const std::size_t before = inner.size();
            for (sql::json::Items items(part); items.next();)
                inner.push_back(items.value());
            if (!part.starts_with('[') || inner.size() != before + size
                || sizes_.size() == sql::kArrayDimensionsMax)
                return irregular();
        }
        sizes_.push_back(size);
        elements_ = std::move(inner);
        return {};
    }

    Bytes text_;
    sql::RowBatch element_;
    sql::ValueContext values_;
    std::vector<std::size_t> sizes_;
    std::vector<BytesView> elements_;  // as JSON
};

}  // namespace

Status ValueWriter::writeText(Bytes& out, const sql::Column& column) const
{
    const SentType type =
        column.type.kind == sql::TypeKind::kJson ? wireTypeOf(column.type, dialect_) : SentType();
    if (!type.isArray) {
        if (type.oid == kRecordOid)
            sql::appendPostgresText(out, sql::Operand::of(column), 0, settings_.zone());
        else
            appendTextValue(out, column, settings_.zone());
        return {};
    }
    FlatArray array(column);
    FS_TRY_STATUS(array.flatten());
    if (array.size() == 0) out = "{}";
    for (std::size_t i = 0; i < array.size(); ++i) {
        out.append(i == 0 ? "" : ",").append(array.bracesBefore(i), '{');
        FS_TRY(const sql::Column* const element, array.at(i));
        if (element == nullptr) {
            out += "NULL";
        } else {
            Bytes text;
            FS_TRY_STATUS(writeText(text, *element));
            appendArrayElement(out, text);
        }
        out.append(array.bracesBefore(i + 1), '}');
    }
    return {};
}

Status ValueWriter::writeBinaryRecord(Bytes& out, const sql::Column& column) const
{
    sql::ValueContext context;
    const std::vector<sql::Column> members =
        sql::membersOfRecord(column.texts[0], column.type, context);
    putNumber(out, 4, members.size());
    for (const sql::Column& member : members) {
        Bytes value;
        if (!member.isNullAt(0)) FS_TRY_STATUS(writeBinary(value, member));
        putNumber(out, 4, wireTypeOf(member.type, dialect_).oid);
        putNumber(out, 4, member.isNullAt(0) ? SIZE_MAX : value.size());
        out += value;
    }
    return {};
}

Status ValueWriter::writeBinary(Bytes& out, const sql::Column& column) const
{
    const SentType type = wireTypeOf(column.type, dialect_);
    if (type.oid == kRecordOid) return writeBinaryRecord(out, column);
    if (!type.isArray) {
        // A database may have widened the column since the job was planned.
        if (column.type.kind == sql::TypeKind::kBigint && column.type.modifier != 0
            && !sql::fittedCell(column.cells[0], column.type))
            return sql::withState(
                sql::SqlState::kOutOfRange,
                Error{Errc::kInvalid,
                      "a number cannot be sent: it is too large for its column's type: cast it "
                      "to BIGINT"});
        appendBinaryValue(out, column);
        return column.type.isString() && type.bytes < 0 ? settings_.encoding().encode(out)
                                                        : Status{};
    }
    FlatArray array(column);
    FS_TRY_STATUS(array.flatten());
    putNumber(out, 4, array.sizes().size());
    putNumber(out, 4, array.hasNull());
    putNumber(out, 4, type.element->oid);
    for (const std::size_t size : array.sizes()) {
        putNumber(out, 4, size);
        putNumber(out, 4, 1);  // the lower bound
    }
    for (std::size_t i = 0; i < array.size(); ++i) {
        FS_TRY(const sql::Column* const element, array.at(i));
        Bytes value;
        if (element != nullptr) FS_TRY_STATUS(writeBinary(value, *element));
        putNumber(out, 4, element == nullptr ? SIZE_MAX : value.size());
        out += value;
    }
    return {};
}

}  // namespace foreshard::pg
