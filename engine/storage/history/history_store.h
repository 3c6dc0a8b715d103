#pragma once
// HistoryStore is the writing end of the history file (FORMAT.md): what happened and once-a-second
// samples, in one SQLite database of bounded size. For one strand.
#include "engine/storage/history/history_copy.h"
#include "engine/storage/history/history_file.h"
#include "engine/storage/history/history_rows.h"
#include "engine/common/model/status/history_period.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class HistoryStore {
public:
    static constexpr std::uint64_t kBytesMin = 1U << 20U;

    // Opens or makes the file. kCorrupt when it is damaged, kUnsupported when it is somebody else's
    // or of another version. `bytesMax` is at least kBytesMin.
    static Result<std::unique_ptr<HistoryStore>> open(const std::string& path,
                                                      std::uint64_t bytesMax);
    // Gives a file that cannot be used another name; returns that. kBusy when all names are taken.
    static Result<std::string> setAside(const std::string& path);

    // All in one transaction.
    Status write(const std::vector<HistoryEntry>& entries,
                 const std::vector<ClusterSnapshot>& samples);
    Status addOutage(const Outage& outage);
    // The time of the newest row; 0 in a new file.
    Result<WallMillis> lastWrittenMs();
    // The time of the last sample before `at`; 0 if there is none.
    Result<WallMillis> sampleBefore(WallMillis at);

    // Later rows get ids that other machines can copy them by; see history_copy.h.
    void numberRowsFrom(WallMillis now) { idFloor_ = historyIdAt(now); }
    Result<std::int64_t> newestId() { return newestHistoryId(*database_); }
    Result<HistoryPage> page(HistoryIds wanted);
    Status add(const HistoryPage& page);

private:
    HistoryStore(std::unique_ptr<Sqlite> database, std::uint64_t bytesMax)
        : database_(std::move(database)), bytesMax_(bytesMax)
    {
    }
    static Status check(Sqlite& database);
    static Status addLateColumns(Sqlite& database);
    Status prepare();
    Status checkPresent() const;
    Status inTransaction(const std::function<Status()>& work);
    Status writeAll(const std::vector<HistoryEntry>& entries,
                    const std::vector<ClusterSnapshot>& samples);
    Status addEvent(const HistoryEvent& event);
    Status addSample(const ClusterSnapshot& sample);
    Status makeRoom();

    std::unique_ptr<Sqlite> database_;  // goes after the statements
    std::uint64_t bytesMax_;
    std::int64_t idFloor_ = 0;
    std::optional<SqliteStatement> event_, checkpoint_, shard_, node_, total_;
};

}  // namespace foreshard
