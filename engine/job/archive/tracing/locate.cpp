#include "engine/job/archive/tracing/locate.h"

#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/results.h"
#include "engine/job/archive/tracing/stage_search.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/state/keyed_state.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard {
namespace {

bool matches(const RecordView& record, const LocateCommand& what)
{
    return what.byKey ? record.kind == RecordKind::kData && record.key == what.key
                      : record.offset == what.offset;
}

BytesView withoutLineEnd(BytesView line)
{
    return line.substr(0, line.find_last_not_of("\r\n") + 1);
}

// Reads the frame and fills in what matches; false when nothing does.
bool verifyHit(LocateHit& hit, const Frame& frame, const LocateCommand& what)
{
    RecordUnpacker records(frame.records);
    RecordView record;
    while (records.next(record)) {
        if (!matches(record, what)) continue;
        if (hit.records == 0) hit.firstOffset = record.offset;
        if (hit.line.size() < LocateHit::kLineBytes)
            hit.line.append(hit.records == 0 ? "" : "\n").append(withoutLineEnd(record.raw));
        hit.lastOffset = record.offset;
        ++hit.records;
    }
    hit.line.resize(std::min(hit.line.size(), LocateHit::kLineBytes));
    hit.verified = hit.records > 0;
    return hit.verified;
}

bool frameMayHold(const FrameEntry& frame, const LocateCommand& what)
{
    if (frame.records == 0) return false;
    return what.byKey || (frame.firstOffset <= what.offset && what.offset <= frame.lastOffset);
}

// Without an index, reading the few frames around the offset is cheaper than building one.
bool mayHoldOffset(const Archive& archive, const FrameList& frames, const LocateCommand& what)
{
    bool found = false;
    frames.forEach([&](const FrameEntry& entry) {
        if (found || !frameMayHold(entry, what)) return;
        const Result<Frame> frame = archive.read(entry);
        LocateHit hit;
        found = !frame.ok() || verifyHit(hit, *frame, what);
    });
    return found;
}

bool mayHold(const Archive& archive, const CatalogSegment& segment, const LocateCommand& what)
{
    if (!what.byKey && !segment.summary.overlapsOffsets(what.offset, what.offset + 1)) return false;
    const auto ask = [&what](const SegmentIndex& index) {
        return what.byKey ? index.mayHoldKey(what.key)
                          : index.frameOfOffset(what.offset).has_value();
    };
    const IndexedSegment files = archive.catalog().filesOf(segment);
    if (const Result<SegmentIndex> index = files.read(); index.ok()) return ask(*index);
    if (!what.byKey && segment.frames) return mayHoldOffset(archive, *segment.frames, what);
    const Result<IndexedSegment::Scanned> scanned = files.scan();
    return scanned.ok() ? ask(scanned->index) : scanned.error().code != Errc::kNotFound;
}

// `result`: of the key, and who has it; may be empty.
std::string summary(const CommandReply& reply, const LocateCommand& what, const Archive& archive,
                    bool all, const std::string& result)
{
    std::uint64_t records = 0;
    for (const LocateHit& hit : reply.hits)
        records += hit.records;
    const std::string asked =
        what.byKey ? "key '" + printable(what.key) + "'" : "offset " + std::to_string(what.offset);
    const std::string found = reply.hits.empty()
                                  ? "no record with this key"
                                  : std::to_string(records) + " records verified in "
                                        + std::to_string(reply.hits.size()) + " frames";
    const bool cut = what.byKey && archive.begin() > 0;
    return asked + ": " + result + found + "; " + std::to_string(reply.segments.maybe) + " of "
           + std::to_string(reply.segments.asked) + " segments were searched"
           + (all ? "" : "; only the first frames are shown")
           + (cut ? "; not all offsets below " + std::to_string(archive.begin()) + " are retained"
                  : "");
}

// Why an offset was not found: it never came, or it is no longer here.
Error notThere(Offset offset, const Archive& archive, const DataDirectory& dataDirectory)
{
    const std::string asked = "locate offset " + std::to_string(offset) + ": ";
    if (offset >= archive.end()) {
        if (const Status end = archive.endHolds(); !end.ok())
            return end.error().during("locate offset " + std::to_string(offset));
        const std::string count = std::to_string(archive.end());
        return {Errc::kNotFound,
                asked + "the stream in " + dataDirectory.path() + " has " + count
                    + " records, including header and rejected rows: use an offset below " + count};
    }
    if (offset < archive.begin()) {
        return {Errc::kGap,
                asked
                    + "retention deleted it, or its segment is lost: the first retained offset is "
                    + std::to_string(archive.begin()) + ": use that offset or a later one"};
    }
    return {Errc::kGap, asked + "it is not in " + dataDirectory.path()
                            + ": its segment is lost: restore the data directory from a backup"};
}

// "its result: count 3, sum 4.5; ". Nothing where the stream's schema or a frame is lost: then the
// places alone must do.
std::string resultOf(Disk& disk, const DataDirectory& dataDirectory, const std::string& key,
                     WorkCount& work)
{
    std::uint64_t before = 0;
    const auto goOn = [&](std::uint64_t done, std::uint64_t) {
        work.did(done - std::exchange(before, done));
    };
    const auto job = storedJobOf(disk, dataDirectory);
    if (!job.ok()) return {};
    const auto table = readResults(disk, dataDirectory, **job, {{}, key}, goOn);
    if (!table.ok() || table->size() == 0) return {};
    std::vector<Cell> cells;
    table->cells(table->size() - 1, cells);
    std::string text = table->size() == 1 ? "its result: " : "its latest result: ";
    for (std::size_t i = 0; i < cells.size(); ++i)
        text += (i == 0 ? "" : ", ") + table->columns()[i] + ' ' + jsonCell(cells[i]);
    return text + "; ";
}

// "shard 3 on node 1 takes its records; ". Nothing where the class of a record has a say, too.
std::string takerOf(const AssignmentState& map, const std::string& key)
{
    if (map.routing != RoutingMode::kKeyed) return {};
    std::string text;
    std::size_t many = 0;
    for (const auto& [id, shard] : map.shards) {
        if (!inSlots(shard.slots)(key)) continue;
        text += (text.empty() ? "" : " and ") + nameOf(id) + " on " + nameOf(shard.node);
        ++many;
    }
    return text.empty() ? text : text + (many == 1 ? " receives" : " receive") + " its records; ";
}

}  // namespace

