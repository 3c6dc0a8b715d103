#include "app/stream_preview.h"

#include "app/stream_trial.h"
#include "engine/base/bytes.h"
#include "engine/source/field_values.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <optional>
#include <regex>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;
using Row = std::vector<std::string>;

constexpr std::size_t kRead = 256U << 10U;
constexpr std::size_t kRowsMax = 20;
constexpr std::size_t kLineMax = 4096;  // std::regex takes a frame of the stack for each character

struct LogForm {
    const char* pattern;  // RE2's, for the engine
    const char* find;     // the same without names
    std::vector<std::string> fields;
};
const std::array<LogForm, 2>& logForms()
{
    static const std::array<LogForm, 2> kForms = {
        {// The common log format of web servers, with or without what follows it.
         {R"(^(?P<client>\S+) \S+ \S+ \[(?P<time>[^\]]+)\] "(?P<method>\S+) )"
          R"((?P<path>[^ ?"]+)[^"]*" (?P<status>\d+) (?P<bytes>\d+|-))",
          R"(^(\S+) \S+ \S+ \[([^\]]+)\] "(\S+) ([^ ?"]+)[^"]*" (\d+) (\d+|-))",
          {"client", "time", "method", "path", "status", "bytes"}},
         {R"(^\s*(?P<first_word>\S+))", R"(^\s*(\S+))", {"first_word"}}}};
    return kForms;
}

Result<Bytes> firstBytes(const std::string& path)
{
    std::error_code none;
    if (std::filesystem::exists(path, none) && !std::filesystem::is_regular_file(path, none))
        return Error{Errc::kInvalid, path + " is no file: choose CSV, JSON lines or a log"};
    std::ifstream file(path, std::ios::binary);
    std::string text(kRead, '\0');
    file.read(text.data(), static_cast<std::streamsize>(text.size()));
    if (!file.is_open() || file.bad())
        return Error{Errc::kNotFound,
                     "open " + path + ": " + std::strerror(errno) + ": choose another file"};
    text.resize(static_cast<std::size_t>(file.gcount()));
    if (text.find('\0') != std::string::npos)
        return Error{Errc::kInvalid, path + " is no text: choose CSV, JSON lines or a log"};
    return text;
}

Row firstLines(const Bytes& text)
{
    constexpr BytesView kByteOrderMark = "\xEF\xBB\xBF";
    const std::size_t first = text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0;
    Row lines;
    for (std::size_t at = first; at < text.size() && lines.size() <= kRowsMax;) {
        const std::size_t end = std::min(text.find('\n', at), text.size());
        std::string line = text.substr(at, std::min(end - at, kLineMax));
        if (!line.empty() && line.back() == '\r') line.pop_back();
        if (!line.empty()) lines.push_back(std::move(line));
        at = end + 1;
    }
    return lines;
}

Row fieldsOf(const std::string& line)
{
    Row fields(1);
    bool quoted = false;
    for (const char c : line) {
        if (c == '"')
            quoted = !quoted;
        else if (c == ',' && !quoted)
            fields.emplace_back();
        else
            fields.back() += c;
    }
    return fields;
}

std::optional<ui::StreamPreview> asJson(const std::string& path, const Row& lines)
{
    ui::StreamPreview preview{"jsonl:" + path, {}, {}, {}};
    for (const std::string& line : lines) {
        const Json object = Json::parse(line, nullptr, false);
        if (!object.is_object()) break;
        if (preview.fields.empty())
            for (const auto& [name, value] : object.items())
                if (value.is_primitive()) preview.fields.push_back(name);
        Row& row = preview.rows.emplace_back();
        for (const std::string& name : preview.fields) {
            const Json value = object.value(name, Json());
            row.push_back(value.is_string()
                              ? value.get<std::string>()
                              : value.dump(-1, ' ', false, Json::error_handler_t::replace));
        }
    }
    if (preview.fields.empty()) return std::nullopt;
    return preview;
}

std::optional<ui::StreamPreview> asCsv(const std::string& path, const Row& lines)
{
    ui::StreamPreview preview{"csv:" + path, {}, fieldsOf(lines.front()), {}};
    if (preview.fields.size() < 2 || lines.size() < 2) return std::nullopt;
    for (auto line = lines.begin() + 1; line != lines.end(); ++line) {
        Row row = fieldsOf(*line);
        if (row.size() == preview.fields.size()) preview.rows.push_back(std::move(row));
    }
    // Text with a comma here and there is no table.
    if (2 * preview.rows.size() < lines.size() - 1) return std::nullopt;
    return preview;
}

ui::StreamPreview asLines(const std::string& path, const Row& lines)
{
    ui::StreamPreview best;
    for (const LogForm& form : logForms()) {
        ui::StreamPreview preview{"lines:" + path, form.pattern, form.fields, {}};
        const std::regex find(form.find);
        for (const std::string& line : lines) {
            std::smatch found;
            if (std::regex_search(line, found, find))
                preview.rows.emplace_back(found.begin() + 1, found.end());
        }
        if (preview.rows.size() > best.rows.size()) best = std::move(preview);
    }
    return best;
}

// Any number could be one: it is taken for a time from 2001 to 2100.
bool looksLikeATime(const std::string& text)
{
    const std::optional<std::int64_t> ms = parseEventTime(text);
    return ms && (!parseNumber(text) || (*ms >= 978'307'200'000 && *ms < 4'102'444'800'000));
}

std::string timeFieldOf(const ui::StreamPreview& preview)
{
    for (std::size_t i = 0; i < preview.fields.size(); ++i) {
        const auto times = std::count_if(preview.rows.begin(), preview.rows.end(),
                                         [i](const Row& row) { return looksLikeATime(row[i]); });
        if (2 * times > std::ssize(preview.rows)) return preview.fields[i];
    }
    return {};
}

ui::StreamPreview recognised(const std::string& path, const Row& lines)
{
    if (auto json = asJson(path, lines)) return *std::move(json);
    if (auto csv = asCsv(path, lines)) return *std::move(csv);
    return asLines(path, lines);
}

}  // namespace

Result<ui::StreamPreview> previewStream(const std::string& path)
{
    FS_TRY(const Bytes bytes, firstBytes(path));
    const Row lines = firstLines(bytes);
    if (lines.empty()) return Error{Errc::kInvalid, path + " is empty: choose another file"};
    ui::StreamPreview preview = recognised(path, lines);
    if (preview.rows.empty())
        return Error{Errc::kInvalid, path + " has no words: choose CSV, JSON lines or a log"};
    preview.timeField = timeFieldOf(preview);
    const FileStart file{preview.source, preview.pattern, preview.fields, bytes,
                         bytes.size() < kRead};
    preview.tryOut = [file](const ui::JobWords& job) { return tryJob(file, job); };
    return preview;
}

}  // namespace foreshard
