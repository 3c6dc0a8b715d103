#pragma once
// A StateFile is an immutable table of keys with their states, sorted by hash and thus by slot,
// and of their timers. Shards and checkpoints share files. Any thread may use one. See FORMAT.md.
#include "engine/common/base/atomic_shared_ptr.h"
#include "engine/common/env/env.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/wire/little_endian.h"
#include "engine/storage/spill/table_format.h"

#include <atomic>

namespace foreshard {

// A time and a key's hash: the order in which timers fire.
using TimerPosition = std::pair<std::int64_t, std::uint64_t>;
inline constexpr TimerPosition kNoTimer{kNeverMs, 0};

struct StoredEntry {
    static constexpr std::size_t kHeadBytes = 2 * sizeof(std::uint32_t);

    BytesView packed;  // as in a checkpoint: engine/dataflow/node/FORMAT.md
    std::uint64_t hash = 0;
    std::int64_t wakeMs = kNeverMs;
    bool deleted = false;  // a tombstone; the state is that of a new key

    // Takes the packed entry off the front of `from`.
    static BytesView takePacked(BytesView& from, std::size_t fixedBytes)
    {
        const BytesView first =
            from.substr(0, kHeadBytes + loadNumber<std::uint32_t>(from.data()) + fixedBytes
                               + loadNumber<std::uint32_t>(from.data() + 4));
        from.remove_prefix(first.size());
        return first;
    }
    // Takes an entry off the front of a page, without computing its hash.
    static StoredEntry take(BytesView& page, std::size_t fixedBytes);
    BytesView key() const
    {
        return packed.substr(kHeadBytes, loadNumber<std::uint32_t>(packed.data()));
    }
    // The fixed part, unaligned, and the variable part.
    BytesView state() const { return packed.substr(kHeadBytes + key().size()); }
};

// The memory that the files of a process use.
struct FileMemory {
    std::atomic<std::uint64_t> indexBytes = 0;  // with the filters
    std::atomic<std::uint64_t> unwrittenBytes = 0;
};

// Derived from the content, so that readers can verify it.
std::string stateFileName(BytesView content);

class StateFile {
public:
    struct Summary {
        std::uint64_t fixedBytes = 0;
        std::uint64_t entries = 0;
        std::uint64_t lastHash = 0;
    };

    // The content stays in memory until persist() or useCopyOnDisk().
    static Result<std::shared_ptr<StateFile>> open(Bytes content, std::string path,
                                                   std::shared_ptr<FileMemory> memory);
    StateFile(Bytes content, std::string path, std::shared_ptr<FileMemory> memory);
    ~StateFile();

    // Writes the file durably, unless that is done. kBusy: another thread is writing it.
    Status persist(Disk& disk);
    Status useCopyOnDisk(Disk& disk);
    bool isOnDisk() const { return onDisk_; }
    // Verified.
    Result<Bytes> content() const;
    const std::string& path() const { return path_; }
    const Summary& summary() const { return summary_; }

    [[gnu::always_inline]] void prefetchFilter(std::uint64_t hash) const
    {
        __builtin_prefetch(filterBlock(hash));
    }
    // False: no key has this hash.
    bool mayHold(std::uint64_t hash) const;

private:
    friend class PageReader;
    struct Source {
        Bytes content;
        std::unique_ptr<File> file;
    };

    const char* filterBlock(std::uint64_t hash) const;
    bool readAt(std::uint64_t position, std::size_t length, char* to) const;
    Status readSummary();
    Error unreadable() const;

    std::string path_;
    std::size_t size_;
    std::shared_ptr<FileMemory> memory_;
    AtomicSharedPtr<const Source> source_;
    std::atomic<bool> onDisk_ = false;
    std::atomic<bool> writing_ = false;
    mutable std::atomic<bool> readFailed_ = false;
    std::unique_ptr<SortedTable> table_;
    Summary summary_;
    Bytes filter_;
    std::size_t indexBytes_ = 0;
};

// Reads the pages of one file, on one thread. A page is valid until the next call.
class PageReader {
public:
    explicit PageReader(std::shared_ptr<const StateFile> file)
        : file_(std::move(file)), cursor_(file_->table_->cursor())
    {
    }
    // The first page with an item at or after the position; empty if there is none.
    Result<BytesView> entries(std::uint64_t hash);
    Result<BytesView> timers(TimerPosition from);

private:
    Result<BytesView> seek(BytesView key);

    std::shared_ptr<const StateFile> file_;
    TableCursor cursor_;
    Bytes sought_;  // the key that led to page_
    TableItem page_;
};

class StateFileBuilder {
public:
    StateFileBuilder(const TableFormat& format, std::size_t fixedBytes, std::size_t expectedBytes);

    // REQUIRES: entries ascend by hash, then by key.
    void add(const StoredEntry& entry);
    std::size_t bytes() const { return bytes_; }
    const std::vector<std::uint64_t>& hashes() const { return hashes_; }
    TimerPosition firstTimer() const { return firstTimer_; }
    // `id` makes the content, and with it the name, unique.
    Bytes finish(std::uint64_t id);

private:
    void endPage(BytesView key);

    std::unique_ptr<TableWriter> table_;
    std::size_t fixedBytes_;
    std::size_t pageBytes_;
    std::size_t bytes_ = 0;
    Bytes page_;
    std::vector<std::uint64_t> hashes_;
    std::vector<std::pair<TimerPosition, std::size_t>> timers_;  // with the place in timerKeys_
    Bytes timerKeys_;
    TimerPosition firstTimer_ = kNoTimer;
};

}  // namespace foreshard
