#include "engine/cluster/history/cluster_recorder.h"

#include "engine/cluster/history/history_feed.h"
#include "engine/cluster/history/lasting_counters.h"
#include "engine/cluster/history/milestone_tracker.h"
#include "engine/cluster/overview/machine_loss.h"
#include "engine/cluster/overview/partition_details.h"
#include "engine/cluster/partition/savepoint/savepoint_coordinator.h"
#include "engine/common/model/scaling/recovery_cause.h"
#include "engine/storage/control_log/savepoints.h"

#include <deque>

namespace foreshard {
namespace {

constexpr Nanos kCountersStoredEvery = 5s;
constexpr std::size_t kRecoveriesListed = 256;
constexpr unsigned kRecoveryBitsPerTerm = 32;

BytesView blobIn(const ReplicatedLog& log, const char* key)
{
    const auto found = log.state().blobs.find(key);
    return found == log.state().blobs.end() ? BytesView() : BytesView(found->second);
}

MilestoneTracker::Election electionOf(const CoordinatorPort& port)
{
    const WallMillis now = port.env.strand.wallNow();
    const std::vector<LeaderTerm> terms = port.log.view().terms;
    const WallMillis contactMs = terms.size() < 2 ? 0 : terms[terms.size() - 2].untilMs;
    return {now, contactMs == 0 ? now : contactMs};
}

class ClusterRecorder final : public CoordinatorService {
public:
    ClusterRecorder(HistoryOutlet outlet, std::shared_ptr<RecorderBooks> books,
                    CoordinatorPort port)
        : outlet_(std::move(outlet)),
          books_(std::move(books)),
          port_(std::move(port)),
          feeds_(port_.view.partitions().size())
    {
        for (const char* key : {kJobSavepointKey, kStoppedJobKey})
            savepoints_[key] = blobIn(port_.log, key);
    }

    void tick() override
    {
        const CoordinatorView& view = port_.view;
        for (const Say& event : tracker_.observe(port_.job(), port_.env.strand.wallNow()))
            port_.note(event);
        observeSavepoints();
        store(tracker_.book(), storedMilestones_);
        hasObserved_ = true;
        updateCounters(counters_, view);
        if (view.now() >= countsAt_ && store(counters_, storedCounters_))
            countsAt_ = view.now() + kCountersStoredEvery;
        if (outlet_.sample && view.now() >= samplesAt_) sample();
    }

    void complete(ClusterSnapshot& status) override
    {
        tracker_.setVersion(status.job.version);
        status.milestones = tracker_.book().milestones;
        // No worker measures how long the input of a failed partition waits.
        for (const Milestone& one : status.milestones)
            if (one.endedMs == 0 && isFailure(one) && !one.partitions.empty())
                status.flow.lagMs =
                    std::max(status.flow.lagMs, port_.env.strand.wallNow() - one.wallMs);
        status.recoveries.assign(recoveries_.begin(), recoveries_.end());
        updateCounters(counters_, port_.view);
        showCounters(counters_, status);
    }

private:
    struct Feed {
        FeedReceipt taken;
        std::vector<ShardSnapshot> shards;
    };

    template <class Book>
    Book storedBook() const
    {
        const BytesView stored =
            books_ ? BytesView((*books_)[Book::kKey]) : blobIn(port_.log, Book::kKey);
        return decodeHistoryValue<Book>(stored).value_or(Book{});
    }

    // False: there is nothing to write.
    template <class Book>
    bool store(const Book& book, Book& stored)
    {
        if (book == stored) return false;
        stored = book;
        Bytes bytes = encodeHistoryValue(book);
        // A failure of the log also fails the coordinator's own entries, and is reported there.
        if (books_)
            (*books_)[Book::kKey] = std::move(bytes);
        else if (bytes.size() <= BlobWritten::kValueBytesMax)
            port_.log.propose(BlobWritten{Book::kKey, std::move(bytes)}, 0, [](const auto&) {});
        return true;
    }

    // Only a backup takes a savepoint of the whole job without stopping it.
    void observeSavepoints()
    {
        for (auto& [key, known] : savepoints_) {
            const BytesView stored = blobIn(port_.log, key.c_str());
            if (stored == known) continue;
            known = stored;
            if (stored.empty()) continue;
            const WallMillis now = port_.env.strand.wallNow();
            tracker_.add(
                {key == kStoppedJobKey ? MilestoneKind::kSavepoint : MilestoneKind::kBackup, now, 0,
                 now});
        }
    }