Result<std::shared_ptr<const sql::Plan>> planToFollow(Disk& disk, const DataDirectory& data)
{
    const Result<StreamSchema> schema = schemaOf(disk, data);
    if (!schema.ok()) return std::shared_ptr<const sql::Plan>();
    return sql::planOf(*schema);
}

Result<CommandReply> locate(Disk& disk, const DataDirectory& dataDirectory,
                            const LocateCommand& what, std::size_t hitsMax, const WorkWatch& watch)
{
    FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
    FS_TRY(const ControlState known, SingleControlLog::read(disk, dataDirectory));
    FS_TRY(const auto plan, planToFollow(disk, dataDirectory));
    CommandReply reply;
    WorkCount work(watch);
    if (plan && !what.trails.empty()) {
        FS_TRY_STATUS(StageSearch(*plan, archive, known, work).resume(what, reply));
        return reply;
    }
    if (plan && what.byKey) {
        FS_TRY_STATUS(StageSearch(*plan, archive, known, work).findKey(what.key, hitsMax, reply));
        return reply;
    }
    BoxCatalog catalog = archive.catalog();
    catalog.skipDeletedSegments();
    std::set<const CatalogSegment*> maybe;
    for (const CatalogSegment& segment : catalog.segments()) {
        ++reply.segments.asked;
        if (!mayHold(archive, segment, what)) continue;
        maybe.insert(&segment);
        ++reply.segments.maybe;
    }
    std::uint64_t batch = 0;
    const auto search = [&](std::span<const FrameEntry> frames) {
        for (const FrameEntry& frame : frames) {
            if (!frameMayHold(frame, what)) continue;
            LocateHit hit = hitOfFrame(frame, archive, known.checkpoints);
            const Result<Frame> read = archive.read(frame);
            work.did(frame.place.size);
            // A frame that cannot be read stays a "maybe": the filter matched, and nothing can
            // disprove it.
            if (read.ok() && !verifyHit(hit, *read, what)) continue;
            reply.hits.push_back(hit);
            batch = frame.batch;
            if (reply.hits.size() == hitsMax) return false;
        }
        return true;
    };
    FS_TRY_STATUS(catalog.forEachBatch(
        [&maybe](const CatalogSegment& segment) { return maybe.contains(&segment); }, search));
    if (!what.byKey && reply.hits.empty()) return notThere(what.offset, archive, dataDirectory);
    std::string result;
    if (what.byKey && !reply.hits.empty()) {
        result =
            takerOf(known.assignment, what.key) + resultOf(disk, dataDirectory, what.key, work);
    }
    reply.message = summary(reply, what, archive, reply.hits.size() < hitsMax, result);
    if (plan) FS_TRY_STATUS(StageSearch(*plan, archive, known, work).follow(what, batch, reply));
    return reply;
}

}  // namespace foreshard
