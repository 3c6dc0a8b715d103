#include "engine/cluster/replica/replica_keeper.h"

#include "engine/connectors/broker/stream_settings.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/cluster/replica/follower.h"
#include "engine/cluster/replica/publisher.h"

#include <algorithm>
#include <set>
#include <thread>

namespace foreshard {
namespace replica {
namespace {

constexpr std::string_view kScheme = "jetstream:";
constexpr Nanos kPoll = 20ms;
constexpr Nanos kTryAgain = 100ms;
constexpr Nanos kPauseMax = 30s;
constexpr Nanos kTroubleAfter = 1s;
constexpr Nanos kAidsPatience = 1s;
constexpr Nanos kScrubPerByte{125};  // 8 MB a second
constexpr std::uint64_t kScrubAtOnce = 4U << 20U;
constexpr std::uint64_t kScrubAtTakeOver = 128U << 20U;

Result<BrokerAddress> addressOf(const std::string& uri)
{
    const Error invalid{Errc::kInvalid,
                        "the replica address is invalid: write "
                        "jetstream:nats://HOST:PORT[,nats://HOST:PORT][?settings=FILE], with %XX "
                        "for each of / ? & , @ % inside a password"};
    if (!uri.starts_with(kScheme)) return invalid;
    return parseInternalAddress(uri, invalid);
}

Result<std::vector<SourceAid>> aidsOnDisk(const Context& context)
{
    FS_TRY(const std::vector<std::string> names, context.disk.list(context.data.path()));
    std::vector<SourceAid> aids;
    for (const std::string& name : names) {
        if (!SourceAid::isOne(name)) continue;
        FS_TRY(Bytes bytes, context.disk.readWhole(context.data.at(name)));
        aids.push_back({name, std::move(bytes)});
    }
    return aids;
}

// The thread of a machine that does not lead.
class Following {
public:
    Following(Context& context, Streams& streams, Follower& follower)
        : context_(context),
          streams_(streams),
          follower_(follower),
          thread_(startHelperThread("replica-follow", [this] { run(); }))
    {
    }
    ~Following()
    {
        stop_.raise();
        thread_.join();
    }
    Following(const Following&) = delete;
    Following& operator=(const Following&) = delete;

private:
    Status step()
    {
        const GoOn goOn = [this] { return !stop_.raised(); };
        FS_TRY(const StoredMark found, streams_.lastMark());
        FS_TRY_STATUS(follower_.settle(found.mark, goOn));
        if (Clock::now() >= scrubAt_) {
            FS_TRY(const std::uint64_t bytes, follower_.scrub(kScrubAtOnce));
            if (bytes == 0) follower_.scrubAgain();
            scrubAt_ = Clock::now()
                       + (bytes == 0 ? context_.options.checkPause
                                     : kScrubPerByte * static_cast<std::int64_t>(bytes));
            FS_TRY_STATUS(follower_.settle(found.mark, goOn));
        }
        return follower_.catchUp(found.mark, goOn);
    }
    void run()
    {
        std::set<Errc> said;  // since it was well
        Clock::time_point well = Clock::now();
        for (Nanos pause{0}; stop_.pause(pause);) {
            const Clock::time_point began = Clock::now();
            const Status status = step();
            pause = kPoll;
            if (status.ok()) {
                if (!std::exchange(said, {}).empty())
                    context_.log(LogLevel::kInfo, "is following again");
                well = Clock::now();
                continue;
            }
            const Error& error = status.error();
            // A repair that cannot be made has read all boxes.
            const Nanos took =
                error.code == Errc::kUnavailable ? Nanos{0} : Nanos(Clock::now() - began);
            pause = std::clamp(took, kTryAgain, kPauseMax);
            if (Clock::now() - well < kTroubleAfter || stop_.raised()) continue;
            if (!said.insert(error.code).second) continue;
            context_.log(LogLevel::kWarning, "cannot follow: " + error.message);
        }
    }

