#include "app/links/stream_preview.h"

#include "engine/common/base/error_catalog.h"
#include "engine/server/host/run_options.h"
#include "engine/common/env/real/files/posix_input.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/format/text_check.h"
#include "engine/connectors/format/utf8.h"
#include "engine/connectors/source/text_input.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;
using Row = std::vector<std::string>;

constexpr std::size_t kRead = 256U << 10U;
constexpr std::size_t kRowsMax = 20;
constexpr std::size_t kPathsMax = 60;

// The common log format of web servers, with or without what follows it.
constexpr const char* kWebLog = R"(^(?P<client>\S+) \S+ \S+ \[(?P<time>[^\]]+)\] "(?P<method>\S+) )"
                                R"((?P<path>[^ ?"]+)[^"]*" (?P<status>\d+) (?P<bytes>\d+|-))";
constexpr const char* kFirstWord = R"(^\s*(?P<first_word>\S+))";

Result<Bytes> firstText(const std::string& path, const std::string& encoding)
{
    std::error_code none;
    if (std::filesystem::exists(path, none) && !std::filesystem::is_regular_file(path, none))
        return Error{Errc::kInvalid, path + " is not a file: choose CSV, JSON lines or a log"};
    FS_TRY(std::unique_ptr<Input> file, openPosixInput(path));
    TextInput input(std::move(file), {encoding}, true);
    FS_TRY(Bytes text, readExactly(input, 0, kRead));
    FS_TRY_STATUS(checkText(text, RecordFormatKind::kLines));
    if (text.find('\0') != Bytes::npos)
        return Error{Errc::kInvalid, path + " is not a text file: choose CSV, JSON lines or a log"};
    if (text.find_first_not_of("\r\n") == Bytes::npos)
        return Error{Errc::kInvalid, path + " is empty: choose another file"};
    return text;
}

// From its first line that is neither blank nor a comment.
BytesView bodyOf(BytesView text, const std::string& comment)
{
    text = withoutByteOrderMark(text);
    while (text.find_first_of("\r\n") == 0 || (!comment.empty() && text.starts_with(comment)))
        text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
    return text;
}

Row columnsOf(BytesView body, const Dialect& dialect)
{
    if (!dialect.columns.empty()) return dialect.columns;
    const CsvSyntax syntax(dialect);
    std::vector<CsvField> fields;
    syntax.split(withoutLineEnd(body.substr(0, body.find('\n'))), fields);
    ByteArena arena;
    Row names;
    for (const CsvField& field : fields)
        names.push_back(dialect.header ? Bytes(trimmed(syntax.text(field, arena)))
                                       : "column" + std::to_string(names.size() + 1));
    return names;
}

// Without a title or a `sep=` line: the first lines, as long as they have only one cell.
BytesView tableOf(BytesView body, const Dialect& dialect)
{
    constexpr int kTitleLinesMax = 10;
    BytesView rest = body;
    for (int line = 0; dialect.header && line < kTitleLinesMax && !rest.empty(); ++line) {
        const Row cells = columnsOf(rest, dialect);
        // A table's first column may have no name.
        if (cells.size() > 1
            && std::count(cells.begin() + 1, cells.end(), "") + 1 < std::ssize(cells))
            return rest;
        rest.remove_prefix(std::min(rest.find('\n'), rest.size() - 1) + 1);
    }
    return body;
}

void addPaths(const Json& value, const std::string& path, int depthLeft, Row& paths)
{
    if (paths.size() == kPathsMax || depthLeft == 0) return;
    if (value.is_object()) {
        for (const auto& [name, member] : value.items())
            addPaths(member, path.empty() ? name : path + '.' + name, depthLeft - 1, paths);
    } else if (value.is_array()) {
        if (!value.empty()) addPaths(value.front(), path + "[0]", depthLeft - 1, paths);
    } else if (!path.empty()) {
        paths.push_back(path);
    }
}

