#include "app/cli/run/run_settings.h"

#include "app/cli/commands.h"
#include "app/cli/origin.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/server/backup/catalog_backup.h"
#include "engine/server/deploy/job_manager.h"
#include "engine/server/services/private_broker.h"
#include "engine/server/host/pipeline_options.h"
#include "app/settings/add_option.h"
#include "app/settings/config_file.h"
#include "engine/common/base/hex.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/common/model/control_entry.h"

#include <zstd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <sstream>

namespace foreshard {
namespace {

// Of one process, or of its end: machines have their own.
constexpr std::array<std::string_view, 6> kOfOneProcess = {"data",       "nodes",       "members",
                                                           "members-at", "checkpoints", "scenario"};
constexpr std::string_view kPlanLine = "\n#stored-plan=";

Bytes compressedPlan(const std::string& plan)
{
    constexpr int kLevel = 12;
    Bytes frame(ZSTD_compressBound(plan.size()), '\0');
    const std::size_t size =
        ZSTD_compress(frame.data(), frame.size(), plan.data(), plan.size(), kLevel);
    return ZSTD_isError(size) != 0 ? plan : frame.substr(0, size);
}

bool hasStoppedBroker(const std::string& path)
{
    const LocalFolder cluster{absoluteFolder(path)};
    std::error_code unknown;
    if (!std::filesystem::exists(cluster.brokerConfig(), unknown)) return false;
    const auto process = cluster.brokerService().runningProcess();
    return process.ok() && !*process;
}

// A damaged plan is returned as it is, for decodePlan() to report.
std::string planOfText(BytesView hex)
{
    constexpr std::uint64_t kPlanBytesMax = 64U << 20U;
    Bytes stored = fromHex(hex);
    const std::uint64_t size = ZSTD_getFrameContentSize(stored.data(), stored.size());
    if (size > kPlanBytesMax) return stored;  // also if it is no zstd frame
    std::string plan(size, '\0');
    return ZSTD_decompress(plan.data(), size, stored.data(), stored.size()) == size ? plan : stored;
}

}  // namespace

Result<RunWords> runWordsOf(const Bytes& settings, std::vector<std::string>* unused)
{
    CLI::App whole;  // knows every key that the file may have
    int exitCode = 0;
    addRunCommand(whole, exitCode);
    const ConfigFile file(whole, ConfigFile::Manner::kSilent);
    const auto refuse = [&file](const std::string& what) {
        const Error error{Errc::kInvalid, what};
        return file.locate(error).value_or(error).withAdvice("correct its [run] section");
    };
    RunSettings wanted = {{"data", {"."}}};
    try {
        std::istringstream text(settings);
        for (const CLI::ConfigItem& item : file.from_config(text)) {
            if (isEngineOption(item.name) && std::ranges::count(kOfOneProcess, item.name) == 0)
                std::ranges::copy(item.inputs, std::back_inserter(wanted[item.name]));
            else if (unused != nullptr)
                unused->push_back(item.name);
        }
    } catch (const CLI::Error& error) {
        return refuse(error.what());
    }
    const bool hasNoJob = settings.find(kNoJobLine) != Bytes::npos && !wanted.contains("query");
    if (hasNoJob) wanted["query"] = {";"};  // the parser requires a job
    Result<RunWords> words = parseEngineOptions(wanted);
    if (!words.ok()) return refuse(words.error().message);
    if (hasNoJob) words->sql.clear();
    words->currentRules = settings.ends_with(kCurrentRulesLine);
    if (const std::size_t at = settings.rfind(kPlanLine); at != Bytes::npos) {
        const BytesView rest = BytesView(settings).substr(at + kPlanLine.size());
        words->storedPlan = planOfText(rest.substr(0, rest.find('\n')));
    }
    return words;
}

Result<Bytes> withSqlText(const Bytes& settings)
{
    std::istringstream lines(settings);
    Bytes result;
    for (std::string line; std::getline(lines, line); result += line + '\n') {
        const Result<ConfigLine> parsed = parseConfigLine(line, 0);
        if (!parsed.ok() || parsed->value.texts.empty()
            || (parsed->key != "sql" && parsed->key != "query"))
            continue;
        RunWords words;
        (parsed->key == "sql" ? words.sqlFile : words.sql) = parsed->value.texts.front();
        FS_TRY(const std::string text, sqlTextOf(words));
        if (const std::string option = sql::optionWithPassword(text); !option.empty())
            return Error{Errc::kInvalid, "the table option '" + option + "' contains a password: "
                         "every machine would store it: "
                         "write ${NAME} in its place, and set that environment "
                         "variable on the edges"};
        line =
            formatConfigLine("query", {ConfigValue::Kind::kString, {sql::withoutComments(text)}});
    }
    return result;
}

Result<Bytes> readRunSection(const std::string& path)
{
    FS_TRY(const Bytes whole, PosixDisk().readWhole(path));
    std::istringstream lines(whole);
    Bytes settings;
    bool inRun = false;
    for (std::string line; std::getline(lines, line);) {
        std::string bare = line;
        std::erase_if(bare, [](char c) { return c == ' ' || c == '\t'; });
        if (bare.starts_with('[')) inRun = bare.starts_with("[run]");
        settings += (inRun ? line : "") + '\n';
    }
    return settings;
}

Result<std::vector<PartitionCopy>> foldersToRead(const std::string& path, PartitionChoice partition,
                                                 Reading reading, bool takesAll, const std::string& job)
{
    const std::string data = dataDirectoryIn(path);
    std::error_code unknown;
    FS_TRY(const MachineFolder folder,
           folderOfJob({std::filesystem::absolute(data, unknown).lexically_normal()}, job));
    const Result<Membership> here = folder.read();
    // Until its conversion begins, the edge of an undivided cluster has the directory of a run.
    const bool hasJob = std::filesystem::exists(DataDirectory(data).schema(), unknown);
    if (!here.ok() || (isUndivided(here->roster) && hasJob)) {
        if (partition)
            return Error{Errc::kInvalid,
                         "--partition: " + data
                             + " is not a machine of a partitioned cluster: remove the flag"};
        if (std::filesystem::exists(folder.leftMark(), unknown))
            say(data + " belongs to a machine that has left its cluster, and is out of date: use "
                       "the directory of a current edge",
                Tone::kWarning);
        if (here.ok())
            say(data + " awaits its conversion, and is current only if this machine led last",
                Tone::kWarning);
        FS_TRY_STATUS(checkDataFolder(data));
        return std::vector{PartitionCopy{kNoPartition, data}};
    }
    if (isUndivided(here->roster)) return checkIsConverted(here->roster).error();
    if (here->roster.awaitsJob) return noJobYet();
    const std::uint32_t count = here->roster.partitions;
    if (partition ? *partition >= count : !takesAll && count > 1)
        return Error{Errc::kInvalid,
                     "each partition has its own stream and offsets: specify --partition with a "
                     "number from 0 to "
                         + std::to_string(count - 1)};
    FS_TRY(const RunWords words, runWordsOf(here->roster.settings));
    FS_TRY(const std::shared_ptr<void> broker, PrivateBroker::keepRunning(folder.home()));
    auto found = copyPartitions(folder, *here, words, partition, reading);
    if (!found.ok() && found.error().code == Errc::kUnavailable && hasStoppedBroker(path))
        return Error{Errc::kUnavailable, "the cluster in " + path + " is stopped, with its broker"}
            .withAdvice("start it with `foreshard start --data " + path + '`');
    FS_TRY(std::vector<PartitionCopy> copies, std::move(found));
    PosixDisk disk;
    std::erase_if(copies, [&disk](const auto& copy) { return tookNoStream(disk, copy.path); });
    for (PartitionCopy& copy : copies)
        copy.broker = broker;
    if (!copies.empty()) return copies;
    const std::string name = partition ? partitionName(*partition) : "the cluster";
    return Error{Errc::kNotFound,
                 name + " has not ingested a record yet: see `foreshard cluster status`"};
}

void addJobOption(CLI::App& command, std::string& job)
{
    addOption(command, "--job NAME", job, "read this job, or that of this view or sink");
}

void addPartitionOption(CLI::App& command, PartitionChoice& partition)
{
    addOption(command, "--partition N", partition, "in a partitioned cluster, read this partition");
}

Bytes withoutStoredPlan(Bytes settings)
{
    if (const std::size_t at = settings.rfind(kPlanLine); at != Bytes::npos)
        settings.erase(at, settings.rfind(kCurrentRulesLine) - at);
    return settings;
}

void addStoredPlan(Bytes& settings, const std::string& plan)
{
    settings = withoutStoredPlan(std::move(settings));
    // Earlier releases read only the plain form, and refused a job for which that is too long.
    const bool fits =
        settings.size() + kPlanLine.size() + 2 * plan.size() < BlobWritten::kValueBytesMax;
    const std::string text = toHex(fits ? plan : compressedPlan(plan));
    settings.insert(settings.rfind(kCurrentRulesLine), Bytes(kPlanLine) + text + '\n');
}

}  // namespace foreshard
