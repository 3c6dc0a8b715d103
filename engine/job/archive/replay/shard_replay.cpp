#include "engine/job/archive/replay/shard_replay.h"

#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace foreshard {

std::vector<ShardReplay::Start> ShardReplay::starts(Offset to) const
{
    std::vector<Start> starts = {{}};
    for (const CheckpointInfo& info : manifest_.of(shard_)) {
        if (info.offset <= to) starts.push_back({info.id, info.n, info.offset, info.slotsSince});
    }
    std::reverse(starts.begin(), starts.end());
    const auto spoils = [&](const Start& start) {
        const bool first = start.id.value == 0;
        return (first && lacksFirst_)
               || std::any_of(taken_.begin(), taken_.end(),
                              [&](const Seam& seam) {
                                  return !first && start.slotsSince >= seam.since
                                         && seam.offset > to;
                              })
               || std::any_of(given_.begin(), given_.end(), [&](const Seam& seam) {
                      return start.slotsSince < seam.since && seam.offset <= to;
                  });
    };
    std::erase_if(starts,
                  [&](const Start& start) { return crossesSeam(start, to) || spoils(start); });
    return starts;
}

bool ShardReplay::crossesSeam(const Start& start, Offset to) const
{
    const std::vector<CheckpointInfo>& list = manifest_.of(shard_);
    return std::any_of(list.begin(), list.end(), [&](const CheckpointInfo& info) {
        // What a shard began with stands in no frame.
        if (info.n == 0) return start.id.value == 0 && info.offset <= to;
        if (info.slotsSince <= start.slotsSince) return false;
        if (info.offset <= to) return true;
        const std::size_t first = indexBehind(start.n);
        return std::any_of(frames_.begin() + static_cast<std::ptrdiff_t>(first), frames_.end(),
                           [&](const FrameEntry* frame) {
                               return beginsBefore(*frame, to) && frame->epoch >= info.slotsSince;
                           });
    });
}

std::size_t ShardReplay::indexBehind(FrameNo n) const
{
    const auto behind = [](FrameNo value, const FrameEntry* f) { return value < f->n; };
    return static_cast<std::size_t>(std::upper_bound(frames_.begin(), frames_.end(), n, behind)
                                    - frames_.begin());
}

FrameNo ShardReplay::lastKnown() const
{
    const CheckpointInfo* newest = manifest_.newest(shard_);
    const FrameNo saved = newest == nullptr ? 0 : newest->n;
    return frames_.empty() ? saved : std::max(saved, frames_.back()->n);
}

FrameNo ShardReplay::missing(const Start& start, Offset to) const
{
    FrameNo next = start.n + 1;
    for (std::size_t i = indexBehind(start.n); i < frames_.size(); ++i, ++next) {
        // A gap counts even in front of a frame behind `to`: the missing one may lie before `to`.
        if (frames_[i]->n != next) return next;
        if (!beginsBefore(*frames_[i], to)) return 0;
    }
    return next <= lastKnown() ? next : 0;
}

Result<std::unique_ptr<KeyedState>> ShardReplay::load(Disk& disk,
                                                      const DataDirectory& dataDirectory,
                                                      const Start& start) const
{
    auto state = std::make_unique<KeyedState>(job_.keyed());
    for (const CheckpointInfo& info : manifest_.chain(shard_, start.id)) {
        FS_TRY_STATUS(CheckpointStore::read(
            disk, dataDirectory, info,
            [&](const CheckpointData& data) { return state->load(data.state, wanted_); }));
        work_.did(info.bytes);
    }
    return state;
}

Offset ShardReplay::noteSplitOff()
{
    const std::vector<CheckpointInfo>& list = manifest_.of(shard_);
    lacksFirst_ = std::ranges::count(list, FrameNo{0}, &CheckpointInfo::n) == 0;
    return list.empty() ? 0 : std::ranges::min(list, {}, &CheckpointInfo::offset).offset;
}