    Context& context_;
    Streams& streams_;
    Follower& follower_;
    Clock::time_point scrubAt_;
    StopSignal stop_;
    std::thread thread_;
};

// The steps from following to leading. Each may be repeated.
class TakeOver {
public:
    TakeOver(Context& context, Streams& streams, Follower& follower, std::uint64_t term,
             const GoOn& goOn, ReplicaKnown known)
        : context_(context),
          streams_(streams),
          follower_(follower),
          term_(term),
          goOn_(goOn),
          known_(known)
    {
    }

    bool foundLoss() const { return foundLoss_; }

    Result<std::unique_ptr<Committer>> run()
    {
        FS_TRY_STATUS(insist([this] { return fence(); }));
        FS_TRY_STATUS(follower_.setTerms(mark_.terms));
        const Status fetched = insist([this] { return fetch(); });
        if (!fetched.ok() && fetched.error().code != Errc::kNotFound) return fetched.error();
        if (!fetched.ok())
            context_.say(fetched.error().message + ": this machine's copies are used");
        FS_TRY_STATUS(follower_.local().open());
        const std::uint64_t last = mark_.terms.back().batch - 1;
        if (last < follower_.local().span().wholeFrom + kBatchesKept) {
            // So few, in boxes that have begun late, may pass for torn ones.
            FS_TRY_STATUS(follower_.local().close());
            FS_TRY_STATUS(follower_.local().open());
        }
        if (follower_.local().span().last != last) return lacks(last);
        const Offset next = follower_.local().position().nextOffset;
        FS_TRY_STATUS(follower_.local().close());
        FS_TRY(std::vector<SourceAid> aids, aidsOnDisk(context_));
        auto committer = std::make_unique<Committer>(context_, std::move(streams_), mark_,
                                                     std::move(aids), servers_);
        FS_TRY_STATUS(publishTail(*committer, last));
        context_.log(LogLevel::kInfo, "term=" + std::to_string(term_) + " leads batch="
                                          + std::to_string(last) + " offset=" + std::to_string(next)
                                          + " published=" + std::to_string(last - mark_.batch));
        return committer;
    }

private:
    // Repeats `step` while JetStream is away, and for a while when it lacks something.
    Status insist(const std::function<Status()>& step)
    {
        Clock::time_point lackingSince = Clock::now();
        for (bool said = false; goOn_(); std::this_thread::sleep_for(kTryAgain)) {
            Status status = step();
            if (status.ok()) return status;
            const Errc code = status.error().code;
            if (code == Errc::kUnavailable) lackingSince = Clock::now();
            const Nanos patience = code == Errc::kGap        ? context_.options.gapPatience
                                   : code == Errc::kNotFound ? kAidsPatience
                                                             : Nanos{0};
            if (code != Errc::kUnavailable && Clock::now() - lackingSince >= patience)
                return status;
            if (!std::exchange(said, true))
                context_.log(LogLevel::kWarning, "waiting to take over: " + status.error().message);
        }
        return calledOff();
    }

    Status fence()
    {
        // The others may be electing leaders, and the engine can start meanwhile.
        FS_TRY(servers_, streams_.create(kMarkStream));
        // An edge that still leads moves the mark on. To be between two of its commits takes few
        // tries, as each is quicker than a round of publishing.
        while (goOn_()) {
            FS_TRY(const StoredMark found, streams_.lastMark());
            FS_TRY_STATUS(checkNotFenced(found.mark, term_, owner_));
            if (found.mark.term() == term_) {  // only the acknowledgement was lost
                mark_ = found.mark;
                return {};
            }
            FS_TRY_STATUS(checkNotFenced({.terms = follower_.terms()}, term_, owner_));
            if (found.sequence == 0) {
                FS_TRY(servers_, streams_.create());
            }
            FS_TRY_STATUS(orCreate(follower_.settle(found.mark, goOn_)));
            if (!std::exchange(scrubbed_, true)) {
                // The newest segments are read when the boxes are opened.
                const Result<std::uint64_t> read = follower_.scrub(kScrubAtTakeOver);
                if (!read.ok()) return read.error();
                FS_TRY_STATUS(follower_.local().close());
                continue;
            }
            FS_TRY_STATUS(checkKnown(found.mark));
            FS_TRY(mark_, markBehind(found.mark));
            FS_TRY_STATUS(context_.writeLed(term_));
            foundLoss_ = found.mark.term() < lastTerm(follower_.terms());
            FS_TRY(const bool swapped, streams_.swapMark(found.sequence, mark_));
            if (!swapped) continue;
            if (foundLoss_)
                context_.say("JetStream lost commit marks: it reverted to batch "
                             + std::to_string(found.mark.batch)
                             + ": it is refilled from the local buffer boxes");
            return {};
        }
        return calledOff();
    }

