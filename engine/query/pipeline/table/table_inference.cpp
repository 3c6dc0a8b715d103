#include "engine/query/pipeline/table/table_inference.h"

#include "engine/connectors/format/field_forms.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/steps/border_values.h"

#include <algorithm>
#include <re2/re2.h>
#include <set>

namespace foreshard::sql {
namespace {

using Values = std::vector<std::string>;

bool meansNoValue(BytesView text)
{
    constexpr BytesView kWords[] = {"NA",   "N/A", "n/a", "#N/A", "NULL", "null",
                                    "None", "NaN", "nan", "\\N",  "-"};
    return std::ranges::count(kWords, text) > 0;
}

// Also true of some dates, and of lists of numbers.
bool mayBeNumber(BytesView text)
{
    return text.find_first_not_of("0123456789+-.,eE '\xC2\xA0\xE2\x80\xAF") == BytesView::npos
           && text.find_first_of("0123456789") != BytesView::npos;
}

// With its year last.
bool mayBeDate(BytesView text)
{
    static const re2::RE2 kDate(R"(\d\d?[./-]\d\d?[./-](?:\d{4}|\d\d)(?: [\d:]+(?: [AP]M)?)?)");
    return re2::RE2::FullMatch(Bytes(text), kDate);
}

bool isNamedDate(BytesView text) { return !formatOfNamedDate(text).empty(); }

// Also in a form that cannot be read, such as "9. März 2026" or "Jan 2026".
bool resemblesNamedDate(BytesView text)
{
    static const re2::RE2 kDate(R"((?i)["]?(\pL+,? )?(\d\d?\pL{0,2}[ ./-]*(de )?)?)"
                                R"((jan|ene|gen|f[eé][bv]|m[aä]r|a[pbv]r|ma[yig]|ju[nli]|giu|)"
                                R"(lug|a[ugo][goû]|se[pt]|o[cktu]t|nov|d[eéi][cz]))"
                                R"(\pL{0,7}[ .,/-]+(de |\d\d?\pL{0,2},? ([\d:]+ (\pL+ )?)?)?)"
                                R"((19|20)\d\d([ ,T:].{0,24})?"?)");
    return re2::RE2::FullMatch(Bytes(text), kDate);
}

// Spread over all values, because finding a format is expensive.
void addSome(const Values& from, bool isJson, Values& to)
{
    constexpr std::size_t kValuesMax = 2000;
    for (std::size_t i = 0; i < from.size(); i += from.size() / kValuesMax + 1) {
        const std::string& value = from[i];
        if (!meansNoValue(value))
            to.push_back(isJson && value.starts_with('"') ? value.substr(1, value.size() - 2)
                                                          : value);
    }
}

// Version numbers look like dates too, so a column of short years counts only with slashes.
bool isDateColumn(const Values& values)
{
    return !values.empty() && std::ranges::all_of(values, mayBeDate)
           && (values[0].find('/') != std::string::npos
               || re2::RE2::PartialMatch(values[0], R"(\d{4})"));
}

// A word becomes NULL in all columns, so no column of texts may have it.
void detectNullWords(const TableSample& sample, DetectedForms& found)
{
    std::map<std::string, std::string> amongNumbers;  // with its first column
    std::set<std::string> amongTexts;
    for (const SampledColumn& column : sample.columns) {
        const bool hasNumbers =
            std::ranges::all_of(
                column.values,
                [](BytesView value) { return mayBeNumber(value) || meansNoValue(value); })
            && !std::ranges::all_of(column.values, meansNoValue);
        for (const std::string& value : column.values) {
            if (!meansNoValue(value)) continue;
            if (hasNumbers)
                amongNumbers.try_emplace(value, column.name);
            else
                amongTexts.insert(value);
        }
    }
    for (const auto& [word, column] : amongNumbers) {
        if (amongTexts.contains(word)) continue;
        found.words.push_back("null=" + word);
        found.findings.push_back(std::string(word).append(" for a missing value, as in column ")
                                 + column);
    }
}

// The doubts of flags, in the words of a table.
void nameOptions(DetectedForms& found)
{
    for (std::string& doubt : found.doubts) {
        re2::RE2::Replace(&doubt, "specify --decimal , or --thousands ,",
                          "set decimal = ',' or thousands = ','");
        re2::RE2::Replace(&doubt, "specify --decimal , and --thousands .",
                          "set decimal = ',' and thousands = '.'");
        re2::RE2::Replace(&doubt, "specify --decimal . or", "set decimal = '.' or");
        re2::RE2::Replace(&doubt, "specify --time-format", "set time_format =");
        re2::RE2::Replace(&doubt, ", so such rows are rejected", "");
    }
}

// Counts the kinds of a column's values.
class ColumnTally {
public:
    ColumnTally(const FieldForms& forms, bool isJson) : forms_(forms), isJson_(isJson) {}

