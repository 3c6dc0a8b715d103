#pragma once
// Divides --state-memory among the parts of this process.
#include <cstdint>
#include <memory>
#include <string>

namespace foreshard {

class SpillStore;
struct EngineOptions;

inline constexpr std::uint64_t kStateMemoryMin = 1U << 20U;

// Null if `limit` is 0.
std::shared_ptr<SpillStore> makeSpillStore(std::uint64_t limit, const std::string& dataDirectory);
// Gives the engine its SpillStore, and scales its buffers to the limit. 0: no limit.
void limitStateMemory(EngineOptions& engine, std::uint64_t limit);

}  // namespace foreshard
