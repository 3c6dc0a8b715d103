#pragma once
// Carries out the leader's order to kill this machine or one of its workers in a drill.
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/overview/drill_driver.h"
#include "engine/cluster/partition/coordinator/partition_machine.h"
#include "engine/common/env/real/crash_handler.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/wire/varint.h"
#include "engine/server/machine/machine_folder.h"

namespace foreshard {

// Listens until the result is destroyed. Borrows all arguments.
inline std::shared_ptr<void> obeyDrills(PartitionMachine& machine, PartitionWorkers& workers,
                                        const MachineFolder& folder,
                                        const std::atomic<bool>& stopping)
{
    const auto obey = [&](const ServicePeer& from, const SharedBytes& order) {
        const Machine* const sender = machineNamed(machine.door().roster(), from.machine);
        NumberReader reader(order);
        const auto partition = static_cast<std::uint32_t>(takeVarint(reader));
        // A restart would undo a stop.
        if (sender == nullptr || !sender->is(MachineRole::kControl)
            || from.partition != kNoPartition || !reader.ok() || stopping)
            return;
        if (partition != kNoPartition) return workers.kill(partition);
        // Without the mark the machine only returns sooner.
        static_cast<void>(writePrivate(folder.drillMark(), {}));
        CrashHandler::startAnew();
    };
    return machine.services().listen(kDrillService, machine.env().strand, obey);
}

}  // namespace foreshard
