#include "engine/connectors/source/interleaved_source.h"

#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/rows/record_gather.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/source/files/file_set_source.h"
#include "engine/connectors/source/pacer.h"
#include "engine/connectors/source/push_queue.h"
#include "engine/connectors/source/source_lane.h"
#include "engine/connectors/source/stream_member.h"

#include <deque>

namespace foreshard {
namespace {

// Lanes that are always read together: the members of one stream, or a single other source.
struct LaneGroup {
    std::vector<SourceLane*> lanes;
    const StreamMember* stream = nullptr;

    bool stands(StreamMember::Standing standing) const
    {
        return stream != nullptr && stream->standing() == standing;
    }
    bool isUnknown() const { return stands(StreamMember::Standing::kUnknown); }
    bool isInTransaction() const
    {
        return stands(StreamMember::Standing::kInTransaction)
               || std::ranges::any_of(lanes, &SourceLane::endsInTransaction);
    }
    // Until its first record, a table of a stream only seems empty. An edit may add one.
    bool awaitsSnapshot() const
    {
        const auto isUnread = [](const SourceLane* lane) {
            return !lane->hasEnded() && lane->cursor().position.cursor.empty();
        };
        return stands(StreamMember::Standing::kInCursor) && std::ranges::any_of(lanes, isUnread);
    }
};

void appendOrigins(RowOrigins& all, const RowOrigins& more)
{
    for (const std::uint32_t origin : more.ofRow)
        all.ofRow.push_back(static_cast<std::uint32_t>(all.origins.size()) + origin);
    all.origins.insert(all.origins.end(), more.origins.begin(), more.origins.end());
}

ParsedBatch concatenated(std::vector<ParsedBatch> batches)
{
    if (batches.size() == 1) return std::move(batches.front());
    const auto parts = std::make_shared<std::vector<ParsedBatch>>(std::move(batches));
    ParsedBatch out;
    std::vector<const RecordColumns*> columns;
    std::vector<PickedRow> picks;
    for (ParsedBatch& part : *parts) {
        part.readFields();
        out.rejects.origins[picks.size()] = part.origin;
        for (std::uint32_t row = 0; row < part.records.size(); ++row) {
            picks.push_back({static_cast<std::uint32_t>(columns.size()), row});
            out.records.raw.push_back(part.records.raw[row]);
            out.lines.push_back(part.lines[row]);
            if (!part.records.isData(row)) countRejected(part.records[row], true, out);
        }
        columns.push_back(&part.records);
    }
    gatherFields(columns, picks, out.records);
    out.borrowed.push_back(parts);
    return out;
}

class InterleavedSource final : public Source {
public:
    explicit InterleavedSource(const SourceRequest& request)
        : help_(request.help),
          finishAtEnd_(request.finishAtEnd),
          pacer_(request.ratePerSecond),
          position_(request.resumeAt)
    {
    }
    Status open(const SourceRequest& request, Disk& disk);

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    void durable(const SourcePosition& position) override;
    std::string describe() const override { return lanes_.front().source().describe(); }
    std::uint64_t openRowLine() const override
    {
        for (const SourceLane& lane : lanes_)
            if (const std::uint64_t line = lane.source().openRowLine()) return line;
        return 0;
    }
    bool replayable() const override
    {
        return std::ranges::all_of(lanes_, &Source::replayable, &SourceLane::source);
    }
    bool comparable() const override { return false; }  // each lane compares its own bytes
    bool continues() const override { return false; }

private:
    Status addToGroup(SourceLane& lane);
    bool endsInTransaction() const
    {
        return std::ranges::any_of(groups_, &LaneGroup::isInTransaction);
    }
    bool mustPause(const LaneGroup& group) const;
    bool holdsBack(const SourceLane& other, const SourceLane& lane) const;
    bool mustWait(const SourceLane& lane) const;
    std::int64_t heldBackAtMs(const SourceLane& lane) const;
    Result<ParsedBatch> readGroup(const LaneGroup& group, std::size_t bytesMax, Instant now);
    Result<ParsedBatch> readLane(SourceLane& lane, std::size_t bytesMax, Instant now);
    void append(RecordColumns& records, const RowOrigins& origins);
    SourceSight sight() const;

