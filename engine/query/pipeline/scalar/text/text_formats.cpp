// format(), and the functions that quote and read SQL names and constants.
#include "engine/common/model/plain_text.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/numeric_functions.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

Bytes quotedWith(char quote, BytesView text)
{
    Bytes out(1, quote);
    for (const char c : text)
        out.append(c == quote || (c == '\\' && quote == '\'') ? 2 : 1, c);
    return out + quote;
}

Bytes quotedConstant(BytesView text)
{
    if (isNull(text)) return "NULL";
    return (text.find('\\') == BytesView::npos ? "" : "E") + quotedWith('\'', text);
}

Bytes quotedIdentifier(BytesView name)
{
    // The keywords of PostgreSQL 15 that are not allowed as every kind of name.
    constexpr BytesView kRestrictedWords =
        " all analyse analyze and any array as asc asymmetric authorization between bigint binary "
        "bit boolean both case cast char character check coalesce collate collation column "
        "concurrently constraint create cross current_catalog current_date current_role "
        "current_schema current_time current_timestamp current_user dec decimal default deferrable "
        "desc distinct do else end except exists extract false fetch float for foreign freeze from "
        "full grant greatest group grouping having ilike in initially inner inout int integer "
        "intersect interval into is isnull join lateral leading least left like limit localtime "
        "localtimestamp national natural nchar none normalize not notnull null nullif numeric "
        "offset on only or order out outer overlaps overlay placing position precision primary "
        "real references returning right row select session_user setof similar smallint some "
        "substring symmetric table tablesample then time timestamp to trailing treat trim true "
        "union unique user using values varchar variadic verbose when where window with "
        "xmlattributes xmlconcat xmlelement xmlexists xmlforest xmlnamespaces xmlparse xmlpi "
        "xmlroot xmlserialize xmltable ";
    const bool isPlain =
        !name.empty() && (name[0] < '0' || name[0] > '9')
        && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == BytesView::npos
        && kRestrictedWords.find(' ' + Bytes(name) + ' ') == BytesView::npos;
    return isPlain ? Bytes(name) : quotedWith('"', name);
}

// Writes one row of format() to `scratch`. A specifier is %[position$][-][width]type.
class FormatWriter {
public:
    explicit FormatWriter(KernelCall& c) : c_(c), rest_(c.text(0)) {}

    BytesView result()
    {
        if (isNull(rest_)) return kNullText;
        std::size_t sizeMax = kTextGrowthMax;
        for (std::size_t i = 0; c_.has(i); ++i)
            sizeMax += 2 * c_.text(i).size();
        while (!rest_.empty()) {
            if (!accept('%') || rest_.starts_with('%'))
                c_.scratch += unicode::takeFirst(rest_);
            else if (const char* const problem = writeSpecifier())
                return c_.failText(problem);
            if (c_.scratch.size() > sizeMax) return c_.tooLong();
        }
        return c_.ofScratch();
    }

private:
    bool accept(char c)
    {
        const bool isNext = rest_.starts_with(c);
        rest_.remove_prefix(isNext ? 1 : 0);
        return isNext;
    }

    // 0 if there is none.
    std::uint32_t takeNumber()
    {
        std::uint32_t number = 0;
        const auto [end, error] = std::from_chars(rest_.begin(), rest_.end(), number);
        if (error == std::errc{}) rest_ = {end, rest_.end()};
        return number;
    }

    // 0 if there is none.
    std::size_t takePosition()
    {
        const BytesView before = rest_;
        const std::uint32_t number = takeNumber();
        if (number > 0 && accept('$')) return number;
        rest_ = before;
        return 0;
    }

    std::optional<BytesView> takeArgument(std::size_t position)
    {
        used_ = position == 0 ? used_ + 1 : position;
        return c_.has(used_) ? std::optional(c_.text(used_)) : std::nullopt;
    }