    void add(BytesView value)
    {
        if (!isJson_ && forms_.isNull(value)) return;
        const TypeKind kind = kindOf(value);
        if (counts_[kind]++ == 0) examples_[kind] = value;
        // Only while the column's texts are all such dates.
        if (kind == TypeKind::kText && unreadDates_ + 1 == counts_[kind]
            && resemblesNamedDate(value))
            ++unreadDates_;
    }

    bool hasNamedDates() const { return hasNamedDates_; }

    DataType type() const
    {
        using enum TypeKind;
        if (counts_.contains(kJson)) return {kJson};
        if (counts_.empty()) return {kText};
        if (counts_.size() == 1) return preciseType(counts_.begin()->first);
        if (count({kDate, kTimestamp}) == total()) return preciseType(kTimestamp);
        if (count({kBigint, kNumeric, kDouble}) < total()) return {kText};
        return preciseType(counts_.contains(kDouble) && !exceedsDouble_ ? kDouble : kNumeric);
    }

    // Empty: the type is the one that a reader would expect.
    std::string doubt() const
    {
        using enum TypeKind;
        if (counts_.empty()) return "has no value to infer a type from, so it is TEXT: declare it";
        if (hasNanos_ && type().kind == kTimestamp)
            return "has more than six digits after the seconds, and keeps six: declare it as TEXT "
                   "to keep all";
        if (type().kind != kText || !counts_.contains(kText)) return {};
        if (unreadDates_ == count({kText}))
            return "is TEXT because of '" + readable(examples_.at(kText), 40)
                   + "', so its dates are compared as texts: declare it and set time_format, or "
                     "convert it in the query";
        const bool isNumeric = 2 * count({kBigint, kNumeric, kDouble}) >= total();
        if (!isNumeric && 2 * count({kDate, kTimestamp}) < total()) return {};
        return "is TEXT because of '" + readable(examples_.at(kText), 40)
               + "', so its other values are not compared as " + (isNumeric ? "numbers" : "times")
               + (parseNumber(examples_.at(kText)) ? ": declare it if that is wrong"
                                                   : ": declare it, or set the option 'null'");
    }

private:
    std::size_t count(std::initializer_list<TypeKind> kinds) const
    {
        std::size_t sum = 0;
        for (const TypeKind kind : kinds)
            sum += counts_.contains(kind) ? counts_.at(kind) : 0;
        return sum;
    }
    std::size_t total() const
    {
        std::size_t sum = 0;
        for (const auto& [kind, values] : counts_)
            sum += values;
        return sum;
    }

    TypeKind kindOf(BytesView value)
    {
        if (value == "true" || value == "false") return TypeKind::kBoolean;
        if (isJson_ && value.starts_with('"')) return kindOfText(json::textOf(value, scratch_));
        if (isJson_ && (value.starts_with('{') || value.starts_with('['))) return TypeKind::kJson;
        const BytesView number = forms_.hasPlainNumbers()
                                     ? value
                                     : forms_.plainNumber(value, scratch_.texts).value_or("");
        if (!parseNumber(number)) return kindOfText(value);
        // 12E3 is more often an article number than 12,000.
        if (!isJson_ && number.find_first_not_of("0123456789eE") == BytesView::npos
            && number.find_first_of("eE") != BytesView::npos)
            return TypeKind::kText;
        const bool exceedsDouble = losesDigits(number, {TypeKind::kDouble});
        exceedsDouble_ = exceedsDouble_ || exceedsDouble;
        if (const std::size_t point = number.find_first_of(".eE"); point != BytesView::npos) {
            // Such digits are those of a binary fraction.
            constexpr std::size_t kDoubleDigits = 16;
            const bool isInexact = !exceedsDouble && number.size() > kDoubleDigits
                                   && number.size() - point > 10 && number.size() < 22;
            return isInexact || number.find_first_of("eE") != BytesView::npos ? TypeKind::kDouble
                                                                              : TypeKind::kNumeric;
        }
        if (looksLikeCode(number)) return TypeKind::kText;
        if (parseCell(number, {TypeKind::kBigint})) return TypeKind::kBigint;
        return isJson_ ? TypeKind::kNumeric : TypeKind::kText;
    }

