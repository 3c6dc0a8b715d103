#include "engine/cluster/replica/committer.h"

#include "engine/common/env/real/system_random.h"
#include "engine/cluster/replica/batch_reader.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <utility>

namespace foreshard::replica {
namespace {

constexpr Nanos kCheckEvery = 5s;
constexpr std::size_t kLedgersKept = 2;

std::uint64_t sourceOfLedger(const SourceAid& aid)
{
    constexpr std::uint64_t kLedgersOfSource = 16;
    return std::strtoull(&aid.name[aid.name.rfind('.') + 1], nullptr, 10) / kLedgersOfSource;
}

}  // namespace

Status checkNotFenced(const Mark& found, std::uint64_t term, std::uint64_t owner)
{
    if (found.term() < term || (found.term() == term && found.owner == owner)) return {};
    return Error{Errc::kStale, "term " + std::to_string(term)
                                   + " has ended: another leader owns the replica in term "
                                   + std::to_string(found.term())
                                   + ": this machine becomes a follower"};
}

Committer::Committer(Context& context, Streams streams, Mark mark, std::vector<SourceAid> aids,
                     Streams::Servers servers)
    : context_(context),
      streams_(std::move(streams)),
      servers_(std::move(servers)),
      mark_(std::move(mark)),
      next_(mark_),
      aids_(std::move(aids)),
      aidsChanged_(!aids_.empty())
{
}

Status Committer::look()
{
    // Never the sequence of an acknowledgement: were that one too high, it might be that of a
    // successor's mark, and the next swap would pass the fence.
    seen_.reset();
    FS_TRY(StoredMark found, streams_.lastMark());
    FS_TRY_STATUS(checkNotFenced(found.mark, mark_.term(), mark_.owner));
    seen_ = std::move(found);
    return {};
}

Status Committer::checkStreams()
{
    FS_TRY(servers_, streams_.create());
    if (mark_.aids != 0 && mark_.aids == next_.aids && !aids_.empty()) {
        FS_TRY(const auto aids, BatchReader(streams_).readAids(mark_));
        aidsChanged_ = aidsChanged_ || !aids;
    }
    checkAt_ = Clock::now() + kCheckEvery;
    return {};
}

void Committer::takeAid(const SourceAid& aid)
{
    std::erase_if(aids_, [&aid](const SourceAid& one) { return one.name == aid.name; });
    aids_.push_back(aid);
    aidsChanged_ = true;
    // Of those that were found at the start it is not known which are the newest.
    if (!SourceAid::isLedger(aid.name) || ++ledgersTaken_[sourceOfLedger(aid)] < kLedgersKept)
        return;
    std::size_t ledgers = 0;
    for (std::size_t i = aids_.size(); i-- > 0;)
        if (SourceAid::isLedger(aids_[i].name) && sourceOfLedger(aids_[i]) == sourceOfLedger(aid)
            && ++ledgers > kLedgersKept)
            aids_.erase(aids_.begin() + static_cast<std::ptrdiff_t>(i));
}

Status Committer::addAids(std::uint64_t number)
{
    FS_TRY(const std::size_t pieceBytes, streams_.pieceBytes());
    const Bytes bundle = encodeAids(aids_);
    for (Bytes& message : encodePieces({0, number, 0, 1, {}, 0, 0, bundle}, pieceBytes))
        unsent_.push_back({kAidStream, number, std::move(message)});
    next_.aids = number;
    aidsChanged_ = false;
    return {};
}

Status Committer::prepare(std::span<const ReplicaBatch> round)
{
    FS_TRY(const std::size_t pieceBytes, streams_.pieceBytes());
    for (const ReplicaBatch& one : round) {
        if (one.batch <= next_.batch) continue;  // in an earlier try
        FS_CHECK(one.batch == next_.batch + 1 && one.batch <= mark_.batch + kRoundBatches);
        if (&one == &round.back()) {
            FS_TRY(const FrameHeader header, decodeFrameHeader(one.frames.back().bytes));
            next_.nextOffset = header.sourceAfter.nextOffset;
        }
        addFrames(unsent_, {termOf(next_.terms, one.batch), one.batch}, one.frames, pieceBytes,
                  false);
        for (const SourceAid& aid : one.files)
            takeAid(aid);
        next_.batch = one.batch;
    }
    return aidsChanged_ ? addAids(SystemRandom().next() | 1U) : Status{};
}

Status Committer::tryCommit(std::span<const ReplicaBatch> round, const Mark& wished)
{
    if (Clock::now() >= checkAt_) FS_TRY_STATUS(checkStreams());
    if (!seen_ || round.empty()) FS_TRY_STATUS(look());
    FS_TRY_STATUS(prepare(round));
    std::array<std::uint64_t, kStreams> ends{};
    const Status published = streams_.publish(unsent_, ends);
    for (std::size_t i = 0; i < kStreams; ++i)
        if (ends[i] != 0) next_.ends[i] = ends[i];
    FS_TRY_STATUS(published);
    next_.pushed = wished.pushed;
    next_.retention = {std::max(next_.retention.keepFrom, wished.retention.keepFrom),
                       std::max(next_.retention.wholeFrom, wished.retention.wholeFrom)};
    // It is there already when nothing has changed, or when only the acknowledgement was lost.
    for (int tries = 0; seen_->mark != next_; ++tries) {
        const Mark found = seen_->mark;
        const std::uint64_t sequence = std::exchange(seen_, std::nullopt)->sequence;
        FS_TRY(const bool swapped, streams_.swapMark(sequence, next_));
        if (swapped && (found.term() < mark_.term() || found.batch < mark_.batch))
            context_.say("JetStream lost commit marks: it reverted to batch "
                         + std::to_string(found.batch) + " of term " + std::to_string(found.term())
                         + " from batch " + std::to_string(mark_.batch)
                         + ": the mark is rewritten");
        if (swapped) break;
        FS_TRY_STATUS(look());
        if (tries > 0 && seen_->mark != next_)
            return Error{Errc::kUnavailable,
                         "JetStream refuses the commit mark: its replicas disagree on the last "
                         "one: check its servers' logs"};
    }
    mark_ = next_;
    return {};
}

Status Committer::commit(std::span<const ReplicaBatch> round, const Mark& wished)
{
    Status status = tryCommit(round, wished);
    if (status.ok()) return status;
    seen_.reset();
    checkAt_ = {};
    return status;
}

}  // namespace foreshard::replica
