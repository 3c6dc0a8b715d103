#include "engine/server/machine/leader_admin.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/membership/succession.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/base/hex.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/server/host/wire_keys.h"
#include "engine/server/machine/token.h"

#include <thread>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr Nanos kDrillDowntime = 3s;
constexpr Nanos kInviteTimeout = 4s;
constexpr Nanos kRemovalTimeout = 1h;
constexpr std::int64_t kInvitationMs = 24h / 1ms;

}  // namespace

LeaderAdmin::LeaderAdmin(MachineFolder folder, Machine self, RosterKeeper& keeper,
                         const std::atomic<bool>& stopping)
    : folder_(std::move(folder)), self_(std::move(self)), keeper_(keeper), stopping_(stopping)
{
}

void LeaderAdmin::stayDownAfterDrill(const MachineFolder& folder)
{
    if (::unlink(folder.drillMark().c_str()) == 0) std::this_thread::sleep_for(kDrillDowntime);
}

Status LeaderAdmin::checkSuccessor(std::optional<std::uint32_t> member) const
{
    return checkSuccession(keeper_.roster(), keeper_.machines(), member);
}

void LeaderAdmin::killLeader()
{
    if (stopping_) return;  // a restart would undo the stop
    // Without the mark the machine only returns sooner.
    static_cast<void>(writePrivate(folder_.drillMark(), {}));
    CrashHandler::startAnew();
}

void LeaderAdmin::invite(std::function<void(const Result<std::string>&)> done)
{
    // A control machine may change the cluster's settings, which an operator key may not.
    constexpr MachineRoles kRoles = bitOf(MachineRole::kNode);
    const CurvePair pair = newCurvePair();
    keeper_.request(InviteAsked{toHex(pair.open), kRoles, kInvitationMs}, kInviteTimeout,
                    [this, pair, done = std::move(done)](const Status& status) {
                        if (!status.ok()) return done(status.error());
                        done(tokenText(keeper_.roster(), pair.secret, kRoles));
                    });
}

Status LeaderAdmin::checkRemoval(const std::string& machine) const
{
    const Machine* const found = machineNamed(keeper_.roster(), machine);
    if (found == nullptr) return errorOf(ErrorReason::kNoSuchMachine);
    FS_TRY_STATUS(changed(keeper_.roster(), self_.key, LeaveAsked{machine}, 0));
    if (found->key == self_.key)
        return Error{Errc::kBusy, "this machine is the leader: let another one take over first"};
    return keeper_.checkMajority(*found);
}

void LeaderAdmin::remove(const std::string& machine, std::function<void(const Status&)> done)
{
    keeper_.request(LeaveAsked{machine}, kRemovalTimeout, std::move(done));
}

}  // namespace foreshard
