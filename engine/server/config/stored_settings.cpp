#include "engine/server/config/stored_settings.h"

#include "engine/common/model/byte_size.h"
#include "engine/common/model/scaling/field_codec.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <variant>
#include <zstd.h>

namespace foreshard {
namespace {

using SettingTexts = std::vector<std::string>;

struct MemorySetting {
    std::uint64_t* bytes;
};
struct SourceSetting {
    JobSettings* job;
};
// One option among JobSettings::dialect.
struct FormatSetting {
    SettingTexts* words;
    std::string prefix;
};

struct SettingField {
    std::string name;  // stored: never change one
    std::variant<std::string*, SettingTexts*, bool*, std::uint32_t*, std::uint64_t*, double*,
                 MemorySetting, SourceSetting, FormatSetting>
        member;
};

std::vector<SettingField> jobSettingFields(JobSettings& job)
{
    std::vector<SettingField> fields = {{"query", &job.sql},
                                        {"sql", &job.sqlFile},
                                        {"source", SourceSetting{&job}},
                                        {"set", &job.sourceOptions},
                                        {"pattern", &job.pattern},
                                        {"key", &job.key},
                                        {"time", &job.time},
                                        {"type", &job.type},
                                        {"value", &job.value},
                                        {"agg", &job.aggregates},
                                        {"where", &job.where},
                                        {"let", &job.lets},
                                        {"operator", &job.operators},
                                        {"unnest", &job.unnest},
                                        {"envelope", &job.envelope},
                                        {"file-order", &job.fileOrder},
                                        {"follow", &job.follow},
                                        {"adopt-source", &job.adoptSource},
                                        {"sink", &job.sinks},
                                        {"shards", &job.shards},
                                        {"standby", &job.standby},
                                        {"policy", &job.policy},
                                        {"latency-budget", &job.latencyBudget},
                                        {"routing", &job.routing},
                                        {"rate", &job.rate},
                                        {"durability", &job.durability},
                                        {"on-poison", &job.onPoison},
                                        {"on-bad-change", &job.onBadChange},
                                        {"max-rejects", &job.maxRejects},
                                        {"operator-timeout", &job.operatorTimeout},
                                        {"state-memory", MemorySetting{&job.stateMemory}},
                                        {"until-end", &job.untilEnd},
                                        {"keep-open", &job.keepOpen},
                                        {"record-max", &job.recordMax},
                                        {"retain-bytes", &job.retain},
                                        {"retain-age", &job.retainAge},
                                        {"retain-derived", &job.retainDerived},
                                        {"keep-checkpoints", &job.keepCheckpoints},
                                        {"segment-bytes", &job.segmentBytes},
                                        {"compress", &job.compress},
                                        {"disk-reserve", &job.diskReserve}};
    for (const DialectOption& option : dialectOptions())
        fields.push_back(
            {option.name, FormatSetting{&job.dialect, std::string(option.name) + '='}});
    return fields;
}

std::vector<SettingField> clusterSettingFields(ClusterSettings& cluster)
{
    return {{"balance", &cluster.balance},
            {"move-bytes", &cluster.moveBytes},
            {"autoscale", &cluster.autoscale.nodes},
            {"autoscale-mode", &cluster.autoscale.mode},
            {"max-wait", &cluster.autoscale.maxWait},
            {"late-share", &cluster.autoscale.lateShare},
            {"provisioner", &cluster.provisioner},
            {"provision-delay", &cluster.provisionDelay},
            {"provision-timeout", &cluster.provisionTimeout},
            {"alert-to", &cluster.alerts.target},
            {"alert-lag", &cluster.alerts.lag},
            {"alert-name", &cluster.alerts.name},
            {"capacity-clock", &cluster.capacityClock},
            {"predictor", &cluster.predictor},
            {"model", &cluster.model},
            {"capacity-model", &cluster.capacityModel},
            {"model-key", &cluster.modelKeys},
            {"history-bytes", &cluster.historyBytes}};
}

std::vector<SettingField> allSettingFields(RunWords& words)
{
    std::vector<SettingField> fields = jobSettingFields(words);
    std::ranges::move(clusterSettingFields(words), std::back_inserter(fields));
    return fields;
}

struct SettingReader {
    SettingTexts operator()(std::string* text) const { return {*text}; }
    SettingTexts operator()(SettingTexts* texts) const { return *texts; }
    SettingTexts operator()(bool* isOn) const { return {*isOn ? "true" : "false"}; }
    SettingTexts operator()(MemorySetting size) const { return (*this)(size.bytes); }

    template <class Number>
    SettingTexts operator()(Number* number) const
    {
        std::array<char, 32> digits{};
        char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), *number).ptr;
        return {std::string(digits.data(), end)};
    }

    SettingTexts operator()(SourceSetting sources) const
    {
        SettingTexts all = sources.job->moreSources;
        all.insert(all.begin(), sources.job->source);
        return all;
    }

