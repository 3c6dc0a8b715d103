#pragma once
// What a command addresses: a directory on this computer, or an engine at an endpoint.
#include "app/cli/commands.h"
#include "app/cli/ctl/ctl_client.h"
#include "engine/server/local_cluster/local_folder.h"

namespace foreshard {

inline constexpr char kDefaultClusterFolder[] = "foreshard-cluster";
inline constexpr char kAnyDirectoryHelp[] =
    "folder of a local cluster, or data directory of a machine or run (default: foreshard-cluster)";

enum class DirectoryKind : std::uint8_t {
    kLocalCluster,
    kMachine,
    kOther
};

DirectoryKind kindOfDirectory(const std::string& path);
// Without a final slash.
std::string absoluteFolder(const std::string& path);
// `path` itself, unless it is a local cluster: then one of its machines, a running one if possible.
std::string dataDirectoryIn(const std::string& path);
bool isRunningCluster(const std::string& path);

struct Origin {
    std::string data;
    std::string endpoint;
    WireSecurity security;
    std::string command;  // for messages
    std::string job;      // of a command that is only a body; empty: the deployed job
};

// --data, --connect and --keys.
void addOrigin(CLI::App& command, Origin& origin);

// --data, or else the default cluster. kInvalid: there is neither.
Result<std::string> dataOrDefaultCluster(const std::string& data, const std::string& command,
                                         const std::string& alternatives = "--data");
Result<std::string> directoryOf(const Origin& origin);

// kUnavailable: nothing is running in the directory.
Result<std::string> socketOfDirectory(const std::string& given);
// As askEngine(). A directory is reached through its socket, and is resolved at each call, so that
// a repeated request finds a machine that is still running.
Result<Message> askOrigin(const Origin& origin, const Command& command);
// A refusal is an error.
Result<CommandReply> askOrigin(const Origin& origin, CommandBody body, std::uint32_t partition);

}  // namespace foreshard
