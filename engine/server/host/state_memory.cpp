#include "engine/server/host/state_memory.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/process_stats.h"
#include "engine/common/env/real/system_random.h"
#include "engine/job/assembly/engine_parts.h"
#include "engine/storage/spill/spill_store.h"

#include <algorithm>
#include <mutex>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <system_error>

// Of jemalloc, which not every program is linked with.
extern "C" __attribute__((weak)) int mallctl(const char* name, void* old, std::size_t* oldLength,
                                             void* now, std::size_t nowLength);

namespace foreshard {
namespace {

constexpr std::uint64_t kMebibyte = 1U << 20U;
// The program, its libraries and its threads.
constexpr std::uint64_t kProcessBytes = 48 * kMebibyte;
// Below this limit, the process cannot stay within it.
constexpr std::uint64_t kProcessLimitMin = 128 * kMebibyte;

// The allocator keeps freed pages for reuse (app/allocator.cpp), but must not exceed the limit.
class MemoryTrimmer {
public:
    explicit MemoryTrimmer(std::uint64_t limit) : limit_(std::max(limit, kProcessLimitMin)) {}

    void watch()
    {
        const std::unique_lock lock(mutex_, std::try_to_lock);
        const auto now = std::chrono::steady_clock::now();
        if (!lock || now < next_ || mallctl == nullptr) return;
        next_ = now + 10ms;
        if (readRssBytes() <= limit_ + limit_ / 8) return;
        // One byte in use would keep a huge page resident.
        ::prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
        mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);  // all arenas
        next_ = now + 50ms;
    }

private:
    const std::uint64_t limit_;
    std::mutex mutex_;
    std::chrono::steady_clock::time_point next_;
};

// Writing a state file is mostly waiting for two syncs, and concurrent syncs share a commit of the
// file system's journal. Starting a thread takes far less time than one of them.
void runConcurrently(const SpillStore::Tasks& tasks)
{
    constexpr std::size_t kThreadsMax = 8;
    const auto runFrom = [&tasks](std::size_t first) {
        for (std::size_t i = first; i < tasks.size(); i += kThreadsMax)
            tasks[i]();
    };
    std::vector<std::thread> helpers;
    for (std::size_t i = 1; i < std::min(tasks.size(), kThreadsMax); ++i) {
        try {
            helpers.push_back(startHelperThread("fs-spill", std::bind_front(runFrom, i)));
        } catch (const std::system_error&) {
            runFrom(i);  // the process is at its thread limit
        }
    }
    runFrom(0);
    for (std::thread& helper : helpers)
        helper.join();
}

// Every state file is kept open.
void raiseOpenFileLimit()
{
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return;
    files.rlim_cur = std::max(files.rlim_cur, std::min<rlim_t>(files.rlim_max, 1U << 19U));
    ::setrlimit(RLIMIT_NOFILE, &files);
}

}  // namespace

std::shared_ptr<SpillStore> makeSpillStore(std::uint64_t limit, const std::string& dataDirectory)
{
    if (limit == 0) return nullptr;
    raiseOpenFileLimit();
    SpillStore::Options options{dataDirectory};
    // The remainder is for frames, files being built and fragmentation.
    options.budgetBytes = std::max(limit / 4, (limit - std::min(limit, kProcessBytes)) / 8 * 5);
    options.fileBytes = std::clamp(limit / 96, kMebibyte / 4, 8 * kMebibyte);
    options.firstFileId = SystemRandom().next();
    options.exclusively = [mutex = std::make_shared<std::mutex>()](const auto& work) {
        const std::lock_guard lock(*mutex);
        work();
    };
    options.watchMemory = [trimmer = std::make_shared<MemoryTrimmer>(limit)] { trimmer->watch(); };
    options.concurrently = runConcurrently;
    return std::make_shared<SpillStore>(std::move(options));
}

void limitStateMemory(EngineOptions& engine, std::uint64_t limit)
{
    if (limit == 0) return;
    engine.node.spill = engine.control.spill = makeSpillStore(limit, engine.control.dataDirectory);
    const std::uint64_t share = std::max(limit, kProcessLimitMin) / 16;
    engine.edge.boxes.cacheBytesMax = std::min(engine.edge.boxes.cacheBytesMax, share / 2);
    // The index of an open segment is in memory, and with short records as large as the segment.
    const std::uint32_t boxes = std::max({2U, engine.edge.boxes.boxes, engine.control.nodes});
    const std::uint64_t ofBox = std::max(share / 2 / boxes, kMebibyte);
    engine.edge.boxes.segmentBytesMax = std::min(engine.edge.boxes.segmentBytesMax, ofBox);
    engine.edge.batchBytes = std::min(engine.edge.batchBytes, share / 32);
    const std::uint64_t ofShard =
        std::max(share / std::max(1U, engine.control.shards), kMebibyte / 4);
    engine.node.windowBytes = std::min(engine.node.windowBytes, ofShard);
    engine.node.outputs.pendingBytesMax = std::min(engine.node.outputs.pendingBytesMax, ofShard);
}

}  // namespace foreshard
