#include "engine/connectors/format/csv/dialect.h"

#include "engine/connectors/format/field_values.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

constexpr DialectOption kOptions[] = {
    {"delimiter", "CHAR", "csv: field delimiter (default: detected); also tab or space"},
    {"quote", "CHAR|none",
     "csv: quote character for fields that contain a delimiter or line break (default: \")"},
    {"escape", "CHAR", "csv: escape character, such as \\ in \"a \\\" b\""},
    {"no-header", nullptr, "csv: the first line is data; the fields are named column1, column2..."},
    {"columns", "LIST", "csv: comma-separated names for all columns, replacing the header's"},
    {"union-by-name", nullptr, "csv, parquet: a column that a file lacks is NULL, and no error"},
    {"allow-copies", nullptr, "also read a file whose rows repeat those of another file"},
    {"empty-rows", "skip|keep", "csv: ignore rows of bare delimiters (default), or keep them"},
    {"record-start", "REGEX",
     "lines: a matching line starts a record, which extends to the next match"},
    {"comment", "PREFIX", "ignore lines that start with this prefix"},
    {"encoding", "NAME",
     "latin1, windows-1252 or another name from `iconv -l`; UTF-8, UTF-16 and UTF-32 are detected"},
    {"null", "WORD", "text that means a missing value, such as NULL or N/A; repeatable", true},
    {"decimal", "CHAR", "decimal mark of numbers (default: .)"},
    {"thousands", "CHAR", "thousands separator; also space"},
    {"time-format", "auto|s|ms|us|ns|days|excel|FORMAT",
     "format of --time (default: auto): a Unix time unit, excel for day serials, or a strftime "
     "format with %f for "
     "fractions of a "
     "second: '%d.%m.%Y %H:%M'; repeatable",
     true},
    {"time-zone", "ZONE",
     "time zone for windows and for times without one (default: UTC): Europe/Berlin, +05:30"},
    {"time-year", "YEAR",
     "year for times without one, as in syslog; 2026-07 means the twelve months from July. You may "
     "change it when resuming"},
    {"max-future", "DURATION|off",
     "reject a row whose time is this far ahead of the rows around it (default: 1d plus window "
     "size and lateness). You may change it when resuming"},
};

Error invalid(const std::string& name, const std::string& value, const std::string& what)
{
    return {Errc::kInvalid, "--" + printable(name + ' ' + value) + ": " + what};
}

std::string spelled(const std::string& value)
{
    return value == "tab" || value == "\\t" ? "\t" : value == "space" ? " " : value;
}

template <class Target>
Status readCharacter(const std::string& name, const std::string& value, Target& target)
{
    const std::string text = spelled(value);
    const auto byte = static_cast<unsigned char>(text[0]);
    if (text.size() != 1 || byte > 127 || std::isalnum(byte) != 0 || byte == '\n' || byte == '\r')
        return invalid(
            name, value,
            "invalid character: use one ASCII character that is not a letter, digit or line break");
    target = text[0];
    return {};
}

std::vector<std::string> columnsIn(BytesView list)
{
    std::vector<std::string> names;
    for (std::size_t at = 0; at <= list.size();) {
        const std::size_t end = std::min(list.find(',', at), list.size());
        names.emplace_back(trimmed(list.substr(at, end - at)));
        at = end + 1;
    }
    return names;
}

Status readFutureMax(const std::string& value, Dialect& dialect)
{
    dialect.futureMaxMs = value == "off" ? kNeverMs : parseSpanMs(value).value_or(0);
    if (dialect.futureMaxMs > 0) return {};
    return invalid("max-future", value, "invalid value: use a duration such as 1h or 30d, or off");
}

