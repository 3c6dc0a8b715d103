#pragma once
// LeaderAdmin executes operators' commands about machines on the leading machine. It is used on the
// control strand, and lives as long as the process.
#include "engine/cluster/membership/roster_keeper.h"
#include "engine/control/machine_admin.h"
#include "engine/server/machine/machine_folder.h"

#include <atomic>

namespace foreshard {

class LeaderAdmin final : public MachineAdmin {
public:
    LeaderAdmin(MachineFolder folder, Machine self, RosterKeeper& keeper,
                const std::atomic<bool>& stopping);

    // Blocks after killLeader(), so that this machine does not win the election itself.
    static void stayDownAfterDrill(const MachineFolder& folder);

    Status checkSuccessor(std::optional<std::uint32_t> member) const override;
    void killLeader() override;
    void invite(std::function<void(const Result<std::string>&)> done) override;
    Status checkRemoval(const std::string& machine) const override;
    void remove(const std::string& machine, std::function<void(const Status&)> done) override;

private:
    MachineFolder folder_;
    Machine self_;
    RosterKeeper& keeper_;
    const std::atomic<bool>& stopping_;
};

}  // namespace foreshard