    SettingTexts operator()(const FormatSetting& option) const
    {
        SettingTexts values;
        for (const std::string& word : *option.words)
            if (word.starts_with(option.prefix))
                values.push_back(word.substr(option.prefix.size()));
        return values;
    }
};

// Returns what the value should have been, or nothing. Only a list may have no value.
struct SettingWriter {
    const SettingTexts& values;

    std::string operator()(std::string* text) const
    {
        *text = values.back();
        return {};
    }

    std::string operator()(SettingTexts* texts) const
    {
        *texts = values;
        return {};
    }

    std::string operator()(bool* isOn) const
    {
        *isOn = values.back() == "true";
        return *isOn || values.back() == "false" ? "" : "true or false";
    }

    std::string operator()(MemorySetting size) const
    {
        const std::optional<std::uint64_t> bytes = parseMemorySize(values.back());
        *size.bytes = bytes.value_or(0);
        return bytes ? "" : "a whole size such as 1536MB or 2GB";
    }

    template <class Number>
    std::string operator()(Number* number) const
    {
        const std::optional<std::uint64_t> bytes = parseByteSize(values.back());
        const std::string text = bytes ? std::to_string(*bytes) : values.back();
        const char* const last = text.data() + text.size();
        const auto [end, error] = std::from_chars(text.data(), last, *number);
        return error == std::errc{} && end == last ? "" : "a whole number such as 0 or 4096";
    }

    std::string operator()(SourceSetting sources) const
    {
        sources.job->source = values.front();
        sources.job->moreSources.assign(values.begin() + 1, values.end());
        return {};
    }

    // Called in the order of dialectOptions(), which a data directory compares.
    std::string operator()(const FormatSetting& option) const
    {
        std::erase_if(*option.words,
                      [&](const std::string& word) { return word.starts_with(option.prefix); });
        const auto isThisSwitch = [&](const DialectOption& one) {
            return one.value == nullptr && std::string(one.name) + '=' == option.prefix;
        };
        const bool isSwitch = std::ranges::any_of(dialectOptions(), isThisSwitch);
        for (const std::string& value : values)
            if (!isSwitch || value != "false") option.words->push_back(option.prefix + value);
        return {};
    }
};

SettingTexts textsOfSetting(const SettingField& field)
{
    return std::visit(SettingReader{}, field.member);
}

struct StoredSetting {
    std::string name;
    SettingTexts values;

    bool operator==(const StoredSetting&) const = default;
};

struct SettingsRecord {
    std::vector<StoredSetting> job;
    std::vector<StoredSetting> cluster;
    bool currentRules = false;
    std::vector<std::uint64_t> rewrittenStreams;
    Bytes plan;

    bool operator==(const SettingsRecord&) const = default;
};

auto fieldsOf(StoredSetting& v) { return std::tie(v.name, v.values); }

auto fieldsOf(SettingsRecord& v)
{
    return std::tie(v.job, v.cluster, v.currentRules, v.rewrittenStreams, v.plan);
}

// Of two values of one struct: what `now` has where they differ.
std::vector<StoredSetting> settingsUnlike(const std::vector<SettingField>& before,
                                          const std::vector<SettingField>& now)
{
    FS_CHECK(before.size() == now.size());
    std::vector<StoredSetting> found;
    for (std::size_t i = 0; i < now.size(); ++i)
        if (SettingTexts values = textsOfSetting(now[i]); values != textsOfSetting(before[i]))
            found.push_back({now[i].name, std::move(values)});
    std::ranges::sort(found, {}, &StoredSetting::name);
    return found;
}

// Its plan is not compressed.
SettingsRecord recordOfSettings(RunWords words)
{
    RunWords usual;
    return {settingsUnlike(jobSettingFields(usual), jobSettingFields(words)),
            settingsUnlike(clusterSettingFields(usual), clusterSettingFields(words)),
            words.currentRules, words.rewrittenStreams, words.storedPlan};
}

Bytes compressedPlan(const std::string& plan)
{
    constexpr int kLevel = 12;
    Bytes frame(ZSTD_compressBound(plan.size()), '\0');
    const std::size_t size =
        ZSTD_compress(frame.data(), frame.size(), plan.data(), plan.size(), kLevel);
    return plan.empty() || ZSTD_isError(size) != 0 ? plan : frame.substr(0, size);
}

// A damaged plan is returned as it is, for decodePlan() to report.
std::string decompressedPlan(const Bytes& stored)
{
    constexpr std::uint64_t kPlanBytesMax = 64U << 20U;
    const std::uint64_t size = ZSTD_getFrameContentSize(stored.data(), stored.size());
    if (size > kPlanBytesMax) return stored;  // also if it is no zstd frame
    std::string plan(size, '\0');
    return ZSTD_decompress(plan.data(), size, stored.data(), stored.size()) == size ? plan : stored;
}

