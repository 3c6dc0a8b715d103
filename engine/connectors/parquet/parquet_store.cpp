// A commit appends rows to the staging log. A second thread writes the Parquet files, so commits
// continue during a roll.
#include "engine/common/base/error_reason.h"
#include "engine/common/base/time.h"
#include "engine/connectors/parquet/parquet_sink.h"

#include <future>
#include <set>
#include <thread>

namespace foreshard {
namespace {

using SteadyClock = std::chrono::steady_clock;

// Each commit creates a file or an object, so small ones are spaced out. The rows that arrive
// meanwhile join the next one. Large commits earn credit, so a busy job never waits.
class CommitPace {
public:
    void await(std::size_t bytes)
    {
        constexpr std::size_t kCostBytes = 64U << 10U;
        credit_ = std::min(credit_ + bytes, 16 * kCostBytes);
        if (credit_ < kCostBytes)
            std::this_thread::sleep_until(last_ + 100ms);
        else
            credit_ -= kCostBytes;
        last_ = SteadyClock::now();
    }

private:
    std::size_t credit_ = 0;
    SteadyClock::time_point last_;
};

// Of all partitions but 0.
Result<std::vector<StagingLog>> loadOtherLogs(FileStorage& storage, const ParquetAddress& address)
{
    FS_TRY(const auto partitions, StagingLog::partitions(storage, address.folder()));
    std::vector<StagingLog> logs;
    for (const std::uint32_t partition : partitions)
        if (partition != 0) FS_TRY_STATUS(logs.emplace_back(storage, address, partition).load());
    return logs;
}

class ParquetStore final : public Store {
public:
    ParquetStore(ParquetSink sink, std::uint32_t partition)
        : sink_(std::move(sink)), root_(sink_.address.folder()), partition_(partition)
    {
    }
    ~ParquetStore() override { cancelled_ = true; }

    Status connect() override
    {
        cancelled_ = true;
        task_ = {};  // waits for it
        cancelled_ = false;
        rows_.reset();
        FS_TRY_STATUS(parquetLibrary());
        FS_TRY(storage_, sink_.address.connect());
        log_.emplace(*storage_, sink_.address, partition_);
        return {};
    }

    Result<std::string> read() override
    {
        // An idle writer asks every second, and S3 charges for each request.
        if (rows_ && SteadyClock::now() < readAt_ + 10s) return log_->state().progress;
        readAt_ = SteadyClock::now();
        const std::uint64_t token = log_->state().token;
        const Status loaded = log_->load();
        if (!loaded.ok() && loaded.error().code == Errc::kInvalid)
            return Error{Errc::kInvalid, "its path is a file, but a Parquet sink writes a folder"}
                .withAdvice("name a folder");
        if (!loaded.ok()) return loaded.error();
        if (rows_ && log_->state().token != token) return StagingLog::overtaken();
        return log_->state().progress;
    }

    // The log itself refuses the second of two writers.
    Status fence() override { return {}; }

    Result<std::string> preview(Clearing clearing) override
    {
        FS_TRY(const std::vector<StagingLog> others, loadOtherLogs(*storage_, sink_.address));
        FS_TRY(const std::vector<std::string> files, filesToClear(clearing, others));
        if (files.empty()) return std::string();
        return "deletes " + std::to_string(files.size()) + " Parquet file"
               + (files.size() == 1 ? "" : "s") + " that Foreshard has written";
    }

    Status begin(Clearing clearing) override
    {
        FS_TRY(std::vector<StagingLog> others, loadOtherLogs(*storage_, sink_.address));
        if (deletesRows(clearing)) {
            StagingState own = log_->state();
            own.isClearing = 1;
            FS_TRY_STATUS(log_->discard(own));
            for (StagingLog& other : others)
                FS_TRY_STATUS(
                    other.discard({.rolls = other.state().rolls, .stream = other.state().stream}));
        }
        FS_TRY(const std::vector<std::string> files, filesToClear(clearing, others));
        return storage_->remove(files);
    }