    // A new term makes the others cut their boxes, which may be the only good copy.
    Status checkKnown(const Mark& mark)
    {
        if (known_.neverShared && mark.term() > context_.readLed())
            return Error{Errc::kCorrupt,
                         "another machine was the leader in term " + std::to_string(mark.term())
                             + ", and " + context_.data.path()
                             + " has no record of it: this is an outdated copy: remove this "
                               "machine with `foreshard cluster leave`, and join again with an "
                               "empty --data"};
        const Offset end = std::max(mark.nextOffset, follower_.local().position().nextOffset);
        if (known_.checkpointed <= end) return {};
        return Error{
            Errc::kBusy,
            "JetStream and the local buffer boxes end at offset " + std::to_string(end)
                + ", but a checkpoint contains records up to " + std::to_string(known_.checkpointed)
                + ": JetStream has lost commits: start the most recent leader, which refills them"};
    }

    // The new term begins behind all that is here: what is not committed of that was cut on this
    // machine with nobody leading since, or JetStream has lost its marks.
    Result<Mark> markBehind(Mark mark)
    {
        const BoxStore::Span span = follower_.local().span();
        mark.owner = owner_;
        mark.batch = std::min(mark.batch, agreeUpTo(follower_.terms(), mark.terms));
        if (span.last > mark.batch && span.wholeFrom > mark.batch + 1) {
            mark.batch = span.wholeFrom - 1;
            mark.retention = {span.wholeFrom, span.wholeFrom};
        }
        mark.retention.wholeFrom = std::max(mark.retention.wholeFrom, span.wholeFrom);
        mark.terms = withStart(follower_.terms(), {term_, std::max(span.last, mark.batch) + 1});
        if (mark.terms.size() <= kTermsMax) return mark;
        return Error{Errc::kUnsupported,
                     "the stream has had more than " + std::to_string(kTermsMax)
                         + " leaders: the commit mark cannot record another: create a new cluster"};
    }

    Status fetch()
    {
        FS_TRY(const StoredMark found, streams_.lastMark());
        FS_TRY_STATUS(checkNotFenced(found.mark, term_, owner_));
        FS_TRY_STATUS(orCreate(follower_.settle(mark_, goOn_)));
        return orCreate(follower_.catchUp(mark_, goOn_));
    }

    // What a failed step lacks is refilled into a stream, which may be gone as well.
    Status orCreate(Status step)
    {
        if (!step.ok()) static_cast<void>(streams_.create());
        return step;
    }

    Error lacks(std::uint64_t batch) const
    {
        return {Errc::kGap, "the buffer boxes in " + context_.data.boxes() + " lack "
            + nameBatches(batch, batch) + ", and JetStream cannot supply it: both copies are "
                                          "damaged: let another machine become the leader"};
    }

