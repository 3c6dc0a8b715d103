#include "app/cli/cluster/invite_command.h"

#include "app/cli/ctl/ctl_client.h"
#include "app/cli/origin.h"
#include "app/settings/add_option.h"
#include "engine/server/machine/cluster_client.h"

#include <filesystem>

namespace foreshard {
namespace {

struct InviteFlags {
    MachineFolder folder;
    std::string name;
    std::string role = "viewer";
    bool revoke = false;
};

// Returns the text for standard output.
Result<std::string> runInvite(const InviteFlags& flags)
{
    FS_TRY_STATUS(flags.folder.read());
    FS_TRY(const ClusterSnapshot status, askStatus(flags.folder, 10s));
    std::string text;
    if (flags.name.empty()) {
        for (const ClientInvitation& one : status.invitations)
            text += (one.isOperator ? "operator " : "viewer   ") + one.name + '\n';
        if (text.empty()) say("there are no invitations: pass a name to create one");
        return text;
    }
    Command command;
    command.id = 1;
    command.actor = "cluster invite";
    command.body = InvitationCommand{flags.name, flags.role == "operator", flags.revoke};
    FS_TRY(const Message answer, askEngine(flags.folder.localEndpoint(), {}, command));
    const auto& reply = std::get<CommandReply>(answer);
    if (!reply.ok) return reply.error();
    say(reply.message);
    if (flags.revoke) return text;
    say("the invitation is a secret, and is valid until you revoke it: paste it into the "
        "console's Connect dialog");
    return reply.joinToken + '\n';
}

}  // namespace

void addInviteCommand(CLI::App& cluster, int& exitCode)
{
    const auto flags = std::make_shared<InviteFlags>();
    CLI::App* command = cluster.add_subcommand(
        "invite", "print an invitation with which a console connects to all machines");
    addOption(*command, "--data DIR", flags->folder.path, "data directory of this machine")
        ->required();
    CLI::Option* const name = addOption(*command, "name NAME", flags->name,
                                        "who is invited; without it, list the invitations");
    addOption(*command, "--role viewer|operator", flags->role, "the role (default: viewer)")
        ->check(CLI::IsMember({"viewer", "operator"}))
        ->needs(name);
    command->add_flag("--revoke", flags->revoke, "revoke the invitation instead")->needs(name);
    command->callback([flags, &exitCode] {
        flags->folder.path = absoluteFolder(dataDirectoryIn(flags->folder.path));
        const Result<std::string> text = runInvite(*flags);
        exitCode = text.ok() ? printOut(*text) : reportError(text.error());
    });
}

}  // namespace foreshard
