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
#include "engine/job/directory/unused_directory.h"

#include <algorithm>
#include <filesystem>

namespace foreshard {
namespace {

bool hasStoppedBroker(const std::string& path)
{
    const LocalFolder cluster{absoluteFolder(path)};
    std::error_code unknown;
    if (!std::filesystem::exists(cluster.brokerConfig(), unknown)) return false;
    const auto process = cluster.brokerService().runningProcess();
    return process.ok() && !*process;
}

Result<RunWords> wordsOfConfig(const Bytes& text, const std::string& sqlFile, bool mayLackJob,
                               std::vector<std::string>* unused)
{
    CLI::App whole;  // knows every key that the section may have
    int exitCode = 0;
    addRunCommand(whole, exitCode);
    const ConfigFile file(whole);
    const auto refuse = [&file](const std::string& what) {
        const Error error{Errc::kInvalid, what};
        return file.locate(error).value_or(error).withAdvice("correct its [run] section");
    };
    FS_TRY(std::vector<ConfigEntry> entries, parseConfig(text));
    std::erase_if(entries, [](const ConfigEntry& entry) { return entry.section != "run"; });
    RunSettings wanted = {{"data", {"."}}};
    try {
        for (const CLI::ConfigItem& item : file.itemsOf(entries)) {
            if (isStoredSetting(item.name))
                wanted[item.name] = item.inputs;
            else if (unused != nullptr)
                unused->push_back(item.name);
        }
    } catch (const CLI::Error& error) {
        return refuse(error.what());
    }
    const bool hasSql = wanted.contains("query") || wanted.contains("sql");
    if (hasSql && !sqlFile.empty()) return refuse("it has SQL, and --sql names other statements");
    if (!sqlFile.empty()) wanted["sql"] = {sqlFile};
    const bool hasNoJob = mayLackJob && !hasSql && sqlFile.empty();
    if (hasNoJob) wanted["query"] = {";"};  // the parser requires a job
    Result<RunWords> words = parseEngineOptions(wanted);
    if (!words.ok()) return refuse(words.error().message);
    if (hasNoJob) words->sql.clear();
    return words;
}

}  // namespace

Result<RunWords> readConfiguredJob(const std::string& config, const std::string& sqlFile,
                                   bool mayLackJob, std::vector<std::string>* unused)
{
    if (config.empty()) return wordsOfConfig({}, sqlFile, mayLackJob, unused);
    FS_TRY(const Bytes text, PosixDisk().readWhole(config));
    return wordsOfConfig(text, sqlFile, mayLackJob, unused).during(config);
}

Result<std::vector<PartitionCopy>> foldersToRead(const std::string& path, PartitionChoice partition,
                                                 Reading reading, bool takesAll,
                                                 const std::string& job)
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
    FS_TRY(const RunWords words, decodeSettings(here->roster.settings));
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

CLI::Option* addJobOption(CLI::App& command, std::string& job, std::string help)
{
    // An unset shell variable must not select the job without a name.
    return addOption(command, "--job NAME", job, std::move(help))
        ->check([](const std::string& name) -> std::string {
            return name.empty() ? "the name is empty" : "";
        });
}

void addPartitionOption(CLI::App& command, PartitionChoice& partition)
{
    addOption(command, "--partition N", partition, "in a partitioned cluster, read this partition");
}

}  // namespace foreshard