    TypeKind kindOfText(BytesView text)
    {
        constexpr std::size_t kDateLength = 10;
        if (!forms_.hasPlainTimes() && !parseEventTime(text) && isNamedDate(text)
            && forms_.time(text)) {
            hasNamedDates_ = true;
            return text.find(':') == BytesView::npos ? TypeKind::kDate : TypeKind::kTimestamp;
        }
        const bool isShort = text.size() < kDateLength;
        if (text.empty() || parseNumber(text)
            || (isShort && (forms_.hasPlainTimes() || !mayBeDate(text))) || !forms_.time(text))
            return TypeKind::kText;
        if (const std::size_t point = text.rfind('.');
            point != BytesView::npos && point > kDateLength) {
            const BytesView digits =
                text.substr(point + 1, text.find_first_not_of("0123456789", point + 1) - point - 1);
            hasNanos_ = hasNanos_ || digits.find_first_not_of('0', 6) != BytesView::npos;
        }
        return text.size() <= kDateLength && text.find(':') == BytesView::npos
                   ? TypeKind::kDate
                   : TypeKind::kTimestamp;
    }

    const FieldForms& forms_;
    bool isJson_;
    ValueContext scratch_;
    std::map<TypeKind, std::size_t> counts_;
    std::map<TypeKind, BytesView> examples_;
    std::size_t unreadDates_ = 0;
    bool hasNamedDates_ = false;
    bool exceedsDouble_ = false;
    bool hasNanos_ = false;
};

}  // namespace

Status checkDayNumbers(const TableSample& sample, const Fields& declared, const Dialect& dialect)
{
    // The years 1954 to 2119.
    const auto isDayNumber = [](BytesView text) {
        const double number = parseNumber(text).value_or(0);
        return number >= 20'000 && number <= 80'000;
    };
    for (const SampledColumn& column : sample.columns) {
        const auto field = std::ranges::find(declared, column.name, &Field::name);
        if (field == declared.end() || sample.isJson || !dialect.timeFormats.empty()
            || (field->type.kind != TypeKind::kDate && field->type.kind != TypeKind::kTimestamp)
            || column.values.empty() || !std::ranges::all_of(column.values, isDayNumber))
            continue;
        const std::string found = "column " + readable(column.name, 60) + " has numbers like "
                                  + readable(column.values[0], 20);
        return Error{Errc::kInvalid, found + ", which as seconds are in 1970"}.withAdvice(
            "set time_format = 'excel' for a spreadsheet's dates, or 'days' or 's'");
    }
    return {};
}

DetectedForms detectTableForms(const TableSample& sample, const Fields& declared,
                               const Dialect& dialect)
{
    Values numbers;
    Values dates;
    Values namedDates;
    for (const SampledColumn& column : sample.columns) {
        Values some;
        addSome(column.values, sample.isJson, some);
        const auto field = std::ranges::find(declared, column.name, &Field::name);
        const DataType type = field == declared.end() ? DataType{} : field->type;
        const bool isTime = type.kind == TypeKind::kTimestamp || type.kind == TypeKind::kDate;
        if (declared.empty() ? isDateColumn(some) : isTime && !some.empty() && mayBeDate(some[0]))
            dates.insert(dates.end(), some.begin(), some.end());
        else if ((declared.empty() || isTime)
                 && 4 * std::ranges::count_if(some, isNamedDate) > std::ssize(some))
            std::ranges::copy_if(some, std::back_inserter(namedDates), [](BytesView value) {
                return isNamedDate(value) && !parseEventTime(value);
            });
        else if (!sample.isJson
                 && (declared.empty() ? std::ranges::all_of(some, mayBeNumber) : type.isNumber()))
            numbers.insert(numbers.end(), some.begin(), some.end());
    }
    DetectedForms found = sample.layout;
    if (dialect.timeFormats.empty()) {
        detectDates(dates, found);
        detectDates(namedDates, found);
    }
    if (!found.words.empty()) found.words.emplace_back("time-format=auto");
    if (dialect.hasPlainNumbers()) detectNumbers(numbers, numbers.size() / 1000 + 1, found);
    if (declared.empty() && !sample.isJson) detectNullWords(sample, found);
    if (sample.hasEmptyRows && dialect.detectsLayout && !dialect.skipsEmptyRows) {
        found.words.emplace_back("empty-rows=skip");
        found.findings.emplace_back(
            "rows of bare delimiters, which are skipped unless empty_rows = 'keep'");
    }
    nameOptions(found);
    if (const Status days = checkDayNumbers(sample, declared, dialect); !days.ok())
        found.doubts.push_back(days.error().message);
    return found;
}

Result<InferredColumns> inferColumns(const TableSample& sample, const Dialect& dialect)
{
    FS_TRY(const FieldForms forms, FieldForms::of(dialect));
    InferredColumns inferred;
    for (const SampledColumn& column : sample.columns) {
        ColumnTally tally(forms, sample.isJson);
        for (const std::string& value : column.values)
            tally.add(value);
        inferred.columns.push_back({column.name, tally.type()});
        if (tally.hasNamedDates()) inferred.plainTypes[column.name] = {TypeKind::kText};
        if (std::string doubt = tally.doubt(); !doubt.empty())
            inferred.doubts[column.name] = std::move(doubt);
    }
    return inferred;
}

}  // namespace foreshard::sql
