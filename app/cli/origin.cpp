#include "app/cli/origin.h"

#include "app/settings/add_option.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/model/data_directory.h"

#include <filesystem>

namespace foreshard {
namespace {

bool pathExists(const std::string& path)
{
    std::error_code unknown;
    return std::filesystem::exists(path, unknown);
}

}  // namespace

Result<std::string> socketOfDirectory(const std::string& given)
{
    const std::string path = absoluteFolder(dataDirectoryIn(given));
    if (!pathExists(path))
        return Error{Errc::kNotFound, "--data: " + given + " does not exist"}.withAdvice(
            "check the path, or create a cluster with `foreshard start`");
    const DirectoryKind kind = kindOfDirectory(given);
    if (kind == DirectoryKind::kOther && !pathExists(DataDirectory(path).lock()))
        return Error{Errc::kNotFound, "there is no cluster, machine or run in " + given}.withAdvice(
            "pass its own folder as --data");
    FS_TRY(const auto holder, lockHolder(DataDirectory(path).lock()));
    if (!holder) {
        const char* const starter = kind == DirectoryKind::kLocalCluster ? "start"
                                    : kind == DirectoryKind::kMachine    ? "serve"
                                                                         : "run";
        return Error{Errc::kUnavailable, "nothing is running in " + given}.withAdvice(
            std::string("start it with `foreshard ") + starter + " --data " + given + '`');
    }
    const std::string endpoint = MachineFolder{path}.localEndpoint();
    if (kind != DirectoryKind::kOther || pathExists(path + "/ctl.sock")) return endpoint;
    return Error{Errc::kInvalid, "the run in " + given + " has no socket in its directory"}
        .withAdvice("pass its --listen as --connect, or restart it with --listen " + endpoint);
}

DirectoryKind kindOfDirectory(const std::string& path)
{
    if (pathExists(MachineFolder{path}.rosterFile())) return DirectoryKind::kMachine;
    const Result<bool> isCluster = LocalFolder{path}.isInUse();
    return isCluster.ok() && *isCluster ? DirectoryKind::kLocalCluster : DirectoryKind::kOther;
}

std::string absoluteFolder(const std::string& path)
{
    std::error_code unknown;
    const auto whole = std::filesystem::absolute(path, unknown).lexically_normal();
    return whole.has_filename() ? whole : whole.parent_path();
}

std::string dataDirectoryIn(const std::string& path)
{
    if (kindOfDirectory(path) != DirectoryKind::kLocalCluster) return path;
    const LocalFolder folder{absoluteFolder(path)};
    std::string stopped;
    for (std::uint32_t index = 0; index < LocalLayout::kMostMachines; ++index) {
        const MachineFolder machine = folder.machine(index);
        if (!folder.hasJoined(index) || pathExists(machine.leftMark())) continue;
        const auto holder = lockHolder(DataDirectory(machine.path).lock());
        if (holder.ok() && *holder) return machine.path;
        if (stopped.empty()) stopped = machine.path;
    }
    return stopped.empty() ? path : stopped;
}

bool isRunningCluster(const std::string& path)
{
    return kindOfDirectory(path) != DirectoryKind::kOther && socketOfDirectory(path).ok();
}

void addOrigin(CLI::App& command, Origin& origin)
{
    origin.command = command.get_name();
    addOption(command, "--data DIR", origin.data, kAnyDirectoryHelp);
    addOption(command, "--connect ENDPOINT", origin.endpoint,
              "endpoint of a running engine instead; for a cluster, a comma-separated list")
        ->excludes("--data");
    addDialOptions(command, origin.security);
}

Result<std::string> dataOrDefaultCluster(const std::string& data, const std::string& command,
                                         const std::string& alternatives)
{
    if (!data.empty()) return data;
    if (pathExists(kDefaultClusterFolder)) return std::string(kDefaultClusterFolder);
    return Error{Errc::kInvalid, command + ": " + alternatives
                                     + " is required, because `foreshard start` has created no "
                                       "cluster in this folder"}
        .withAdvice("see `foreshard " + command + " --help`");
}

Result<std::string> directoryOf(const Origin& origin)
{
    return dataOrDefaultCluster(origin.data, origin.command, "--connect or --data");
}

Result<Message> askOrigin(const Origin& origin, const Command& command)
{
    if (!origin.endpoint.empty()) return askEngine(origin.endpoint, origin.security, command);
    FS_TRY(const std::string directory, directoryOf(origin));
    FS_TRY(const std::string endpoint, socketOfDirectory(directory));
    return askEngine(endpoint, {}, command);
}

Result<CommandReply> askOrigin(const Origin& origin, CommandBody body, std::uint32_t partition)
{
    const Command command{.id = 1,
                          .actor = "ctl",
                          .body = std::move(body),
                          .partition = partition,
                          .job = origin.job};
    FS_TRY(Message answer, askOrigin(origin, command));
    CommandReply& reply = std::get<CommandReply>(answer);
    if (!reply.ok) return reply.error();
    return std::move(reply);
}

}  // namespace foreshard
