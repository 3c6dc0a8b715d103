#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/text/regex_search.h"
#include "engine/query/pipeline/scalar/text/text_memo.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"

#include <re2/re2.h>

namespace foreshard::sql {
namespace {

Result<Kernel> matchKernel(const std::string& pattern, BytesView flags)
{
    FS_TRY(const Regex regex, compileRegex(pattern, flags, true));
    return Kernel([regex](KernelCall& c) {
        c.forEachRow([&] { return findMatch(*regex, c.text(0), 0, {}); });
    });
}

// `parts` are the texts around the % signs of a pattern.
bool matchesParts(BytesView text, const std::vector<std::string>& parts)
{
    if (parts.size() == 1) return text == parts[0];
    if (!text.starts_with(parts[0])) return false;
    text.remove_prefix(parts[0].size());
    for (std::size_t i = 1; i + 1 < parts.size(); ++i) {
        const std::size_t at = text.find(parts[i]);
        if (at == BytesView::npos) return false;
        text.remove_prefix(at + parts[i].size());
    }
    return text.ends_with(parts.back());
}

Result<Kernel> likeKernel(const std::string& pattern, BytesView flags)
{
    std::vector<std::string> parts(1);
    std::string regex = "^";
    bool needsRegex = !flags.empty();
    for (std::size_t i = 0; i < pattern.size(); ++i) {
        if (pattern[i] == '%') {
            parts.emplace_back();
            regex += ".*";
        } else if (pattern[i] == '_') {
            needsRegex = true;
            regex += '.';
        } else {
            if (pattern[i] == '\\' && ++i == pattern.size())
                return Error{Errc::kInvalid,
                             "the pattern ends with its escape character: double it"};
            parts.back() += pattern[i];
            regex += RE2::QuoteMeta({&pattern[i], 1});
        }
    }
    if (needsRegex) return matchKernel(regex + "$", flags);
    return Kernel(
        [parts](KernelCall& c) { c.forEachRow([&] { return matchesParts(c.text(0), parts); }); });
}

// Rewrites a LIKE pattern so that its escape character is the backslash.
BytesView withBackslashEscapes(KernelCall& c)
{
    if (unicode::length(c.text(1)) > 1) return c.failText("is not one character", c.text(1));
    for (BytesView rest = c.text(0); !rest.empty();) {
        const BytesView character = unicode::takeFirst(rest);
        if (character == c.text(1) || character == "\\") c.scratch += '\\';
        if (character != c.text(1))
            c.scratch += character;
        else if (!rest.empty())
            c.scratch += unicode::takeFirst(rest);
    }
    return c.ofScratch();
}

BytesView regexOfSimilarTo(KernelCall& c)
{
    const BytesView escape = c.has(1) ? c.text(1) : "\\";
    bool inBrackets = false;
    int markers = 0;
    c.scratch += "^(?:";
    for (BytesView rest = c.text(0); !rest.empty();) {
        const BytesView character = unicode::takeFirst(rest);
        if (character == escape && rest.starts_with('"') && !inBrackets) {
            // Such a marker matches nothing, but separates the parts of the pattern.
            if (++markers > 2) return c.failText("has more than two markers", c.text(0));
            c.scratch += ")(?:";
            rest.remove_prefix(1);
        } else if (character == escape && !rest.empty()) {
            c.scratch.append("\\").append(unicode::takeFirst(rest));
        } else if (inBrackets || character == "[") {
            c.scratch += character == "\\" ? "\\\\" : character;
            inBrackets = character != "]";
        } else {
            if (character.find_first_of("\\.^$") == 0) c.scratch += '\\';
            c.scratch += character == "%" ? ".*" : character == "_" ? "." : character;
        }
    }
    c.scratch += ")$";
    return c.ofScratch();
}

Result<Kernel> prepareRegexExtract(const Scalar& call)
{
    FS_TRY(const Regex regex, compileRegex(call.arguments[1].text, {}));
    const std::int64_t count = regex->NumberOfCapturingGroups();
    const Scalar& last = call.arguments.back();
    if (call.arguments.size() == 3 && last.kind == Scalar::Kind::kLiteral && last.cell > count) {
        return Error{Errc::kInvalid, "the pattern has no group " + std::to_string(last.cell)
                                         + ": use 0 to " + std::to_string(count)};
    }
    const std::int64_t usual = call.text == "substring" && count > 0 ? 1 : 0;
    return Kernel([regex, count, usual, memo = std::make_shared<TextMemo>()](KernelCall& c) {
        RegexGroups groups;
        memo->forEachRow(c, [&] {
            const std::int64_t group = c.has(2) ? c.cell(2) : usual;
            if (group < 0 || group > count) return c.failText("the pattern has no such group");
            groups.resize(static_cast<std::size_t>(group) + 1);
            if (!findMatch(*regex, c.text(0), 0, groups)) return kNullText;
            return BytesView(groups.back().data(), groups.back().size());
        });
    });
}

BytesView replaceMatches(KernelCall& c, const RE2& regex, RegexGroups& groups, bool all)
{
    const BytesView text = c.text(0);
    const bool usesGroups = c.text(2).find('\\') != BytesView::npos;
    groups.resize(usesGroups ? static_cast<std::size_t>(regex.NumberOfCapturingGroups()) + 1 : 1);
    std::size_t copied = 0;
    const auto fits = [&] { return c.scratch.size() <= copied + kTextGrowthMax; };
    forEachMatch(regex, text, groups, [&](std::size_t at) {
        appendReplacement(c.scratch.append(text, copied, at - copied), c.text(2), groups);
        copied = at + groups[0].size();
        return all && fits();
    });
    if (!fits()) return c.tooLong();
    if (c.scratch.empty()) return text.substr(copied);
    c.scratch.append(text, copied);
    return c.ofScratch();
}

Result<Kernel> prepareRegexReplace(const Scalar& call)
{
    FS_TRY(const Regex regex, compileRegex(call.arguments[1].text, flagsAt(call, 3)));
    const bool all = flagsAt(call, 3).find('g') != BytesView::npos;
    return Kernel([regex, all, memo = std::make_shared<TextMemo>()](KernelCall& c) {
        RegexGroups groups;
        memo->forEachRow(c, [&] { return replaceMatches(c, *regex, groups, all); });
    });
}

Result<Kernel> prepareRegexCount(const Scalar& call)
{
    FS_TRY(const Regex regex, compileRegex(call.arguments[1].text, {}));
    return Kernel([regex](KernelCall& c) {
        RegexGroups groups(1);
        c.forEachRow([&] {
            std::int64_t count = 0;
            forEachMatch(*regex, c.text(0), groups, [&](std::size_t) { return ++count > 0; });
            return count;
        });
    });
}

}  // namespace

void addPatternFunctions(FunctionTable& table)
{
    table.add("like ~~(TEXT, TEXT!) BOOLEAN",
              [](const Scalar& call) { return likeKernel(call.arguments[1].text, {}); });
    table.add("ilike ~~*(TEXT, TEXT!) BOOLEAN",
              [](const Scalar& call) { return likeKernel(call.arguments[1].text, "i"); });
    table.add("like_escape(TEXT, TEXT) TEXT", withBackslashEscapes);
    table.add("similar_to_escape(TEXT, TEXT?) TEXT", regexOfSimilarTo);
    table.add("~ regexp regexp_like(TEXT, TEXT!, TEXT!?) BOOLEAN", [](const Scalar& call) {
        return matchKernel(call.arguments[1].text, flagsAt(call, 2));
    });
    table.add("~*(TEXT, TEXT!) BOOLEAN",
              [](const Scalar& call) { return matchKernel(call.arguments[1].text, "i"); });
    table.add("regexp_extract(TEXT, TEXT!, BIGINT?) TEXT", prepareRegexExtract);
    table.add("regexp_substr substring(TEXT, TEXT!) TEXT", prepareRegexExtract);
    table.add("regexp_replace(TEXT, TEXT!, TEXT, TEXT!?) TEXT", prepareRegexReplace);
    table.add("regexp_count(TEXT, TEXT!) BIGINT", prepareRegexCount);
    addRegexSearches(table);
}

}  // namespace foreshard::sql