// Of the first object.
Row pathsOf(BytesView body)
{
    constexpr int kDepthMax = 6;
    body.remove_prefix(std::min(body.size(), body.find_first_not_of("[ \t\r\n")));
    ScanState state;
    body = body.substr(0, (*makeJsonFormat({}, 0))->findEnd(body, state, Beyond::kNothing).length);
    Row paths;
    addPaths(Json::parse(body.substr(0, body.rfind('}') + 1), nullptr, false), {}, kDepthMax,
             paths);
    return paths;
}

// Of the first valid line, so that a damaged one does not make the file look like CSV.
Row pathsOfLines(BytesView body)
{
    for (std::size_t line = 0; line < kRowsMax && !body.empty(); ++line) {
        const BytesView text = body.substr(0, std::min(body.find('\n'), body.size() - 1) + 1);
        if (trimmed(text).starts_with('{'))
            if (Row paths = pathsOf(text); !paths.empty()) return paths;
        // The objects of an array or of a nested document are not JSON lines.
        if (trimmed(text).starts_with('[') || trimmed(withoutLineEnd(text)).ends_with('{')) break;
        body.remove_prefix(text.size());
    }
    return {};
}

Row groupsOf(BytesView pattern)
{
    Row names;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
        const BytesView before = pattern.substr(0, at);
        if (before.ends_with("(?P<") || before.ends_with("(?<"))
            names.emplace_back(pattern.substr(at, pattern.find('>', at) - at));
    }
    return names;
}

std::string timeFieldOf(const StreamPreview& preview)
{
    for (std::size_t i = 0; i < preview.fields.size(); ++i) {
        const auto times = std::count_if(preview.rows.begin(), preview.rows.end(),
                                         [i](const Row& row) { return looksLikeATime(row[i]); });
        if (2 * times > std::ssize(preview.rows)) return preview.fields[i];
    }
    return {};
}

// The records among the first rows of `text`.
Result<std::vector<Row>> firstRowsOf(const StreamPreview& file, const Bytes& text, bool whole,
                                     std::size_t fieldsMax)
{
    constexpr std::size_t kLinesMax = 1000;
    RunWords words;
    words.source = file.source;
    words.pattern = file.pattern;
    words.dialect = file.dialect;
    words.key = "_all_rows";
    words.lets = {"_all_rows=0"};
    FS_TRY(StreamSchema schema, streamSchema(words));
    Row asked = file.fields;
    asked.resize(std::min(asked.size(), fieldsMax));
    schema.operators = {{.text = "aggregate", .texts = asked}};
    FS_TRY(const Job job, jobOf(schema));
    FS_TRY(const SourceUri uri, parseSourceUri(schema.source));
    FS_TRY(const auto parser, makeParser(schema, uri.format));
    ParsedBatch batch;
    FS_TRY_STATUS(parser->feed(text, whole, batch, kLinesMax));
    std::vector<Row> rows;
    std::size_t seen = 0;
    for (const RecordView& record : batch.records) {
        if (record.kind == RecordKind::kHeader || isEmpty(record.reason)) continue;
        if (++seen > kRowsMax || record.kind != RecordKind::kData) continue;
        Row& row = rows.emplace_back(file.fields.size());
        for (std::size_t i = 0; i < asked.size(); ++i)
            row[i] = textIn(record.moreValues, 0, job.operators[0].places.texts[i]).value_or("");
    }
    return rows;
}

struct FileForm {
    std::string format;        // csv, jsonl, json, lines
    std::string pattern = {};  // of lines
    Row dialect = {};
};