    void sample()
    {
        ClusterSnapshot status = port_.status();
        status.shards.clear();
        for (std::uint32_t id = 0; id < feeds_.size(); ++id) {
            const bool runs = port_.clients.checkWorker(id).ok();
            if (runs && feeds_[id].shards.empty())
                port_.services.send({{}, id}, FeedBatch::kService,
                                    encodeHistoryValue(FeedReceipt{}));
            ClusterSnapshot part;
            part.shards = feeds_[id].shards;
            if (!runs) markUnowned(part);
            std::ranges::move(part.shards, std::back_inserter(status.shards));
        }
        estimateShardLoss(status);
        samplesAt_ = port_.view.now() + samplePeriod(status.shards.size());
        outlet_.sample(std::move(status));
    }

    void takeBatch(const ServicePeer& from, const SharedBytes& bytes)
    {
        // Recoveries can be attributed only after the first look at the cluster.
        if (!hasObserved_ || from.partition >= feeds_.size()
            || port_.view.table().rows[from.partition].owner != from.machine)
            return;
        std::optional<FeedBatch> batch = decodeHistoryValue<FeedBatch>(bytes);
        Feed& feed = feeds_[from.partition];
        if (!batch || batch->lists.shards.size() > HistoryFeed::kShardsMax) return;
        if (batch->worker != feed.taken.worker || batch->number > feed.taken.number) {
            feed.taken = {batch->worker, batch->number};
            record(*batch);
        }
        feed.shards = std::move(batch->lists.shards);
        port_.services.send(from, FeedBatch::kService, encodeHistoryValue(feed.taken));
    }

    void record(const FeedBatch& batch)
    {
        for (const RecoverySnapshot& reported : batch.lists.recoveries) {
            std::optional<RecoverySnapshot> one = attributed(reported, tracker_.book().milestones);
            if (!one) continue;
            one->seq = ++recoverySeq_;
            recoveries_.push_back(*one);
            if (recoveries_.size() > kRecoveriesListed) recoveries_.pop_front();
            if (outlet_.record) outlet_.record(*one);
        }
        if (!outlet_.record) return;
        std::ranges::for_each(batch.decisions, std::ref(outlet_.record));
        std::ranges::for_each(batch.lists.checkpoints, std::ref(outlet_.record));
        std::ranges::for_each(batch.lists.moves, std::ref(outlet_.record));
    }

    HistoryOutlet outlet_;
    std::shared_ptr<RecorderBooks> books_;  // null: they are in the control log
    CoordinatorPort port_;
    std::vector<Feed> feeds_;  // by partition
    MilestoneBook storedMilestones_ = storedBook<MilestoneBook>();
    MilestoneTracker tracker_{port_.view, storedMilestones_, electionOf(port_)};
    CounterBook storedCounters_ = storedBook<CounterBook>();
    CounterBook counters_ = storedCounters_;
    std::map<std::string, Bytes> savepoints_;  // the blobs, as last seen
    std::deque<RecoverySnapshot> recoveries_;
    std::uint64_t recoverySeq_ = port_.log.term() << kRecoveryBitsPerTerm;
    Nanos countsAt_{0};
    Nanos samplesAt_{0};
    bool hasObserved_ = false;
    std::shared_ptr<void> listener_ = port_.services.listen(
        FeedBatch::kService, port_.env.strand, std::bind_front(&ClusterRecorder::takeBatch, this));
};

}  // namespace

std::unique_ptr<CoordinatorService> makeClusterRecorder(HistoryOutlet outlet,
                                                        const CoordinatorPort& port)
{
    return std::make_unique<ClusterRecorder>(std::move(outlet), nullptr, port);
}

std::unique_ptr<CoordinatorService> makeJobRecorder(const std::shared_ptr<RecorderBooks>& books,
                                                    const CoordinatorPort& port)
{
    FS_CHECK(books != nullptr);
    return std::make_unique<ClusterRecorder>(HistoryOutlet{}, books, port);
}

}  // namespace foreshard
