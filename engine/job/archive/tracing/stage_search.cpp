#include "engine/job/archive/tracing/stage_search.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/format/csv/csv_syntax.h"
#include "engine/job/archive/replay/stage_replay.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/table/output_rows.h"

namespace foreshard {
namespace {

// Replaces partial rows by the rows that they stand for. Returns the columns that each input has
// values for.
std::vector<sql::ColumnList> expandPartials(const sql::Stage& stage, sql::StageFrame& frame)
{
    std::vector<sql::ColumnList> known;
    for (const sql::StageInput& input : stage.inputs) {
        sql::RowBatch& rows = frame.inputs[known.size()];
        const bool isPartial = sql::isPreaggregated(rows, input);
        known.push_back(isPartial ? input.key : sql::allColumns(input.columns.size()));
        if (isPartial) rows = sql::membersOfPartials(rows);
    }
    return known;
}

std::string unreadableFrames(const sql::Stage& stage, const Result<Frame>& frame)
{
    const bool isExpired = frame.ok() && isExpiredStageFrame(frame->records);
    return "some frames of stage " + stage.name
           + (isExpired ? " were deleted by --retain-derived" : " are unreadable");
}

void addRowToHit(LocateHit& hit, const sql::Fields& fields, const sql::ColumnList& known,
                 const sql::RowBatch& rows, std::size_t row)
{
    const Offset origin = rows.origins[row];
    hit.verified = true;
    hit.firstOffset = hit.records == 0 ? origin : std::min(hit.firstOffset, origin);
    hit.lastOffset = std::max(hit.lastOffset, origin);
    if (hit.records++ > 0) hit.line += '\n';
    hit.line += rows.retracts[row] != 0 ? kDeleteWord : kInsertWord;
    ByteArena texts;
    for (const std::size_t i : known)
        if (hit.line.size() < LocateHit::kLineBytes)
            hit.line += (i == known.front() ? " " : ", ") + fields[i].name + '='
                        + jsonCell(sql::cellOf(rows.columns[i], row, texts));
    if (known.size() < fields.size()) hit.line += " (pre-aggregated)";
    hit.line.resize(std::min(hit.line.size(), LocateHit::kLineBytes));
}

// For each key of the stage, its columns in each input. A star join has a key for every table.
std::vector<std::vector<sql::ColumnList>> keysOfStage(const sql::Stage& stage)
{
    const sql::StarJoinOperator* const star = sql::starJoinOf(stage);
    const sql::ChangeTable* const table = sql::changeTableOf(stage);
    std::vector<std::vector<sql::ColumnList>> keys(star != nullptr ? star->tables.size() : 1);
    for (std::size_t i = 0; i < keys.size(); ++i) {
        for (const sql::StageInput& input : stage.inputs) {
            sql::ColumnList& key = keys[i].emplace_back(table != nullptr ? table->key : input.key);
            if (star != nullptr && input.side == 0) key = star->tables[i].factKey;
            if (star != nullptr && input.side > 0 && input.side != i + 1) key.clear();
        }
    }
    return keys;
}

// One row with the key's columns. Nothing: the text is no key of this input.
std::optional<sql::RowBatch> keyOfText(const sql::StageInput& input, BytesView text,
                                       sql::ValueContext& values)
{
    const CsvSyntax syntax({});
    std::vector<CsvField> parts{{text}};
    if (input.key.size() > 1 && syntax.split(text, parts) != RejectReason::kNone) return {};
    if (parts.size() != input.key.size()) return {};
    sql::RowBatch key;
    for (const std::size_t i : input.key) {
        const CsvField& part = parts[key.columns.size()];
        sql::Column& column = key.columns.emplace_back(sql::Column{input.columns[i].type});
        if (part.text.empty() && !part.quoted)
            column.appendNull();
        else if (!sql::appendParsedValue(column, syntax.text(part, values.texts), values))
            return {};
    }
    key.origins.push_back(0);
    return key;
}

}  // namespace

LocateHit hitOfFrame(const FrameEntry& frame, const Archive& archive, const ManifestCore& manifest)
{
    LocateHit hit;
    hit.shard = frame.shard;
    hit.box = frame.place.box;
    hit.file = archive.pathOf(frame.place);
    hit.position = frame.place.position;
    hit.n = frame.n;
    const CheckpointInfo* covering = manifest.covering(hit.shard, hit.n);
    if (covering != nullptr) hit.checkpoint = covering->id;
    return hit;
}

Status StageSearch::follow(const LocateCommand& what, std::uint64_t batch, CommandReply& reply)
{
    crossesShuffles_ = what.partition != kNoPartition;
    FS_TRY(const std::string reached, search({RowTrail(what.offset)}, batch, reply));
    if (batch < archive_.firstBatch()) note("retention may have deleted frames of stages");
    reply.message +=
        reached.empty() ? "; no stage has the record" : "; stages reached: " + printable(reached);
    if (reached.empty() && notes_.empty())
        reply.message += ": it is a header, rejected or filtered out";
    reply.message += printable(notes_);
    return {};
}

Status StageSearch::resume(const LocateCommand& what, CommandReply& reply)
{
    crossesShuffles_ = true;
    NumberReader reader(what.trails);
    while (reader.ok() && !reader.rest().empty()) {
        const std::uint64_t stage = takeVarint(reader);
        RowTrail trail(reader);
        if (stage < plan_.stages.size() && received_[stage].size() < kRowsFollowedMax)
            received_[stage].push_back(std::move(trail));
    }
    if (!reader.ok())
        return Error{Errc::kCorrupt, "locate: the request is unreadable: use the engine's version"};
    FS_TRY(const std::string reached, search({}, archive_.firstBatch(), reply));
    if (!reached.empty()) reply.message = "stages reached: " + printable(reached + notes_);
    return {};
}

Result<std::string> StageSearch::search(const Trails& ofSource, std::uint64_t batch,
                                        CommandReply& reply)
{
    BoxCatalog catalog = archive_.catalog();
    catalog.skipDeletedSegments();
    std::string reached;
    for (const sql::Stage& stage : plan_.stages) {
        std::vector<Trails> wanted;
        std::uint64_t lastBatch = batch;
        for (const sql::StageInput& input : stage.inputs) {
            wanted.push_back(input.isSeed       ? Trails{}
                             : input.fromSource ? ofSource
                                                : trailsInto(input, stage));
            if (!input.fromSource && !wanted.back().empty()) lastBatch = UINT64_MAX;
        }
        emitted_.emplace_back();
        const std::set<ShardId> shards =
            shardsOfStage(known_.assignment, static_cast<std::uint32_t>(emitted_.size()));
        const auto visit = [&](std::span<const FrameEntry> frames) {
            for (const FrameEntry& frame : frames)
                if (frame.batch >= batch && shards.contains(frame.shard))
                    searchFrame(frame, wanted, reply.hits);
            return frames.front().batch < lastBatch && emitted_.back().size() < kRowsFollowedMax;
        };
        FS_TRY_STATUS(catalog.forEachBatch(BoxCatalog::withBatches(batch, lastBatch), visit));
        if (emitted_.back().size() == kRowsFollowedMax)
            note("only the first rows in stage " + stage.name + " were followed");
        if (!emitted_.back().empty()) reached += (reached.empty() ? "" : ", ") + stage.name;
        if (!stage.shuffle || !crossesShuffles_) continue;
        for (const RowTrail& trail : emitted_.back()) {
            appendVarint(reply.trails, emitted_.size() - 1);
            trail.write(reply.trails);
        }
    }
    return reached;
}

StageSearch::Trails StageSearch::trailsInto(const sql::StageInput& input, const sql::Stage& stage)
{
    const sql::Stage& from = plan_.stages[input.from];
    if (from.shuffle && !crossesShuffles_ && !emitted_[input.from].empty())
        note("not followed through the shuffle after stage " + from.name);
    Trails trails = from.shuffle ? received_[input.from] : emitted_[input.from];
    for (RowTrail& trail : trails) {
        if (trail.passThrough(from.steps) && trail.passThrough(input.steps)) continue;
        note("not followed from stage " + from.name + " to " + stage.name
             + ", whose rows lack the window's key or time");
        return {};
    }
    return trails;
}

void StageSearch::searchFrame(const FrameEntry& entry, const std::vector<Trails>& wanted,
                              std::vector<LocateHit>& hits)
{
    const sql::Stage& stage = plan_.stages[emitted_.size() - 1];
    const Result<Frame> read = archive_.read(entry);
    work_.did(entry.place.size);
    sql::StageFrame frame;
    if (!read.ok() || !sql::decodeStageFrame(read->records, stage, frame).ok())
        return note(unreadableFrames(stage, read));
    LocateHit hit = hitOfFrame(entry, archive_, known_.checkpoints);
    hit.stage = static_cast<std::uint32_t>(emitted_.size());
    hit.stageName = stage.name;
    const std::vector<sql::ColumnList> known = expandPartials(stage, frame);
    for (std::size_t input = 0; input < wanted.size(); ++input) {
        const sql::RowBatch& rows = frame.inputs[input];
        for (std::size_t row = 0; row < rows.size(); ++row) {
            const auto matches = [&](const RowTrail& trail) {
                return trail.matches(rows, row, known[input]);
            };
            if (std::ranges::none_of(wanted[input], matches)) continue;
            addRowToHit(hit, stage.inputs[input].columns, known[input], rows, row);
            if (emitted_.back().size() < kRowsFollowedMax)
                emitted_.back().emplace_back(stage, frame, input, row);
        }
    }
    if (hit.verified) hits.push_back(std::move(hit));
}

Result<std::uint64_t> StageSearch::addHitsOfKey(std::uint32_t stage,
                                                const std::vector<sql::ColumnList>& columns,
                                                const sql::RowBatch& key, std::size_t hitsMax,
                                                std::vector<LocateHit>& hits)
{
    BoxCatalog catalog = archive_.catalog();
    catalog.skipDeletedSegments();
    Bytes packed;
    sql::packRow(key, 0, sql::allColumns(key.columns.size()), packed);
    const std::set<ShardId> shards = shardsOfStage(known_.assignment, stage);
    std::uint64_t rows = 0;
    FS_TRY_STATUS(catalog.forEachBatch({}, [&](std::span<const FrameEntry> frames) {
        for (const FrameEntry& frame : frames) {
            if (!shards.contains(frame.shard)) continue;
            const auto hit = hitOfKey(frame, stage, columns, packed);
            if (hit) rows += hit->records;
            if (hit && hits.size() < hitsMax) hits.push_back(*hit);
        }
        return true;
    }));
    return rows;
}

Status StageSearch::findKey(const std::string& key, std::size_t hitsMax, CommandReply& reply)
{
    std::string found;
    std::set<std::string> keys;
    for (std::uint32_t number = 1; number <= plan_.stages.size(); ++number) {
        const sql::Stage& stage = plan_.stages[number - 1];
        for (const std::vector<sql::ColumnList>& columns : keysOfStage(stage)) {
            sql::StageInput input = stage.inputs.front();
            input.key = columns.front();
            std::string names;
            for (const std::size_t i : input.key)
                names.append(names.empty() ? "" : ",") += input.columns[i].name;
            if (!names.empty()) keys.insert(names);
            sql::ValueContext values;
            const std::optional<sql::RowBatch> wanted = keyOfText(input, key, values);
            if (!wanted) continue;
            FS_TRY(const std::uint64_t rows,
                   addHitsOfKey(number, columns, *wanted, hitsMax, reply.hits));
            if (rows == 0) continue;
            found += (found.empty() ? "" : "; ") + stage.name + " has " + std::to_string(rows)
                     + (rows == 1 ? " row" : " rows") + " with this " + names
                     + (input.key == stage.inputs.front().key ? takerOf(number, *wanted) : "");
        }
    }
    if (reply.hits.size() == hitsMax) note("only the first frames are shown");
    if (found.empty()) {
        found =
            keys.empty() ? "no stage has a key" : "no stage has a row with this key; the keys are";
        for (const std::string& names : keys)
            found += " (" + names + ")";
    }
    reply.message = printable("key '" + key + "': " + found + notes_);
    return {};
}

std::optional<LocateHit> StageSearch::hitOfKey(const FrameEntry& entry, std::uint32_t stage,
                                               const std::vector<sql::ColumnList>& columns,
                                               BytesView packedKey)
{
    const sql::Stage& own = plan_.stages[stage - 1];
    const Result<Frame> read = archive_.read(entry);
    work_.did(entry.place.size);
    sql::StageFrame frame;
    if (!read.ok() || !sql::decodeStageFrame(read->records, own, frame).ok()) {
        note(unreadableFrames(own, read));
        return std::nullopt;
    }
    LocateHit hit = hitOfFrame(entry, archive_, known_.checkpoints);
    hit.stage = stage;
    hit.stageName = own.name;
    const std::vector<sql::ColumnList> known = expandPartials(own, frame);
    Bytes packed;
    for (std::size_t i = 0; i < frame.inputs.size(); ++i) {
        const sql::StageInput& input = own.inputs[i];
        for (std::size_t row = 0; row < frame.inputs[i].size() && !columns[i].empty(); ++row) {
            packed.clear();
            sql::packRow(frame.inputs[i], row, columns[i], packed);
            if (packed == packedKey)
                addRowToHit(hit, input.columns, known[i], frame.inputs[i], row);
        }
    }
    return hit.verified ? std::optional(std::move(hit)) : std::nullopt;
}

std::string StageSearch::takerOf(std::uint32_t stage, sql::RowBatch key) const
{
    const SlotRange slots = sql::slotsOfPlanStage(plan_, stage);
    sql::routeByKey(key, plan_.stages[stage - 1], {.key = sql::allColumns(key.columns.size())},
                    slots);
    Bytes stateKey;
    sql::beginKey(stateKey, key.slots[0], 0);
    for (const auto& [id, shard] : known_.assignment.shards)
        if (inSlots(shard.slots)(stateKey))
            return ", which " + nameOf(id) + " on " + nameOf(shard.node) + " receives";
    return {};
}

void StageSearch::note(const std::string& text)
{
    if (!notes_.ends_with(text)) notes_ += "; " + text;
}

}  // namespace foreshard
