#include "engine/cluster/replica/follower.h"

#include "engine/connectors/source/push_queue.h"

#include <algorithm>

namespace foreshard::replica {
namespace {

constexpr std::uint64_t kGapLookedInto = 8;  // batches

bool isFault(const Error& error)
{
    return error.code == Errc::kCorrupt || error.code == Errc::kGap || error.code == Errc::kNotFound
           || error.code == Errc::kUnsupported;
}

}  // namespace

Status Follower::setTerms(const Terms& terms)
{
    if (terms != terms_) FS_TRY_STATUS(context_.writeTerms(terms));
    terms_ = terms;
    return {};
}

Status Follower::checkOurs(const Mark& mark) const
{
    if (!terms_.empty() || mark.terms.empty()) return {};
    return Error{Errc::kInvalid, "the buffer boxes in " + context_.data.boxes()
        + " diverge from the cluster's: they were written outside of it, or replica.terms was "
          "deleted: move them elsewhere, and they are rebuilt from JetStream"};
}

Status Follower::findFault(const Mark& mark)
{
    if (damage_) return *damage_;
    FS_TRY_STATUS(local_.open());
    const std::uint64_t from = local_.span().wholeFrom;
    // Else JetStream is behind these boxes, and has nothing to add.
    const bool knows = mark.term() >= lastTerm(terms_) && mark.batch + 1 >= from;
    if (!knows || from <= mark.retention.wholeFrom) return {};
    return Error{Errc::kGap, "the buffer boxes in " + context_.data.boxes() + " lack frames of "
                                 + nameBatches(mark.retention.wholeFrom, from - 1)};
}

Status Follower::settle(const Mark& mark, const GoOn& goOn)
{
    if (const Status sound = findFault(mark); !sound.ok()) {
        if (!isFault(sound.error()) || mark.terms.empty()) return sound;
        FS_TRY_STATUS(repair(mark, sound.error(), goOn));
    } else if (!settledOnce_ && local_.span().last == 0 && !terms_.empty() && mark.batch > 0) {
        context_.say("the buffer boxes in " + context_.data.boxes()
                     + " are empty: " + nameBatches(mark.retention.keepFrom, mark.batch)
                     + " refilled from JetStream");
    }
    settledOnce_ = true;
    // A mark that has gone back is JetStream's loss, and no reason to cut.
    if (mark.term() > lastTerm(terms_)) {
        const std::uint64_t agreed = agreeUpTo(terms_, mark.terms);
        if (const std::uint64_t last = local_.span().last; last > agreed) {
            FS_TRY_STATUS(checkOurs(mark));
            FS_TRY_STATUS(local_.close());
            FS_TRY(const std::string tail, nameTail(agreed, last, mark));
            context_.say(tail);
            FS_TRY_STATUS(local_.cutBehind(agreed));
            scrubAgain();
        }
        FS_TRY_STATUS(setTerms(mark.terms));
        if (const Status sound = local_.open(); !sound.ok())
            FS_TRY_STATUS(isFault(sound.error()) ? repair(mark, sound.error(), goOn) : sound);
    }
    const std::uint64_t last = local_.span().last;
    if (last == 0 || last + 1 >= mark.retention.keepFrom) return {};
    context_.log(LogLevel::kInfo,
                 "retention has advanced past the local buffer boxes, which end with batch "
                     + std::to_string(last) + ": they are rebuilt");
    FS_TRY_STATUS(local_.cutBehind(0));
    scrubAgain();
    return local_.open();
}

Result<std::string> Follower::nameTail(std::uint64_t kept, std::uint64_t newest, const Mark& mark)
{
    BoxFiles files(context_);
    FS_TRY(const std::optional<WholeBatch> before, files.read(kept));
    FS_TRY(const std::optional<WholeBatch> first, files.read(kept + 1));
    FS_TRY(const std::optional<WholeBatch> last, files.read(newest));
    const Offset from = first    ? first->firstOffset
                        : before ? before->after.nextOffset
                                 : mark.nextOffset;
    std::string held = last ? nameOffsets(from, last->after.nextOffset)
                            : "offsets from " + std::to_string(from) + " on";
    if (mark.pushed && last && (before || kept == 0)) {
        const std::string chunks =
            PushQueue::chunksBetween(before ? before->after.cursor : Bytes(), last->after.cursor);
        if (!chunks.empty()) held += "; " + chunks;
    }
    return "dropped " + nameBatches(kept + 1, newest) + " of term "
           + std::to_string(termOf(terms_, newest)) + " (" + held
           + "): this machine had accepted them, but JetStream has no commit for them: with "
             "--ack replicated none was acknowledged, unless JetStream lost it; with --ack local, "
             "acknowledged records are lost unless the source resends them";
}

Status Follower::rescue(std::uint64_t first, std::uint64_t last, const Mark& mark, const GoOn& goOn)
{
    BoxFiles files(context_);
    std::optional<Offset> nextOffset;
    for (std::uint64_t batch = std::max(first, mark.retention.keepFrom); batch <= last; ++batch) {
        if (!goOn()) return calledOff();
        FS_TRY(std::optional<WholeBatch> whole, reader_.read(batch, mark));
        if (!whole) {
            FS_TRY(whole, files.read(batch));
            if (!whole) {
                FS_TRY(const std::optional<WholeBatch> before, files.read(batch - 1));
                if (before) nextOffset = before->after.nextOffset;
                return gapAt(batch, batch == 1 ? 0 : nextOffset, mark);
            }
            FS_TRY(const std::size_t pieceBytes, streams_.pieceBytes());
            std::vector<Outgoing> messages;
            addFrames(messages, {termOf(mark.terms, batch), batch}, whole->frames, pieceBytes,
                      true);
            FS_TRY_STATUS(streams_.publish(messages));
            context_.say("JetStream lacked " + nameBatches(batch, batch) + " ("
                         + nameOffsets(whole->firstOffset, whole->after.nextOffset)
                         + "): refilled from the local buffer boxes");
        }
        nextOffset = whole->after.nextOffset;
    }
    return {};
}

Status Follower::repair(const Mark& mark, const Error& fault, const GoOn& goOn)
{
    FS_TRY_STATUS(checkOurs(mark));
    FS_TRY_STATUS(local_.close());
    FS_TRY(const BoxFiles::Survey survey, BoxFiles(context_).survey(mark.retention.wholeFrom));
    const std::uint64_t committed =
        std::min({survey.newest, mark.batch, agreeUpTo(terms_, mark.terms)});
    std::uint64_t kept = std::min(survey.soundUpTo, agreeUpTo(terms_, mark.terms));
    if (kept < mark.retention.wholeFrom) kept = 0;
    FS_TRY_STATUS(rescue(kept + 1, committed, mark, goOn));
    if (const std::uint64_t stays = std::max(kept, committed); survey.newest > stays) {
        FS_TRY(const std::string tail, nameTail(stays, survey.newest, mark));
        context_.say(tail);
    }
    FS_TRY_STATUS(local_.cutBehind(kept));
    damage_.reset();
    scrubAgain();
    if (const Status sound = findFault(mark); !sound.ok() || local_.span().last != kept) {
        if (!sound.ok() && !isFault(sound.error())) return sound;
        FS_TRY_STATUS(rescue(1, std::min(kept, committed), mark, goOn));
        kept = 0;
        FS_TRY_STATUS(local_.cutBehind(kept));
    }
    // The fault's advice assumes that there is no replica.
    context_.say(fault.withoutAdvice().message + ": the batches from "
                 + std::to_string(std::max(kept + 1, mark.retention.keepFrom))
                 + " on are refilled from JetStream");
    return local_.open();
}

Error Follower::gapAt(std::uint64_t batch, std::optional<Offset> firstOffset, const Mark& mark)
{
    if (const Status asked = streams_.want(batch); !asked.ok()) return asked.error();
    std::optional<Offset> nextOffset;
    std::uint64_t last = batch;
    for (; last < std::min(mark.batch, batch + kGapLookedInto); ++last) {
        const Result<std::optional<WholeBatch>> next = reader_.read(last + 1, mark);
        if (!next.ok()) return next.error();
        if (!*next) continue;
        nextOffset = (*next)->firstOffset;
        break;
    }
    if (last == mark.batch) nextOffset = mark.nextOffset;
    const std::string offsets =
        firstOffset && nextOffset ? nameOffsets(*firstOffset, *nextOffset)
        : firstOffset ? "and perhaps more, from offset " + std::to_string(*firstOffset) + " on"
        : nextOffset  ? "before offset " + std::to_string(*nextOffset)
                      : "and perhaps more";
    return {Errc::kGap, "neither JetStream nor the buffer boxes in " + context_.data.boxes()
        + " have " + nameBatches(batch, last) + " (" + offsets
        + "), which had been committed: JetStream has lost messages: start a machine that has "
          "them, and it refills them"};
}

Status Follower::catchUp(const Mark& mark, const GoOn& goOn)
{
    // Of terms that are later than the mark, only what both agree on is known to be these batches.
    const std::uint64_t upTo = std::min(mark.batch, agreeUpTo(terms_, mark.terms));
    const std::uint64_t first = std::max(local_.span().last + 1, mark.retention.keepFrom);
    for (std::uint64_t batch = first; batch <= upTo; ++batch) {
        if (!goOn()) return calledOff();
        FS_TRY(const std::optional<WholeBatch> whole, reader_.read(batch, mark));
        if (!whole) {
            FS_TRY_STATUS(local_.rest());
            const bool known = batch == local_.span().last + 1;
            return gapAt(batch, known ? std::optional(local_.position().nextOffset) : std::nullopt,
                         mark);
        }
        FS_TRY_STATUS(local_.append(batch, *whole));
    }
    FS_TRY_STATUS(local_.rest());
    FS_TRY_STATUS(local_.dropBefore(mark.retention.keepFrom));
    // Boxes that are ahead of the mark have newer files, too.
    return local_.span().last == mark.batch ? fetchAids(mark) : Status{};
}

Status Follower::fetchAids(const Mark& mark)
{
    if (mark.aids == 0 || mark.aids == aids_) return {};
    FS_TRY(const auto aids, reader_.readAids(mark));
    if (!aids)
        return Error{Errc::kNotFound,
                     "JetStream lacks the files that record the source's position"};
    for (const SourceAid& aid : *aids) {
        const std::string path = context_.data.at(aid.name);
        const Result<Bytes> there = context_.disk.readWhole(path);
        if (there.ok() && *there == BytesView(aid.bytes)) continue;
        FS_TRY_STATUS(context_.disk.remove(context_.data.seal()));
        FS_TRY_STATUS(context_.disk.writeWhole(path, aid.bytes));
    }
    aids_ = mark.aids;
    return {};
}

Result<std::uint64_t> Follower::scrub(std::uint64_t bytes)
{
    FS_TRY(std::vector<BoxFiles::Segment> segments, BoxFiles(context_).segments());
    std::ranges::stable_sort(segments, std::greater<>(),
                             [](const BoxFiles::Segment& one) { return one.file.number; });
    if (const Status there = local_.filesThere(); !there.ok() && !damage_) {
        if (!isFault(there.error())) return there.error();
        damage_ = there.error();
    }
    std::uint64_t read = 0;
    for (const auto& [box, file, sealed] : segments) {
        if (read >= bytes || damage_) break;
        // The newest is read whenever the boxes are opened.
        if (!sealed || !scrubbed_.emplace(box, file.number).second) continue;
        const Result<ScanEnd> end = scanSegment(
            context_.disk, segmentPath(context_.data.box(box), file.number), file.number,
            [](JournalPosition, BytesView) { return Status{}; }, file.proof);
        if (!end.ok() && !isFault(end.error())) return end.error();
        if (!end.ok()) damage_ = end.error();
        read += file.bytes;
    }
    return read;
}

}  // namespace foreshard::replica
