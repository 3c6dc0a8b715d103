#include "engine/connectors/expression/statement.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/aggregates.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cctype>
#include <map>

namespace foreshard {
namespace {

constexpr int kTokensMax = 5000;

// Lists of words, with a blank in front of each and behind it.
constexpr BytesView kOfNumbers =
    " abs acos asin atan atan2 ceil ceiling cos exp floor ln log log10 log2 mod pi pow power round "
    "sign sin sqrt tan trunc ";
constexpr BytesView kOfTexts =
    " glob hex instr json_array_length json_extract json_type json_valid length like lower ltrim "
    "replace rtrim substr substring trim unicode upper ";
constexpr BytesView kOfTimes = " date datetime julianday strftime time unixepoch ";
constexpr BytesView kOfAny = " char coalesce ifnull iif max min nullif typeof -> ->> ";
constexpr BytesView kGiveTexts =
    " char date datetime hex lower ltrim replace rtrim strftime substr substring time trim typeof "
    "upper ";
constexpr BytesView kKeywords =
    " and as between case cast collate distinct else end escape false glob in is isnull like not "
    "notnull null or then true when ";
constexpr BytesView kArithmetic = " + - * / % & | << >> ~ ";
constexpr BytesView kOrder = " < <= > >= between ";
constexpr BytesView kEquality = " = == != <> is in when ";
constexpr BytesView kOnTexts = " || like glob -> ->> collate ";

bool among(BytesView word, BytesView list)
{
    return !word.empty() && word.find(' ') == BytesView::npos
           && list.find(' ' + Bytes(word) + ' ') != BytesView::npos;
}

struct Token {
    enum Kind : std::uint8_t {
        kNothing,
        kWord,
        kField,
        kText,
        kNumber,
        kSign
    };
    Kind kind = kNothing;
    BytesView written;
    std::string value;  // without quotes; of a word in small letters

    bool is(BytesView list) const { return (kind == kWord || kind == kSign) && among(value, list); }
};

bool isOfName(char c)
{
    const auto byte = static_cast<unsigned char>(c);
    return std::isalnum(byte) != 0 || c == '_' || c == '.' || byte >= 0x80;
}

Result<Token> firstToken(BytesView text)
{
    const char first = text.front();
    if (first == '\'' || first == '"' || first == '`') {
        std::string value;
        for (std::size_t at = 1; at < text.size(); value += text[at++]) {
            if (text[at] == first && (++at == text.size() || text[at] != first))
                return Token{first == '\'' ? Token::kText : Token::kField, text.substr(0, at),
                             value};
        }
        return Error{Errc::kInvalid, std::string("a quote is not closed: add a ") + first};
    }
    if (!isOfName(first)) {
        std::size_t length = among(text.substr(0, 2), " <= >= == != <> || << >> -> -- /* ") ? 2 : 1;
        if (text.starts_with("->>")) length = 3;
        return Token{Token::kSign, text.substr(0, length), Bytes(text.substr(0, length))};
    }
    const bool number = first == '.' || (first >= '0' && first <= '9');
    std::size_t end = 1;
    const auto ofExponent = [&] {
        return number && among(text.substr(end - 1, 2), " e+ e- E+ E- ");
    };
    while (end < text.size() && (isOfName(text[end]) || ofExponent()))
        ++end;
    return Token{number ? Token::kNumber : Token::kWord, text.substr(0, end),
                 lowerCase(text.substr(0, end))};
}

class Tokens {
public:
    Status read(BytesView text);
    int size() const { return static_cast<int>(all_.size()); }
    const Token& operator[](int i) const
    {
        return i >= 0 && i < size() ? all_[static_cast<std::size_t>(i)] : nothing_;
    }
    bool isField(int i) const;
    // Of the value that the tokens from `first` to `last` make.
    FieldUse useOf(int first, int last) const;
    Status check(int i) const;
    std::string fieldName(int i) const
    {
        return (*this)[i].kind == Token::kField ? (*this)[i].value : Bytes((*this)[i].written);
    }
    // The text literals that token i is compared with.
    std::vector<int> comparedTexts(int i) const;
    // Token i is the time that a date function reads, or is compared with the result of one.
    bool isReadAsDate(int i) const;
    // The parentheses of the call at token i and the commas between them; empty: it is no call.
    std::vector<int> argumentBorders(int i) const;

private:
    // IS DISTINCT FROM is IS NOT, and IS NOT DISTINCT FROM is IS.
    void shortenDistinct();
    // The bracket opens the list of an IN, and one of its members is a text.
    bool listsText(int open) const;
    // The BETWEEN whose AND token i is; -1: there is none.
    int betweenOf(int i) const;
    // The value that these tokens make is compared with a number as it is written.
    bool isBesideNumber(int first, int last) const;
    // By the comparison on one side of token i; `step` is 1 or -1.
    FieldUse comparedAs(int i, int step) const;
    // The bracket, CASE or END around token i on that side; -1 or size(): there is none.
    int around(int i, int step) const;
    bool givesText(int i) const { return (*this)[i].is(kGiveTexts) && (*this)[i + 1].is(" ( "); }

