#include "engine/common/base/hex.h"
#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"

#include <algorithm>
#include <charconv>
#include <openssl/evp.h>

namespace foreshard::sql {
namespace {

constexpr std::uint64_t kByteOnes = 0x0101010101010101;
constexpr std::uint64_t kByteTops = 0x80 * kByteOnes;

std::int64_t characterCount(BytesView text)
{
    return static_cast<std::int64_t>(unicode::length(text));
}

// An argument that counts characters, limited so that sums cannot overflow.
std::int64_t countArgument(const KernelCall& c, std::size_t i)
{
    return std::clamp<std::int64_t>(c.cell(i), INT64_MIN / 4, INT64_MAX / 4);
}

// ASCII is converted eight bytes at a time.
BytesView changeCase(KernelCall& c, unicode::LetterCase wanted)
{
    const BytesView text = c.text(0);
    if (text.empty()) return text;
    const std::uint64_t first = wanted == unicode::LetterCase::kLower ? U'A' : U'a';
    char* const to = c.context.texts.allocate(text.size());
    std::uint64_t seen = 0;
    const auto convertAt = [&]<class Word>(Word, std::size_t at) {
        const std::uint64_t word = loadNumber<Word>(text.data() + at);
        const std::uint64_t fromFirst = word + (0x80 - first) * kByteOnes;
        const std::uint64_t letters = fromFirst & ~(fromFirst - 26 * kByteOnes) & kByteTops;
        storeNumber(to + at, static_cast<Word>(word ^ letters >> 2U));
        seen |= word;
    };
    const auto convertBy = [&](auto word) {
        for (std::size_t at = 0; at + sizeof word < text.size(); at += sizeof word)
            convertAt(word, at);
        convertAt(word, text.size() - sizeof word);
    };
    if (text.size() >= 8)
        convertBy(std::uint64_t{});
    else if (text.size() >= 4)
        convertBy(std::uint32_t{});
    else
        convertBy(std::uint8_t{});
    if ((seen & kByteTops) == 0) return {to, text.size()};
    unicode::appendInCase(c.scratch, text, wanted);
    return c.ofScratch();
}

// Calls `visit` with the position of each occurrence, until it returns false.
template <class Visit>
void forEachOccurrence(BytesView text, BytesView wanted, Visit visit)
{
    if (wanted.empty()) return;
    std::size_t at = 0;
    if (wanted.size() == 1) {
        const std::uint64_t pattern = static_cast<std::uint8_t>(wanted[0]) * kByteOnes;
        for (; at + 8 <= text.size(); at += 8) {
            const std::uint64_t word = loadNumber<std::uint64_t>(text.data() + at) ^ pattern;
            std::uint64_t zeros = ~(((word & ~kByteTops) + ~kByteTops) | word) & kByteTops;
            for (; zeros != 0; zeros &= zeros - 1)
                if (!visit(at + static_cast<std::size_t>(std::countr_zero(zeros)) / 8)) return;
        }
    }
    while ((at = text.find(wanted, at)) != BytesView::npos && visit(at))
        at += wanted.size();
}

// The part with this index, from 0; NULL if there is none.
BytesView partAt(BytesView text, BytesView delimiter, std::int64_t index)
{
    std::size_t begin = 0;
    std::size_t end = text.size();
    forEachOccurrence(text, delimiter, [&](std::size_t at) {
        if (index <= 0) {
            end = at;
            return false;
        }
        --index;
        begin = at + delimiter.size();
        return true;
    });
    return index == 0 ? text.substr(begin, end - begin) : kNullText;
}

BytesView splitPart(KernelCall& c)
{
    const std::int64_t number = c.cell(2);
    if (number == 0) return c.failText("parts are numbered from 1");
    std::int64_t index = number > 0 ? number - 1 : number + 1;
    if (number < 0) {
        forEachOccurrence(c.text(0), c.text(1), [&](std::size_t) {
            ++index;
            return true;
        });
    }
    const BytesView part = partAt(c.text(0), c.text(1), index);
    return isNull(part) ? kZeroLengthText : part;
}

// Removes or replaces one byte without a branch, which would often be mispredicted.
BytesView replaceByte(KernelCall& c, BytesView text, char old, BytesView replacement)
{
    if (text.find(old) == BytesView::npos) return text;
    char* const begin = c.context.texts.allocate(text.size());
    if (!replacement.empty())
        return {begin, std::replace_copy(text.begin(), text.end(), begin, old, replacement[0])};
    char* to = begin;
#pragma GCC unroll 4
    for (const char byte : text) {
        *to = byte;
        to += static_cast<int>(byte != old);
    }
    return {begin, to};
}

BytesView replaceAll(KernelCall& c)
{
    const BytesView text = c.text(0);
    const BytesView old = c.text(1);
    if (old.size() == 1 && c.text(2).size() <= 1) return replaceByte(c, text, old[0], c.text(2));
    std::size_t copied = 0;
    const auto fits = [&] { return c.scratch.size() <= copied + kTextGrowthMax; };
    forEachOccurrence(text, old, [&](std::size_t at) {
        c.scratch.append(text, copied, at - copied).append(c.text(2));
        copied = at + old.size();
        return fits();
    });
    if (copied == 0) return text;
    if (!fits()) return c.tooLong();
    c.scratch.append(text, copied);
    return c.ofScratch();
}

BytesView substringOf(KernelCall& c)
{
    const std::int64_t skipped = countArgument(c, 1) - 1;
    const BytesView rest = unicode::withoutPrefix(c.text(0), skipped);
    if (!c.has(2)) return rest;
    if (c.cell(2) < 0) return c.failText("the length is negative");
    return unicode::prefix(rest, countArgument(c, 2) + std::min<std::int64_t>(skipped, 0));
}

BytesView overlayText(KernelCall& c)
{
    const std::int64_t kept = countArgument(c, 2) - 1;
    if (kept < 0) return c.failText("positions are numbered from 1");
    const std::int64_t replaced = c.has(3) ? countArgument(c, 3) : characterCount(c.text(1));
    c.scratch.append(unicode::prefix(c.text(0), kept)).append(c.text(1));
    c.scratch.append(unicode::withoutPrefix(c.text(0), kept + replaced));
    return c.ofScratch();
}

std::int64_t positionIn(BytesView text, BytesView wanted, std::int64_t skipped = 0)
{
    const std::size_t at = text.find(wanted, unicode::prefix(text, skipped).size());
    return at == BytesView::npos ? 0 : characterCount(text.substr(0, at)) + 1;
}

bool isTrimmed(const KernelCall& c, BytesView character)
{
    return c.has(1) ? c.text(1).find(character) != BytesView::npos : character == " ";
}

BytesView trimStart(const KernelCall& c, BytesView text)
{
    while (!text.empty() && isTrimmed(c, unicode::prefix(text, 1)))
        unicode::takeFirst(text);
    return text;
}

BytesView trimEnd(const KernelCall& c, BytesView text)
{
    while (!text.empty() && isTrimmed(c, unicode::last(text)))
        text.remove_suffix(unicode::last(text).size());
    return text;
}

// False: the result would be too long.
bool appendRepeated(Bytes& out, BytesView text, std::int64_t times)
{
    if (text.empty() || times <= 0) return true;
    if (static_cast<std::size_t>(times - 1) > kTextGrowthMax / text.size()) return false;
    while (times-- > 0)
        out += text;
    return true;
}

BytesView padText(KernelCall& c, bool atStart)
{
    const BytesView fill = c.has(2) ? c.text(2) : " ";
    const std::int64_t each = characterCount(fill);
    const std::int64_t missing = countArgument(c, 1) - characterCount(c.text(0));
    if (missing <= 0 || each == 0) return unicode::prefix(c.text(0), c.cell(1));
    if (!appendRepeated(c.scratch, fill, missing / each)) return c.tooLong();
    c.scratch += unicode::prefix(fill, missing % each);
    c.scratch.insert(atStart ? c.scratch.size() : 0, c.text(0));
    return c.ofScratch();
}

BytesView translateText(KernelCall& c)
{
    for (BytesView rest = c.text(0); !rest.empty();) {
        const BytesView character = unicode::takeFirst(rest);
        const std::int64_t position = positionIn(c.text(1), character);
        c.scratch += position == 0
                         ? character
                         : unicode::prefix(unicode::withoutPrefix(c.text(2), position - 1), 1);
    }
    return c.ofScratch();
}

// Skips NULL parts.
void joinParts(KernelCall& c, bool separated)
{
    for (c.row = 0; c.row < c.rows; ++c.row) {
        if (separated && isNull(c.text(0))) continue;
        bool first = true;
        for (std::size_t i = separated ? 1 : 0; c.has(i); ++i) {
            if (isNull(c.text(i))) continue;
            if (!std::exchange(first, false) && separated) c.scratch += c.text(0);
            c.scratch += c.text(i);
        }
        c.out.texts[c.row] = c.ofScratch();
    }
}

// The function has the name of its algorithm.
Result<Kernel> prepareDigest(const Scalar& call)
{
    const std::shared_ptr<EVP_MD> algorithm(EVP_MD_fetch(nullptr, call.text.c_str(), nullptr),
                                            EVP_MD_free);
    if (!algorithm)
        return Error{Errc::kUnsupported, "OpenSSL does not offer this hash here: use another"};
    return Kernel([algorithm](KernelCall& c) {
        c.forEachRow([&] {
            std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
            unsigned size = 0;
            FS_CHECK(EVP_Digest(c.text(0).data(), c.text(0).size(), digest.data(), &size,
                                algorithm.get(), nullptr)
                     == 1);
            return c.context.keep(toHex({reinterpret_cast<const char*>(digest.data()), size}));
        });
    });
}

void addTextMeasures(FunctionTable& table)
{
    table.add("length char_length character_length(TEXT) BIGINT",
              [](KernelCall& c) { return characterCount(c.text(0)); });
    table.add("octet_length(TEXT) BIGINT", [](KernelCall& c) { return std::ssize(c.text(0)); });
    table.add("position strpos instr(TEXT, TEXT) BIGINT",
              [](KernelCall& c) { return positionIn(c.text(0), c.text(1)); });
    table.add("locate(TEXT, TEXT, BIGINT?) BIGINT", [](KernelCall& c) {
        return positionIn(c.text(1), c.text(0), c.has(2) ? c.cell(2) - 1 : 0);
    });
    table.add("starts_with startswith(TEXT, TEXT) BOOLEAN",
              [](KernelCall& c) { return std::int64_t{c.text(0).starts_with(c.text(1))}; });
    table.add("ends_with endswith(TEXT, TEXT) BOOLEAN",
              [](KernelCall& c) { return std::int64_t{c.text(0).ends_with(c.text(1))}; });
    table.add("ascii(TEXT) BIGINT", [](KernelCall& c) -> std::int64_t {
        return c.text(0).empty() ? 0 : unicode::codeOf(unicode::prefix(c.text(0), 1));
    });
}

// These return views of their first argument.
void addTextParts(FunctionTable& table)
{
    table.add("substring substr(TEXT, BIGINT, BIGINT?) TEXT", substringOf);
    table.add("left(TEXT, BIGINT) TEXT", [](KernelCall& c) {
        return unicode::prefix(c.text(0),
                               c.cell(1) + (c.cell(1) < 0 ? characterCount(c.text(0)) : 0));
    });
    table.add("right(TEXT, BIGINT) TEXT", [](KernelCall& c) {
        return unicode::withoutPrefix(c.text(0),
                                      (c.cell(1) < 0 ? 0 : characterCount(c.text(0))) - c.cell(1));
    });
    table.add("btrim trim(TEXT, TEXT?) TEXT",
              [](KernelCall& c) { return trimEnd(c, trimStart(c, c.text(0))); });
    table.add("ltrim(TEXT, TEXT?) TEXT", [](KernelCall& c) { return trimStart(c, c.text(0)); });
    table.add("rtrim(TEXT, TEXT?) TEXT", [](KernelCall& c) { return trimEnd(c, c.text(0)); });
    table.add("split_part(TEXT, TEXT, BIGINT) TEXT", splitPart);
    table.add("split_index(TEXT, TEXT, BIGINT) TEXT",
              [](KernelCall& c) { return partAt(c.text(0), c.text(1), c.cell(2)); });
}

}  // namespace

void addTextFunctions(FunctionTable& table)
{
    addTextMeasures(table);
    addTextParts(table);
    table.add("||(TEXT, TEXT) TEXT", [](KernelCall& c) {
        c.scratch.append(c.text(0)).append(c.text(1));
        return c.ofScratch();
    });
    table.add("concat(TEXT, TEXT*) TEXT", [](KernelCall& c) { joinParts(c, false); });
    table.add("concat_ws(TEXT, TEXT, TEXT*) TEXT", [](KernelCall& c) { joinParts(c, true); });
    table.add("lower(TEXT) TEXT",
              [](KernelCall& c) { return changeCase(c, unicode::LetterCase::kLower); });
    table.add("upper(TEXT) TEXT",
              [](KernelCall& c) { return changeCase(c, unicode::LetterCase::kUpper); });
    table.add("initcap(TEXT) TEXT", [](KernelCall& c) {
        unicode::appendInCase(c.scratch, c.text(0), unicode::LetterCase::kTitle);
        return c.ofScratch();
    });
    table.add("replace(TEXT, TEXT, TEXT) TEXT", replaceAll);
    table.add("translate(TEXT, TEXT, TEXT) TEXT", translateText);
    table.add("overlay(TEXT, TEXT, BIGINT, BIGINT?) TEXT", overlayText);
    table.add("lpad(TEXT, BIGINT, TEXT?) TEXT", [](KernelCall& c) { return padText(c, true); });
    table.add("rpad(TEXT, BIGINT, TEXT?) TEXT", [](KernelCall& c) { return padText(c, false); });
    table.add("repeat(TEXT, BIGINT) TEXT", [](KernelCall& c) {
        return appendRepeated(c.scratch, c.text(0), c.cell(1)) ? c.ofScratch() : c.tooLong();
    });
    table.add("reverse(TEXT) TEXT", [](KernelCall& c) {
        for (BytesView rest = c.text(0); !rest.empty();
             rest.remove_suffix(unicode::last(rest).size()))
            c.scratch += unicode::last(rest);
        return c.ofScratch();
    });
    table.add("chr(BIGINT) TEXT", [](KernelCall& c) {
        const std::int64_t code = c.cell(0);
        if (code <= 0 || code > 0x10FFFF || (code >= 0xD800 && code < 0xE000))
            return c.failText("no character has this code");
        unicode::appendCode(c.scratch, static_cast<std::uint32_t>(code));
        return c.ofScratch();
    });
    table.add("to_hex(BIGINT) TEXT", [](KernelCall& c) {
        std::array<char, 16> digits{};
        const auto bits = static_cast<std::uint64_t>(c.cell(0));
        return c.context.keep(
            {digits.begin(), std::to_chars(digits.begin(), digits.end(), bits, 16).ptr});
    });
    table.add("md5 sha1 sha224 sha256 sha384 sha512(TEXT) TEXT", prepareDigest);
    table.add("md5 sha1 sha224 sha256 sha384 sha512(BYTEA) TEXT", prepareDigest);
}

}  // namespace foreshard::sql
