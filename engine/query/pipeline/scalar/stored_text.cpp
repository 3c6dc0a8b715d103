#include "engine/query/pipeline/scalar/stored_text.h"

#include "engine/common/base/hex.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/array_values.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric_functions.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// In lower case, without the characters of `skipped`. Nothing: the text has other characters.
std::optional<Bytes> hexDigitsOf(BytesView text, BytesView skipped)
{
    Bytes digits;
    digits.reserve(text.size());
    for (const char c : text) {
        const bool isUpper = c >= 'A' && c <= 'F';
        if (isUpper || (c >= 'a' && c <= 'f') || (c >= '0' && c <= '9'))
            digits += static_cast<char>(isUpper ? c - 'A' + 'a' : c);
        else if (skipped.find(c) == BytesView::npos)
            return std::nullopt;
    }
    return digits;
}

void appendUuid(Bytes& out, BytesView written)
{
    const bool hasBraces = written.starts_with('{') && written.ends_with('}');
    const std::optional<Bytes> digits =
        hexDigitsOf(hasBraces ? written.substr(1, written.size() - 2) : written, "-");
    if (!digits || digits->size() != 32) {
        out += written;
        return;
    }
    std::size_t at = 0;
    for (const std::size_t size : {8U, 4U, 4U, 4U, 12U}) {
        out.append(at == 0 ? "" : "-").append(*digits, at, size);
        at += size;
    }
}

// PostgreSQL's two forms: \x and hexadecimal digits, or text with \\ and \ooo.
bool appendBinary(Bytes& out, BytesView written)
{
    if (written.starts_with("\\x")) {
        const std::optional<Bytes> digits = hexDigitsOf(written.substr(2), " ");
        out += fromHex(digits.value_or(""));
        return digits && digits->size() % 2 == 0;
    }
    while (!written.empty()) {
        const BytesView octal = written.substr(1, 3);
        const bool isCode = written[0] == '\\' && !written.starts_with("\\\\");
        if (isCode
            && (octal.size() < 3 || octal[0] > '3'
                || octal.find_first_not_of("01234567") != BytesView::npos))
            return false;
        out += isCode ? static_cast<char>((octal[0] & 7) * 64 + (octal[1] & 7) * 8 + (octal[2] & 7))
                      : written[0];
        written.remove_prefix(isCode ? 4 : written[0] == '\\' ? 2 : 1);
    }
    return true;
}

}  // namespace

bool appendStoredText(Bytes& out, BytesView written, DataType type)
{
    if (type.form == TypeForm::kForeign) return appendForeignText(out, written, type);
    if (type.kind == TypeKind::kBytes) return appendBinary(out, written);
    if (type.kind == TypeKind::kNumeric) {
        const std::optional<Numeric> number = Numeric::parse(trimmed(written));
        return number && number->store(type, out);
    }
    if (type.form == TypeForm::kUuid)
        appendUuid(out, written);
    else if (type.form == TypeForm::kJsonb)
        json::appendCanonical(out, written);
    else if (type.isTypedArray())
        rewriteElements(out, written, type, [&](BytesView element) {
            appendStoredElement(out, element, innermostOf(type));
        });
    else if (type.form == TypeForm::kArray)
        json::appendCompact(out, written);
    else
        out += type.form == TypeForm::kChar ? written.substr(0, written.find_last_not_of(' ') + 1)
                                            : written;
    return true;
}

bool appendParsedValue(Column& column, BytesView written, ValueContext& context)
{
    if (!column.type.isText()) {
        const auto cell = parseCell(written, column.type);
        if (cell) column.cells.push_back(*cell);
        return cell.has_value();
    }
    const std::optional<Bytes> array =
        column.type.form == TypeForm::kArray ? json::arrayOfLiteral(written) : std::nullopt;
    if (column.type.kind == TypeKind::kJson)
        written = array ? BytesView(*array) : json::Validator().valueOf(written);
    const bool isReadable = isUtf8(written) && written.find('\0') == BytesView::npos;
    Bytes stored;
    if (isNull(written) || (column.type.isString() && !isReadable)
        || !appendStoredText(stored, written, column.type))
        return false;
    column.texts.push_back(context.keep(stored));
    return true;
}

void appendValueText(Bytes& out, const Operand& values, std::size_t row)
{
    if (values.type.kind == TypeKind::kNumeric)
        out += numericAt(values, row).text();
    else if (values.type.kind == TypeKind::kBytes)
        out.append("\\x").append(toHex(values.text(row)));
    else if (values.type.isText())
        out += values.text(row);
    else
        appendCellText(out, values.cell(row), values.type);
}

}  // namespace foreshard::sql