Result<StreamPreview> readAs(const std::string& path, const FileForm& form)
{
    StreamSchema schema;
    schema.dialect = form.dialect;
    FS_TRY(const Dialect dialect, dialectOf(schema));
    FS_TRY(const Bytes text, firstText(path, dialect.encoding));
    const BytesView start = bodyOf(text, dialect.comment);
    const BytesView body = form.format == "csv" ? tableOf(start, dialect) : start;
    const Row all = form.format == "csv"     ? columnsOf(body, dialect)
                    : form.format == "lines" ? groupsOf(form.pattern)
                    : form.format == "jsonl" ? pathsOfLines(body)
                                             : pathsOf(body);
    const std::multiset<std::string> names(all.begin(), all.end());
    StreamPreview file{form.format + ':' + path, form.pattern, all, {}, form.dialect};
    // The parser finds a header by the job's columns, which are not chosen yet.
    const BytesView title = start.substr(0, start.size() - body.size());
    Bytes untitled = text;
    untitled.replace(text.size() - start.size(), title.size(), lineFeeds(title), '\n');
    std::erase_if(file.fields, [&names](const std::string& name) {
        return name.empty() || names.count(name) > 1;
    });
    if (file.fields.empty())
        return errorOf(ErrorReason::kNoFields);
    const bool whole = text.size() < kRead;
    const Result<std::vector<Row>> rows = firstRowsOf(file, untitled, whole, kPathsMax);
    // A name that is no valid path does not make the format wrong.
    FS_TRY(file.rows, rows.ok() ? rows : firstRowsOf(file, untitled, whole, 0));
    file.timeField = timeFieldOf(file);
    return file;
}

// The dialect under which most rows fit, and then most fields. Nothing: the text is no table.
std::optional<Row> guessCsv(const std::string& path, BytesView body, const Row& known)
{
    std::optional<StreamPreview> best;
    const auto worth = [](const StreamPreview& one) {
        return std::pair(one.rows.size(), one.fields.size());
    };
    for (const char* delimiter : {"", "delimiter=;", "delimiter=tab", "delimiter=|"}) {
        for (const char* quoting : {"", "escape=\\", "quote='", "quote=none"}) {
            StreamSchema schema;
            Row& words = schema.dialect = known;
            words.insert(words.begin(), {delimiter, quoting});
            std::erase(words, "");
            const Row names = columnsOf(tableOf(body, *dialectOf(schema)), *dialectOf(schema));
            if (names.size() < 2) continue;
            const auto isValue = [](const std::string& name) {
                return parseEventTime(name).has_value();
            };
            if (std::any_of(names.begin(), names.end(), isValue)) words.push_back("no-header=true");
            Result<StreamPreview> one = readAs(path, {"csv", {}, words});
            if (one.ok() && (!best || worth(*one) > worth(*best))) best = *std::move(one);
        }
    }
    // Text with a comma here and there is no table.
    const std::size_t lines = std::clamp<std::size_t>(lineFeeds(withoutLineEnd(body)), 1, kRowsMax);
    if (!best || 2 * best->rows.size() < lines) return std::nullopt;
    return best->dialect;
}

}  // namespace

bool looksLikeATime(const std::string& text)
{
    const std::optional<std::int64_t> ms = parseEventTime(text);
    return ms && (!parseNumber(text) || (*ms >= 978'307'200'000 && *ms < 4'102'444'800'000));
}

Result<StreamPreview> previewStream(const std::string& path)
{
    FS_TRY(const Bytes text, firstText(path, {}));
    Row known;
    const bool comments = withoutByteOrderMark(text).starts_with('#');
    if (comments) known.emplace_back("comment=#");
    if (!isUtf8(BytesView(text).substr(0, text.size() < kRead ? kRead : text.find_last_of("\n ,"))))
        known.emplace_back("encoding=windows-1252");
    const auto hasRows = [](const Result<StreamPreview>& one) {
        return one.ok() && !one->rows.empty();
    };
    for (const FileForm& form :
         {FileForm{"jsonl", {}, known}, {"json", {}, known}, {"lines", kWebLog, known}})
        if (Result<StreamPreview> preview = readAs(path, form); hasRows(preview))
            return preview;
    if (const auto dialect = guessCsv(path, bodyOf(text, comments ? "#" : ""), known))
        return readAs(path, {"csv", {}, *dialect});
    if (Result<StreamPreview> preview = readAs(path, {"lines", kFirstWord, known});
        hasRows(preview))
        return preview;
    return Error{Errc::kInvalid, path + " has no words: choose CSV, JSON lines or a log"};
}

}  // namespace foreshard
