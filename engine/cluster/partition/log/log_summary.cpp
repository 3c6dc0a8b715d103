#include "engine/cluster/partition/log/log_summary.h"

#include "engine/common/wire/envelope.h"
#include "engine/common/wire/varint.h"
#include "engine/storage/box/box_store.h"
#include "engine/storage/control_log/control_reader.h"
#include "engine/storage/control_log/savepoints.h"

#include <algorithm>

namespace foreshard::partition_log {
namespace {

FrameNo oldestFallback(const std::vector<CheckpointInfo>& listed)
{
    FrameNo n = 0;
    std::uint32_t verified = 0;
    for (auto info = listed.rbegin(); info != listed.rend() && verified < listed.back().keepMin;
         ++info)
        if (info->state == CheckpointState::kVerified && ++verified >= 2) n = info->n;
    return n;
}

bool isBelow(const Mark& mark, const FrameNumbers& floors)
{
    return std::ranges::all_of(mark.frames, [&floors](const auto& last) {
        return last.second <= frameNumberOf(floors, last.first);
    });
}

void appendMark(Bytes& out, const Mark& mark)
{
    appendCursor(out, mark.cursor);
    for (const std::uint64_t number : {mark.batch, mark.nextOffset, mark.bytes,
                                       static_cast<std::uint64_t>(mark.wallMs), mark.frames.size()})
        appendVarint(out, number);
    for (const auto& [shard, n] : mark.frames) {
        appendVarint(out, shard.value);
        appendVarint(out, n);
    }
}

Mark takeMark(NumberReader& in)
{
    Mark mark{takeCursor(in),
              takeVarint(in),
              takeVarint(in),
              takeVarint(in),
              static_cast<WallMillis>(takeVarint(in)),
              {}};
    for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left) {
        const ShardId shard{static_cast<std::uint32_t>(takeVarint(in))};
        mark.frames[shard] = takeVarint(in);
    }
    return mark;
}

}  // namespace

FrameNo frameNumberOf(const FrameNumbers& numbers, ShardId shard)
{
    const auto found = numbers.find(shard);
    return found == numbers.end() ? 0 : found->second;
}

Floors::Floors(const ControlState& state)
{
    required[kNoShard] = BoxStore::kAllFrames;
    for (const auto& [shard, last] : state.assignment.ended)
        required[shard] = BoxStore::kAllFrames;
    for (const auto& [shard, owner] : state.assignment.shards)
        if (const CheckpointInfo* newest = state.checkpoints.newest(shard))
            required[shard] = newest->n;
    restored = required;
    for (const FrameHold& hold : frameHolds(state).holds)
        restored[hold.shard] = std::min(restored[hold.shard], hold.n);
    kept = restored;
    for (const auto& [shard, owner] : state.assignment.shards)
        kept[shard] = std::min(kept[shard], oldestFallback(state.checkpoints.of(shard)));
}

Status Mark::advance(const LoggedBatch& next)
{
    FS_CHECK(!next.headers.empty());
    if (next.number() != batch + 1)
        return invalid("batch " + std::to_string(next.number()) + " after batch "
                       + std::to_string(batch));
    ++batch;
    nextOffset = next.headers.front().sourceAfter.nextOffset;
    for (const FrameHeader& header : next.headers)
        frames[header.shard] = header.n;
    return {};
}

void Summary::claimed(std::uint64_t owner)
{
    owners.push_back({owner, end.batch});
    if (owners.size() > kOwnersMax) owners.erase(owners.begin());
}

Status Summary::apply(const Entry& entry, std::size_t bytes)
{
    if (!entry.snapshot.empty()) {
        FS_TRY(*this, decodeSummary(entry.snapshot));
    }
    if (owners.empty()) return invalid("an anchor without a snapshot");
    end.bytes += bytes;
    control += entry.control;
    for (const LoggedBatch& batch : entry.batches) {
        FS_TRY_STATUS(end.advance(batch));
        for (const SourceAid& file : batch.files) {
            std::erase_if(files, [&file](const SourceAid& old) { return old.name == file.name; });
            files.push_back(file);
        }
    }
    owners.back().lastBatch = end.batch;
    return {};
}

