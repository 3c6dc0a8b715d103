#include "engine/job/migration/format1_directory.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/little_endian.h"
#include "engine/storage/box/whole_batches.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/journal/clean_seal.h"

#include <algorithm>
#include <charconv>
#include <tuple>

namespace foreshard {
namespace {

constexpr std::uint32_t kFormat1Slots = 4096;
constexpr char kRestore[] = ": restore the data directory from a backup";

struct JournalSummary {
    bool trimmed = false;
    std::uint64_t durableBatch = 0;
};

Result<JournalSummary> scanJournal(Disk& disk, const std::string& directory,
                                   const RecordVisitor& visit)
{
    FS_TRY(const std::vector<SegmentFile> segments, listSegments(disk, directory));
    JournalSummary summary;
    std::uint64_t expected = segments.empty() ? 1 : segments.front().number;
    summary.trimmed = expected > 1;
    for (const SegmentFile& segment : segments) {
        const std::string path = segmentPath(directory, expected);
        if (segment.number != expected++) return Error{Errc::kGap, path + " is missing" + kRestore};
        FS_TRY(const ScanEnd end, scanSegment(disk, path, segment.number, visit, segment.proof));
        summary.durableBatch = std::max(summary.durableBatch, end.durableBatch);
    }
    return summary;
}

// sealProblems() does not look into the journals that only format 1 has, and reports their files
// as missing. Their records are checked when they are read.
Status checkFormat1Seal(Disk& disk, const DataDirectory& path)
{
    for (const SealProblem& problem : sealProblems(disk, path)) {
        if (problem.code == Errc::kGap && disk.open(problem.file, OpenMode::kRead).ok()) continue;
        return Error{problem.code, problem.file + ": " + problem.text + kRestore};
    }
    return {};
}

Status applyChange(AssignmentState& state, const AssignmentEntry& entry)
{
    const bool first = entry.kind == AssignmentEntryKind::kBootstrap;
    if (entry.index != state.version + 1 || first != state.shards.empty())
        return Error{Errc::kCorrupt, "assignment entry " + std::to_string(entry.index)
                                         + " is out of order" + kRestore};
    state.version = entry.index;
    if (first) {
        state.routing = entry.routing;
        state.nodes = entry.nodes;
    }
    if (first || entry.kind == AssignmentEntryKind::kPolicy) state.policy = entry.policy;
    for (const ShardAssignment& change : entry.shards) {
        if (first) state.shards[change.shard] = change;
        const auto shard = state.shards.find(change.shard);
        if (shard == state.shards.end())
            return Error{Errc::kCorrupt,
                         "the assignment log names an unknown " + nameOf(change.shard) + kRestore};
        if (entry.kind == AssignmentEntryKind::kInterval)
            shard->second.intervalOverrideMs = change.intervalOverrideMs;
        if (entry.kind != AssignmentEntryKind::kAssign) continue;
        shard->second.node = change.node;
        shard->second.box = change.box;
        shard->second.epoch = change.epoch;
    }
    return {};
}

Status readAssignments(Disk& disk, Format1Directory& old)
{
    const auto visit = [&old](JournalPosition, BytesView envelope) -> Status {
        FS_TRY(AssignmentEntry entry, decodeEntry(envelope));
        constexpr std::uint32_t kScale = kSlotCount / kFormat1Slots;
        for (ShardAssignment& shard : entry.shards)
            for (SlotRange& range : shard.slots)
                range = {range.first * kScale, range.last * kScale};
        FS_TRY_STATUS(applyChange(old.assignment, entry));
        if (old.changes.size() == SingleControlLog::kRecentMax)
            old.changes.erase(old.changes.begin());
        old.changes.push_back(std::move(entry));
        return {};
    };
    FS_TRY_STATUS(scanJournal(disk, old.path.at("assignment"), visit));
    return {};
}

// A line either lists a checkpoint, or repeats a listed one with its new state.
Status addManifestLine(ManifestCore& manifest, const CheckpointInfo& info)
{
    if (!manifest.add(info)) {
        if (info.id > manifest.lastId())
            return Error{Errc::kCorrupt, "the manifest lists checkpoint "
                                             + std::to_string(info.id.value) + " without its base"
                                             + kRestore};
        if (info.state == CheckpointState::kInvalidated)
            manifest.judge(info.shard, info.id, info.state);
        if (info.state == CheckpointState::kVerified)
            manifest.restate(info.shard, info.id, info.state);
    }
    manifest.setKeepMin(info.keepMin);
    manifest.prune(info.shard);
    return {};
}

Status readManifest(Disk& disk, Format1Directory& old)
{
    const auto visit = [&old](JournalPosition, BytesView envelope) -> Status {
        FS_TRY(const CheckpointInfo info, decodeCheckpointInfo(envelope));
        return addManifestLine(old.checkpoints, info);
    };
    FS_TRY_STATUS(scanJournal(disk, old.path.at("manifest"), visit));
    return {};
}

Status readDeadLetters(Disk& disk, Format1Directory& old)
{
    const auto visit = [&old](JournalPosition, BytesView envelope) -> Status {
        FS_TRY(const DeadLetter letter, decodeDeadLetter(envelope));
        old.deadLetters[letter.place.offset] = letter;
        return {};
    };
    FS_TRY_STATUS(scanJournal(disk, old.path.deadLetters(), visit));
    return {};
}

Result<JournalSummary> readBox(Disk& disk, Format1Directory& old, BoxId box)
{
    const auto visit = [&](JournalPosition at, BytesView envelope) -> Status {
        FS_TRY(const FrameHeader header, decodeFrameHeader(envelope));
        const auto owner = old.assignment.shards.find(header.shard);
        if (owner == old.assignment.shards.end() || header.epoch > owner->second.epoch)
            return Error{Errc::kCorrupt, "the assignment log ends before frame "
                                             + std::to_string(header.n) + " of "
                                             + nameOf(header.shard) + kRestore};
        old.frames.push_back(
            {header.shard, header.n, header.batch, header.parts, box, at, envelope.size()});
        return {};
    };
    return scanJournal(disk, old.path.box(box), visit);
}

// Drops the batches that a crash has torn, and finds the first one that retention has left whole.
Status findCompleteBatches(Format1Directory& old, const JournalSummary& boxes)
{
    std::ranges::sort(old.frames, {}, [](const Format1Frame& frame) {
        return std::tuple(frame.batch, frame.shard, frame.n);
    });
    WholeBatches batches;
    std::map<std::uint64_t, std::uint32_t> missingParts;
    for (const Format1Frame& frame : old.frames) {
        batches.saw(frame.batch, frame.parts);
        --missingParts.try_emplace(frame.batch, frame.parts).first->second;
    }
    const std::uint64_t last = batches.last();
    std::erase_if(old.frames, [last](const Format1Frame& frame) { return frame.batch > last; });
    old.firstBatch = last + 1;
    while (missingParts.contains(old.firstBatch - 1) && missingParts[old.firstBatch - 1] == 0)
        --old.firstBatch;
    const bool startHolds = boxes.trimmed ? old.firstBatch <= last : !old.trimmed();
    if (startHolds && last >= boxes.durableBatch) return {};
    const std::uint64_t lost = startHolds ? last + 1 : old.firstBatch - 1;
    return Error{Errc::kGap, "write batch " + std::to_string(lost) + " is incomplete in "
                                 + old.path.boxes() + kRestore};
}

Status readBoxes(Disk& disk, Format1Directory& old)
{
    FS_TRY(const std::vector<std::string> names, disk.list(old.path.boxes()));
    JournalSummary all;
    for (const std::string& name : names) {
        BoxId box;
        const auto [end, error] =
            std::from_chars(name.data(), name.data() + name.size(), box.value);
        if (error != std::errc{} || end != name.data() + name.size()) continue;
        FS_TRY(const JournalSummary one, readBox(disk, old, box));
        all.trimmed = all.trimmed || one.trimmed;
        all.durableBatch = std::max(all.durableBatch, one.durableBatch);
    }
    return findCompleteBatches(old, all);
}

}  // namespace

Result<Format1Directory> readFormat1Directory(Disk& disk, const DataDirectory& path)
{
    Format1Directory old{path};
    FS_TRY(const Bytes schema, disk.readWhole(path.schema()));
    FS_TRY(old.schema, decodeSchema(schema).during("read " + path.schema()));
    FS_TRY_STATUS(checkFormat1Seal(disk, path));
    old.sealed = isSealed(disk, path);
    const Result<Bytes> sink = disk.readWhole(path.sinkBinding());
    if (!sink.ok() && sink.error().code != Errc::kNotFound) return sink.error();
    old.hasSink = sink.ok();
    FS_TRY_STATUS(readAssignments(disk, old));
    FS_TRY_STATUS(readManifest(disk, old));
    FS_TRY_STATUS(readDeadLetters(disk, old));
    FS_TRY_STATUS(readBoxes(disk, old));
    return old;
}

Result<Frame> readFormat1Frame(Disk& disk, const DataDirectory& path, const Format1Frame& frame,
                               OpenSegment& open)
{
    const std::string segment = segmentPath(path.box(frame.box), frame.at.segment);
    FS_TRY(const File* const file, open.open(disk, segment));
    FS_TRY(const Bytes envelope, file->read(frame.at.position, frame.bytes));
    return decodeFrame(envelope).during("read " + segment);
}

Result<std::vector<Format1Record>> format1Records(const Frame& frame)
{
    std::vector<Format1Record> records;
    NumberReader reader(frame.records);
    while (reader.ok() && !reader.rest().empty()) {
        const BytesView start = reader.rest();
        Format1Record& record = records.emplace_back();
        record.offset = reader.take<Offset>();
        reader.take<std::int64_t>();  // event time
        record.value = reader.take<double>();
        const auto rawLength = reader.take<std::uint32_t>();
        const auto keyLength = reader.take<std::uint32_t>();
        record.isData = reader.take<std::uint8_t>() == static_cast<std::uint8_t>(RecordKind::kData);
        reader.take<std::uint8_t>();  // reject reason
        const auto typeLength = reader.take<std::uint8_t>();
        reader.take<std::uint8_t>();  // zero
        reader.takeBytes(typeLength);
        record.key = reader.takeBytes(keyLength);
        record.raw = reader.takeBytes(rawLength);
        record.packed = start.substr(0, start.size() - reader.rest().size());
    }
    if (reader.ok() && records.size() == frame.header.records) return records;
    return Error{Errc::kCorrupt, "the records of frame " + std::to_string(frame.header.n) + " of "
                                     + nameOf(frame.header.shard) + " do not match its header"
                                     + kRestore};
}

}  // namespace foreshard
