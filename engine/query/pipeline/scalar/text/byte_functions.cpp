// Functions of BYTEA.
#include "engine/common/base/hex.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

BytesView decodeBytes(KernelCall& c, bool isHex)
{
    Bytes text(c.text(0));
    std::erase(text, '\n');
    if (isHex && appendStoredText(c.scratch, "\\x" + text, c.out.type)) return c.ofScratch();
    const std::optional<Bytes> bytes = isHex ? std::nullopt : fromBase64(text);
    return bytes ? c.context.keep(*bytes) : c.failText("is not in this encoding", c.text(0));
}

Result<Kernel> prepareByteEncoding(const Scalar& call)
{
    const bool isHex = unicode::equalIgnoringAsciiCase(call.arguments[1].text, "hex");
    if (!isHex && !unicode::equalIgnoringAsciiCase(call.arguments[1].text, "base64"))
        return Error{Errc::kInvalid, "this encoding is not supported: use 'hex' or 'base64'"};
    return Kernel([isHex](KernelCall& c) {
        c.forEachRow([&] {
            if (c.out.type.kind == TypeKind::kBytes) return decodeBytes(c, isHex);
            return c.context.keep(isHex ? toHex(c.text(0)) : toBase64(c.text(0)));
        });
    });
}

Result<Kernel> prepareByteConversion(const Scalar& call)
{
    const BytesView name = call.arguments[1].text;
    if (!unicode::equalIgnoringAsciiCase(name, "utf8")
        && !unicode::equalIgnoringAsciiCase(name, "utf-8"))
        return Error{Errc::kInvalid, "this encoding is not supported: use 'UTF8'"};
    return Kernel([](KernelCall& c) {
        c.forEachRow([&] {
            const bool isText = isUtf8(c.text(0)) && c.text(0).find('\0') == BytesView::npos;
            return isText ? c.text(0) : c.failText("is not text in UTF-8", c.text(0));
        });
    });
}

BytesView partOfBytes(KernelCall& c)
{
    if (c.has(2) && c.cell(2) < 0) return c.failText("the length is negative");
    const auto size = std::ssize(c.text(0));
    const std::int64_t from = std::clamp<std::int64_t>(c.cell(1), INT32_MIN, INT32_MAX) - 1;
    const std::int64_t end = c.has(2) ? from + std::min<std::int64_t>(c.cell(2), INT32_MAX) : size;
    const auto place = [size](std::int64_t at) {
        return static_cast<std::size_t>(std::clamp<std::int64_t>(at, 0, size));
    };
    return c.text(0).substr(place(from), place(end) - place(from));
}

}  // namespace

void addByteFunctions(FunctionTable& table)
{
    table.add("length octet_length(BYTEA) BIGINT",
              [](KernelCall& c) { return std::ssize(c.text(0)); });
    table.add("||(BYTEA, BYTEA) BYTEA", [](KernelCall& c) {
        c.scratch.append(c.text(0)).append(c.text(1));
        return c.ofScratch();
    });
    table.add("substring substr(BYTEA, BIGINT, BIGINT?) BYTEA", partOfBytes);
    table.add("get_byte(BYTEA, BIGINT) BIGINT", [](KernelCall& c) -> std::int64_t {
        const auto at = static_cast<std::size_t>(c.cell(1));
        if (at >= c.text(0).size()) return c.fail("the index is out of range");
        return static_cast<unsigned char>(c.text(0)[at]);
    });
    table.add("encode(BYTEA, TEXT!) TEXT", prepareByteEncoding);
    table.add("decode(TEXT, TEXT!) BYTEA", prepareByteEncoding);
    table.add("convert_to(TEXT, TEXT!) BYTEA", prepareByteConversion);
    table.add("convert_from(BYTEA, TEXT!) TEXT", prepareByteConversion);
}

}  // namespace foreshard::sql
