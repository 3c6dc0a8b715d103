#include "engine/dataflow/edge/shuffle/stage_shuffles.h"

#include "engine/dataflow/edge/batch_period.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/query/pipeline/batch_codec.h"

#include <algorithm>

namespace foreshard {
namespace {

// Progress without rows waits this long for a batch that has some.
constexpr Nanos kLogProgressAfter = 50ms;
constexpr std::int64_t kArrivalStepMs = 500;
// A round is abandoned if more than this waits for a sender that has failed while ending it.
constexpr std::uint64_t kHeldParcelBytesMax = 64U << 20U;

bool haveAllEnded(const ShuffleProgress& progress, std::uint64_t closed)
{
    return std::ranges::all_of(progress.senders, [closed](const SenderProgress& sender) {
        return sender.mark.round.ended > closed;
    });
}

}  // namespace

Status StageShuffles::bind(const sql::Plan& plan, const EdgeOptions& options,
                           StageProgress& progress)
{
    const PartitionShare partition = options.partition;
    const bool shuffles = sql::hasShuffle(plan);
    if (shuffles && (!partition.isPartitioned() || !options.logs))
        return Error{Errc::kUnsupported,
                     "the job cannot run alone: it is one partition of a cluster: start it with "
                     "`foreshard serve`"};
    const std::uint64_t hash = shuffles ? sql::hashOfPlan(plan, partition.count) : 0;
    if (std::exchange(progress.planHash, hash) != hash && !progress.shards.empty())
        return Error{Errc::kUnsupported,
                     "the partition's state belongs to another plan: this machine has another job "
                     "or version of Foreshard: use the same on all machines"};
    for (std::size_t stage = 0; stage < plan.stages.size(); ++stage)
        if (plan.stages[stage].shuffle) progress.shuffles[stage].senders.resize(partition.count);
    return {};
}

StageShuffles::Shuffle::Shuffle(const Context& context, const ShuffleLink& link)
    : progress(context.progress.shuffles.at(link.stage - 1)),
      sender(link, context.plan.stages[link.stage - 1], context.workers, context.env.random.next(),
             progress),
      inbox(link, progress.inbox, context.options.batchBytes, progress.senders)
{
}

StageShuffles::StageShuffles(Context context) : context_(std::move(context))
{
    FS_CHECK(context_.options.logs != nullptr || !sql::hasShuffle(context_.plan));
    for (std::size_t stage = 0; stage < context_.plan.stages.size(); ++stage) {
        for (const sql::StageInput& input : context_.plan.stages[stage].inputs)
            usesArrival_ = usesArrival_ || input.clock == sql::Clock::kArrival;
        if (!context_.plan.stages[stage].shuffle) continue;
        const ShuffleLink link{*context_.options.logs,     context_.env.strand,
                               context_.options.partition, stage + 1,
                               context_.progress.planHash, context_.wake,
                               context_.options.budget,    context_.options.parcelCopy};
        shuffles_.try_emplace(stage, context_, link).first->second.batches = {loggedOf(stage)};
        noteSenders(stage);
        for (const SenderProgress& sender : shuffles_.at(stage).progress.senders)
            context_.rounds.follow(sender.mark.round);
    }
    noteRounds();
}

StageShuffles::Logged StageShuffles::loggedOf(std::size_t stage) const
{
    const ShuffleProgress& progress = context_.progress.shuffles.at(stage);
    return {progress.inbox, progress.rowsSent, progress.rowsReceived,
            context_.watermarks.watermarkMs(stage)};
}

void StageShuffles::noteSenders(std::size_t stage)
{
    const SenderMark all = shuffles_.at(stage).progress.combined(context_.options.keepOpen);
    context_.watermarks.received(stage, all.watermarkMs, all.ended);
    others_.raise(all);
}

// A sender whose input has ended has ended every round, unless it has started again since.
void StageShuffles::noteRounds()
{
    if (!context_.rounds.rules().crossesShuffles) return;
    std::vector<std::uint64_t> owners(context_.options.partition.count);
    for (const auto& [stage, shuffle] : shuffles_)
        for (std::size_t i = 0; i < owners.size(); ++i)
            owners[i] = std::max(owners[i], shuffle.progress.senders[i].mark.round.owner);
    for (const auto& [stage, shuffle] : shuffles_) {
        owners[context_.options.partition.index] = context_.rounds.markOf(stage).owner;
        std::uint64_t received = UINT64_MAX;
        for (std::size_t i = 0; i < owners.size(); ++i) {
            const SenderMark& mark = shuffle.progress.senders[i].mark;
            if (!mark.ended || mark.round.owner < owners[i])
                received = std::min(received, mark.round.ended);
        }
        const Logged& durable = shuffle.batches.front();
        context_.rounds.shuffle(stage) = {received, durable.reservedRound, durable.watermarkMs};
    }
}

// The end of the round needs a message to every partition anyway, and no result changes before it.
bool StageShuffles::awaitsEndOfRound(std::size_t stage) const
{
    const auto& outputs = context_.exchange.queue(stage).outputs;
    const Nanos period = batchPeriodOf(context_.options, context_.plan);
    return !outputs.empty() && context_.rounds.isReceiving(stage)
           && context_.env.strand.now() - outputs.front().receivedAt < period / 3;
}

void StageShuffles::takeStored(std::size_t stage)
{
    Shuffle& shuffle = shuffles_.at(stage);
    const std::size_t copies =
        context_.plan.stages[stage].broadcasts ? shuffle.progress.senders.size() : 1;
    for (const StageOutput& output : shuffle.sender.own().takeStored()) {
        stored_[output.shard] = output.n;
        storedBytes_ += output.packed.size();
        const std::size_t rows = sql::rowsOfOutput(output.packed);
        const std::size_t failures = output.rows - rows;
        shuffle.progress.rowsSent += copies * rows + shuffle.progress.senders.size() * failures;
    }
}

// Own rows must not overtake earlier ones in the topic. If the readers lag, the topic buffers them.
bool StageShuffles::mayKeepOwnRows(const Shuffle& shuffle) const
{
    const std::size_t self = context_.options.partition.index;
    return shuffle.sender.outbox().isNewest(self, shuffle.newest().senders[self].receipt.number)
           && !shuffle.inbox.hasBacklog()
           && shuffle.sender.own().hasRoom(context_.options.batchBytes / 2);
}

Status StageShuffles::poll()
{
    const std::uint64_t batchBytes = context_.options.batchBytes;
    for (auto& [stage, shuffle] : shuffles_) {
        FS_TRY_STATUS(shuffle.inbox.poll());
        FS_TRY_STATUS(shuffle.sender.poll());
        takeStored(stage);
        const bool isFull = context_.exchange.queue(stage).bytes >= batchBytes / 2;
        if (!shuffle.sender.wantsRound(isFull) || (!isFull && awaitsEndOfRound(stage))) continue;
        shuffle.taken = context_.exchange.take(
            stage, 2 * batchBytes,
            std::bind_front(&RoundCore::outputLimit, &context_.rounds, stage));
        // No later mark can overtake these rows.
        for (const StageOutput& output : shuffle.taken)
            context_.watermarks.appended(output.shard, output.n);
    }
    return {};
}

void StageShuffles::send(std::int64_t streamMs, bool inputEnded, bool stopped)
{
    trailsOthers_ = !inputEnded && streamMs < others_.streamMs;
    for (auto& [stage, shuffle] : shuffles_) {
        // The next owner resumes at the durable watermark, and its rows must not be late.
        const std::int64_t durableMs = shuffle.batches.front().watermarkMs;
        const std::int64_t completeMs = context_.watermarks.completeMs(stage);
        const RoundMark round = context_.rounds.markOf(stage);
        const bool hasOpenRound =
            std::min(round.ended, context_.rounds.closedAfter(stage)) < round.started;
        shuffle.mark.raise({std::min(completeMs, durableMs), streamMs,
                            usesArrival_ ? context_.progress.arrivalMs : kNoTime,
                            inputEnded && context_.watermarks.isFinal(stage)
                                && durableMs >= completeMs && !hasOpenRound,
                            round});
        if (shuffle.sender.isIdle())
            shuffle.sender.send(std::exchange(shuffle.taken, {}), shuffle.mark,
                                !stopped && mayKeepOwnRows(shuffle));
    }
}

Result<std::vector<StageOutput>> StageShuffles::receive(std::size_t stage, bool onlyFull,
                                                        std::uint64_t bytesMax)
{
    Shuffle& shuffle = shuffles_.at(stage);
    std::vector<StageOutput> outputs;
    RoundCore& rounds = context_.rounds;
    // Once all senders have ended the round, their later rows stay in the topic.
    const auto mayTake = [&](const ShuffleProgress& progress) {
        return !shuffle.inbox.isEmpty() && !haveAllEnded(progress, rounds.closedAfter(stage));
    };
    OwnRows& own = shuffle.sender.own();
    const bool isFull = shuffle.inbox.hasBacklog() || own.bytes() > context_.options.batchBytes / 4;
    const bool hasParcels = (bytesMax > 0 && mayTake(shuffle.newest()))
                            || own.canReceive(rounds.closedAfter(stage), shuffle.newest());
    const bool resumes = bytesMax > 0 && shuffle.alignment.canResume(rounds.closedAfter(stage));
    if (!resumes && (!hasParcels || (onlyFull && !isFull))) return outputs;
    ShuffleProgress next = shuffle.newest();
    // Any own rows in the topic are newer than those in memory.
    FS_TRY_STATUS(own.receive(rounds.closedAfter(stage), next, outputs));
    if (resumes) FS_TRY_STATUS(shuffle.alignment.resume(rounds.closedAfter(stage), next, outputs));
    for (std::uint64_t bytes = 0; mayTake(next) && bytes < bytesMax;) {
        Parcel parcel = shuffle.inbox.take();
        bytes += parcel.payload.size();
        rounds.follow(markOfParcel(parcel).round);
        FS_TRY_STATUS(
            shuffle.alignment.add(std::move(parcel), rounds.closedAfter(stage), next, outputs));
    }
    if (shuffle.alignment.heldBytes() > kHeldParcelBytesMax)
        rounds.abandon(rounds.closedAfter(stage) + 1);
    for (StageOutput& output : outputs)
        output.dueAt = context_.env.strand.now();
    // Marks without rows count as soon as the rows before them do.
    const bool countsNow = outputs.empty() && shuffle.blocks.empty();
    if (!outputs.empty() || countsNow) shuffle.blocks.emplace_back();
    shuffle.blocks.back() = {std::move(next), own.received()};
    if (countsNow) appended(stage);
    context_.wake();
    return outputs;
}

void StageShuffles::appended(std::size_t stage)
{
    Shuffle& shuffle = shuffles_.at(stage);
    FS_CHECK(!shuffle.blocks.empty());
    Received& block = shuffle.blocks.front();
    block.progress.rowsSent = shuffle.progress.rowsSent;
    shuffle.progress = std::move(block.progress);
    shuffle.sender.own().noteLogged(block.ownParcels);
    shuffle.blocks.pop_front();
    takeStored(stage);
    noteSenders(stage);
    noteRounds();
}

bool StageShuffles::hasUnloggedProgress() const
{
    for (const auto& [stage, shuffle] : shuffles_)
        if (shuffle.batches.back().watermarkMs < context_.watermarks.watermarkMs(stage)
            || shuffle.batches.back().reservedRound < context_.rounds.markOf(stage).started
            || shuffle.inbox.needsRelease(shuffle.progress.inbox))
            return true;
    return !stored_.empty();
}

bool StageShuffles::isFull() const
{
    return std::ranges::any_of(shuffles_,
                               [](const auto& one) { return one.second.sender.outbox().isFull(); });
}

bool StageShuffles::wantsBatch() const
{
    return storedBytes_ > context_.options.batchBytes / 2
           || (context_.env.strand.now() - batchAt_ >= kLogProgressAfter && hasUnloggedProgress());
}

bool StageShuffles::awaitsSenders() const
{
    bool awaits = false;
    for (const auto& [stage, shuffle] : shuffles_) {
        if (shuffle.inbox.hasBacklog()) return false;
        const std::uint64_t closed = context_.rounds.closedAfter(stage);
        const bool hasOwn = !shuffle.sender.own().isEmpty();
        const bool hasSent = context_.rounds.rules().stages[stage].takesPart
                                 ? context_.rounds.markOf(stage).ended > closed
                                 : !shuffle.sender.isIdle() || !shuffle.inbox.isEmpty() || hasOwn;
        for (std::uint32_t i = 0; hasSent && i < shuffle.progress.senders.size(); ++i) {
            const SenderMark& mark = shuffle.progress.senders[i].mark;
            const bool hasParcel =
                shuffle.inbox.hasParcelOf(i) || (hasOwn && i == context_.options.partition.index);
            awaits = awaits || (!mark.ended && mark.round.ended <= closed && !hasParcel);
        }
    }
    return awaits;
}

void StageShuffles::addStored(std::map<ShardId, FrameNo>& outputs)
{
    for (const auto& [shard, n] : std::exchange(stored_, {}))
        context_.progress.shards[shard].outputN = outputs[shard] = n;
    storedBytes_ = 0;
    for (auto& [stage, shuffle] : shuffles_)
        shuffle.sender.outbox().addSent(shuffle.progress);
}

void StageShuffles::closeBatch()
{
    batchAt_ = context_.env.strand.now();
    for (auto& [stage, shuffle] : shuffles_) {
        shuffle.batches.push_back(loggedOf(stage));
        shuffle.batches.back().reservedRound = context_.progress.rounds.reserved;
    }
}

void StageShuffles::onDurable()
{
    for (auto& [stage, shuffle] : shuffles_) {
        FS_CHECK(shuffle.batches.size() > 1);
        shuffle.batches.pop_front();
        shuffle.inbox.release(shuffle.batches.front().inbox);
    }
    noteRounds();
}

std::int64_t StageShuffles::arrivalClock(std::int64_t ms) const
{
    const std::int64_t newestMs = std::max(others_.arrivalMs, context_.progress.arrivalMs);
    if (newestMs == kNoTime) return kNoTime;
    return std::min(floorTo(ms, kArrivalStepMs), newestMs + context_.plan.reachMs);
}

bool StageShuffles::isDrained(bool stopped) const
{
    return stored_.empty() && std::ranges::all_of(shuffles_, [stopped](const auto& one) {
               const Shuffle& shuffle = one.second;
               return shuffle.blocks.empty() && shuffle.sender.isIdle()
                      && shuffle.sender.own().isDrained()
                      && (stopped || (shuffle.mark.ended && shuffle.sender.hasSent(shuffle.mark)));
           });
}

void StageShuffles::describe(SourceSnapshot& source, bool finished) const
{
    ShuffleSight& sight = source.sight.shuffle;
    sight.busy = !isDrained(true) || !context_.watermarks.settled() || trailsOthers_
                 || hasUnloggedProgress() || !context_.rounds.isIdle();
    for (const auto& [stage, shuffle] : shuffles_) {
        sight.rowsSent += shuffle.batches.front().rowsSent;
        sight.rowsReceived += shuffle.batches.front().rowsReceived;
        sight.bytesSent += shuffle.sender.outbox().bytesSent();
        sight.busy = sight.busy || shuffle.batches.size() > 1 || !shuffle.inbox.isCaughtUp()
                     || !shuffle.sender.own().isEmpty() || !shuffle.sender.hasSent(shuffle.mark);
        if (sight.slowest == 0) sight.slowest = shuffle.progress.slowest();
        for (const std::string& text :
             {shuffle.sender.outbox().problem(), shuffle.inbox.problem()}) {
            if (text.empty() || !source.problem.empty()) continue;
            source.problemCode = ProblemCode::kSourceWaiting;
            source.problem = text;
        }
    }
    sight.busy = sight.busy && !finished;
}

}  // namespace foreshard