    Status compare(StoreProgress& /*progress*/) override
    {
        FS_TRY_STATUS(sink_.checkContinues(log_->state()));
        return rows_ ? advance() : Status{};
    }

    Status commit(std::span<const OutputBatch> batches, StoreProgress& progress) override
    {
        FS_CHECK(rows_ || batches.empty());
        if (!rows_) return claim(progress);
        FS_TRY_STATUS(advance());
        Bytes packed;
        for (const OutputBatch& batch : batches)
            packed += batch.packed;
        FS_TRY_STATUS(rows_->add(sink_.schema, packed));
        for (const auto& [column, warning] : rows_->changedValues())
            warnOnce(column, warning);
        pace_.await(packed.size());
        return append(progress, std::move(packed));
    }

    std::vector<std::string> takeWarnings() override { return std::exchange(warnings_, {}); }

private:
    void warnOnce(const std::string& subject, const std::string& warning)
    {
        if (warned_.insert(subject).second) warnings_.push_back(warning);
    }

    Status moveOwnLog()
    {
        if (log_->hasMoved()) return log_->removeEntriesInside();
        if (!sink_.movesLogs) return {};
        Status moved = sink_.moveLog(*log_, cancelled_);
        if (moved.ok() || moved.error().code != Errc::kUnsupported) return moved;
        warnOnce({}, "rows are staged inside its folder, so Polars needs the pattern **/*.parquet ("
                         + moved.error().message
                         + "): write to a subfolder, or set staging=inside");
        return {};
    }

    Status append(const StoreProgress& progress, Bytes packed)
    {
        StagingState next = log_->state();
        next.stream = progress.stream;
        next.isClearing = 0;
        next.progress = progressText(progress);
        next.schema = sink_.schema.fingerprint();
        return log_->append(std::move(next), std::move(packed));
    }

    // Only in the sink's own folder and its partition folders. Null: of any stream.
    Result<std::vector<std::string>> filesOf(const std::set<std::uint64_t>* streams)
    {
        const auto isOwn = [&](const std::string& path, bool isFolder) {
            const std::string inner = path.substr(root_.size()) + (isFolder ? "/" : "");
            if (std::ssize(partitionValuesOf(inner)) != std::ranges::count(inner, '/'))
                return false;
            const std::uint64_t stream = ParquetSink::streamOfFile(path);
            return isFolder || (stream != 0 && (streams == nullptr || streams->contains(stream)));
        };
        FS_TRY(const std::vector<StoredFile> files, storage_->list(root_, isOwn));
        std::vector<std::string> paths(files.size());
        std::ranges::transform(files, paths.begin(), &StoredFile::path);
        return paths;
    }

    Result<std::vector<std::string>> filesToClear(Clearing clearing,
                                                  const std::vector<StagingLog>& others)
    {
        std::set<std::uint64_t> streams = {log_->state().stream};
        for (const StagingLog& other : others) {
            streams.insert(other.state().stream);
            const Result<StoreProgress> progress = parseProgress(other.state().progress);
            if (!deletesRows(clearing) && progress.ok() && !progress->frames.empty())
                return Error{Errc::kInvalid,
                             "it contains the outputs of a cluster: use another folder"};
        }
        if (!deletesRows(clearing)) return std::vector<std::string>();
        return filesOf(clearing == Clearing::kAnyRows ? nullptr : &streams);
    }

    // Appends this writer's first entry, and takes over the staged rows.
    Status claim(const StoreProgress& progress)
    {
        if (log_->newest() == 0) {
            const std::set<std::uint64_t> own = {progress.stream};
            FS_TRY(const std::vector<std::string> files, filesOf(&own));
            if (!files.empty())
                return Error{Errc::kGap,
                             "it has files of this job, but its folder _foreshard is lost",
                             ErrorReason::kNeedsResink}
                    .withAdvice(
                        "restore that folder, or run `foreshard resink --force`, which "
                        "deletes the Parquet files that any job has written there");
        }
        FS_TRY_STATUS(append(progress, {}));
        FS_TRY_STATUS(log_->removeScratch());
        FS_TRY_STATUS(moveOwnLog());
        FS_TRY(rows_, sink_.loadRows(*log_, log_->state().sealed, log_->newest()));
        return {};
    }

