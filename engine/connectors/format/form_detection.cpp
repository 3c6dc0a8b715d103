#include "engine/connectors/format/form_detection.h"

#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/field_forms.h"
#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/value_fields.h"

#include <algorithm>
#include <re2/re2.h>
#include <set>

namespace foreshard {
namespace {

using SampleValues = std::vector<std::string>;

// The non-empty values of the named columns, in the rows that have as many fields as the header.
SampleValues sampleOf(BytesView rows, const CsvHeader& header, Dialect dialect,
                      const std::vector<std::string>& names)
{
    dialect.delimiter = header.delimiter;
    const CsvSyntax syntax(dialect);
    std::vector<std::size_t> columns;
    for (const std::string& name : names)
        std::ranges::copy(columnsNamed(name, header.names), std::back_inserter(columns));
    SampleValues values;
    std::vector<CsvField> fields;
    while (!rows.empty() && !columns.empty()) {
        const BytesView line = rows.substr(0, std::min(rows.find('\n'), rows.size() - 1) + 1);
        rows.remove_prefix(line.size());
        if (syntax.split(withoutLineEnd(line), fields) != RejectReason::kNone
            || fields.size() != header.names.size())
            continue;
        for (const std::size_t column : columns)
            if (const BytesView value = trimmed(fields[column].text); !value.empty())
                values.emplace_back(value);
    }
    return values;
}

// How many numbers of a partial sample need a comma for it to be the decimal mark. That choice
// rejects every later number with a point, so stray values must not make it.
std::size_t decimalCommasNeeded(BytesView rows, const CsvHeader& header, const Dialect& dialect)
{
    // Files with decimal commas are usually saved with another delimiter.
    const bool delimiterDetected = header.delimiter != dialect.delimiter;
    return delimiterDetected ? 1 : (lineFeeds(rows) + 99) / 100;
}

// The time formats of a date, with and without a time of day.
std::vector<std::string> formatsOf(const std::string& date)
{
    std::vector<std::string> formats;
    for (const char* clock : {" %H:%M:%S", " %H:%M", "", " %I:%M:%S %p", " %I:%M %p"})
        formats.push_back(date + clock);
    return formats;
}

std::size_t countReadable(const SampleValues& values, const std::string& date)
{
    Dialect dialect;
    dialect.timeFormats = formatsOf(date);
    const FieldForms forms = FieldForms::of(dialect).value();
    return static_cast<std::size_t>(std::ranges::count_if(
        values, [&forms](BytesView value) { return forms.time(value).has_value(); }));
}

Result<DetectedForms> detectCsv(const StreamSchema& schema, std::size_t source, BytesView text,
                                bool complete)
{
    FS_TRY(const Job job, jobOf(schema));
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    FS_TRY(const ValueFields fields, ValueFields::of(schema, source, EmptyFields::kEmptyText));
    std::vector<std::string> columns = fields.sourceFields(schema);
    DetectedForms found;
    const auto header = findCsvHeader(text, complete, dialect, columns);
    if (!header || !dialect.detectsLayout) return found;
    describeLayout(text, *header, dialect, found);
    const BytesView rows =
        text.substr(0, complete ? text.size() : text.rfind('\n') + 1).substr(header->end);
    if (dialect.timeFormats.empty() && std::ranges::count(columns, own.timeField) > 0)
        detectDates(sampleOf(rows, *header, dialect, {own.timeField}), found);
    std::erase_if(columns, [&](const std::string& name) {
        const auto isIn = [&name](const auto& list) { return std::ranges::count(list, name) > 0; };
        return !isIn(job.fields.numbers)
               && (isIn(job.fields.texts) || isIn(keyFieldsOf(own)) || name == own.timeField
                   || name == own.typeField);
    });
    const auto setsNumbers = [](const std::string& word) {
        return word.starts_with("decimal=") || word.starts_with("thousands=");
    };
    if (std::ranges::none_of(own.dialect, setsNumbers))
        detectNumbers(sampleOf(rows, *header, dialect, columns),
                      complete ? 1 : decimalCommasNeeded(rows, *header, dialect), found);
    return found;
}

Result<DetectedForms> detectJson(const StreamSchema& own, RecordFormatKind format, BytesView text,
                                 bool complete)
{
    // A job that is keyed by the time field yields its values as they are written.
    StreamSchema byTime;
    byTime.keyField = own.timeField;
    byTime.aggregates = "count";
    FS_TRY(const auto parser, makeParser(byTime, format));
    ParsedBatch rows;
    FS_TRY_STATUS(parser->feed(text, complete, rows));
    SampleValues values;
    for (const RecordView& record : rows.records)
        if (record.kind == RecordKind::kData) values.emplace_back(trimmed(record.key));
    DetectedForms found;
    detectDates(values, found);
    return found;
}

// Files with semicolons are usually saved where a point separates thousands.
void doubtPoints(const SampleValues& values, DetectedForms& found)
{
    if (found.delimiter != ';' || found.isDecimalGiven) return;
    const re2::RE2 thousands(R"([-+]?[1-9]\d{0,2}(\.\d{3})+)");
    std::string example;
    for (const std::string& value : values) {
        if (value.find('.') == std::string::npos) continue;
        if (!re2::RE2::FullMatch(value, thousands)) return;
        example = value;
    }
    if (example.empty()) return;
    found.refusal = found.doubts.size();
    found.doubts.push_back("the point in " + example
                           + " is ambiguous: specify --decimal . or, if it separates thousands, "
                             "specify --decimal , and --thousands .");
}

// A month's name leaves no doubt about the order, so a table may mix such forms.
void detectNamedDates(const SampleValues& values, DetectedForms& found)
{
    constexpr std::size_t kFormsMax = 12;
    std::set<std::string> dates;
    for (const std::string& value : values) {
        const std::string date = formatOfNamedDate(value);
        if (!date.empty() && dates.size() < kFormsMax) dates.insert(date);
    }
    for (const std::string& date : dates)
        for (const std::string& format : formatsOf(date))
            found.words.push_back("time-format=" + format);
    found.findings.push_back("dates with month names, as in " + readable(values.front(), 40));
}

}  // namespace

std::string formatOfNamedDate(BytesView value)
{
    static const re2::RE2 kMonth(
        "(?i)jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|"
        "sep(tember)?|oct(ober)?|nov(ember)?|dec(ember)?");
    static const re2::RE2 kWeekday(
        "(?i)^((mon|tues|wednes|thurs|fri|satur|sun)day|mon|tue|wed|thu|fri|sat|sun)");
    static const re2::RE2 kClock(R"((?i) +\d\d?:\d\d(:\d\d)?( ?[ap]m)?$)");
    static const re2::RE2 kYear(R"(\d{4})");
    static const re2::RE2 kNumber(R"(\d\d?)");
    static const re2::RE2 kShape(
        "(%a,? +)?((%d(st|nd|rd|th)?[ ./-]{0,2}%b[ .,/-]{0,2}|"
        "%b[ ./-]{1,2}%d(st|nd|rd|th)?[ ,/-]{1,2})%[Yy]|%Y[ /-]%b[ /-]%d),?");
    constexpr std::size_t kLengthMax = 60;
    if (value.size() > kLengthMax || value.find('%') != BytesView::npos) return {};
    std::string format(value);
    if (!re2::RE2::Replace(&format, kMonth, "%b")) return {};
    re2::RE2::Replace(&format, kClock, "");
    re2::RE2::Replace(&format, kWeekday, "%a");
    re2::RE2::Replace(&format, kYear, "%Y");
    re2::RE2::Replace(&format, kNumber, "%d");
    re2::RE2::Replace(&format, kNumber, "%y");
    return re2::RE2::FullMatch(format, kShape) ? format : std::string();
}

void detectNumbers(const SampleValues& values, std::size_t commasNeeded, DetectedForms& found)
{
    const auto hasComma = [](BytesView value) { return value.find(',') != BytesView::npos; };
    if (std::ranges::none_of(values, hasComma)) return doubtPoints(values, found);
    const re2::RE2 eitherWay(R"([-+]?[1-9]\d{0,2}[,.]\d{3})");
    const re2::RE2 decimalComma(
        R"([-+]?(?:\d+|\d{1,3}(?:([. '\x{A0}\x{202F}])\d{3})+),\d+(?:[eE][-+]?\d+)?)");
    const re2::RE2 decimalPoint(
        R"([-+]?(?:\d*|\d{1,3}(?:,\d{2,3})+)\.\d+(?:[eE][-+]?\d+)?|[-+]?\d+(?:,\d{3}){2,})");
    std::string asDecimal, asThousands, unclear, separator;
    bool hasPoint = false;
    std::size_t commas = 0;
    for (const std::string& value : values) {
        if (std::string between; re2::RE2::FullMatch(value, eitherWay)) {
            if (!hasComma(value)) continue;
            unclear = value;
            ++commas;
        } else if (re2::RE2::FullMatch(value, decimalComma, &between)) {
            asDecimal = value;
            ++commas;
            if (!between.empty()) separator = between;
        } else if (re2::RE2::FullMatch(value, decimalPoint)) {
            hasPoint = true;
            if (hasComma(value)) asThousands = value;
        }
    }
    if (asThousands.empty()) asThousands = unclear;
    if (!asDecimal.empty() && !hasPoint && commas >= commasNeeded) {
        found.words.emplace_back("decimal=,");
        if (!separator.empty()) found.words.push_back("thousands=" + separator);
        found.findings.push_back("decimal commas, as in " + asDecimal);
    } else if (asDecimal.empty() && hasPoint && !asThousands.empty()) {
        found.words.emplace_back("thousands=,");
        found.findings.push_back("thousands separators, as in " + asThousands);
    } else if (!asDecimal.empty() || !unclear.empty()) {
        found.doubts.push_back("the comma in " + (asDecimal.empty() ? unclear : asDecimal)
                               + " is ambiguous, so such rows are rejected: specify --decimal , "
                                 "or --thousands ,");
    }
}

void detectDates(const SampleValues& values, DetectedForms& found)
{
    if (values.empty() || parseEventTime(values.front())) return;
    if (!formatOfNamedDate(values.front()).empty()) return detectNamedDates(values, found);
    std::string between, year;
    if (!re2::RE2::PartialMatch(values.front(), R"(^\d\d?([./-])\d\d?[./-](\d{4}|\d\d)\b)",
                                &between, &year))
        return;
    // 26-03-01 may also begin with its year.
    if (between == "-" && year.size() == 2) return;
    const std::string end = between + (year.size() == 4 ? "%Y" : "%y");
    const std::string dayFirst = "%d" + between + "%m" + end;
    const std::string monthFirst = "%m" + between + "%d" + end;
    const std::size_t byDay = countReadable(values, dayFirst);
    // Dates with points are always written with the day first.
    const std::size_t byMonth = between == "." ? 0 : countReadable(values, monthFirst);
    // A single mistyped date must not decide the order for many that fit both.
    const std::size_t lead = std::max(byDay, byMonth) - std::min(byDay, byMonth);
    const std::string example = readable(values.front(), 40);
    if (2 * std::max(byDay, byMonth) <= values.size()) return;
    if (100 * lead < values.size()) {
        const std::string rest = std::ranges::count(example, ':') == 0   ? ""
                                 : std::ranges::count(example, ':') == 1 ? " %H:%M"
                                                                         : " %H:%M:%S";
        found.doubts.push_back("the order of day and month in " + example
                               + " is ambiguous: specify --time-format '" + dayFirst + rest
                               + "' or '" + monthFirst + rest + "'");
        return;
    }
    for (const std::string& format : formatsOf(byDay > byMonth ? dayFirst : monthFirst))
        found.words.push_back("time-format=" + format);
    found.findings.push_back(std::string("dates with the ") + (byDay > byMonth ? "day" : "month")
                             + " first, as in " + example);
}

void describeLayout(BytesView text, const CsvHeader& header, const Dialect& dialect,
                    DetectedForms& found)
{
    found.delimiter = header.delimiter;
    if (header.delimiter != dialect.delimiter)
        found.findings.push_back(header.delimiter == '\t'
                                     ? "tabs as delimiters"
                                     : std::string("the delimiter '") + header.delimiter + "'");
    if (header.begin > 0 && dialect.comment.empty())
        found.findings.push_back("the header in line "
                                 + std::to_string(lineFeeds(text.substr(0, header.begin)) + 1));
    if (header.padded) found.findings.emplace_back("blanks around fields");
}

Result<DetectedForms> detectForms(const StreamSchema& schema, std::size_t source, BytesView text,
                                  bool complete)
{
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    FS_TRY(const SourceUri uri, parseSourceUri(own.source));
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    if (uri.format == RecordFormatKind::kCsv) return detectCsv(schema, source, text, complete);
    const auto definesTime = [&own](BytesView let) {
        return trimmed(let.substr(0, let.find('='))) == own.timeField;
    };
    if (uri.format == RecordFormatKind::kLines || own.timeField.empty()
        || !dialect.timeFormats.empty() || std::ranges::any_of(own.lets, definesTime))
        return DetectedForms{};
    return detectJson(own, uri.format, text, complete);
}

}  // namespace foreshard
