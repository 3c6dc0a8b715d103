#include "engine/server/sql/flag_expression.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/query/pipeline/table/sql_words.h"

#include <cctype>

namespace foreshard {
namespace {

// `list` has a space before and after each word.
bool isAmong(std::string_view word, std::string_view list)
{
    return list.find(' ' + lowerCase(word) + ' ') != std::string_view::npos;
}

bool startsNumber(std::string_view word) { return word.find_first_of("0123456789-.") == 0; }

bool startsName(std::string_view word)
{
    const auto first = static_cast<unsigned char>(word.empty() ? ' ' : word[0]);
    return std::isalpha(first) != 0 || first == '_' || first == '"' || first >= 0x80;
}

// Joins the words of a path, a number or an operator. Empty words pad both ends.
constexpr std::size_t kPadding = 4;
std::vector<std::string> termsOf(const std::string& text)
{
    std::vector<std::string> terms(kPadding);
    const char* end = nullptr;
    for (const std::string_view word : sql::wordsOfSql(text)) {
        std::string& last = terms.back();
        const bool inPath = isAmong(word, " . [ ] ") && (startsName(last) || startsNumber(last));
        const bool inOperator = isAmong(last + std::string(word), " <= >= <> != == || -> ->> ");
        if (word.data() == end
            && (inPath || inOperator || last.ends_with('.') || last.ends_with('[')))
            last += word;
        else
            terms.emplace_back(word);
        end = word.data() + word.size();
    }
    terms.resize(terms.size() + kPadding);
    return terms;
}

// What the operator and the operand beside a field need it to be; null for text.
const char* typeBeside(std::string_view operation, std::string_view operand)
{
    if (isAmong(operand, " true false ") && isAmong(operation, " = == <> != is ")) return "BOOLEAN";
    const bool numeric =
        isAmong(operation, " + - * / % ")
        || (isAmong(operation, " < <= > >= between ") && !operand.starts_with('\''))
        || (isAmong(operation, " = == <> != in ") && startsNumber(operand))
        || (operation == "(" && isAmong(operand, " abs round floor ceil sqrt ln exp pow power "));
    return numeric ? "DOUBLE PRECISION" : nullptr;
}

const char* typeAt(const std::vector<std::string>& terms, std::size_t i)
{
    if (const char* type = typeBeside(terms[i - 1], terms[i - 2])) return type;
    if (isAmong(terms[i + 1], " not ")) ++i;
    return typeBeside(terms[i + 1], terms[terms[i + 2] == "(" ? i + 3 : i + 2]);
}

}  // namespace

FlagExpressions::FlagExpressions(const std::string& timeField)
{
    if (!timeField.empty()) columns_[timeField] = "TIMESTAMP";
}

std::string FlagExpressions::unnest(const std::string& path)
{
    const std::string array = access(path, true);
    arrays_.push_back(path);
    return " CROSS JOIN UNNEST(" + array + ") AS u" + std::to_string(arrays_.size()) + "(item)";
}

std::string FlagExpressions::access(const std::string& path, bool asJson)
{
    if (lets_.contains(path)) return lets_.at(path);
    for (std::size_t i = arrays_.size(); i > 0; --i) {
        const std::string& array = arrays_[i - 1];
        if (path != array && !path.starts_with(array + '.') && !path.starts_with(array + '['))
            continue;
        return (asJson ? "json_query(u" : "json_value(u") + std::to_string(i) + ".item, "
               + inQuotes('$' + path.substr(array.size()), '\'') + ')';
    }
    columns_.emplace(path, asJson ? "JSON" : "TEXT");
    return "source." + inQuotes(path, '"');
}

std::string FlagExpressions::expression(const std::string& text)
{
    constexpr char kKeywords[] =
        " and or not is null in like ilike escape between case when then else end as true false "
        "distinct from ";
    const std::vector<std::string> terms = termsOf(text);
    std::string out = "(";
    for (std::size_t i = kPadding; i + kPadding < terms.size(); ++i, out += ' ') {
        const std::string& term = terms[i];
        if (!startsName(term) || isAmong(term, kKeywords) || terms[i + 1] == "("
            || isAmong(terms[i - 1], " as "))
            out += term == "==" ? "=" : term;
        else if (const char* type = typeAt(terms, i))
            out += "CAST(" + field(sql::unquotedWord(term)) + " AS " + type + ')';
        else
            out += field(sql::unquotedWord(term));
    }
    return out + ')';
}

}  // namespace foreshard