    // Runs `work` on another thread, with its own connection.
    void start(std::function<Status(StagingLog&)> work)
    {
        task_ = std::async([this, run = std::move(work)]() mutable -> Status {
            if (!taskStorage_) {
                FS_TRY(taskStorage_, sink_.address.connect());
            }
            StagingLog log(*taskStorage_, sink_.address, partition_);
            FS_TRY_STATUS(log.load());
            return std::exchange(run, {})(log);
        });
    }

    // Without rows, the roll is one that an earlier writer has sealed.
    void startRoll(const std::shared_ptr<OutputColumns>& rows)
    {
        start([this, rows, roll = log_->state()](const StagingLog& log) -> Status {
            if (rows->folders().empty()) {
                FS_TRY(*rows, sink_.loadRows(log, roll.published, roll.sealed));
            }
            return sink_.writeFiles(log, roll, *rows, cancelled_);
        });
    }

    // A cluster that now has fewer partitions leaves logs without a writer.
    Status publishAbandoned(const StagingLog& own) const
    {
        FS_TRY(std::vector<StagingLog> others, loadOtherLogs(own.storage(), sink_.address));
        for (StagingLog& other : others) {
            if (stagingNowMs() - other.state().writtenMs <= sink_.rollAgeMs + 10'000) continue;
            if (other.state().hasUnpublishedRows()) FS_TRY_STATUS(sink_.publish(other, cancelled_));
            if (!own.hasMoved() || other.newest() == 0) continue;
            Status moved =
                other.hasMoved() ? other.removeEntriesInside() : sink_.moveLog(other, cancelled_);
            if (!moved.ok() && moved.error().code != Errc::kUnsupported) return moved;
        }
        return {};
    }

    // Finishes and starts the steps of a roll. Waits only while the next roll is full.
    Status advance()
    {
        constexpr std::uint64_t kEntriesMax = 50'000;
        const StagingState& state = log_->state();
        const bool isFull =
            rows_->packedBytes() >= sink_.rollBytes || log_->newest() - state.sealed >= kEntriesMax;
        if (!task_.valid() && state.sealed > state.published)
            startRoll(std::make_shared<OutputColumns>());
        while (task_.valid()) {
            if (!isFull && task_.wait_for(0s) == std::future_status::timeout) return {};
            FS_TRY_STATUS(task_.get());
            if (state.sealed <= state.published) break;
            FS_TRY_STATUS(log_->markPublished());
            start(&StagingLog::trim);
        }
        const bool isOld =
            state.stagedMs != 0 && stagingNowMs() - state.stagedMs >= sink_.rollAgeMs;
        if (partition_ == 0 && SteadyClock::now() >= nextSweep_) {
            nextSweep_ = SteadyClock::now() + std::max<Nanos>(5s, 1ms * sink_.rollAgeMs);
            start([this](const StagingLog& log) { return publishAbandoned(log); });
        } else if (isFull || isOld) {
            FS_TRY_STATUS(log_->seal());
            startRoll(std::make_shared<OutputColumns>(std::exchange(*rows_, {})));
        }
        return {};
    }

    const ParquetSink sink_;
    const std::string root_;
    const std::uint32_t partition_;
    std::unique_ptr<FileStorage> storage_;
    std::unique_ptr<FileStorage> taskStorage_;
    std::optional<StagingLog> log_;
    std::optional<OutputColumns> rows_;  // after the sealed entry; nothing before the first commit
    std::set<std::string> warned_;
    std::vector<std::string> warnings_;
    CommitPace pace_;
    SteadyClock::time_point readAt_;
    SteadyClock::time_point nextSweep_;
    std::atomic<bool> cancelled_ = false;
    std::future<Status> task_;  // the last member, because its destructor waits for the thread
};

}  // namespace

std::unique_ptr<Store> makeParquetStore(ParquetSink sink, std::uint32_t partition)
{
    return std::make_unique<ParquetStore>(std::move(sink), partition);
}

}  // namespace foreshard
