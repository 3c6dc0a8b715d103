#pragma once
// What checkpoint intervals per shard save, compared with one interval for all shards.
#include <cstdint>
#include <string>

namespace foreshard {

// Estimates of the bytes that checkpoints write at the present load.
struct IntervalGain {
    double bytesPerSecond = 0;
    // With the longest single interval whose worst recovery within the last hour is no longer.
    double singleBytesPerSecond = 0;
    std::uint32_t singleIntervalMs = 0;  // 0: there is no estimate
    double checkpointsPerSecond = 0;
    double singleCheckpointsPerSecond = 0;
    // The most work that any node has between two checkpoints of its shards.
    double replayMs = 0;
    double singleReplayMs = 0;

    bool isKnown() const { return singleIntervalMs > 0 && singleBytesPerSecond > 0; }
    // Negative if the single interval would write less. REQUIRES: isKnown().
    double savedShare() const { return 1 - bytesPerSecond / singleBytesPerSecond; }
    // Adds another partition. Each is compared with its own best interval, which understates the
    // gain.
    void add(const IntervalGain& other);
};

// REQUIRES: gain.isKnown().
std::string describe(const IntervalGain& gain);
// An object, or null if the gain is not known.
std::string jsonOf(const IntervalGain& gain);

}  // namespace foreshard
