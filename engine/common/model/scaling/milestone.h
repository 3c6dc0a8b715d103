#pragma once
// A notable change in a cluster's life, with its measured duration. The control log stores the
// newest ones, so every leader reports the same list.
#include "engine/common/base/names.h"
#include "engine/common/base/time.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class MilestoneKind : std::uint8_t {
    kMachineFailure = 0,
    kWorkerFailure = 1,
    kMachineReturn = 2,
    kPartitionMove = 3,
    kSavepoint = 4,  // of the whole job
    kBackup = 5,
    kDeployment = 6
};
template <>
inline constexpr std::array kNames<MilestoneKind> = {
    "machine-failure", "worker-failure", "machine-return", "partition-move",
    "savepoint",       "backup",         "deployment"};

struct Milestone {
    MilestoneKind kind = MilestoneKind::kMachineFailure;
    WallMillis wallMs = 0;      // the start; for a failure, the last contact
    WallMillis detectedMs = 0;  // when the leader noticed a failure
    WallMillis endedMs = 0;     // when all of `partitions` ran again; 0: not yet
    std::string machine = {};   // that failed or returned, or that a partition left
    std::vector<std::uint32_t> partitions = {};
    std::vector<std::string> targets = {};  // the machines on which they resumed
    std::string detail = {};                // a cause or a description
    std::uint64_t version = 0;              // of a deployed job; 0: unknown
    friend bool operator==(const Milestone&, const Milestone&) = default;
};

}  // namespace foreshard