Status readOption(const std::string& name, const std::string& value, Dialect& dialect)
{
    const std::map<std::string, std::string*> texts = {{"record-start", &dialect.recordStart},
                                                       {"comment", &dialect.comment},
                                                       {"encoding", &dialect.encoding},
                                                       {"time-zone", &dialect.timeZone},
                                                       {"time-year", &dialect.timeYear}};
    dialect.delimiterGiven = dialect.delimiterGiven || name == "delimiter";
    if (name == "allow-copies") return {};  // see allowsCopies()
    if (name == "delimiter") return readCharacter(name, value, dialect.delimiter);
    if (name == "max-future") return readFutureMax(value, dialect);
    if (name == "empty-rows") {
        dialect.skipsEmptyRows = value == "skip";
        if (value == "skip" || value == "keep") return {};
        return invalid(name, value, "invalid value: use skip or keep");
    }
    if (name == "escape") return readCharacter(name, value, dialect.escape);
    if (name == "decimal") return readCharacter(name, value, dialect.decimal);
    if (name == "quote" && value != "none") return readCharacter(name, value, dialect.quote);
    if (name == "quote")
        dialect.quote.reset();
    else if (name == "no-header")
        dialect.header = value == "false";
    else if (name == "union-by-name")
        dialect.unionByName = value != "false";
    else if (name == "columns")
        dialect.columns = columnsIn(value);
    else if (name == "null")
        dialect.nulls.push_back(value);
    else if (name == "thousands")
        dialect.thousands = spelled(value);
    else if (name == "time-format")
        dialect.timeFormats.push_back(value);
    else if (texts.contains(name))
        *texts.at(name) = value;
    else
        return invalid("set", name + '=' + value,
                       "unknown source option: use key, time, type, pattern, where, let, or a "
                       "format option such as delimiter");
    return {};
}

}  // namespace

std::span<const DialectOption> dialectOptions() { return kOptions; }

Result<Dialect> dialectOf(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    Dialect dialect;
    for (const std::string& word : own.dialect) {
        if (isImplicitWord(word) && !isDetectedWord(word)) continue;
        const auto [name, value] =
            splitName(word.substr(isDetectedWord(word) ? kDetectedPrefix.size() : 0));
        FS_TRY_STATUS(readOption(name, value, dialect));
    }
    dialect.detectsLayout = hasCurrentRules(own) && dialect.header && dialect.columns.empty();
    if (own.pattern == "syslog" && !dialect.timeYear.empty() && dialect.timeFormats.empty())
        dialect.timeFormats = {"%b %e %T", "auto"};
    if (dialect.escape == dialect.quote) dialect.escape.reset();  // a doubled quote, as ever
    if (dialect.delimiter == dialect.quote || dialect.delimiter == dialect.escape)
        return invalid(
            "delimiter", {dialect.delimiter},
            "it is also the --quote or --escape character: use a different one for each");
    if (dialect.thousands.find_first_of(dialect.decimal + std::string("0123456789+-eE"))
        != std::string::npos)
        return invalid(
            "thousands", dialect.thousands,
            "this character is already part of numbers: to use a point, also specify --decimal ,");
    if (dialect.decimal == '+' || dialect.decimal == '-')
        return invalid("decimal", {dialect.decimal},
                       "a sign cannot be used: use a point or a comma");
    if (dialect.comment.find('\n') != std::string::npos)
        return invalid("comment", dialect.comment,
                       "it contains a line break: specify only the prefix of such lines");
    return dialect;
}

bool allowsCopies(const StreamSchema& schema, std::size_t source)
{
    const Result<StreamSchema> own = schemaOfSource(schema, source);
    bool allows = false;
    for (const std::string& word : own.ok() ? own->dialect : schema.dialect)
        if (const auto [name, value] = splitName(word); name == "allow-copies")
            allows = value != "false";
    return allows;
}

Status checkDialect(const Dialect& dialect, RecordFormatKind format)
{
    const auto useless = [](const std::string& what) {
        return Error{Errc::kInvalid, what
            + ": the source has a different format: remove the flag, or apply it to one source "
              "with --set"};
    };
    const bool csv = format == RecordFormatKind::kCsv;
    const bool lines = format == RecordFormatKind::kLines;
    if (!csv
        && (dialect.delimiter != ',' || dialect.quote != '"' || dialect.escape || !dialect.header
            || !dialect.columns.empty()))
        return useless("--delimiter, --quote, --escape, --no-header and --columns are for csv");
    if (!lines && !dialect.recordStart.empty()) return useless("--record-start is for lines");
    if (!csv && !lines && !dialect.hasPlainNumbers())
        return useless("--decimal and --thousands are for csv and lines");
    return {};
}

}  // namespace foreshard