    Status publishTail(Committer& committer, std::uint64_t last)
    {
        BoxFiles files(context_);
        while (committer.mark().batch < last) {
            std::vector<ReplicaBatch> round;
            std::uint64_t bytes = 0;
            for (std::uint64_t batch = committer.mark().batch + 1;
                 batch <= last && round.size() < kRoundBatches && bytes < Committer::kRoundBytes;
                 ++batch) {
                FS_TRY(std::optional<WholeBatch> whole, files.read(batch));
                if (!whole) return lacks(batch);
                for (const SealedFrame& frame : whole->frames)
                    bytes += frame.bytes.size();
                round.push_back({batch, std::move(whole->frames)});
            }
            FS_TRY_STATUS(insist([&] { return committer.commit(round, mark_); }));
        }
        return {};
    }

    Context& context_;
    Streams& streams_;
    Follower& follower_;
    std::uint64_t term_;
    const GoOn& goOn_;
    ReplicaKnown known_;
    bool foundLoss_ = false;
    std::uint64_t owner_ = SystemRandom().next() | 1U;
    Streams::Servers servers_;
    Mark mark_;
    bool scrubbed_ = false;
};

}  // namespace
}  // namespace replica

struct ReplicaKeeper::Parts {
    Parts(std::shared_ptr<replica::Context> shared, replica::Terms terms)
        : context(std::move(shared)),
          streams(*context),
          follower(*context, streams, std::move(terms))
    {
    }

    std::shared_ptr<replica::Context> context;
    replica::Streams streams;
    replica::Follower follower;
    std::shared_ptr<replica::Mender> mender = std::make_shared<replica::Mender>(context);
    std::optional<replica::Following> following{std::in_place, *context, streams, follower};
    bool foundLoss = false;
};

Status checkReplicaUri(const std::string& uri)
{
    const Result<BrokerAddress> address = replica::addressOf(uri);
    return address.ok() ? Status{} : address.error();
}

ReplicaKeeper::ReplicaKeeper(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}

ReplicaKeeper::~ReplicaKeeper() = default;

Result<std::unique_ptr<ReplicaKeeper>> ReplicaKeeper::follow(Disk& disk, ReplicaOptions options)
{
    FS_TRY(BrokerAddress address, replica::addressOf(options.uri));
    FS_TRY(address, withSettingsFile(std::move(address)));
    if (const Result<NatsOptions> usable = natsOptionsFor(address); !usable.ok())
        return usable.error();
    FS_TRY_STATUS(disk.createDirectories(options.dataDirectory));
    auto context = std::make_shared<replica::Context>(disk, std::move(options), std::move(address));
    FS_TRY(replica::Terms terms, context->readTerms());
    return std::unique_ptr<ReplicaKeeper>(
        new ReplicaKeeper(std::make_unique<Parts>(std::move(context), std::move(terms))));
}

Result<std::shared_ptr<BoxReplica>> ReplicaKeeper::takeOver(std::uint64_t term,
                                                            const std::function<bool()>& goOn,
                                                            ReplicaKnown known)
{
    FS_CHECK(term > 0 && parts_->following.has_value());
    Parts& parts = *parts_;
    parts.following.reset();
    replica::TakeOver steps(*parts.context, parts.streams, parts.follower, term, goOn, known);
    Result<std::unique_ptr<replica::Committer>> committer = steps.run();
    parts.foundLoss = steps.foundLoss();
    if (!committer.ok()) {
        static_cast<void>(parts.follower.local().close());  // the first error is the cause
        return committer.error().during("take over the buffer boxes");
    }
    parts.mender->lead();
    return std::shared_ptr<BoxReplica>(
        std::make_shared<replica::Publisher>(parts.context, parts.mender, std::move(*committer)));
}

bool ReplicaKeeper::foundLoss() const { return parts_->foundLoss; }

bool ReplicaKeeper::ledLast(bool first) const
{
    const std::uint64_t led = parts_->context->readLed();
    const Result<replica::Terms> terms = parts_->context->readTerms();
    if (!terms.ok() || (led == 0 && terms->empty())) return first;
    return led >= replica::lastTerm(*terms);
}

}  // namespace foreshard