Result<TextSettings> readSettingsRecord(BytesView stored)
{
    FS_TRY(SettingsRecord record, decodeFields<SettingsRecord>(stored));
    TextSettings found{{}, record.currentRules, record.plan, record.rewrittenStreams};
    for (std::vector<StoredSetting>* const part : {&record.job, &record.cluster})
        for (StoredSetting& setting : *part)
            found.values[setting.name] = std::move(setting.values);
    RunWords words;
    const std::vector<SettingField> fields = allSettingFields(words);
    for (const auto& [name, values] : found.values)
        if (std::ranges::count(fields, name, &SettingField::name) == 0)
            return Error{Errc::kUnsupported, "the setting '" + name + "' is from a newer release"}
                .withAdvice("use the same release everywhere");
    return found;
}

}  // namespace

Bytes encodeSettings(RunWords words)
{
    SettingsRecord record = recordOfSettings(std::move(words));
    record.plan = compressedPlan(record.plan);
    return encodeFields(std::move(record));
}

Result<RunWords> decodeSettings(BytesView stored)
{
    if (stored.empty())
        return Error{Errc::kInvalid, "this machine does not have the job's settings"}.withAdvice(
            "use a machine with the role edge or node");
    const bool hasStamp = stored.front() >= '0' && stored.front() <= '9';
    FS_TRY(TextSettings found, hasStamp ? readSettingsRecord(stored) : readTextSettings(stored));
    RunWords words;
    words.data = ".";  // engineOptions() needs one; a worker sets its own
    FS_TRY_STATUS(applySettings(found.values, words));
    words.currentRules = found.currentRules;
    words.rewrittenStreams = std::move(found.rewrittenStreams);
    words.storedPlan = decompressedPlan(found.plan);
    return words;
}

bool areSameSettings(BytesView first, BytesView second)
{
    if (first == second) return true;
    const Result<RunWords> one = decodeSettings(first);
    const Result<RunWords> other = decodeSettings(second);
    return one.ok() && other.ok() && recordOfSettings(*one) == recordOfSettings(*other);
}

Status checkMayStoreSettings(const Roster& roster)
{
    constexpr std::uint32_t kFirstFormatWithSettingsRecord = 6;
    if (roster.dataFormat >= kFirstFormatWithSettingsRecord) return {};
    return Error{Errc::kUnsupported,
                 "jobs and settings cannot change until the cluster has switched its data format"}
        .withAdvice("upgrade all of its machines");
}

Result<std::string> sqlToStore(const std::string& text)
{
    if (const std::string option = sql::optionWithPassword(text); !option.empty())
        return Error{Errc::kInvalid, "the table option '" + option + "' contains a password: "
                     "every machine would store it: write ${NAME} in its place, and set that "
                     "environment variable on the edges"};
    std::string statements = sql::withoutComments(text);
    if (statements.empty()) return Error{Errc::kInvalid, "the SQL has no statement: add a query"};
    return statements;
}

bool isStoredSetting(const std::string& name)
{
    RunWords words;
    return std::ranges::count(allSettingFields(words), name, &SettingField::name) > 0;
}

std::vector<std::string> differingSettings(RunWords before, RunWords now)
{
    std::vector<std::string> names;
    for (StoredSetting& one : settingsUnlike(allSettingFields(before), allSettingFields(now)))
        names.push_back(std::move(one.name));
    return names;
}

Status applySettings(const SettingValues& values, RunWords& words)
{
    RunWords usual;
    const std::vector<SettingField> defaults = allSettingFields(usual);
    const std::vector<SettingField> fields = allSettingFields(words);
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const auto given = values.find(fields[i].name);
        if (given == values.end()) continue;
        SettingTexts texts = given->second;
        std::erase(texts, std::string());
        if (texts.empty()) texts = textsOfSetting(defaults[i]);
        const std::string expected = std::visit(SettingWriter{texts}, fields[i].member);
        if (!expected.empty())
            return Error{Errc::kInvalid,
                         "--" + given->first + ": '" + texts.back() + "' is not " + expected};
    }
    return {};
}

std::optional<std::uint64_t> parseMemorySize(const std::string& text)
{
    constexpr std::string_view kPrefixes = "bkmgtpe";
    const std::size_t first = std::min(text.find_first_not_of(" \t"), text.size());
    const char* const last = text.data() + text.size();
    std::uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data() + first, last, number);
    if (error != std::errc{}) return std::nullopt;
    std::string unit;
    for (const char c : std::string_view(end, last))
        if (c != ' ' && c != '\t')
            unit += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (unit.empty() || unit == "b") return number;
    const std::size_t power = kPrefixes.find(unit.front(), 1);
    const std::string rest = unit.substr(1);
    if (power == std::string_view::npos
        || !(rest.empty() || rest == "b" || rest == "i" || rest == "ib")
        || number >> (64 - 10 * power) != 0)
        return std::nullopt;
    return number << (10 * power);
}

}  // namespace foreshard