    std::deque<SourceLane> lanes_;
    std::vector<LaneGroup> groups_;
    SourceHelp help_;
    bool finishAtEnd_;
    Pacer pacer_;
    SourcePosition position_;
    std::size_t turn_ = 0;
    Instant nextSight_;
};

Status InterleavedSource::open(const SourceRequest& request, Disk& disk)
{
    std::vector<SourceCursor> cursors(request.schema.sources.size());
    if (position_.nextOffset > 0) {
        FS_TRY(cursors, readSourceCursors(position_.cursor, cursors.size()));
    }
    for (std::size_t i = 0; i < cursors.size(); ++i) {
        FS_TRY_STATUS(lanes_.emplace_back(disk, i).open(request, cursors[i]));
        FS_TRY_STATUS(addToGroup(lanes_[i]));
        if (lanes_[i].kind() == SourceKind::kPushed)
            help_.pushed->mapByte(position_.byte, cursors[i].position.byte);
    }
    return {};
}

Status InterleavedSource::addToGroup(SourceLane& lane)
{
    auto* const member = dynamic_cast<StreamMember*>(&lane.source());
    for (std::size_t i = 0; member != nullptr && i < groups_.size(); ++i) {
        FS_TRY(const bool hasJoined, member->join(groups_[i].lanes.front()->source()));
        if (!hasJoined) continue;
        groups_[i].lanes.push_back(&lane);
        return {};
    }
    groups_.push_back({{&lane}, member});
    return {};
}

bool InterleavedSource::holdsBack(const SourceLane& other, const SourceLane& lane) const
{
    return &other != &lane && other.holdsTime()
           && help_.time.areCombined(other.index(), lane.index());
}

// A source does not run ahead of one that can catch up, so that windows and joins stay small. A
// database's clock is ahead of its backdated rows, so a bounded run reads the database first.
bool InterleavedSource::mustWait(const SourceLane& lane) const
{
    return lane.isTimed() && std::ranges::any_of(lanes_, [&](const SourceLane& other) {
               const bool hasMore =
                   other.hasBacklog() || (finishAtEnd_ && other.source().replayable());
               const bool comesFirst =
                   finishAtEnd_ && hasTransactions(other.cursor().position.cursor);
               return hasMore && !other.hasEnded() && holdsBack(other, lane)
                      && (comesFirst || other.timeMs() < lane.timeMs());
           });
}

std::int64_t InterleavedSource::heldBackAtMs(const SourceLane& lane) const
{
    std::int64_t ms = kNeverMs;
    if (help_.time.limitsByStage) return ms;
    for (const SourceLane& other : lanes_)
        if (holdsBack(other, lane)) ms = std::min(ms, other.timeMs());
    return ms;
}

Result<Source::Batch> InterleavedSource::read(std::size_t bytesMax, Instant now)
{
    constexpr std::size_t kPacedRowBytes = 256;
    Batch batch;
    const std::size_t rowsMax = pacer_.allowed(now);
    if (rowsMax < bytesMax / kPacedRowBytes) bytesMax = rowsMax * kPacedRowBytes;
    batch.due = pacer_.due(now);
    for (std::size_t i = 0; i < groups_.size() && rowsMax > 0 && batch.parsed.records.empty();
         ++i) {
        FS_TRY(batch.parsed, readGroup(groups_[turn_++ % groups_.size()], bytesMax, now));
    }
    batch.after = position_;
    batch.endsInTransaction =
        endsInTransaction() || std::ranges::any_of(groups_, &LaneGroup::awaitsSnapshot);
    batch.timesChecked = true;
    batch.end = std::ranges::all_of(lanes_, &SourceLane::hasEnded);
    for (SourceLane& lane : lanes_) {
        batch.times.push_back(lane.takeTime());
        if (help_.time.limitsByStage)
            batch.limitsMs.push_back(lane.holdsTime() ? lane.timeMs() : kNeverMs);
    }
    batch.hasBacklog = std::ranges::any_of(
        lanes_, [](const SourceLane& lane) { return lane.hasBacklog() && !lane.hasEnded(); });
    if (now >= nextSight_ || batch.end) {
        nextSight_ = now + 100ms;
        batch.sight = sight();
    }
    return batch;
}

// A stream begins no transaction while another has one open, or they might never both be complete.
// No batch is stored while it is unknown whether it would end within a transaction.
bool InterleavedSource::mustPause(const LaneGroup& group) const
{
    if (group.isUnknown()) return false;
    if (std::ranges::any_of(groups_, &LaneGroup::isUnknown)) return true;
    return group.stream != nullptr ? !group.isInTransaction() && endsInTransaction()
                                   : mustWait(*group.lanes.front());
}

Result<ParsedBatch> InterleavedSource::readGroup(const LaneGroup& group, std::size_t bytesMax,
                                                 Instant now)
{
    const SourceLane& first = *group.lanes.front();
    if (first.hasEnded() || mustPause(group)) {
        std::ranges::for_each(group.lanes, &SourceLane::pause);
        return ParsedBatch{};
    }
    std::vector<ParsedBatch> parts;
    RowOrigins origins;
    for (SourceLane* const lane : group.lanes) {
        FS_TRY(ParsedBatch part, readLane(*lane, bytesMax, now));
        if (part.records.empty()) continue;
        parts.push_back(std::move(part));
        if (group.stream != nullptr) appendOrigins(origins, lane->origins());
    }
    if (parts.empty()) return ParsedBatch{};
    ParsedBatch parsed = concatenated(std::move(parts));
    append(parsed.records, group.stream != nullptr ? origins : first.origins());
    return parsed;
}

Result<ParsedBatch> InterleavedSource::readLane(SourceLane& lane, std::size_t bytesMax, Instant now)
{
    const SourcePosition& own = lane.cursor().position;
    const std::uint64_t byte = own.byte;
    const std::uint64_t line = own.line;
    FS_TRY(ParsedBatch parsed, lane.read(bytesMax, now, help_.wallNow(), heldBackAtMs(lane)));
    const RecordColumns& records = parsed.records;
    if (records.empty()) return parsed;
    position_.byte += own.byte - byte;
    position_.line += own.line - line;
    if (lane.kind() == SourceKind::kPushed) help_.pushed->mapByte(position_.byte, own.byte);
    pacer_.take(records.size());
    return parsed;
}

void InterleavedSource::append(RecordColumns& records, const RowOrigins& origins)
{
    Bytes cursor(kInterleavedMagic);
    for (const SourceLane& lane : lanes_)
        appendSourceCursor(cursor, lane.cursor());
    position_.cursor = withRowOrigins(cursor, origins, position_.nextOffset);
    records.renumber(position_.nextOffset);
    position_.nextOffset += records.size();
}

void InterleavedSource::durable(const SourcePosition& position)
{
    const auto cursors = readSourceCursors(position.cursor, lanes_.size());
    for (std::size_t i = 0; cursors.ok() && i < lanes_.size(); ++i)
        lanes_[i].source().durable((*cursors)[i].position);
}

// Positions of different units cannot be added up, so the first unit with a lag is shown.
SourceSight InterleavedSource::sight() const
{
    const auto lagging = std::ranges::find_if(lanes_, [](const SourceLane& lane) {
        return std::ranges::any_of(lane.sight().parts,
                                   [](const SourcePart& part) { return part.position < part.end; });
    });
    SourceSight all;
    all.unit = (lagging == lanes_.end() ? lanes_.front() : *lagging).sight().unit;
    for (const SourceLane& lane : lanes_) {
        if (all.waitingFor.empty()) all.waitingFor = lane.sight().waitingFor;
        all.retainedBytes += lane.sight().retainedBytes;
        for (SourcePart part : lane.sight().parts) {
            if (lane.sight().unit != all.unit) part.end = part.position;
            all.parts.push_back(std::move(part));
        }
    }
    return all;
}

}  // namespace

bool needsInterleaving(const SourceRequest& request)
{
    if (isInterleaved(request.resumeAt.cursor)) return true;
    const SourceDoors* const doors = request.help.doors;
    return std::ranges::any_of(request.schema.sources, [&](const NamedSource& source) {
        const Result<SourceUri> uri = parseSourceUri(source.uri);
        if (!uri.ok() || uri->kind != SourceKind::kFile || uri->path == "-" || uri->isColumnar())
            return true;
        return doors != nullptr && doors->files
               && (doors->files->kindOf(uri->path) == FileTree::Kind::kOther
                   || isFileSet({request.schema, {}, 0, false, request.help}, *uri));
    });
}

Result<std::unique_ptr<Source>> openInterleaved(const SourceRequest& request, Disk& disk)
{
    std::size_t inputs = 0;
    std::size_t endpoints = 0;
    for (const NamedSource& source : request.schema.sources) {
        FS_TRY(const SourceUri uri, parseSourceUri(source.uri));
        const auto refuse = [&source](const char* why) {
            return Error{Errc::kUnsupported, "source " + source.name + " cannot be read: " + why};
        };
        if (uri.kind == SourceKind::kSynth)
            return refuse("a generator must be the only source: write its records to a file");
        if (uri.path == "-" && ++inputs > 1)
            return refuse("another source reads standard input: use a file or a named pipe");
        if (uri.kind == SourceKind::kPushed && ++endpoints > 1)
            return refuse("a job has one endpoint for producers: send both kinds of record to it");
    }
    if (!hasCurrentRules(request.schema))
        return Error{Errc::kUnsupported,
                     "these sources cannot be combined: in a data directory of an older version, "
                     "each must be a single file without --follow: use another --data"};
    auto source = std::make_unique<InterleavedSource>(request);
    FS_TRY_STATUS(source->open(request, disk));
    return {std::move(source)};
}

}  // namespace foreshard
