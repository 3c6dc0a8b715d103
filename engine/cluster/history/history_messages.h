#pragma once
// The blobs and messages of a cluster's history (FORMAT.md). Pure.
#include "engine/common/model/status/history.h"
#include "engine/storage/history/history_copy.h"

#include <array>
#include <map>

namespace foreshard {

struct MilestoneBook {
    static constexpr char kKey[] = "milestones";

    std::vector<Milestone> milestones;               // oldest first
    std::map<std::string, std::uint64_t> processes;  // of the machines that are in service
    std::uint64_t generation = 0;
    std::optional<std::uint32_t> settings;  // a checksum
    friend bool operator==(const MilestoneBook&, const MilestoneBook&) = default;
};

struct WorkerCounts {
    std::uint64_t epoch = 0;  // this and `restarts` identify the process
    std::uint32_t restarts = 0;
    std::array<std::uint64_t, 4> values = {};  // sink rows and bytes, checkpoints and their bytes
    friend bool operator==(const WorkerCounts&, const WorkerCounts&) = default;
};

struct CounterBook {
    static constexpr char kKey[] = "counters";

    std::uint64_t generation = 0;
    WorkerCounts retired = {};
    std::vector<WorkerCounts> workers = {};  // by partition
    friend bool operator==(const CounterBook&, const CounterBook&) = default;
};

// From a partition's owner to the leader, with the cluster's numbers.
struct FeedBatch {
    static constexpr char kService[] = "history-feed";

    std::uint64_t worker = 0;
    std::uint64_t number = 0;  // repeated until the leader confirms it
    std::vector<HistoryEvent> decisions = {};
    ClusterSnapshot lists = {};  // shards, checkpoints, recoveries and moves
};

struct FeedReceipt {
    std::uint64_t worker = 0;
    std::uint64_t number = 0;  // 0: the leader asks for the shards
};

// Between control machines.
struct MirrorMessage {
    static constexpr char kService[] = "history-copy";

    bool isRequest = false;  // for the rows with `page.ids`
    HistoryPage page = {};
};

// For the five types above that are not parts of another.
template <class T>
Bytes encodeHistoryValue(const T& value);
// Empty if the bytes are damaged or of another version.
template <class T>
std::optional<T> decodeHistoryValue(BytesView bytes);

}  // namespace foreshard
