#include "app/console/jobs/job_text.h"

#include "app/settings/config_text.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/csv/dialect.h"

#include <QRegularExpression>

#include <algorithm>

namespace foreshard {
namespace {

constexpr char kVersionNote[] = "foreshard-job";
constexpr char kJobFileVersion[] = "1";

using Notes = std::map<std::string, std::string>;

// A comment, a blank line, a heading, or all the lines of a setting.
struct JobLine {
    std::string raw;
    ConfigEntry parsed;
    std::string section;  // that the line is in
};

QString strippedLine(const std::string& raw) { return QString::fromStdString(raw).trimmed(); }

Result<std::vector<JobLine>> linesOf(std::string_view text)
{
    FS_TRY(const std::vector<ConfigEntry> entries, parseConfig(text));
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    if (text.ends_with('\n')) text.remove_suffix(1);
    std::vector<JobLine> lines;
    auto next = entries.begin();
    int number = 0;
    for (const std::string_view raw : splitAt(text, '\n')) {
        ++number;
        if (!lines.empty() && number <= lines.back().parsed.lastLine) {
            lines.back().raw.append("\n").append(raw);
            continue;
        }
        JobLine line{std::string(raw), {}, lines.empty() ? "" : lines.back().section};
        const bool hasEntry = next != entries.end() && next->line == number;
        if (hasEntry) line.section = (line.parsed = *next++).section;
        const QString bare = strippedLine(line.raw);
        // The form replaces whole lines, and appends to a section.
        if ((!hasEntry && bare.startsWith(u'[')) || (next != entries.end() && next->line == number))
            return atConfigPlace({number}, {Errc::kInvalid,
                                            "the console cannot edit a nested table: "
                                            "write one `name = value` per line under [run]"});
        lines.push_back(std::move(line));
    }
    return lines;
}

// "# NAME: VALUE" above the first section.
std::pair<std::string, std::string> noteOf(const JobLine& line)
{
    if (!line.section.empty() || !line.parsed.key.empty()) return {};
    const QString comment = strippedLine(line.raw).mid(1);
    const QString name = comment.section(u':', 0, 0).trimmed();
    const QString value = comment.section(u':', 1).trimmed();
    return {name.toStdString(), value.toStdString()};
}

Notes notesOf(const ui::JobDraft& draft)
{
    return {{kVersionNote, kJobFileVersion},
            {"name", draft.name},
            {"runs-in", draft.background ? "background" : "console"},
            {"mode", draft.guarded ? "guarded" : "direct"},
            {"own-data", draft.createdData}};
}

auto textFieldsOf(ui::JobDraft& draft)
{
    return std::map<std::string, std::string*>{
        {"data", &draft.data},   {"pattern", &draft.pattern}, {"where", &draft.job.where},
        {"key", &draft.job.key}, {"time", &draft.job.time},   {"agg", &draft.job.aggregates},
        {"value", &draft.value}, {"rate", &draft.rate},       {"listen", &draft.listen},
        {"query", &draft.query}, {"sql", &draft.sqlFile}};
}

// Has every setting of the form, with no values where it is not given.
RunSettings formSettingsOf(ui::JobDraft draft)
{
    RunSettings settings{{"source", draft.sources}, {"sink", draft.sinks}, {"let", draft.job.lets}};
    const auto add = [&settings](const std::string& key, std::string_view value) {
        std::vector<std::string>& values = settings[key];
        if (!value.empty()) values.emplace_back(value);
    };
    for (const auto& [key, field] : textFieldsOf(draft))
        add(key, *field);
    for (const std::string_view operation : splitAt(draft.job.operation, '\n'))
        add("operator", operation);
    add("follow", draft.follow ? "true" : "");
    add("until-end", draft.untilEnd ? "true" : "");
    for (const DialectOption& option : dialectOptions())
        add(option.name, "");
    for (const std::string& word : draft.dialect)
        settings[splitName(word).first].push_back(splitName(word).second);
    return settings;
}

ConfigValue::Kind valueKindOf(const std::string& key, std::size_t values)
{
    const auto isThisFlag = [&key](const DialectOption& one) {
        return key == one.name && one.value == nullptr;
    };
    if (key == "follow" || key == "until-end" || std::ranges::any_of(dialectOptions(), isThisFlag))
        return ConfigValue::Kind::kBool;
    return values > 1 ? ConfigValue::Kind::kList : ConfigValue::Kind::kString;
}

// REQUIRES: there is a [run] section.
void replaceSetting(std::vector<JobLine>& lines, const std::string& key,
                    const std::vector<std::string>& values)
{
    const auto isOld = [&key](const JobLine& line) {
        return line.section == "run" && line.parsed.key == key;
    };
    const auto isOfRun = [](const JobLine& line) {
        return line.section == "run" && !(line.parsed.key.empty() && line.parsed.section.empty());
    };
    auto place = std::ranges::find_if(lines, isOld);
    place = place != lines.end() ? lines.erase(place)
                                 : std::find_if(lines.rbegin(), lines.rend(), isOfRun).base();
    if (values.empty()) return;
    lines.insert(
        place,
        {formatConfigLine(key, {valueKindOf(key, values.size()), values}), {.key = key}, "run"});
}

QString shellWord(const std::string& text)
{
    static const QRegularExpression kSpecial(QStringLiteral("[^A-Za-z0-9_,./:-]"));
    static const QRegularExpression kSpecialInDoubleQuotes(QStringLiteral("[\"$`!\\\\]"));
    QString word = QString::fromStdString(text);
    if (!word.isEmpty() && !word.contains(kSpecial)) return word;
    if (word.contains(u'\'') && !word.contains(kSpecialInDoubleQuotes)) return u'"' + word + u'"';
    return u'\'' + word.replace(u'\'', QStringLiteral("'\\''")) + u'\'';
}

// SOURCE.OPTION is short for `set`.
ConfigEntry asOption(ConfigEntry line)
{
    if (line.key.find('.') == std::string::npos) return line;
    for (std::string& text : line.value.texts)
        text.insert(0, line.key + '=');
    return {.key = "set", .value = {ConfigValue::Kind::kList, line.value.texts}};
}

}  // namespace

Result<RunSettings> runSettingsOf(const std::string& text)
{
    FS_TRY(const std::vector<JobLine> lines, linesOf(text));
    if (std::ranges::count(lines, "run", &JobLine::section) == 0)
        return Error{Errc::kInvalid, "the file has no [run] section: add one"};
    RunSettings settings;
    for (const JobLine& line : lines) {
        const ConfigEntry option = asOption(line.parsed);
        if (line.section != "run" || option.key.empty()) continue;
        if (option.value.kind == ConfigValue::Kind::kBool && option.value.texts[0] == "false")
            continue;
        std::ranges::copy(option.value.texts, std::back_inserter(settings[option.key]));
    }
    return settings;
}

Result<ui::JobDraft> parseJob(const std::string& text)
{
    FS_TRY(const std::vector<JobLine> lines, linesOf(text));
    Notes notes;
    for (const JobLine& line : lines)
        notes.insert(noteOf(line));
    FS_TRY(RunSettings settings, runSettingsOf(text));
    if (notes.contains(kVersionNote) && notes[kVersionNote] != kJobFileVersion)
        return Error{Errc::kUnsupported, "the job file has a newer format: upgrade the console"};
    ui::JobDraft draft{.text = text,
                       .name = notes["name"],
                       .sources = settings["source"],
                       .sinks = settings["sink"],
                       .job = {.lets = settings["let"]},
                       .follow = settings.contains("follow"),
                       .untilEnd = settings.contains("until-end"),
                       .background = notes["runs-in"] != "console",
                       .guarded = notes.contains("mode") && notes["mode"] != "direct",
                       .createdData = notes["own-data"]};
    for (const auto& [key, field] : textFieldsOf(draft))
        if (!settings[key].empty()) *field = settings[key].front();
    for (const std::string& operation : settings["operator"])
        draft.job.operation.append(draft.job.operation.empty() ? "" : "\n").append(operation);
    for (const DialectOption& option : dialectOptions())
        for (const std::string& value : settings[option.name])
            draft.dialect.emplace_back(option.name).append("=").append(value);
    return draft;
}

Result<std::string> formatJob(const ui::JobDraft& draft)
{
    // A new job keeps a few checkpoints, so that there are some to pin and to restore.
    const std::string basis =
        draft.text.empty() ? "[run]\nkeep-checkpoints = 5\nbalance = \"auto\"\n" : draft.text;
    FS_TRY(const ui::JobDraft before, parseJob(basis));
    FS_TRY(std::vector<JobLine> lines, linesOf(basis));
    RunSettings old = formSettingsOf(before);
    for (const auto& [key, values] : formSettingsOf(draft))
        if (values != old[key]) replaceSetting(lines, key, values);
    std::string text;
    const Notes notes = notesOf(draft);
    for (auto [name, value] : notes) {
        std::ranges::replace(value, '\n', ' ');
        if (!value.empty()) text.append("# ").append(name).append(": ").append(value) += '\n';
    }
    for (const JobLine& line : lines)
        if (!notes.contains(noteOf(line).first)) text.append(line.raw) += '\n';
    FS_TRY_STATUS(linesOf(text));
    return text;
}

Result<QString> formatCommand(const ui::JobDraft& draft)
{
    FS_TRY(const std::string text, formatJob(draft));
    FS_TRY(const std::vector<JobLine> lines, linesOf(text));
    QString command = QStringLiteral("foreshard run");
    for (const JobLine& line : lines) {
        if (line.section != "run") continue;
        const ConfigEntry option = asOption(line.parsed);
        const QString flag = QString::fromStdString(" --" + option.key);
        for (const std::string& value : option.value.texts) {
            if (option.value.kind != ConfigValue::Kind::kBool)
                command += flag + (value.starts_with('-') ? u'=' : u' ') + shellWord(value);
            else if (value == "true")
                command += flag;
        }
    }
    return command;
}

}  // namespace foreshard