Offset ShardReplay::end() const
{
    const CheckpointInfo* newest = manifest_.newest(shard_);
    const Offset saved = newest == nullptr ? 0 : newest->offset;
    return frames_.empty() ? saved : std::max(saved, frames_.back()->lastOffset + 1);
}

bool ShardReplay::beganBefore(Offset to) const
{
    const std::vector<CheckpointInfo>& list = manifest_.of(shard_);
    return std::any_of(list.begin(), list.end(),
                       [to](const CheckpointInfo& info) { return info.offset <= to; });
}

std::vector<ShardReplay::Pending> ShardReplay::behind(const Start& start, Offset to,
                                                      const Cut* cut) const
{
    std::vector<Pending> pending;
    for (std::size_t i = indexBehind(start.n); i < frames_.size() && beginsBefore(*frames_[i], to);
         ++i) {
        const bool before = cut != nullptr && frames_[i]->epoch < cut->since;
        pending.push_back({frames_[i], before ? KeyFilter(cut->keys) : KeyFilter{}});
    }
    return pending;
}

Status ShardReplay::apply(KeyedState& state, const Pending& pending, Offset to) const
{
    FS_TRY(const Frame frame, archive_.read(*pending.frame));
    work_.did(pending.frame->place.size);
    return job_.replayState(state, 0, frame, {pending.gone, wanted_, to, archive_.deadOffsets()});
}

Result<ShardReplay::Replayed> ShardReplay::at(Disk& disk, const DataDirectory& dataDirectory,
                                              Offset to, const std::optional<Cut>& cut) const
{
    std::optional<Error> unreadable;
    FrameNo gap = 0;
    for (const Start& start : starts(to)) {
        if (const FrameNo lost = missing(start, to); lost != 0) {
            if (gap == 0) gap = lost;  // of the newest start, which is nearest to `to`
            continue;
        }
        // The repository is not asked for each older one: only frames alone may still do.
        if (unreadable && unreadable->code == Errc::kUnavailable && start.id.value != 0) continue;
        Result<std::unique_ptr<KeyedState>> state = load(disk, dataDirectory, start);
        if (!state.ok()) {
            if (!unreadable || state.error().code == Errc::kUnavailable) unreadable = state.error();
            continue;
        }
        const bool before = cut && start.slotsSince < cut->since;
        if (before) static_cast<void>(cutOut(**state, cut->keys));
        std::vector<Pending> pending = behind(start, to, before ? &*cut : nullptr);
        if (!job_.description().mergesKeys)
            return Replayed{std::move(*state), start, std::move(pending)};
        for (const Pending& one : pending)
            FS_TRY_STATUS(apply(**state, one, to));
        return Replayed{std::move(*state), start};
    }
    if (unreadable) return *unreadable;
    return Error{Errc::kGap, nameOf(shard_) + " lacks frame " + std::to_string(gap)
                                 + ": its segment was deleted by retention or lost"};
}

std::uint64_t ShardReplay::bytesFor(Offset to) const
{
    const std::vector<Start> newestFirst = starts(to);
    if (newestFirst.empty()) return 0;
    std::uint64_t bytes = 0;
    for (const CheckpointInfo& info : manifest_.chain(shard_, newestFirst.front().id))
        bytes += info.bytes;
    for (std::size_t i = indexBehind(newestFirst.front().n); i < frames_.size(); ++i) {
        if (!beginsBefore(*frames_[i], to)) break;
        bytes += frames_[i]->place.size;
    }
    return bytes;
}

std::optional<Offset> ShardReplay::first(Disk& disk, const DataDirectory& dataDirectory) const
{
    constexpr Offset kAll = std::numeric_limits<Offset>::max();
    std::vector<Start> oldestFirst = starts(kAll);
    std::reverse(oldestFirst.begin(), oldestFirst.end());
    for (const Start& start : oldestFirst) {
        if (missing(start, kAll) == 0 && load(disk, dataDirectory, start).ok()) return start.offset;
    }
    return std::nullopt;
}

}  // namespace foreshard
