#include "engine/server/machine/elastic_machine.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/files/directory_owner.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/model/endpoint.h"
#include "engine/server/host/wire_keys.h"
#include "engine/server/machine/cluster_client.h"

#include <algorithm>
#include <filesystem>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kElasticAskTimeout = 3s;
constexpr Nanos kJoinRetryPause = 500ms;
// The control machines update their allow-lists shortly after a change is committed.
constexpr Nanos kAllowListDelay = 100ms;
constexpr std::int64_t kProvisionerTokenMs = 24h / 1ms;

// Returns the secret of the stored token, unless that is revoked or about to expire.
std::optional<Bytes> reusableSecret(const KeyFolder& keys, const Roster& roster)
{
    const Result<CurvePair> pair = keys.ownKey();
    if (!pair.ok()) return std::nullopt;
    const auto found = std::ranges::find(roster.invitations, toHex(pair->open), &Invitation::key);
    const WallMillis now = std::chrono::system_clock::now().time_since_epoch() / 1ms;
    if (found == roster.invitations.end() || found->untilMs - now < kProvisionerTokenMs / 2)
        return std::nullopt;
    return pair->secret;
}

}  // namespace

Result<bool> joinElastic(const MachineFolder& folder, const std::string& token, Machine machine,
                         const std::function<bool()>& stopAsked, const LogSink& log)
{
    FS_TRY_STATUS(checkEndpoint("--data: its socket", folder.localEndpoint()));
    FS_TRY_STATUS(checkDirectoryOwner(folder.path).during("use data directory " + folder.path));
    machine.roles = bitOf(MachineRole::kNode);
    const Result<Membership> before = folder.read();
    if (!before.ok()) {
        FS_TRY(machine.key, folder.prepare());
    } else if (before->self.roles == machine.roles) {
        machine.key = before->self.key;
    } else {
        return Error{Errc::kInvalid, "--join: the machine in " + folder.path
                                         + " has other roles than node: start it without --join"};
    }
    for (std::string reported; !stopAsked(); std::this_thread::sleep_for(kJoinRetryPause)) {
        FS_TRY(const Token parsed, readToken(token, "--join"));
        const Result<Membership> joined = joinCluster(folder, parsed, machine, kElasticAskTimeout);
        if (joined.ok()) {
            std::error_code ignored;  // only a cache
            if (before.ok() && before->self.node != joined->self.node)
                std::filesystem::remove_all(folder.nodeData(), ignored);
            std::this_thread::sleep_for(kAllowListDelay);
            return true;
        }
        const Error& error = joined.error();
        if (!before.ok() && error.code != Errc::kTimeout && error.code != Errc::kBusy) return error;
        if (std::exchange(reported, error.message) != error.message)
            log(LogLevel::kWarning, "machine: cannot join yet: " + error.message);
        if (before.ok()) return true;
    }
    return false;
}

void leaveElastic(const MachineFolder& folder, const Membership& membership, const LogSink& log)
{
    const Result<Roster> left = askLeader(folder.keys(), membership.roster,
                                          LeaveAsked{membership.self.name}, kElasticAskTimeout);
    if (!left.ok()) log(LogLevel::kWarning, "machine: cannot leave: " + left.error().message);
}

Result<std::string> provisionerTokenFile(const MachineFolder& folder)
{
    constexpr MachineRoles kRoles = bitOf(MachineRole::kNode);
    FS_TRY(const Membership here, folder.read());
    const KeyFolder keys{folder.provisioner()};
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    FS_TRY_STATUS(disk.createDirectories(keys.path));
    std::optional<Bytes> secret = reusableSecret(keys, here.roster);
    if (!secret) {
        const CurvePair pair = newCurvePair();
        FS_TRY_STATUS(writePrivate(keys.secretFile(), pair.secret));
        const InviteAsked invite{toHex(pair.open), kRoles, kProvisionerTokenMs};
        FS_TRY_STATUS(askLeader(folder.keys(), here.roster, invite, kElasticAskTimeout)
                          .during("create a join token"));
        std::this_thread::sleep_for(kAllowListDelay);
        secret = pair.secret;
    }
    std::string path = keys.path + "/token";
    FS_TRY_STATUS(writePrivate(path, tokenText(here.roster, *secret, kRoles) + '\n'));
    return path;
}

}  // namespace foreshard
