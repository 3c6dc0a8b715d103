#include "engine/server/machine/invitation_service.h"

#include "engine/cluster/membership/client_invitations.h"
#include "engine/common/base/hex.h"
#include "engine/common/env/zmq/key_folder.h"
#include "engine/control/view/command_reply.h"
#include "engine/server/machine/token.h"

namespace foreshard {
namespace {

constexpr Nanos kInvitationCommitTimeout = 4s;

class InvitationService final : public CoordinatorService {
public:
    explicit InvitationService(CoordinatorPort port) : port_(std::move(port)) {}

    Result<bool> take(const std::string& client, const Command& command) override
    {
        const auto* const asked = std::get_if<InvitationCommand>(&command.body);
        if (asked == nullptr) return false;
        const CurvePair pair = asked->revoke ? CurvePair{} : newCurvePair();
        const ClientInvitation change{asked->name, toHex(pair.open), asked->isOperator};
        Roster trial = port_.keeper.roster();
        if (asked->revoke) FS_TRY_STATUS(checkIsInvited(trial, asked->name));
        FS_TRY_STATUS(changeClients(trial, change));
        const std::string text = describeClientChange(change);
        if (command.dryRun) {
            port_.clients.send(client, accepted({}, command, "dry run: " + text));
            return true;
        }
        const auto done = [=, this](const Status& status) {
            CommandReply reply =
                status.ok() ? accepted({}, command, text) : refused({}, command, status.error());
            if (status.ok() && !pair.secret.empty())
                reply.joinToken =
                    invitationText({pair.secret, change.isOperator, port_.keeper.roster()});
            port_.clients.send(client, reply);
        };
        port_.keeper.request(ClientAsked{change}, kInvitationCommitTimeout, lifetime_.guard(done));
        return true;
    }

    void complete(ClusterSnapshot& status) override
    {
        status.invitations = port_.keeper.roster().clients;
    }

private:
    CoordinatorPort port_;
    Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<CoordinatorService> makeInvitationService(const CoordinatorPort& port)
{
    return std::make_unique<InvitationService>(port);
}

}  // namespace foreshard
