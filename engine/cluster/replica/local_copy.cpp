#include "engine/cluster/replica/local_copy.h"

#include "engine/cluster/replica/box_files.h"

#include <algorithm>
#include <deque>

namespace foreshard::replica {
namespace {

constexpr Nanos kLookAgain = 100ms;

}  // namespace

// A strand whose tasks run when its owner waits, and no network. It has no timers: with them a
// journal would write by itself, also just when the boxes are handed to an edge.
class LocalCopy::Pump final : public Strand, public Network {
public:
    Instant now() const override { return {Nanos(Clock::now().time_since_epoch()).count()}; }
    WallMillis wallNow() const override { return 0; }
    void post(Task task) override
    {
        const std::lock_guard lock(mutex_);
        tasks_.push_back(std::move(task));
        posted_.notify_one();
    }
    void postAfter(Nanos /*delay*/, Task /*task*/) override {}
    void spend(Nanos /*cost*/, bool /*busy*/) override {}
    Nanos used() const override { return {}; }

    Status open(const std::string& /*name*/, Strand& /*strand*/, Handler /*handler*/) override
    {
        return Error{Errc::kUnsupported, "the boxes of a follower have no network"};
    }
    void close(const std::string& /*name*/) override {}
    void send(const std::string& /*from*/, const std::string& /*to*/,
              SharedBytes /*message*/) override
    {
    }

    // False: none came.
    bool runOne()
    {
        std::unique_lock lock(mutex_);
        if (!posted_.wait_for(lock, kLookAgain, [this] { return !tasks_.empty(); })) return false;
        const Task task = std::move(tasks_.front());
        tasks_.pop_front();
        lock.unlock();
        task();
        return true;
    }

private:
    std::mutex mutex_;
    std::condition_variable posted_;
    std::deque<Task> tasks_;
};

LocalCopy::LocalCopy(const Context& context)
    : context_(context),
      pump_(std::make_unique<Pump>()),
      env_{*pump_, context.disk, *pump_, random_},
      boxes_(context.options.boxes.boxes)
{
}

LocalCopy::~LocalCopy()
{
    static_cast<void>(close());  // whoever opens the boxes next finds what is there
    // The disk, which lives longer, may still answer one of those writes.
    if (abandoned_) static_cast<void>(pump_.release());
}

Status LocalCopy::open()
{
    if (store_) return {};
    FS_TRY(const std::uint32_t there, BoxFiles(context_).count());
    BoxStore::Options options = context_.options.boxes;
    options.directory = context_.data.boxes();
    options.boxes = boxes_ = std::max({boxes_, there, 1U});
    options.syncEvery = {};
    options.compress = false;  // a sealed segment may have to be cut; an edge makes up for it
    FS_TRY(store_, BoxStore::open(env_, options, [](ShardId) { return BoxStore::kAllFrames; }));
    position_ = store_->sourcePosition();
    numbers_.clear();
    written_ = {};
    return {};
}

Error LocalCopy::abandon(Error error)
{
    abandoned_ = true;
    while (pump_->runOne()) {
    }
    store_.reset();
    return error;
}

Status LocalCopy::waitFor(const std::function<bool()>& done)
{
    while (!done()) {
        if (!written_.ok()) return abandon(written_.error());
        if (store_->waitingForSpace())
            return abandon(
                {Errc::kNoSpace, "the buffer boxes in " + context_.data.boxes()
                                     + " are lagging: the disk is full: free some space"});
        pump_->runOne();
    }
    return {};
}

Status LocalCopy::rest()
{
    return waitFor([this] { return store_->batchesInFlight() == 0; });
}

Status LocalCopy::close()
{
    if (store_) FS_TRY_STATUS(waitFor([this] { return store_->atRest(); }));
    store_.reset();
    return {};
}

// It names the length of every file.
Status LocalCopy::breakSeal()
{
    if (sealBroken_) return {};
    FS_TRY_STATUS(context_.disk.remove(context_.data.seal()));
    FS_TRY_STATUS(context_.disk.syncDirectory(context_.data.path()));
    sealBroken_ = true;
    return {};
}

Status LocalCopy::cutBehind(std::uint64_t batch)
{
    FS_TRY_STATUS(close());
    FS_TRY_STATUS(breakSeal());
    return BoxFiles(context_).cutBehind(batch);
}

Status LocalCopy::dropBefore(std::uint64_t batch)
{
    if (batch <= span().wholeFrom) return {};
    FS_TRY_STATUS(breakSeal());
    store_->dropBefore(batch);
    return {};
}

Status LocalCopy::prepareFor(std::uint64_t batch, const WholeBatch& whole)
{
    FS_TRY_STATUS(breakSeal());
    const std::uint32_t before = boxes_;
    for (const SealedFrame& frame : whole.frames)
        boxes_ = std::max(boxes_, frame.box.value + 1);
    const bool late = store_->empty() && batch > 1;
    if (boxes_ == before && !late) return {};
    const std::uint64_t last = span().last;
    FS_TRY_STATUS(close());
    if (late) FS_TRY_STATUS(BoxFiles(context_).beginWith(whole.frames, random_));
    FS_TRY_STATUS(open());
    if (span().last == last) return {};
    // The first few batches of boxes that have begun late pass for torn ones.
    return Error{Errc::kUnavailable,
                 "the number of buffer boxes has increased, so they are refilled"};
}

Status LocalCopy::checkNumbers(std::uint64_t batch, const WholeBatch& whole)
{
    for (std::size_t i = 0; i < whole.frames.size(); ++i) {
        const ShardId shard = whole.frames[i].shard;
        const FrameNo n = whole.numbers[i];
        const auto [known, first] = numbers_.try_emplace(shard, store_->core().lastAppended(shard));
        // Retention may have taken a shard's newest frames, and left older ones in another box.
        const bool sure = !first || (span().wholeFrom == 1 && batch == span().last + 1);
        if (sure ? n != known->second + 1 : n <= known->second)
            return Error{Errc::kGap, nameBatches(batch, batch) + " in JetStream has frame "
                                         + std::to_string(n) + " of shard "
                                         + std::to_string(shard.value) + " after frame "
                                         + std::to_string(known->second)
                                         + ": the copies belong to different streams: move "
                                         + context_.data.boxes() + " elsewhere, and it is rebuilt"};
        known->second = n;
    }
    return {};
}

Status LocalCopy::append(std::uint64_t batch, const WholeBatch& whole)
{
    Status status = prepareFor(batch, whole);
    if (status.ok()) status = checkNumbers(batch, whole);
    if (!status.ok()) {
        FS_TRY_STATUS(close());
        return status;
    }
    FS_TRY_STATUS(waitFor([this] { return store_->batchesInFlight() < kBatchesInFlightMax; }));
    status = store_->appendSealed(batch, whole.frames, [this](const Status& done) {
        if (written_.ok()) written_ = done;
    });
    if (!status.ok()) return abandon(status.error());
    position_ = whole.after;
    return {};
}

}  // namespace foreshard::replica
