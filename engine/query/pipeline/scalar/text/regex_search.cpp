#include "engine/query/pipeline/scalar/text/regex_search.h"

#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/text/posix_regex.h"

namespace foreshard::sql {
namespace {

RegexGroups allGroupsOf(const RE2& regex)
{
    return RegexGroups(static_cast<std::size_t>(regex.NumberOfCapturingGroups()) + 1);
}

// Of a function that does not take the flag g.
Result<Regex> regexOfCall(const Scalar& call, std::size_t flags)
{
    if (flagsAt(call, flags).find('g') != BytesView::npos)
        return Error{Errc::kInvalid, "the flag g is not allowed here: remove it"};
    return compileRegex(call.arguments[1].text, flagsAt(call, flags));
}

// The groups as an array, or the whole match if the pattern has none.
void appendGroups(Bytes& out, const RegexGroups& groups)
{
    const std::size_t first = groups.size() > 1 ? 1 : 0;
    for (std::size_t i = first; i < groups.size(); ++i) {
        out += i == first ? '[' : ',';
        out +=
            groups[i].data() == nullptr ? "null" : jsonString({groups[i].data(), groups[i].size()});
    }
    out += ']';
}

Result<Kernel> prepareFirstGroups(const Scalar& call)
{
    FS_TRY(const Regex regex, regexOfCall(call, 2));
    return Kernel([regex](KernelCall& c) {
        RegexGroups groups = allGroupsOf(*regex);
        c.forEachRow([&] {
            if (!findMatch(*regex, c.text(0), 0, groups)) return kNullText;
            appendGroups(c.scratch, groups);
            return c.ofScratch();
        });
    });
}

Result<Kernel> prepareAllGroups(const Scalar& call)
{
    FS_TRY(const Regex regex, compileRegex(call.arguments[1].text, flagsAt(call, 2)));
    const bool findsAll = flagsAt(call, 2).find('g') != BytesView::npos;
    return Kernel([regex, findsAll](KernelCall& c) {
        RegexGroups groups = allGroupsOf(*regex);
        c.forEachRow([&] {
            const auto fits = [&c] {
                return c.scratch.size() <= 8 * c.text(0).size() + kTextGrowthMax;
            };
            c.scratch = "[";
            forEachMatch(*regex, c.text(0), groups, [&](std::size_t /*at*/) {
                appendGroups(c.scratch.append(c.scratch.size() > 1 ? "," : ""), groups);
                return findsAll && fits();
            });
            c.scratch += ']';
            return fits() ? c.ofScratch() : c.tooLong();
        });
    });
}

// An empty match separates nothing at either end of the text, or directly after another match.
Result<Kernel> prepareRegexSplit(const Scalar& call)
{
    FS_TRY(const Regex regex, regexOfCall(call, 2));
    return Kernel([regex](KernelCall& c) {
        RegexGroups groups(1);
        c.forEachRow([&] {
            const BytesView text = c.text(0);
            std::size_t from = 0;
            c.scratch = "[";
            forEachMatch(*regex, text, groups, [&](std::size_t at) {
                if (groups[0].empty() && (at == from || at == text.size())) return true;
                c.scratch.append(jsonString(text.substr(from, at - from))) += ',';
                from = at + groups[0].size();
                return true;
            });
            c.scratch.append(jsonString(text.substr(from))) += ']';
            return c.ofScratch();
        });
    });
}

std::int64_t optionalCell(const KernelCall& c, std::size_t i, std::int64_t omitted)
{
    return c.has(i) ? c.cell(i) : omitted;
}

// Visits the matches from the character in argument `start` on. False: that is not a position.
template <class Visit>
bool searchFrom(KernelCall& c, std::size_t start, const RE2& regex, RegexGroups& groups,
                Visit visit)
{
    const std::int64_t skipped = optionalCell(c, start, 1) - 1;
    if (skipped < 0) {
        c.fail("the start is less than 1");
        return false;
    }
    if (std::cmp_less_equal(skipped, unicode::length(c.text(0))))
        forEachMatch(regex, c.text(0), groups, visit, unicode::prefix(c.text(0), skipped).size());
    return true;
}

// Arguments 2 and 3 are the start and the number of the match. Nothing: an argument is invalid.
std::optional<BytesView> numberedMatch(KernelCall& c, const RE2& regex, std::int64_t group)
{
    std::int64_t missing = optionalCell(c, 3, 1);
    if (missing < 1 || group < 0) {
        c.fail("the number of the match is less than 1, or that of the group is negative");
        return std::nullopt;
    }
    RegexGroups groups = allGroupsOf(regex);
    if (!searchFrom(c, 2, regex, groups, [&missing](std::size_t) { return --missing > 0; }))
        return std::nullopt;
    const auto index = static_cast<std::size_t>(group == 1 && groups.size() == 1 ? 0 : group);
    if (missing > 0 || index >= groups.size() || groups[index].data() == nullptr) return kNullText;
    return BytesView(groups[index].data(), groups[index].size());
}

Result<Kernel> prepareMatchText(const Scalar& call)
{
    FS_TRY(const Regex regex, regexOfCall(call, 4));
    return Kernel([regex](KernelCall& c) {
        c.forEachRow(
            [&] { return numberedMatch(c, *regex, optionalCell(c, 5, 0)).value_or(kNullText); });
    });
}

Result<Kernel> prepareMatchPosition(const Scalar& call)
{
    FS_TRY(const Regex regex, regexOfCall(call, 5));
    return Kernel([regex](KernelCall& c) {
        c.forEachRow([&]() -> std::int64_t {
            const std::int64_t wantsEnd = optionalCell(c, 4, 0);
            if (wantsEnd != 0 && wantsEnd != 1) return c.fail("the end option is neither 0 nor 1");
            const std::optional<BytesView> found = numberedMatch(c, *regex, optionalCell(c, 6, 0));
            if (!found || isNull(*found)) return found ? 0 : kNullCell;
            const BytesView before(c.text(0).begin(),
                                   wantsEnd == 1 ? found->end() : found->begin());
            return static_cast<std::int64_t>(unicode::length(before)) + 1;
        });
    });
}

Result<Kernel> prepareCountFrom(const Scalar& call)
{
    FS_TRY(const Regex regex, regexOfCall(call, 3));
    return Kernel([regex](KernelCall& c) {
        RegexGroups groups(1);
        c.forEachRow([&] {
            std::int64_t count = 0;
            const bool isValid =
                searchFrom(c, 2, *regex, groups, [&count](std::size_t) { return ++count > 0; });
            return isValid ? count : kNullCell;
        });
    });
}

// Argument 4 is the number of the match to replace, or 0 for all.
Result<Kernel> prepareReplaceFrom(const Scalar& call)
{
    FS_TRY(const Regex regex, compileRegex(call.arguments[1].text, flagsAt(call, 5)));
    return Kernel([regex](KernelCall& c) {
        RegexGroups groups = allGroupsOf(*regex);
        c.forEachRow([&] {
            const std::int64_t wanted = optionalCell(c, 4, 1);
            if (wanted < 0) return c.failText("the number of the match is negative");
            std::size_t copied = 0;
            std::int64_t number = 0;
            const auto fits = [&] { return c.scratch.size() <= copied + kTextGrowthMax; };
            const auto replace = [&](std::size_t at) {
                if (++number < wanted) return true;
                appendReplacement(c.scratch.append(c.text(0), copied, at - copied), c.text(2),
                                  groups);
                copied = at + groups[0].size();
                return wanted == 0 && fits();
            };
            if (!searchFrom(c, 3, *regex, groups, replace)) return kNullText;
            if (!fits()) return c.tooLong();
            c.scratch.append(c.text(0), copied);
            return c.ofScratch();
        });
    });
}

}  // namespace

Result<Regex> compileRegex(std::string pattern, BytesView flags, bool onlyTests)
{
    if (flags.find_first_not_of("gicsnmpwq") != BytesView::npos)
        return Error{Errc::kInvalid,
                     "unknown flag in '" + printable(flags) + "': use g, i, c, s, n, m, p, w or q"};
    const std::size_t lastMode = flags.find_last_of("snmpw");
    const char mode = lastMode == BytesView::npos ? 's' : flags[lastMode];
    RE2::Options options(RE2::Quiet);
    options.set_dot_nl(mode == 's' || mode == 'w');
    if (flags.find('q') != BytesView::npos)
        pattern = RE2::QuoteMeta(
            pattern.substr(pattern.starts_with(kPosixRegexPrefix) ? kPosixRegexPrefix.size() : 0));
    if (!options.dot_nl() && pattern.find("[^") != std::string::npos)
        return Error{Errc::kInvalid, "the flags n, m and p do not apply to [^...]"}.withAdvice(
            "use the flag w, and add \\n to the brackets");
    options.set_case_sensitive(flags.find('i') == BytesView::npos);
    if (pattern.starts_with(kPosixRegexPrefix)) {
        PosixRegex posix = translatePosixRegex(BytesView(pattern).substr(kPosixRegexPrefix.size()));
        if (posix.match == PosixRegex::Match::kUnknown && !onlyTests)
            return Error{Errc::kInvalid, "the pattern has a greedy part after a non-greedy one"}
                .withAdvice("make all quantifiers alike, or end the pattern with $");
        options.set_longest_match(posix.match == PosixRegex::Match::kLongest);
        pattern = std::move(posix.pattern);
    }
    if (mode != 's' && mode != 'p') pattern.insert(0, "(?m)");
    Regex regex = std::make_shared<const RE2>(pattern, options);
    if (regex->ok()) return regex;
    return Error{Errc::kInvalid,
                 "the pattern is invalid (" + printable(regex->error())
                     + "): use RE2 syntax, which has no lookaround or back references"};
}

void appendReplacement(Bytes& out, BytesView replacement, const RegexGroups& groups)
{
    for (std::size_t i = 0; i < replacement.size(); ++i) {
        const char next =
            replacement[i] == '\\' && i + 1 < replacement.size() ? replacement[i + 1] : ' ';
        if (next == '&' || (next >= '1' && next <= '9')) {
            const auto group = static_cast<std::size_t>(next == '&' ? 0 : next - '0');
            if (group < groups.size()) out.append(groups[group].data(), groups[group].size());
            ++i;
        } else {
            out += replacement[i];
            if (next == '\\') ++i;
        }
    }
}

void addRegexSearches(FunctionTable& table)
{
    table.add("regexp_match(TEXT, TEXT!, TEXT!?) JSON", prepareFirstGroups);
    table.add("$regexp_matches(TEXT, TEXT!, TEXT!?) JSON", prepareAllGroups);
    table.add("regexp_split_to_array(TEXT, TEXT!, TEXT!?) JSON", prepareRegexSplit);
    table.add("regexp_substr(TEXT, TEXT!, BIGINT, BIGINT?, TEXT!?, BIGINT?) TEXT",
              prepareMatchText);
    table.add("regexp_instr(TEXT, TEXT!, BIGINT?, BIGINT?, BIGINT?, TEXT!?, BIGINT?) BIGINT",
              prepareMatchPosition);
    table.add("regexp_count(TEXT, TEXT!, BIGINT, TEXT!?) BIGINT", prepareCountFrom);
    table.add("regexp_replace(TEXT, TEXT!, TEXT, BIGINT, BIGINT?, TEXT!?) TEXT",
              prepareReplaceFrom);
}

}  // namespace foreshard::sql
