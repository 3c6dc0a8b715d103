#pragma once
// The details of a partition are the lists that its summary omits: shards, checkpoints, moves,
// plans, proposals, drills and savepoints. They travel as a snapshot, and only while a client wants
// them. Pure.
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

// The coordinator sends a varint, and the owner's worker replies with the details, whose `seq` is
// that number.
inline constexpr char kDetailService[] = "details";

// With the cluster's numbers. The more `partitions`, the fewer entries of the past.
ClusterSnapshot detailsOf(ClusterSnapshot engine, std::uint32_t partition, std::size_t partitions);
// For a partition whose worker has stopped since it sent the details.
void markUnowned(ClusterSnapshot& details);
// `details` are in the order of their partitions.
void addDetails(ClusterSnapshot& status, const std::vector<const ClusterSnapshot*>& details);

void renumberSteps(std::uint32_t partition, std::vector<PlanStep>& steps);

}  // namespace foreshard
