#pragma once
// A large cluster, the engine's own code on a virtual clock, through what happens to large ones: a
// rack fails for good, a tenth of the nodes is slow, the leading edge is lost, all are restarted,
// plan follows plan. It says what each of these costs, and checks the results at the end. One edge
// reads at a time; see SimEdges, also for what is simpler than in a real cluster. Messages and
// disks are fast and never full, so the limit that it finds is that of a processor. Touches nothing
// outside; any thread.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/simulation/cluster_shape.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace foreshard::sim {

inline constexpr std::uint32_t kRecordsANode = 25;  // a second
inline constexpr std::uint32_t kKeysAShard = 4;

struct ScaleOptions {
    std::uint64_t seed = 1;
    std::uint32_t nodes = 0;
    std::uint32_t shards = 0;
    std::uint32_t edges = 1;
    std::uint32_t racks = 10;  // node i and edge i stand in rack i modulo this
    std::uint32_t plans = 2000;
    std::function<Instant()> realNow = {};  // by which processors are measured; may be empty
    std::uint32_t partitions = 0;           // not 0: see partitions/partition_scale.h
};

struct ScalePhase {
    std::string name;
    double seconds = 0;           // virtual; of a failure, until every shard was live again
    double entriesPerSecond = 0;  // of the control log
    double bytesPerNode = 0;      // a second, to and from a node, on average
    double bytesOfEdges = 0;      // a second, between the members of the control log, in all
    // Real time that a strand's tasks took, per virtual time: above 1 it could not keep up. These
    // alone differ between two runs of a seed.
    double control = 0;
    double edge = 0;
    double busiestStandby = 0;  // of the edges that do not lead
    double busiestNode = 0;
    // Of a partitioned cluster, where `control` and `edge` are the busiest partition's.
    double coordinator = 0;  // with its machine's transport and Raft member
    double allControl = 0;   // those of all machines, their agents, and every partition's control
    double logWriter = 0;    // the busiest thread that encodes and appends to a partition log
};

struct ScaleReport {
    std::vector<ScalePhase> phases;
    std::uint64_t records = 0;
    std::uint64_t traceHash = 0;
};

// An engine with the limits of a real one.
ClusterShape largeShape(std::uint32_t nodes, std::uint32_t shards);

// kInvalid: a number is out of range. kTimeout: a phase came to no end, or the edges to no
// agreement on the control log. kCorrupt: the results are not those of the stream. Else what has
// ended the engine.
Result<ScaleReport> simulateAtScale(const ScaleOptions& options);

// A table, and what saturates first; one object. Both with a line end.
std::string scaleText(const ScaleOptions& options, const ScaleReport& report);
std::string scaleJson(const ScaleOptions& options, const ScaleReport& report);

}  // namespace foreshard::sim
