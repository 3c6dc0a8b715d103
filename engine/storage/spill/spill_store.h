#pragma once
// The SpillStore is what the shards of one process share under --state-memory: the memory budget
// and the open state files. It knows no operator and no checkpoint. Any thread may call.
#include "engine/common/model/data_directory.h"
#include "engine/storage/spill/state_manifest.h"

#include <map>

namespace foreshard {

inline constexpr const char* kStateFolder = "state";

std::string stateFilePath(const DataDirectory& data, const std::string& name);
// The name of the copy in a repository. A file from before `cluster init` has no `object`.
std::string stateObjectOf(const StateFileRef& ref);
// Reads and verifies a file. kCorrupt: it is damaged or missing.
Result<Bytes> readLocalStateFile(Disk& disk, const DataDirectory& data, const std::string& name);
// The same for the copy that counts, which is the repository's if there is one.
Result<Bytes> readKeptStateFile(Disk& disk, const DataDirectory& data, const StateFileRef& ref);
// Whether a write may succeed when it is repeated later.
bool isTransientWriteError(const Status& status);

class SpillStore {
public:
    using Tasks = std::vector<std::function<void()>>;
    // Above this writeBacklog(), a thread that builds files writes them before it builds more.
    static constexpr double kWriteBacklogMax = 4;

    struct Options {
        std::string dataDirectory;
        std::uint64_t budgetBytes = 0;  // for resident keys, and the indexes of the files
        std::size_t fileBytes = 0;
        std::uint64_t firstFileId = 0;  // random
        TableKind tables = TableKind::kRocksDb;
        // Runs its argument under a lock, where there are several threads.
        std::function<void(const std::function<void()>&)> exclusively = [](const auto& work) {
            work();
        };
        // Called often while state changes, so that the process can release unused memory.
        std::function<void()> watchMemory = [] {};
        // Returns when all tasks are done. The first one runs on the calling thread.
        std::function<void(const Tasks&)> concurrently = [](const Tasks& tasks) {
            for (const auto& task : tasks)
                task();
        };
    };

    explicit SpillStore(Options options)
        : options_(std::move(options)), nextFileId_(options_.firstFileId)
    {
    }
    const Options& options() const { return options_; }
    // A cluster spills only once all its machines can read state files. open() implies that.
    void setEnabled(bool enabled) { enabled_ = enabled; }

    // The resident size of one shard has changed.
    void account(std::uint64_t before, std::uint64_t after);
    // The resident size of all shards, as a share of what they may use.
    double pressure() const;
    // Whether a shard of this size is among the largest, which evict first.
    bool isLarge(std::uint64_t residentBytes) const;
    // Bytes that wait for persist(), in units of full files.
    double writeBacklog() const;

    // Registers a new file, which is still in memory.
    Result<StateFileRef> add(StateFileBuilder& builder);
    // Opens the files of a checkpoint, fetching them from the repository if necessary. From then
    // on only a StateFileCollector deletes them.
    Status open(Disk& disk, StateManifest& manifest);
    // Writes new files, and deletes unused ones that no checkpoint has ever referred to.
    // `meanwhile` runs while the writes wait for the disk, and its error takes precedence.
    Status persist(Disk& disk, const std::function<Status()>& meanwhile = {});
    bool isInUse(const std::string& name) const;

private:
    struct Known {
        std::weak_ptr<StateFile> file;
        bool checkpointed = false;
    };

    Result<std::shared_ptr<StateFile>> load(Disk& disk, const StateFileRef& ref) const;

    const Options options_;
    const std::shared_ptr<FileMemory> memory_ = std::make_shared<FileMemory>();
    std::atomic<bool> enabled_ = true;
    std::atomic<std::uint64_t> nextFileId_;
    std::atomic<std::uint64_t> units_ = 0;    // the sum of the shards' sizes
    std::atomic<std::uint64_t> squares_ = 0;  // and of their squares
    std::map<std::string, Known> files_;      // only within exclusively()
};

// Writes sorted entries as the files of one run.
class RunWriter {
public:
    // `fileBytes`: the size at which a file ends.
    RunWriter(SpillStore& store, std::size_t fixedBytes, std::size_t fileBytes)
        : store_(store), fixedBytes_(fixedBytes), fileBytes_(fileBytes)
    {
    }
    // Whether the entry would begin another file.
    bool endsFileBefore(const StoredEntry& entry) const;
    Status add(const StoredEntry& entry);
    Status endFile();
    SortedRun& run() { return run_; }

private:
    SpillStore& store_;
    std::size_t fixedBytes_;
    std::size_t fileBytes_;
    std::optional<StateFileBuilder> builder_;
    SortedRun run_;
};

}  // namespace foreshard
