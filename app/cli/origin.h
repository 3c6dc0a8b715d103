#pragma once
#include "app/cli/commands.h"
#include "app/cli/ctl_client.h"
#include "app/cli/run_settings.h"
#include "app/settings/add_option.h"

namespace foreshard {

// What `results` and `locate` read: a data directory or a running engine.
struct Origin {
    std::string data;
    std::string endpoint;
    WireSecurity security;
};

inline void addOrigin(CLI::App& command, Origin& origin)
{
    addOption(command, "--data DIR", origin.data, "data directory");
    addOption(command, "--connect ENDPOINT", origin.endpoint,
              "ask a running engine or cluster instead")
        ->excludes("--data");
    addDialOptions(command, origin.security);
}

inline Status checkOrigin(const Origin& origin, const std::string& command)
{
    if (!origin.data.empty() || !origin.endpoint.empty()) return {};
    return Error{Errc::kInvalid, command + ": --connect or --data is required: see `foreshard "
                                     + command + " --help`"};
}

inline Result<CommandReply> askOrigin(const Origin& origin, CommandBody body,
                                      std::uint32_t partition)
{
    const Command command{.id = 1, .actor = "ctl", .body = std::move(body), .partition = partition};
    FS_TRY(Message answer, askEngine(origin.endpoint, origin.security, command));
    CommandReply& reply = std::get<CommandReply>(answer);
    if (!reply.ok) return Error{reply.code, reply.message};
    return std::move(reply);
}

}  // namespace foreshard
