#include "engine/query/pipeline/scalar/value_order.h"

#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/postgres_functions.h"

namespace foreshard::sql {
namespace {

constexpr char kEndOfParts = 0;
constexpr char kValuePart = 1;
constexpr char kNullPart = 2;

void appendOrderedParts(Bytes& out, const Column& parts)
{
    for (std::size_t i = 0; i < parts.cells.size() + parts.texts.size(); ++i) {
        out += parts.isNullAt(i) ? kNullPart : kValuePart;
        if (parts.isNullAt(i)) continue;
        if (parts.type.isText())
            appendOrderedText(out, parts.texts[i], parts.type);
        else
            appendNumber(out, __builtin_bswap64(sortableCell(parts.cells[i], parts.type)));
    }
}

void appendOrderedJson(Bytes& out, BytesView text, DataType type)
{
    if (type.form == TypeForm::kJsonb) return appendOrderedJsonb(out, text);
    ValueContext context;
    const auto appendPart = [&](BytesView part, DataType of) {
        Column one{of};
        readElement(one, isNull(part) ? "null" : part, context);
        appendOrderedParts(out, one);
    };
    if (type.isArray())
        appendOrderedParts(out, elementColumn(text, type, context));
    else if (type.detail->members.empty())
        appendPart(text, type.detail->element);
    for (const Field& member : type.detail->members)
        appendPart(memberOfRow(text, member.name, context), member.type);
    out += kEndOfParts;
}

}  // namespace

void appendOrderedText(Bytes& out, BytesView text, DataType type)
{
    // The text follows its parts, because only equal texts are equal values.
    if (type.kind == TypeKind::kJson && type.detail != nullptr) appendOrderedJson(out, text, type);
    if (type.form == TypeForm::kForeign)
        appendOrderedText(out, foreignSortKey(text, type), {TypeKind::kText});
    for (const char byte : text) {
        out.push_back(byte);
        if (byte == '\0') out.push_back('\1');
    }
    out.append(2, '\0');
}

int compareInOwnOrder(BytesView a, BytesView b, DataType type)
{
    if (a == b) return 0;
    Bytes first;
    Bytes second;
    appendOrderedText(first, a, type);
    appendOrderedText(second, b, type);
    return first.compare(second);
}

}  // namespace foreshard::sql
