#include "engine/server/machine/cluster_client.h"

#include "engine/server/host/wire_keys.h"
#include "engine/cluster/membership/machine_table.h"
#include "engine/cluster/membership/roster_core.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/wire/cluster_codec.h"

#include <filesystem>
#include <future>

namespace foreshard {
namespace {

constexpr char kHere[] = "asker";
constexpr Nanos kAskAgain = 200ms;

struct Dial {
    std::string endpoint;
    PeerRole role = PeerRole::kControl;
};

// `read` gives nothing for a message that is not the answer.
template <class Answer>
Result<std::optional<Answer>> ask(const WireSecurity& security, const std::vector<Dial>& dials,
                                  const Bytes& question, Nanos patience,
                                  const std::function<std::optional<Answer>(BytesView)>& read)
{
    std::promise<Answer> promise;
    std::future<Answer> answer = promise.get_future();
    bool answered = false;  // of the strand
    StrandThread strand("fs-asker");
    ZmqNetwork network(security);
    Status status = network.open(kHere, strand, [&](const std::string&, const SharedBytes& bytes) {
        std::optional<Answer> one = read(bytes);
        if (one && !std::exchange(answered, true)) promise.set_value(std::move(*one));
    });
    for (const Dial& dial : dials)
        if (status.ok()) status = network.dial(dial.endpoint, dial.endpoint, kHere, dial.role);
    bool ready = false;
    for (Nanos left = patience; status.ok() && !ready && left > Nanos{0}; left -= kAskAgain) {
        for (const Dial& dial : dials)
            network.send(kHere, dial.endpoint, question);
        ready = answer.wait_for(kAskAgain) == std::future_status::ready;
    }
    strand.stop();
    FS_TRY_STATUS(status);
    return ready ? std::optional(answer.get()) : std::nullopt;
}

}  // namespace

Result<Roster> askLeader(const KeyFolder& keys, const Roster& roster, const RosterWish& wish,
                         Nanos patience)
{
    std::vector<Dial> dials;
    std::string where;
    for (const Machine& machine : roster.machines) {
        if (!mayLead(roster, machine)) continue;
        dials.push_back({endpointOf(keys, machine), peerRoleOf(machine)});
        where += (where.empty() ? "" : ", ") + machine.address;
    }
    const std::uint64_t id = SystemRandom().next();
    const auto read = [id](BytesView bytes) -> std::optional<RosterAnswered> {
        const Result<MachineMessage> message = decodeMachineMessage(bytes);
        const auto* answered = message.ok() ? std::get_if<RosterAnswered>(&message->body) : nullptr;
        if (answered == nullptr || answered->id != id) return std::nullopt;
        return *answered;
    };
    const RosterAsked asked{.id = id, .wish = wish, .job = roster.job};
    const Bytes question = encodeMachineMessage({kProtocol, roster.cluster, asked});
    FS_TRY(const std::optional<RosterAnswered> answered,
           ask<RosterAnswered>({keys.path}, dials, question, patience, read));
    if (!answered) {
        return Error{Errc::kTimeout,
                     "no leader responds at " + where
                         + ": `foreshard serve` is not running there or on most control "
                           "machines, or this token or machine is revoked: check their logs, and "
                           "try again"};
    }
    if (answered->failure) return *answered->failure;
    return answered->roster;
}

Result<Membership> joinCluster(const MachineFolder& folder, const Token& token, Machine machine,
                               Nanos patience)
{
    if (machine.key.empty()) {
        FS_TRY(machine.key, folder.prepare());
    }
    const KeyFolder joining{folder.path + "/joining"};
    PosixDisk disk;
    disk.keepPrivate(folder.path);
    const auto asked = [&]() -> Result<Roster> {
        FS_TRY_STATUS(disk.createDirectories(joining.path));
        FS_TRY_STATUS(writePrivate(joining.secretFile(), token.secret));
        FS_TRY_STATUS(allowMachines(joining, keysOf(token.edges)));
        return askLeader(joining, token.edges, JoinAsked{machine}, patience);
    };
    const Result<Roster> roster = asked();
    std::error_code unknown;
    std::filesystem::remove_all(joining.path, unknown);
    FS_TRY_STATUS(roster);
    FS_TRY_STATUS(folder.keep(*roster));
    return folder.read();
}

Result<ClusterSnapshot> askStatus(const MachineFolder& folder, Nanos patience,
                                  const std::string& job)
{
    return askStatusAt(folder.localEndpoint(), {}, patience,
                       job.empty() ? folder.jobAddress() : job);
}

Status tellLeader(const MachineFolder& folder, const Command& command, Nanos patience)
{
    const auto read = [](BytesView bytes) -> std::optional<Status> {
        const Result<Message> message = decode(bytes);
        const auto* reply = message.ok() ? std::get_if<CommandReply>(&*message) : nullptr;
        if (reply == nullptr || (!reply->ok && reply->code == Errc::kBusy)) return std::nullopt;
        return reply->ok ? Status{} : reply->error();
    };
    FS_TRY(const std::optional<Status> outcome,
           ask<Status>({}, {{folder.localEndpoint()}}, encode(command), patience, read));
    if (outcome) return *outcome;
    return Error{Errc::kTimeout, "no leader has accepted the command"}.withAdvice(
        "see `foreshard cluster status`");
}

Result<ClusterSnapshot> askStatusAt(const std::string& endpoints, const std::string& keys,
                                    Nanos patience, const std::string& job)
{
    Command command;
    command.job = job;
    command.body = StatusCommand{};
    const auto read = [](BytesView bytes) -> std::optional<ClusterSnapshot> {
        Result<Message> message = decode(bytes);
        auto* snapshot = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
        return snapshot == nullptr ? std::nullopt : std::optional(std::move(*snapshot));
    };
    FS_TRY(std::optional<ClusterSnapshot> snapshot,
           ask<ClusterSnapshot>({keys}, {{endpoints}}, encode(command), patience, read));
    if (snapshot) return std::move(*snapshot);
    return Error{Errc::kTimeout,
                 "no leader responds through this machine: an election is in progress, most "
                 "control machines are unreachable, or the next edge is waiting for JetStream: "
                 "check the log of `foreshard serve`"};
}

}  // namespace foreshard