bool Summary::suffices(const Mark& mark, const FrameNumbers& floors) const
{
    // Buffer boxes with fewer batches look torn.
    if (mark.batch > 0 && mark.batch + kBatchesKept > end.batch) return false;
    return isBelow(mark, floors);
}

std::uint64_t Summary::bytesAbove(const FrameNumbers& floors) const
{
    if (isBelow(end, floors)) return 0;
    for (auto mark = marks.rbegin(); mark != marks.rend(); ++mark)
        if (isBelow(*mark, floors)) return end.bytes - mark->bytes;
    return end.bytes - marks.front().bytes;
}

const Mark* Summary::startFor(const FrameNumbers& floors) const
{
    for (auto mark = marks.rbegin(); mark != marks.rend(); ++mark)
        if (suffices(*mark, floors)) return &*mark;
    return nullptr;
}

void Summary::addMark(const Cursor& cursor, WallMillis now)
{
    Mark& added = marks.emplace_back(end);
    added.cursor = cursor;
    added.wallMs = now;
    if (marks.size() <= kMarksMax) return;
    // Removes the mark that leaves the smallest gap relative to its age.
    const auto gap = [&](std::vector<Mark>::iterator mark) {
        const std::uint64_t before = std::prev(mark)->cursor.position;
        return static_cast<double>(std::next(mark)->cursor.position - before)
               / static_cast<double>(cursor.position - before);
    };
    auto best = marks.begin() + 1;
    for (auto mark = best; mark != marks.end() - 2; ++mark)
        if (gap(mark) < gap(best)) best = mark;
    marks.erase(best);
}

void Summary::expire(const FrameNumbers& floors, std::uint64_t bytes, Nanos age)
{
    const auto expired = [&](const Mark& mark) {
        return (bytes > 0 && end.bytes - mark.bytes >= bytes)
               || (age.count() > 0 && mark.wallMs <= marks.back().wallMs - age / 1ms);
    };
    // The messages of the newest snapshot name the previous one as their anchor.
    while (marks.size() > 2 && expired(marks[1]) && suffices(marks[1], floors))
        marks.erase(marks.begin());
}

void Summary::forgetBefore(std::uint64_t position)
{
    while (marks.size() > 1 && marks.front().cursor.position < position)
        marks.erase(marks.begin());
}

Result<ControlState> controlStateOf(BytesView journal)
{
    ControlReader reader(DataDirectory::names().controlLog());
    for (std::uint64_t position = 0; position < journal.size();) {
        const Result<EnvelopeView> envelope = openEnvelope(journal.substr(position));
        if (!envelope.ok()) return invalid("a control log entry");
        FS_TRY_STATUS(reader.take({1, position}, journal.substr(position, envelope->size)));
        position += envelope->size;
    }
    return reader.state();
}

Bytes encodeSummary(const Summary& summary)
{
    FS_CHECK(!summary.marks.empty());
    Bytes out;
    appendVarint(out, summary.marks.size());
    for (const Mark& mark : summary.marks)
        appendMark(out, mark);
    appendVarint(out, summary.owners.size());
    for (const Ownership& ownership : summary.owners) {
        appendVarint(out, ownership.owner);
        appendVarint(out, ownership.lastBatch);
    }
    appendFiles(out, summary.files);
    appendSized(out, summary.control);
    return out;
}

Result<Summary> decodeSummary(BytesView bytes)
{
    NumberReader in(bytes);
    Summary summary;
    summary.marks.clear();
    for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left)
        summary.marks.push_back(takeMark(in));
    for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left)
        summary.owners.push_back({takeVarint(in), takeVarint(in)});
    FS_TRY(summary.files, takeFiles(in));
    summary.control = takeSized(in);
    if (!in.ok() || !in.rest().empty() || summary.marks.empty()) return invalid("a snapshot");
    summary.end = summary.marks.back();
    return summary;
}

}  // namespace foreshard::partition_log
