#include "app/links/stream_preview.h"

#include "app/links/stream_trial.h"
#include "engine/common/env/real/posix_input.h"
#include "engine/connectors/format/csv_syntax.h"
#include "engine/connectors/format/field_forms.h"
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
constexpr std::size_t kReadForDisorder = 16U << 20U;
constexpr std::size_t kRowsMax = 20;
constexpr std::size_t kPathsMax = 60;

// The common log format of web servers, with or without what follows it.
constexpr const char* kWebLog = R"(^(?P<client>\S+) \S+ \S+ \[(?P<time>[^\]]+)\] "(?P<method>\S+) )"
                                R"((?P<path>[^ ?"]+)[^"]*" (?P<status>\d+) (?P<bytes>\d+|-))";
constexpr const char* kFirstWord = R"(^\s*(?P<first_word>\S+))";

Result<Bytes> firstText(const std::string& path, const std::string& encoding,
                        std::size_t bytes = kRead)
{
    std::error_code none;
    if (std::filesystem::exists(path, none) && !std::filesystem::is_regular_file(path, none))
        return Error{Errc::kInvalid, path + " is not a file: choose CSV, JSON lines or a log"};
    FS_TRY(std::unique_ptr<Input> file, openPosixInput(path));
    TextInput input(std::move(file), {encoding}, true);
    FS_TRY(Bytes text, readExactly(input, 0, bytes));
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

std::string timeFieldOf(const ui::StreamPreview& preview)
{
    std::string found;  // a broker's timestamp gives way to a time in the message
    for (std::size_t i = 0; i < preview.fields.size(); ++i) {
        const auto times = std::count_if(preview.rows.begin(), preview.rows.end(),
                                         [i](const Row& row) { return looksLikeATime(row[i]); });
        if (2 * times > std::ssize(preview.rows) && (found.empty() || found == "_timestamp"))
            found = preview.fields[i];
    }
    return found;
}

// A `sample` takes the place of the file.
Result<ui::StreamPreview> readAs(const std::string& path, ui::FileForm form,
                                 const Bytes& sample = {})
{
    if (form.format == "lines" && form.pattern.empty()) {
        Result<ui::StreamPreview> log = readAs(path, {form.format, kWebLog, form.dialect}, sample);
        if (log.ok() && !log->rows.empty()) return log;
        form.pattern = kFirstWord;
    }
    StreamSchema schema;
    schema.dialect = form.dialect;
    FS_TRY(const Dialect dialect, dialectOf(schema));
    FS_TRY(const Bytes text,
           sample.empty() ? firstText(path, dialect.encoding) : Result<Bytes>(sample));
    const BytesView start = bodyOf(text, dialect.comment);
    const BytesView body = form.format == "csv" ? tableOf(start, dialect) : start;
    const Row all = form.format == "csv"     ? columnsOf(body, dialect)
                    : form.format == "lines" ? groupsOf(form.pattern)
                                             : pathsOf(body);
    const std::multiset<std::string> names(all.begin(), all.end());
    FileStart file{form.format + ':' + path, form.pattern, all, text,
                   text.size() < kRead,      form.dialect};
    if (sample.empty())
        file.readFurther = [path, dialect] {
            return firstText(path, dialect.encoding, kReadForDisorder);
        };
    // The parser finds a header by the job's columns, which are not chosen yet.
    const BytesView title = start.substr(0, start.size() - body.size());
    file.bytes.replace(text.size() - start.size(), title.size(), lineFeeds(title), '\n');
    std::erase_if(file.fields, [&names](const std::string& name) {
        return name.empty() || names.count(name) > 1;
    });
    if (file.fields.empty())
        return Error{Errc::kInvalid,
                     "no fields were found: choose another format, or add a named group such as "
                     "(?<name>...)"};
    FS_TRY(std::vector<Row> rows, firstRowsOf(file, kRowsMax));
    ui::StreamPreview preview{file.source, file.pattern, file.fields, std::move(rows)};
    preview.timeField = timeFieldOf(preview);
    preview.tryOut = [file](const ui::JobWords& job) { return tryJob(file, job); };
    preview.dialect = form.dialect;
    preview.readAs = [path, sample](const ui::FileForm& other) {
        return readAs(path, other, sample);
    };
    return preview;
}

// --decimal and --thousands, where some values are numbers only with them.
Row guessNumbers(const std::vector<Row>& rows)
{
    Row best;
    std::size_t most = 0;
    ByteArena arena;
    for (const Row& words :
         {Row{}, Row{"thousands=,"}, Row{"decimal=,"}, Row{"decimal=,", "thousands=."}}) {
        StreamSchema schema;
        schema.dialect = words;
        const FieldForms forms = *FieldForms::of(*dialectOf(schema));
        std::size_t numbers = 0;
        for (const Row& row : rows)
            for (const std::string& text : row)
                numbers += forms.plainNumber(text, arena) ? 1U : 0U;
        if (numbers > most) best = words;
        most = std::max(most, numbers);
    }
    return best;
}

// The dialect under which most rows fit, and then most fields. Nothing: the text is no table.
std::optional<Row> guessCsv(const std::string& path, BytesView body, const Row& known)
{
    std::optional<ui::StreamPreview> best;
    const auto worth = [](const ui::StreamPreview& one) {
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
            Result<ui::StreamPreview> one = readAs(path, {"csv", {}, words});
            if (one.ok() && (!best || worth(*one) > worth(*best))) best = *std::move(one);
        }
    }
    // Text with a comma here and there is no table.
    const std::size_t lines = std::clamp<std::size_t>(lineFeeds(withoutLineEnd(body)), 1, kRowsMax);
    if (!best || 2 * best->rows.size() < lines) return std::nullopt;
    for (const std::string& word : guessNumbers(best->rows))
        best->dialect.push_back(word);
    return best->dialect;
}

}  // namespace

bool looksLikeATime(const std::string& text)
{
    const std::optional<std::int64_t> ms = parseEventTime(text);
    return ms && (!parseNumber(text) || (*ms >= 978'307'200'000 && *ms < 4'102'444'800'000));
}

Result<ui::StreamPreview> previewStream(const std::string& path, const ui::FileForm& form)
{
    return readAs(path, form);
}

Result<ui::StreamPreview> previewSample(const Bytes& rows, const ui::FileForm& form)
{
    return readAs("sample", form, rows);
}

Result<ui::StreamPreview> previewStream(const std::string& path)
{
    FS_TRY(const Bytes text, firstText(path, {}));
    Row known;
    const bool comments = withoutByteOrderMark(text).starts_with('#');
    if (comments) known.emplace_back("comment=#");
    if (!isUtf8(BytesView(text).substr(0, text.size() < kRead ? kRead : text.find_last_of("\n ,"))))
        known.emplace_back("encoding=windows-1252");
    const auto hasRows = [](const Result<ui::StreamPreview>& one) {
        return one.ok() && !one->rows.empty();
    };
    for (const ui::FileForm& form :
         {ui::FileForm{"jsonl", {}, known}, {"json", {}, known}, {"lines", kWebLog, known}})
        if (Result<ui::StreamPreview> preview = readAs(path, form); hasRows(preview))
            return preview;
    if (const auto dialect = guessCsv(path, bodyOf(text, comments ? "#" : ""), known))
        return readAs(path, {"csv", {}, *dialect});
    if (Result<ui::StreamPreview> preview = readAs(path, {"lines", kFirstWord, known});
        hasRows(preview))
        return preview;
    return Error{Errc::kInvalid, path + " has no words: choose CSV, JSON lines or a log"};
}

}  // namespace foreshard