    std::vector<Token> all_;
    Token nothing_;
};

Status Tokens::read(BytesView text)
{
    int open = 0;
    for (std::size_t at = 0;
         open >= 0 && (at = text.find_first_not_of(" \t\r\n", at)) != BytesView::npos;
         at += all_.back().written.size()) {
        FS_TRY(all_.emplace_back(), firstToken(text.substr(at)));
        open += all_.back().is(" ( ") ? 1 : all_.back().is(" ) ") ? -1 : 0;
    }
    shortenDistinct();
    if (size() > kTokensMax)
        return Error{Errc::kInvalid,
                     "it has more than 5000 tokens: move some of them into a --let"};
    if (open != 0) return Error{Errc::kInvalid, "its parentheses are unbalanced: check them"};
    if (all_.empty())
        return Error{Errc::kInvalid, "it is empty: write a condition such as total > 100"};
    return {};
}

void Tokens::shortenDistinct()
{
    const Tokens& at = *this;
    for (int i = 0; i < size() && size() <= kTokensMax; ++i) {
        const bool same = at[i + 1].is(" not ");
        const int distinct = i + (same ? 2 : 1);
        if (!at[i].is(" is ") || !at[distinct].is(" distinct ") || !at[distinct + 1].is(" from "))
            continue;
        const auto behind = all_.erase(all_.begin() + i + 1, all_.begin() + distinct + 2);
        if (!same) all_.insert(behind, Token{Token::kWord, "NOT", "not"});
    }
}

bool Tokens::listsText(int open) const
{
    const Tokens& at = *this;
    if (!at[open - 1].is(" in ") || !at[open].is(" ( ")) return false;
    for (int i = open; i < size() && !at[i].is(" ) ");) {
        if (at[i].is(" ( , ") && (at[i + 1].kind == Token::kText || givesText(i + 1))) return true;
        ++i;
        if (at[i].is(" ( case ")) i = around(i, 1) + 1;
    }
    return false;
}

int Tokens::betweenOf(int i) const
{
    const Tokens& at = *this;
    if (!at[i].is(" and ")) return -1;
    while (--i >= 0 && !at[i].is(" and or ( case ")) {
        if (at[i].is(" between ")) return i;
        if (at[i].is(" ) end ")) i = around(i, -1);
    }
    return -1;
}

bool Tokens::isBesideNumber(int first, int last) const
{
    const Tokens& at = *this;
    while (at[first - 1].is(" ( ") && at[last + 1].is(" ) ")
           && (at[first - 2].kind != Token::kWord || at[first - 2].is(kKeywords))) {
        --first;
        ++last;
    }
    if (at[first - 1].is(kArithmetic) || at[last + 1].is(kArithmetic)) return false;
    const auto compared = [&at](int i, int step) {
        i += at[i + step].is(" not ") ? 2 * step : step;
        if ((!at[i].is(kOrder) && !at[i].is(kEquality)) || (step < 0 && at[i].is(" when ")))
            return false;
        do
            i += step;
        while (at[i].is(step > 0 ? " ( not - + " : " not "));
        return at[i].kind == Token::kNumber && !at[i + step].is(" || ");
    };
    return compared(last, 1) || compared(first, -1);
}

bool Tokens::isField(int i) const
{
    const Tokens& at = *this;
    if (at[i].kind != Token::kWord) return at[i].kind == Token::kField;
    return !at[i].is(kKeywords) && !at[i + 1].is(" ( ") && !at[i - 1].is(" as collate distinct ");
}

FieldUse Tokens::comparedAs(int i, int step) const
{
    const Tokens& at = *this;
    i += at[i + step].is(" not ") ? 2 * step : step;
    if (at[i].is(kArithmetic)) return FieldUse::kNumber;
    if (at[i].is(kOnTexts)) return FieldUse::kText;
    const bool order = at[i].is(kOrder);
    if ((!order && !at[i].is(kEquality)) || (step < 0 && at[i].is(" when "))) return FieldUse::kAny;
    if (step > 0 && listsText(i + 1)) return FieldUse::kText;
    do
        i += step;
    while (at[i].is(" ( not - + "));
    if (at[i].kind == Token::kText || givesText(at[i].is(" ) ") ? around(i, -1) - 1 : i))
        return FieldUse::kText;
    const bool number = at[i].kind == Token::kNumber || at[i + step].is(kArithmetic);
    return order && number ? FieldUse::kNumber : FieldUse::kNumberOrText;
}

int Tokens::around(int i, int step) const
{
    for (int depth = 0; depth >= 0 && (i += step) >= 0 && i < size();)
        depth += (*this)[i].is(" ( case ") ? step : (*this)[i].is(" ) end ") ? -step : 0;
    return i;
}

FieldUse Tokens::useOf(int first, int last) const
{
    const Tokens& at = *this;
    const Token& before = at[first - 1];
    const Token& behind = at[last + 1];
    if (before.is(" || ")) return FieldUse::kText;
    if (before.is(kArithmetic)) return FieldUse::kNumber;
    const bool chosen = before.is(" then else ") && behind.is(" when else end ");
    for (const FieldUse use : {comparedAs(last, 1), comparedAs(first, -1)})
        if (use != FieldUse::kAny && !chosen) return use;
    if (const int between = betweenOf(first - 1); between >= 0) return comparedAs(between + 1, -1);
    if (behind.is(" as ") && at[last + 2].is(" text ")) return FieldUse::kText;
    const int open = around(first, -1);
    const int close = around(last, 1);
    if (chosen) return useOf(open, close);
    if (before.is(" and or not when ") || behind.is(" and or ")) return FieldUse::kNumberOrText;
    if (!before.is(" ( , ") || !behind.is(" , ) ")) return FieldUse::kAny;
    const Token& function = at[open - 1];
    if (listsText(open)) return FieldUse::kText;
    if (function.is(kOfNumbers)) return FieldUse::kNumber;
    if (function.is(kOfTexts)) return FieldUse::kText;
    if (function.is(" iif ") && first == open + 1) return FieldUse::kNumberOrText;
    if (function.kind != Token::kWord || function.is(kKeywords)) return useOf(open, close);
    if (!function.is(" coalesce ifnull iif max min nullif ")) return FieldUse::kAny;
    // These hand the value on.
    const FieldUse outer = useOf(open - 1, close);
    const bool compares = function.is(" max min ")
                          || (function.is(" nullif ") && at[close - 1].kind == Token::kNumber);
    return outer == FieldUse::kAny && compares ? FieldUse::kNumberOrText : outer;
}

Status Tokens::check(int i) const
{
    const Tokens& at = *this;
    const Token& token = at[i];
    const auto wrong = [&](const std::string& why) {
        return Error{Errc::kInvalid, printable(token.written) + " " + why};
    };
    if (token.is(" select with values exists ; ? : @ $ # [ -- /* "))
        return wrong(
            "is not allowed in an expression: remove it, or use double quotes if it is part of a "
            "field name");
    const bool call = token.kind == Token::kWord && at[i + 1].is(" ( ") && !token.is(kKeywords);
    if (call && !isAllowedFunction(token.value))
        return wrong(
            "is not a supported function: put a column name that contains parentheses in double "
            "quotes; the functions are"
            + Bytes(kOfNumbers) + Bytes(kOfTexts.substr(1)) + Bytes(kOfTimes.substr(1))
            + Bytes(kOfAny.substr(1, kOfAny.find(" ->") - 1)));
    if (call && token.is(" min max ") && at[i + 3].is(" ) "))
        return wrong("needs two or more arguments here: to aggregate over rows, use --agg");
    if (givesText(i) && isBesideNumber(i, around(i + 1, 1)))
        return wrong(
            "returns text but is compared with a number: put the number in single quotes, or write "
            "CAST(... AS INTEGER)");
    bool clock = token.is(" current_date current_time current_timestamp ");
    if (call && token.is(kOfTimes)) {
        clock = at[i + (token.is(" strftime ") ? 3 : 2)].is(" ) ");
        for (int j = i; j < size(); ++j)
            clock = clock
                    || (at[j].kind == Token::kText
                        && among(lowerCase(at[j].value), " now localtime utc "));
    }
    if (clock)
        return wrong(
            "depends on this machine's clock or time zone, but results must be reproducible: use a "
            "field of the record");
    if (token.kind == Token::kText && (at[i - 1].is(kArithmetic) || at[i + 1].is(kArithmetic)))
        return wrong(
            "is text but is used in arithmetic: use || to join text, and double quotes or none for "
            "a field name");
    return {};
}

std::vector<int> Tokens::comparedTexts(int i) const
{
    constexpr BytesView kComparisons = " < <= > >= = == != <> ";
    const Tokens& at = *this;
    const auto isAlone = [&at](int j) { return !at[j - 1].is(" || ") && !at[j + 1].is(" || "); };
    const int sign = i + (at[i + 1].is(" not ") ? 2 : 1);
    std::vector<int> others;
    if (at[sign].is(kComparisons)) {
        others = {sign + 1};
    } else if (at[sign].is(" between ")) {
        others = {sign + 1, sign + 3};
    } else if (at[sign].is(" in ")) {
        for (int j = sign + 1; at[j].is(" ( , "); j += 2)
            others.push_back(j + 1);
    } else if (at[i - 1].is(kComparisons)) {
        others = {i - 2};
    }
    const auto isText = [&](int j) { return at[j].kind == Token::kText && isAlone(j); };
    return isAlone(i) && std::ranges::all_of(others, isText) ? others : std::vector<int>{};
}

bool Tokens::isReadAsDate(int i) const
{
    const Tokens& at = *this;
    if (at[i + 1].is(kOrder) && at[i + 2].is(" date datetime ") && at[i + 3].is(" ( ")) return true;
    const int open = around(i, -1);
    const Token& function = at[open - 1];
    const bool formats = function.is(" strftime ");
    if (!function.is(kOfTimes) || i != open + (formats ? 3 : 1) || !at[i + 1].is(" , ) "))
        return false;
    // These modifiers say how to read the field as it is written.
    return !at[i + 1].is(" , ") || !among(lowerCase(at[i + 2].value), " unixepoch julianday auto ");
}

std::vector<int> Tokens::argumentBorders(int i) const
{
    const Tokens& at = *this;
    if (at[i].kind != Token::kWord || !at[++i].is(" ( ")) return {};
    std::vector<int> borders = {i};
    while (++i < size() && !at[i].is(" ) ")) {
        if (at[i].is(" , ")) borders.push_back(i);
        if (at[i].is(" ( ")) i = around(i, 1);
    }
    borders.push_back(i);
    return borders;
}

// The length of the argument after token `border`, if that argument is one text literal.
std::optional<double> literalLength(const Tokens& at, int border)
{
    if (at[border + 1].kind != Token::kText || !at[border + 2].is(" , ) ")) return std::nullopt;
    return static_cast<double>(at[border + 1].value.size());
}

// By token: the SQL to insert before it. Tokens::check() covers literal modifiers.
std::map<int, std::string> modifierGuards(const Tokens& at)
{
    std::map<int, std::string> guards;
    for (int i = 0; i < at.size(); ++i) {
        if (!at[i].is(kOfTimes)) continue;
        const std::vector<int> borders = at.argumentBorders(i);
        for (std::size_t j = at[i].is(" strftime ") ? 2 : 1; j + 1 < borders.size(); ++j) {
            if (literalLength(at, borders[j]) || borders[j] + 1 == borders[j + 1]) continue;
            guards[borders[j] + 1].append(kZonelessFunction).append(" ( ");
            guards[borders[j + 1]] += ") ";
        }
    }
    return guards;
}

double growthOfCall(const Tokens& at, int i)
{
    constexpr double kUnknownLength = 1e6;
    constexpr double kBytesPerFormatByte = 10;
    if (!at[i].is(" hex char json_extract strftime replace ")) return 1;
    const std::vector<int> borders = at.argumentBorders(i);
    if (borders.empty()) return 1;
    if (at[i].is(" hex ")) return 2;
    if (at[i].is(" strftime ")) return literalLength(at, borders[0]) ? 1 : kBytesPerFormatByte;
    if (!at[i].is(" replace ") || borders.size() != 4)
        return static_cast<double>(borders.size() - 2);
    return literalLength(at, borders[2]).value_or(kUnknownLength)
           / std::max(1.0, literalLength(at, borders[1]).value_or(1));
}

TextGrowth growthOf(const Tokens& at)
{
    TextGrowth growth;
    for (int i = 0; i < at.size(); ++i)
        growth.concatenates = growth.concatenates || at[i].is(" || ");
    for (int i = 0; i < at.size(); ++i) {
        growth.factor *= std::max(1.0, growthOfCall(at, i));
        if (at[i].kind != Token::kText && at[i].kind != Token::kNumber) continue;
        growth.literalBytes =
            growth.combine(growth.literalBytes, static_cast<double>(at[i].value.size()));
    }
    return growth;
}

// '2026' or '2026-04'.
bool isYearOrMonth(BytesView text)
{
    return text.size() >= 4
           && text.find_first_not_of("0123456789") == (text.size() > 4 ? 4 : BytesView::npos)
           && (text.size() == 4 || text[4] == '-');
}

std::string quotedName(BytesView name)
{
    std::string quoted = "\"";
    for (const char c : name)
        quoted.append(c == '"' ? 2 : 1, c);
    return quoted + '"';
}

}  // namespace

std::string timeAlias(const std::string& field, TimeForm form)
{
    return field + '\x1f' + std::to_string(static_cast<int>(form));
}

std::string withTimestamps(BytesView expression, const std::string& field,
                           const TimeLiteralReader& millisOf)
{
    Tokens tokens;
    if (!tokens.read(expression).ok()) return Bytes(expression);
    std::map<int, std::string> replaced;
    for (int i = 0; i < tokens.size(); ++i) {
        if (!tokens.isField(i) || tokens.fieldName(i) != field) continue;
        const std::vector<int> texts = tokens.comparedTexts(i);
        const auto isPrefix = [&](int j) { return isYearOrMonth(tokens[j].value); };
        std::optional<TimeForm> form;
        if (tokens.isReadAsDate(i) || std::ranges::any_of(texts, isPrefix)) form = TimeForm::kIso;
        const auto isTime = [&](int j) { return millisOf(tokens[j].value).has_value(); };
        if (!texts.empty() && std::ranges::all_of(texts, isTime)) {
            form = TimeForm::kMillis;
            for (const int j : texts)
                replaced[j] = std::to_string(*millisOf(tokens[j].value));
        }
        if (form) replaced[i] = quotedName(timeAlias(field, *form));
    }
    std::string text;
    for (int i = 0; i < tokens.size(); ++i)
        text.append(replaced.contains(i) ? BytesView(replaced[i]) : tokens[i].written) += ' ';
    return text;
}

std::string normalFormOf(BytesView expression)
{
    Tokens tokens;
    if (!tokens.read(expression).ok()) return Bytes(expression);
    std::string text;
    for (int i = 0; i < tokens.size(); ++i) {
        const Token& token = tokens[i];
        text += tokens.isField(i)            ? quotedName(tokens.fieldName(i))
                : token.kind == Token::kText ? Bytes(token.written)
                : token.is(" != ")           ? "<>"
                : token.is(" == ")           ? "="
                                             : token.value;
        text += ' ';
    }
    return text;
}

bool isAllowedFunction(BytesView name)
{
    return among(name, kOfNumbers) || among(name, kOfTexts) || among(name, kOfTimes)
           || among(name, kOfAny);
}

Result<Statement> statementOf(BytesView expression)
{
    Tokens tokens;
    FS_TRY_STATUS(tokens.read(expression));
    Statement statement;
    statement.sql = "SELECT (";
    statement.growth = growthOf(tokens);
    const std::map<int, std::string> guards = modifierGuards(tokens);
    for (int i = 0; i < tokens.size(); ++i) {
        FS_TRY_STATUS(tokens.check(i));
        if (guards.contains(i)) statement.sql += guards.at(i);
        const Token& token = tokens[i];
        if (!tokens.isField(i)) {
            statement.meansNull |= token.is(" case nullif json_extract json_type -> ->> ")
                                   || (token.is(" null ") && !tokens[i - 1].is(" is not "));
            statement.sql.append(token.written) += ' ';
            continue;
        }
        const Bytes name = tokens.fieldName(i);
        statement.parameters.push_back({placeField(statement.fields, name), tokens.useOf(i, i)});
        Statement::Parameter& parameter = statement.parameters.back();
        parameter.likeFormer = tokens[i - 1].is(kOrder) && tokens.isField(i - 2);
        parameter.castToNumber = tokens[i + 1].is(" as ") && !tokens[i + 2].is(" text blob ");
        if (tokens[i - 2].is(" nullif ") && tokens[i + 2].kind == Token::kText)
            parameter.marker = tokens[i + 2].value;
        statement.sql += "? ";
    }
    statement.sql += ')';
    return statement;
}

}  // namespace foreshard
