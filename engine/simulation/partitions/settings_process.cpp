#include "engine/simulation/partitions/settings_process.h"

#include "engine/cluster/membership/machine_table.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/peer_key.h"
#include "engine/common/wire/cluster_codec.h"

namespace foreshard::sim {

SettingsProcess::SettingsProcess(ClusterContext& context, SimCluster& cluster)
    : context_(context),
      cluster_(cluster),
      id_(context.world.startProcess("settings", {&context.world.sites().addDisk()})),
      env_(context.world.env(context.world.strand(id_, "settings"))),
      name_(provenName("peer:settings",
                       {PeerRole::kControl, "m0", context.roster.machines.front().key}))
{
    const Status opened = env_.network.open(
        name_, env_.strand,
        [this](const std::string& /*from*/, const SharedBytes& bytes) { heard(bytes); });
    FS_CHECK(opened.ok());
}

std::uint32_t SettingsProcess::below(std::uint64_t bound)
{
    return static_cast<std::uint32_t>(env_.random.next() % bound);
}

const Roster& SettingsProcess::begin()
{
    machine_ = below(SimCluster::kControlMachines);
    return cluster_.machines()[machine_].roster();
}

void SettingsProcess::ask(RosterWish wish, Answer answer)
{
    answer_ = std::move(answer);
    repeat({++question_, std::move(wish), kDataFormat});
}

void SettingsProcess::repeat(const RosterAsked& asked)
{
    if (asked.id != question_ || !answer_) return;
    const Roster& roster = context_.roster;
    for (std::uint32_t i = 0; i < SimCluster::kControlMachines; ++i)
        env_.network.send(name_, dialedName(roster.machines[i]),
                          encodeMachineMessage({kProtocol, roster.cluster, asked}));
    env_.strand.postAfter(250ms, [this, asked] { repeat(asked); });
}

void SettingsProcess::heard(const SharedBytes& bytes)
{
    const auto answered = std::get<RosterAnswered>(decodeMachineMessage(bytes).value().body);
    if (answered.id != question_ || !answer_) return;
    const Answer answer = std::exchange(answer_, nullptr);
    if (answered.failure) return answer(*answered.failure);
    answer(answered.roster);
}

}  // namespace foreshard::sim
