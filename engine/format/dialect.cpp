#include "engine/format/dialect.h"

#include "engine/format/field_values.h"
#include "engine/model/job.h"
#include "engine/model/plain_text.h"

#include <algorithm>
#include <map>

namespace foreshard {
namespace {

constexpr DialectOption kOptions[] = {
    {"delimiter", "CHAR", "csv: what stands between fields (,); also: tab, space"},
    {"quote", "CHAR|none",
     "csv: what stands around a field with a delimiter or line end in it (\")"},
    {"escape", "CHAR", "csv: makes text of the character behind it, as \\ in \"a \\\" b\""},
    {"no-header", nullptr, "csv: the first line is a row; the fields are column1, column2..."},
    {"columns", "LIST", "csv: names for all columns, parted by commas, in place of the header's"},
    {"record-start", "REGEX",
     "lines: a record begins with a line that matches, and has all up to the next one"},
    {"comment", "PREFIX", "lines that begin so are no rows"},
    {"encoding", "NAME",
     "latin1, windows-1252 or another of `iconv -l`; UTF-8, UTF-16 and UTF-32 are recognised"},
    {"null", "WORD", "a field with this text has no value: NULL, N/A; again for more", true},
    {"decimal", "CHAR", "decimal mark of numbers (.)"},
    {"thousands", "CHAR", "what groups the digits of numbers; also: space"},
    {"time-format", "auto|s|ms|us|ns|FORMAT",
     "how --time is written (auto): a unit since 1970, or as for strftime, with %f for parts of a "
     "second: '%d.%m.%Y %H:%M'; again for more",
     true},
    {"time-zone", "ZONE", "of times that name none (UTC): Europe/Berlin, +05:30"},
    {"time-year", "YEAR",
     "of times whose --time-format has none, as syslog's; 2026-07: the twelve months from July on. "
     "It may change between runs"},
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
        return invalid(name, value,
                       "this cannot be told from text: give one ASCII character that is no letter, "
                       "digit or line end");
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

Status readOption(const std::string& name, const std::string& value, Dialect& dialect)
{
    const std::map<std::string, std::string*> texts = {{"record-start", &dialect.recordStart},
                                                       {"comment", &dialect.comment},
                                                       {"encoding", &dialect.encoding},
                                                       {"time-zone", &dialect.timeZone},
                                                       {"time-year", &dialect.timeYear}};
    if (name == "delimiter") return readCharacter(name, value, dialect.delimiter);
    if (name == "escape") return readCharacter(name, value, dialect.escape);
    if (name == "decimal") return readCharacter(name, value, dialect.decimal);
    if (name == "quote" && value != "none") return readCharacter(name, value, dialect.quote);
    if (name == "quote")
        dialect.quote.reset();
    else if (name == "no-header")
        dialect.header = value == "false";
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
                       "a source has no such option: give key, time, type, pattern, where, let, or "
                       "one that says how rows are written, such as delimiter");
    return {};
}

}  // namespace

std::span<const DialectOption> dialectOptions() { return kOptions; }

Result<Dialect> dialectOf(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    Dialect dialect;
    for (const std::string& word : own.dialect) {
        const auto [name, value] = splitName(word);
        FS_TRY_STATUS(readOption(name, value, dialect));
    }
    if (dialect.escape == dialect.quote) dialect.escape.reset();  // a doubled quote, as ever
    if (dialect.delimiter == dialect.quote || dialect.delimiter == dialect.escape)
        return invalid("delimiter", {dialect.delimiter},
                       "it is the --quote or the --escape, too: give each its own");
    if (dialect.thousands.find_first_of(dialect.decimal + std::string("0123456789+-eE"))
        != std::string::npos)
        return invalid("thousands", dialect.thousands,
                       "it is part of numbers anyway: with a point, give --decimal , as well");
    if (dialect.decimal == '+' || dialect.decimal == '-')
        return invalid("decimal", {dialect.decimal}, "it is a sign: give a point or a comma");
    if (dialect.comment.find('\n') != std::string::npos)
        return invalid("comment", dialect.comment,
                       "it holds a line end: give what such lines begin with");
    return dialect;
}

Status checkDialect(const Dialect& dialect, RecordFormatKind format)
{
    const auto useless = [](const std::string& what) {
        return Error{Errc::kInvalid, what
            + ": the source has another format: leave that out, or give it to one of several "
              "sources with --set"};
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
