#include "tests/engine/connectors/expression/random_sql.h"

namespace foreshard {
namespace {

using namespace std::string_view_literals;

// A grammar. $N is a number, $S a string, $B a condition, $A any of them, $T a time with its
// modifiers, $P a pattern and $K a small integer.
constexpr BytesView kNumberLeaves[] = {"i1",
                                       "i2",
                                       "i1",
                                       "i2",
                                       "r1",
                                       "r2",
                                       "r1",
                                       "r2",
                                       "i1",
                                       "r1",
                                       "$K",
                                       "$K",
                                       "100",
                                       "007",
                                       "0.5",
                                       "2.0",
                                       "1.19",
                                       "0.1",
                                       ".25",
                                       "1e3",
                                       "0.0",
                                       "-2.5",
                                       "NULL",
                                       "TRUE",
                                       "false",
                                       "1.5e300",
                                       "9223372036854775807",
                                       "9007199254740993",
                                       "0.30000000000000004"};
constexpr BytesView kNumberForms[] = {"$N + $N",
                                      "$N - $N",
                                      "$N * $N",
                                      "$N / $N",
                                      "$N % $N",
                                      "- $N",
                                      "+ $N",
                                      "abs($N)",
                                      "round($N)",
                                      "round($N, 2)",
                                      "ROUND($N, $K)",
                                      "floor($N)",
                                      "ceil($N)",
                                      "min($N, $N)",
                                      "max($N, $N, $N)",
                                      "coalesce($N, $N, $N)",
                                      "ifnull($N, $N)",
                                      "nullif($N, $N)",
                                      "nullif(i1, 'n/a')",
                                      "length($S)",
                                      "iif($B, $N, $N)",
                                      "instr($S, $S)",
                                      "CASE WHEN $B THEN $N WHEN $B THEN $N END",
                                      "CASE $N WHEN $N THEN $N ELSE $N END",
                                      "CAST($N AS INTEGER)",
                                      "CAST($N AS REAL)",
                                      "unixepoch($T)",
                                      "CAST(strftime('%H', $T) AS INT)"};
constexpr BytesView kStringLeaves[] = {"s1",  "s2",     "s1",   "s2",   "s1",  "s2",
                                       "i1",  "'a'",    "'ab'", "''",   "' '", "'it''s'",
                                       "'é'", "'true'", "'12'", "'B c'"};
constexpr BytesView kStringForms[] = {"$S || $S",
                                      "$S || $K",
                                      "lower($S)",
                                      "upper($S)",
                                      "substr($S, $K)",
                                      "substr($S, $K, $K)",
                                      "substring($S, i1, 2)",
                                      "trim($S)",
                                      "ltrim($S)",
                                      "rtrim($S, 'ab')",
                                      "trim($S, $S)",
                                      "replace($S, $S, $S)",
                                      "coalesce($S, $S)",
                                      "nullif($S, $S)",
                                      "min($S, $S)",
                                      "max($S, $S)",
                                      "CASE $S WHEN $S THEN $S ELSE $S END",
                                      "iif($B, $S, $S)",
                                      "CAST($S AS TEXT)",
                                      "date($T)",
                                      "time($T)",
                                      "datetime($T)",
                                      "strftime('%Y/%j %w %s %%', $T)",
                                      "strftime('%m-%d %H:%M', $T)"};
constexpr BytesView kConditionLeaves[] = {"i1 > $K", "r1 <= r2", "s1 = 'a'",
                                          "i2",      "s1 < s2",  "i1 >= r1"};
constexpr BytesView kConditionForms[] = {"$N < $N",
                                         "$N <= $N",
                                         "$N > $N",
                                         "$N >= $N",
                                         "$N = $N",
                                         "$N <> $N",
                                         "$S == $S",
                                         "$S != $S",
                                         "$S < $S",
                                         "$A >= $A",
                                         "$A = $A",
                                         "$B AND $B",
                                         "$B OR $B",
                                         "$B AND $B OR $B",
                                         "NOT $B",
                                         "$A IS NULL",
                                         "$A IS NOT NULL",
                                         "$A ISNULL",
                                         "$A NOTNULL",
                                         "$A NOT NULL",
                                         "$A IS $A",
                                         "$N IS NOT $N",
                                         "$N IS DISTINCT FROM $N",
                                         "$B IS TRUE",
                                         "$N IS NOT FALSE",
                                         "$N BETWEEN $N AND $N",
                                         "$S NOT BETWEEN $S AND $S",
                                         "$N IN ($K, $K, 2.0, $K)",
                                         "$N NOT IN ($N, $N)",
                                         "$S IN ('a', 'b', $S)",
                                         "$A IN (1, 'a', NULL)",
                                         "$A IN ($A)",
                                         "$A NOT IN ($K, 5, 2.5, 'ab', 6.0, '', $K, 'é', $A)",
                                         "$S LIKE $P",
                                         "$S NOT LIKE $P",
                                         "$S GLOB '*[a-b]?'"};
constexpr BytesView kPatterns[] = {"'a%'", "'%B'",  "'%ab%'", "'Ab'",   "'%'",  "'%%'", "''",
                                   "'_'",  "'a_%'", "'%é%'",  "'%a%b'", "'1%'", "s2"};
constexpr BytesView kSmallIntegers[] = {"0", "1", "1", "2", "2", "3", "4", "7", "-1", "-3"};
constexpr BytesView kTimes[] = {"t1",
                                "t1",
                                "t1",
                                "u1, 'unixepoch'",
                                "u1 / 7.0, 'unixepoch'",
                                "t1, '+1 day'",
                                "t1, '-90 minutes', 'start of day'",
                                "t1, 'start of month'",
                                "t1, 'start of year', '5 hours'",
                                "u1, 'unixepoch', 'start of month', '-1 second'",
                                "t1, '+2000000 days'"};

constexpr BytesView kStringParts[] = {"a", "a", "b", "A", "B", "ab", " ", "c", "é", "日", "%", "_"};
constexpr BytesView kOddValues[] = {"",
                                    " ",
                                    "-",
                                    "+",
                                    ".",
                                    "0",
                                    "-0",
                                    "0.0",
                                    "-0.0",
                                    "00",
                                    "007",
                                    "+5",
                                    "+-5",
                                    " 5",
                                    "5 ",
                                    "\t2.5 ",
                                    "5.",
                                    ".5",
                                    "-.5",
                                    "1.50",
                                    "1.0",
                                    "1.00",
                                    "01.5",
                                    "1e3",
                                    "1E-2",
                                    "1e+21",
                                    "1e-07",
                                    "1e308",
                                    "1e999",
                                    "5e-324",
                                    "1e",
                                    "0.000001",
                                    "0.0000001",
                                    "0.00005",
                                    "2.675",
                                    "0.125",
                                    "-0.001",
                                    "2.5",
                                    "0.49999999999999994",
                                    "99999999",
                                    "100000000",
                                    "99999999999.9999",
                                    "123456789012345.6",
                                    "4503599627370497",
                                    "9007199254740992.0",
                                    "9007199254740993",
                                    "999999999999999999",
                                    "9223372036854775807",
                                    "9223372036854775808",
                                    "-9223372036854775808",
                                    "-9223372036854775809",
                                    "9223372036854775808.0",
                                    "123456789012345678901234567890",
                                    "-1",
                                    "0x10",
                                    "1,5",
                                    "1..5",
                                    "1.2.3",
                                    ".0000001",
                                    "9999.999",
                                    "12abc",
                                    "1/",
                                    "1:",
                                    "inf",
                                    "nan",
                                    "Infinity",
                                    "true",
                                    "false",
                                    "TRUE",
                                    " true",
                                    "n/a",
                                    "now",
                                    "\xff",
                                    "\x80z",
                                    "a\xc3",
                                    "\xc1\xa1",
                                    "é\xa9",
                                    "1\xb1",
                                    "a\0b"sv,
                                    "\0"sv,
                                    "1\0"sv,
                                    "2023-02-29",
                                    "2024-02-29",
                                    "2024-04-31 10:00",
                                    "2024-01-01 24:00:00",
                                    "2024-12-31T23:59:59.9996",
                                    "2024-12-31T23:59:59.999",
                                    "2024-01-01T",
                                    "2024-01-01 10:00 ",
                                    "2024-01-01T10:00:00z",
                                    "2024-01-01T10:00+15:00",
                                    "2024-13-01",
                                    "0999-12-31",
                                    "1000-01-01T00:00+01:00",
                                    "12:30",
                                    "9999-12-31T23:59:59",
                                    "9999-12-31T23:59:59-01:00",
                                    "253402300799",
                                    "253402300800",
                                    "1700000000.9996",
                                    "-1.5"};

std::span<const BytesView> formsOf(char kind, bool leaf)
{
    using Forms = std::span<const BytesView>;
    if (kind == 'N') return leaf ? Forms(kNumberLeaves) : kNumberForms;
    if (kind == 'S') return leaf ? Forms(kStringLeaves) : kStringForms;
    return leaf ? Forms(kConditionLeaves) : kConditionForms;
}

}  // namespace

std::string RandomSql::expression()
{
    return nonterminal('A', 1 + static_cast<int>(random_.below(3)));
}

std::string RandomSql::expand(BytesView form, int depth)
{
    std::string text;
    for (std::size_t i = 0; i < form.size(); ++i) {
        if (form[i] == '$')
            text += nonterminal(form[++i], random_.chance(300) ? 0 : depth);
        else
            text += form[i];
    }
    return text;
}

std::string RandomSql::nonterminal(char kind, int depth)
{
    if (kind == 'K') return Bytes(pick(kSmallIntegers));
    if (kind == 'P') return Bytes(pick(kPatterns));
    if (kind == 'T') return Bytes(pick(kTimes));
    if (kind == 'A' || random_.chance(40)) kind = "NSB"[random_.below(3)];
    const std::string text = expand(pick(formsOf(kind, depth == 0)), depth - 1);
    return random_.chance(depth == 0 ? 50 : 500) ? '(' + text + ')' : text;
}

std::optional<Bytes> RandomSql::value(BytesView field, std::uint32_t oddPerMille)
{
    if (random_.chance(40)) return std::nullopt;
    if (!random_.chance(oddPerMille)) return usualValue(field[0]);
    return random_.chance(800) ? Bytes(pick(kOddValues)) : usualValue("irstu"[random_.below(5)]);
}

Bytes RandomSql::usualValue(char kind)
{
    if (kind == 't') return isoTime();
    if (kind == 'u')
        return std::to_string(static_cast<std::int64_t>(random_.below(1ULL << 33U)) - (1LL << 31U));
    Bytes text;
    if (kind == 's') {
        for (std::uint64_t parts = random_.below(5); parts > 0; --parts)
            text += pick(kStringParts);
        return text;
    }
    if (random_.chance(200)) text += '-';
    text +=
        random_.chance(500) ? digits(1) : std::to_string(std::stoull(digits(kind == 'i' ? 18 : 9)));
    return kind == 'i' ? text : text + '.' + digits(random_.chance(700) ? 2 : 10);
}

Bytes RandomSql::digits(std::uint64_t most)
{
    Bytes text(1 + random_.below(most), '0');
    for (char& digit : text)
        digit = static_cast<char>('0' + random_.below(10));
    return text;
}

Bytes RandomSql::twoDigits(std::uint64_t least, std::uint64_t most)
{
    return std::to_string(100 + least + random_.below(most - least + 1)).substr(1);
}

Bytes RandomSql::isoTime()
{
    Bytes text = random_.chance(800) ? twoDigits(19, 20) : twoDigits(10, 99);
    text += twoDigits(0, 99);
    text += '-' + twoDigits(1, 12);
    text += '-' + twoDigits(1, 31);
    if (random_.chance(200)) return text;
    text += random_.chance(500) ? 'T' : ' ';
    text += twoDigits(0, 23);
    text += ':' + twoDigits(0, 59);
    if (random_.chance(800)) {
        text += ':' + twoDigits(0, 59);
        if (random_.chance(400)) text += '.' + digits(9);
    }
    if (random_.chance(600)) return random_.chance(500) ? text : text + 'Z';
    text += random_.chance(500) ? '+' : '-';
    text += twoDigits(0, 14);
    return text + ':' + twoDigits(0, 59);
}

}  // namespace foreshard