    // Returns the problem, or null.
    const char* writeSpecifier()
    {
        const std::size_t position = takePosition();
        bool alignsLeft = false;
        while (accept('-'))
            alignsLeft = true;
        std::optional<std::int64_t> width = 0;
        if (!accept('*'))
            width = takeNumber();
        else if (const std::optional<BytesView> given = takeArgument(takePosition());
                 !given || !isNull(*given))
            width = given ? parseCell(*given, {TypeKind::kBigint}) : std::nullopt;
        if (!width || std::cmp_greater(std::abs(*width), kTextGrowthMax))
            return "a width is missing, too large or not an integer";
        const bool isName = accept('I');
        const bool isConstant = !isName && accept('L');
        if (!isName && !isConstant && !accept('s'))
            return "a specifier is invalid: write %s, %I, %L or %%";
        const std::optional<BytesView> value = takeArgument(position);
        if (!value) return "there are too few arguments";
        if (isName && isNull(*value)) return "the value of %I is NULL";
        const Bytes text = isName       ? quotedIdentifier(*value)
                           : isConstant ? quotedConstant(*value)
                                        : Bytes(*value);
        const auto wanted = static_cast<std::size_t>(std::abs(*width));
        const Bytes blanks(wanted - std::min(wanted, unicode::length(text)), ' ');
        c_.scratch += alignsLeft || *width < 0 ? text + blanks : blanks + text;
        return nullptr;
    }

    KernelCall& c_;
    BytesView rest_;
    std::size_t used_ = 0;  // the last argument that a specifier has taken
};

// Removes one part of a qualified name. Nothing: it is invalid.
std::optional<Bytes> takeIdentifier(BytesView& text)
{
    Bytes name;
    while (text.starts_with('"')) {
        const std::size_t end = text.find('"', 1);
        if (end == BytesView::npos) return std::nullopt;
        name += text.substr(1, end - 1);
        text.remove_prefix(end + 1);
        if (!text.starts_with('"')) return name.empty() ? std::nullopt : std::optional(name);
        name += '"';
    }
    for (; !text.empty(); text.remove_prefix(1)) {
        const char c = text[0] >= 'A' && text[0] <= 'Z' ? static_cast<char>(text[0] + 32) : text[0];
        const bool isLetter =
            (c >= 'a' && c <= 'z') || c == '_' || static_cast<unsigned char>(c) >= 0x80;
        if (!isLetter && (name.empty() || ((c < '0' || c > '9') && c != '$'))) break;
        name += c;
    }
    return name.empty() ? std::nullopt : std::optional(name);
}

BytesView partsOfIdentifier(KernelCall& c)
{
    const bool isStrict = !c.has(1) || c.cell(1) != 0;
    for (BytesView rest = trimmed(c.text(0));; rest = trimmed(rest.substr(1))) {
        const std::optional<Bytes> name = takeIdentifier(rest);
        rest = trimmed(rest);
        if (!name || (isStrict && !rest.empty() && rest[0] != '.'))
            return c.failText("is not a valid name", c.text(0));
        c.scratch.append(c.scratch.empty() ? "[" : ",").append(jsonString(*name));
        if (!rest.starts_with('.')) break;
    }
    c.scratch += ']';
    return c.ofScratch();
}

// A unit is used up to 10,239 of it. Halves are rounded away from zero.
BytesView prettySize(KernelCall& c)
{
    const Numeric size = numericAt(c.in[0], c.row);
    const auto isShort = [](const Numeric& count) {
        const auto whole = count.rescaled(0, Rounding::kTowardsZero).digits.cell();
        return whole && std::abs(*whole) < 10'240;
    };
    if (isShort(size)) return c.context.keep(size.trimmed().text() + " bytes");
    Numeric halves = size.wholeQuotient({BigInteger(512)});
    for (const BytesView unit : {" kB", " MB", " GB", " TB", " PB"}) {
        const Numeric count = (halves * Numeric{BigInteger(5), 1}).rescaled(0);
        c.scratch = count.text().append(unit);
        if (isShort(count)) break;
        halves = halves.wholeQuotient({BigInteger(1024)});
    }
    return c.ofScratch();
}

}  // namespace

void addTextFormats(FunctionTable& table)
{
    table.add("format(TEXT, TEXT*) TEXT", [](KernelCall& c) {
        for (c.row = 0; c.row < c.rows; ++c.row)
            c.out.texts[c.row] = FormatWriter(c).result();
    });
    table.add("quote_ident(TEXT) TEXT",
              [](KernelCall& c) { return c.context.keep(quotedIdentifier(c.text(0))); });
    table.add("quote_literal(TEXT) TEXT",
              [](KernelCall& c) { return c.context.keep(quotedConstant(c.text(0))); });
    table.add("parse_ident(TEXT, BOOLEAN?) JSON", partsOfIdentifier);
    table.add("pg_size_pretty(NUMERIC) TEXT", prettySize);
}

}  // namespace foreshard::sql
