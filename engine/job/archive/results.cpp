#include "engine/job/archive/results.h"

#include "engine/job/archive/archive.h"
#include "engine/job/archive/replay/output_replay.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/archive/query_scope.h"
#include "engine/job/archive/replay/shard_replay.h"
#include "engine/job/archive/replay/stage_replay.h"
#include "engine/job/archive/table_builder.h"
#include "engine/job/archive/view_health.h"
#include "engine/query/compiled/record_applier.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <utility>

namespace foreshard {
namespace {

// Every shard that the boxes or the control log know, with its frames.
std::map<ShardId, ShardReplay> replays(const ShardReplay::Sources& sources, const KeyFilter& wanted,
                                       const std::vector<FrameEntry>& loaded)
{
    std::map<ShardId, std::vector<const FrameEntry*>> frames;
    for (const CheckpointInfo& info : sources.manifest.all())
        frames[info.shard];
    for (const FrameEntry& frame : loaded)
        frames[frame.shard].push_back(&frame);
    std::map<ShardId, ShardReplay> replays;
    for (auto& [shard, list] : frames)
        replays.try_emplace(shard, sources, wanted, shard, std::move(list));
    return replays;
}

// A merge makes one state of two shards, of which one may be ahead of the other; a split hands that
// on.
void noteMerges(std::map<ShardId, ShardReplay>& replays, const AssignmentState& assignment)
{
    std::map<ShardId, ShardAssignment> all = assignment.ended;
    all.insert(assignment.shards.begin(), assignment.shards.end());
    std::map<ShardId, std::map<Epoch, Offset>> taken;  // up to where, by when
    // Whoever is merged has all that was merged into it: as often as there may be one in another.
    for (std::size_t i = 0; i < all.size(); ++i) {
        bool more = false;
        const auto note = [&](ShardId shard, Epoch since, Offset end) {
            Offset& known = taken[shard][since];
            more = more || end > known;
            known = std::max(known, end);
        };
        for (const auto& [id, shard] : all) {
            const auto own = replays.find(id);
            Offset end = own == replays.end() ? 0 : own->second.end();
            for (const auto& [since, other] : taken[id])
                end = std::max(end, other);
            if (shard.into.there()) note(shard.into.shard, shard.into.since, end);
            if (!shard.parent.there()) continue;
            for (const auto& [since, other] : std::map(taken[shard.parent.shard]))
                if (since <= shard.parent.since) note(id, Epoch{}, other);
        }
        if (!more) break;
    }
    for (const auto& [id, ends] : taken) {
        const auto replay = replays.find(id);
        if (replay == replays.end()) continue;
        for (const auto& [since, end] : ends)
            replay->second.noteTaken(since, end);
    }
}

// "the first offset that can be had is 4000", over all shards.
std::string firstThatCanBeHad(Disk& disk, const DataDirectory& dataDirectory,
                              const std::map<ShardId, ShardReplay>& shards, Offset end)
{
    Offset first = 0;
    for (const auto& [id, shard] : shards) {
        const std::optional<Offset> own = shard.first(disk, dataDirectory);
        if (!own || *own > end)
            return "no offset is available: restore the data directory from a backup";
        first = std::max(first, *own);
    }
    return "the first available offset is " + std::to_string(first)
           + ": use --as-of with that offset or a later one";
}

// Of every split but a shard's newest: StatesAt works on that one.
void noteSplits(std::map<ShardId, ShardReplay>& replays, const AssignmentState& assignment)
{
    for (const auto* all : {&assignment.shards, &assignment.ended}) {
        for (const auto& [id, shard] : *all) {
            const auto own = replays.find(id);
            const auto parent = replays.find(shard.parent.shard);
            if (!shard.parent.there()) continue;
            const Offset begin = own == replays.end() ? 0 : own->second.noteSplitOff();
            const auto owner = assignment.shards.find(shard.parent.shard);
            const bool newest =
                owner != assignment.shards.end() && owner->second.slotsSince == shard.parent.since;
            if (!newest && parent != replays.end())
                parent->second.noteGiven(shard.parent.since, begin);
        }
    }
}

using ApplyFrames = std::function<Status(KeyedState&, std::span<const ShardReplay::Pending>)>;

// The states of all shards at one offset, each key in one of them; see ShardSeam.
class StatesAt {
public:
    StatesAt(const std::map<ShardId, ShardReplay>& shards, const AssignmentState& assignment,
             Offset to, const CompiledJob& job)
        : job_(job), shards_(shards), assignment_(assignment), to_(to)
    {
        noteGivers(assignment.shards, false);
        noteGivers(assignment.ended, true);
    }

    Result<std::vector<std::unique_ptr<KeyedState>>> read(Disk& disk,
                                                          const DataDirectory& dataDirectory,
                                                          const ApplyFrames& apply)
    {
        for (const auto& [id, shard] : shards_) {
            FS_TRY(const bool taken, isTaken(disk, dataDirectory, id));
            if (taken) continue;
            FS_TRY([[maybe_unused]] const ShardReplay::Replayed* own,
                   replay(disk, dataDirectory, id));
        }
        std::vector<std::unique_ptr<KeyedState>> states;
        std::vector<ShardReplay::Pending> frames;
        for (const auto& [id, replayed] : replayed_)
            frames.insert(frames.end(), replayed.pending.begin(), replayed.pending.end());
        std::sort(frames.begin(), frames.end(),
                  [](const auto& a, const auto& b) { return a.frame < b.frame; });
        // An earlier round of another shard must not release the changes that a checkpoint holds.
        std::multimap<std::size_t, std::unique_ptr<KeyedState>> joining;
        for (auto& [id, replayed] : replayed_) {
            const bool waits = !frames.empty() && job_.holdsChanges(*replayed.state);
            joining.emplace(waits ? firstBatchOf(id, frames) : 0, std::move(replayed.state));
        }
        // A key may have gone from one shard to another behind their checkpoints: in one state its
        // records find what they follow.
        for (auto next = joining.begin(); next != joining.end();) {
            const std::size_t first = states.empty() ? 0 : next->first;
            if (states.empty() || frames.empty())
                states.push_back(std::move(next->second));
            else
                states.front()->unite(*next->second);
            next = joining.erase(next);
            const std::size_t end = next == joining.end() ? frames.size() : next->first;
            FS_TRY_STATUS(apply(*states.front(), std::span(frames).subspan(first, end - first)));
        }
        return states;
    }

private:
    // The index at which the first batch begins that needs the shard's state.
    std::size_t firstBatchOf(ShardId id, std::span<const ShardReplay::Pending> frames) const
    {
        const ShardAssignment* const owner = find(id);
        const Kin into = owner != nullptr ? owner->into : Kin{};
        for (std::size_t i = 0, batch = 0; i < frames.size(); ++i) {
            const FrameEntry& frame = *frames[i].frame;
            if (frame.batch != frames[batch].frame->batch) batch = i;
            if (frame.shard == id || (frame.shard == into.shard && frame.epoch >= into.since))
                return batch;
        }
        return frames.size();
    }
    const ShardAssignment* find(ShardId shard) const
    {
        for (const auto* all : {&assignment_.shards, &assignment_.ended}) {
            const auto found = all->find(shard);
            if (found != all->end()) return &found->second;
        }
        return nullptr;
    }
    Result<const ShardReplay::Replayed*> replay(Disk& disk, const DataDirectory& dataDirectory,
                                                ShardId id)
    {
        const auto known = replayed_.find(id);
        if (known != replayed_.end()) return &known->second;
        const ShardAssignment* owner = find(id);
        std::optional<ShardReplay::Cut> cut;
        if (owner != nullptr && hasGivenAway(*owner))
            cut = {owner->slotsSince, leaving(owner->slots, owner->shared)};
        FS_TRY(ShardReplay::Replayed replayed, shards_.at(id).at(disk, dataDirectory, to_, cut));
        return &replayed_.emplace(id, std::move(replayed)).first->second;
    }
    // Another shard has its state in what that one is read from.
    Result<bool> isTaken(Disk& disk, const DataDirectory& dataDirectory, ShardId id)
    {
        const ShardAssignment* shard = find(id);
        if (shard == nullptr || !shard->into.there()) return false;
        // That one may be gone in turn, without a trace of its own.
        FS_TRY(const bool further, isTaken(disk, dataDirectory, shard->into.shard));
        if (further) return true;
        if (!shards_.contains(shard->into.shard)) return false;
        FS_TRY(const ShardReplay::Replayed* by, replay(disk, dataDirectory, shard->into.shard));
        return by->start.slotsSince >= shard->into.since;
    }
    // A new shard has begun with what it had lost in its last split.
    bool hasGivenAway(const ShardAssignment& owner) const
    {
        return givers_.contains({owner.shard, owner.slotsSince});
    }
    void noteGivers(const std::map<ShardId, ShardAssignment>& shards, bool ended)
    {
        for (const auto& [id, shard] : shards) {
            if (!shard.parent.there()) continue;
            const auto own = shards_.find(id);
            // Of one that has ended, and left no trace, another has the state.
            const bool began = own == shards_.end()
                                   ? ended && to_ == std::numeric_limits<Offset>::max()
                                   : own->second.beganBefore(to_);
            if (began) givers_.emplace(shard.parent.shard, shard.parent.since);
        }
    }

    const CompiledJob& job_;
    const std::map<ShardId, ShardReplay>& shards_;
    const AssignmentState& assignment_;
    Offset to_;
    std::set<std::pair<ShardId, Epoch>> givers_;
    std::map<ShardId, ShardReplay::Replayed> replayed_;
};

// Every record in front of `to` from the first one on, in the order of the stream and in one state.
// This needs no checkpoint, and no shard's history: right behind a split or merge nothing else
// leads to the offset.
Result<std::vector<std::unique_ptr<KeyedState>>> replayAll(const CompiledJob& job,
                                                           const Archive& archive,
                                                           const KeyFilter& wanted, Offset to,
                                                           WorkCount& work)
{
    constexpr std::uint64_t kAtOnce = 4096;  // whose undoing is kept
    std::vector<std::unique_ptr<KeyedState>> states;
    states.push_back(std::make_unique<KeyedState>(job.keyed()));
    KeyedState& state = *states.front();
    std::uint64_t records = 0;
    const auto apply = [&](const RecordView& record) -> Status {
        if (records++ % kAtOnce == 0) state.beginFrame();
        const bool counts = (!wanted || wanted(record.key)) && archive.applies(record);
        return counts ? replayRecord(state, record) : Status{};
    };
    FS_TRY_STATUS(archive.rebuild(0, to, apply, &work));
    return states;
}

std::uint64_t bytesFor(const std::map<ShardId, ShardReplay>& shards, Offset to)
{
    std::uint64_t bytes = 0;
    for (const auto& [id, shard] : shards)
        bytes += shard.bytesFor(to);
    return bytes;
}

// The stream time in front of `to`.
Result<std::int64_t> streamTimeAt(const Archive& archive, Offset to)
{
    std::int64_t ms = kNoTime;
    FS_TRY(const auto frames, lastBatchBefore(archive.catalog(), to));
    for (const FrameEntry& entry : frames) {
        if (entry.firstOffset >= to) continue;
        FS_TRY(const Frame frame, archive.read(entry));
        if (entry.lastOffset < to) ms = std::max(ms, frame.header.eventTimeMs);
        RecordUnpacker records(frame.records);
        for (RecordView record; records.next(record) && record.offset < to;)
            ms = std::max(ms, record.streamTimeMs);
    }
    return ms;
}

Result<std::size_t> resultIndexOf(const CompiledJob& job, const ResultQuery& query)
{
    // A job without results says so, whatever the options are.
    if (job.results().empty()) return job.findResult(query.name);
    const JobTraits& traits = job.description().traits;
    if (query.key) FS_TRY_STATUS(traits.check(JobCommand::kResultsOfKey, *query.key));
    if (query.asOf)
        FS_TRY_STATUS(traits.check(JobCommand::kResultsAsOf, std::to_string(*query.asOf)));
    return job.findResult(query.name);
}

// Tries the cheapest way to answer a query first. After damage, a more expensive one may succeed.
class QueryRun {
public:
    QueryRun(const TableBuilder::Request& request, const Archive& archive,
             const ControlState& known, const WorkWatch& watch, std::uint32_t stage)
        : request_(request), archive_(archive), known_(known), work_(watch), stage_(stage)
    {
        if (stage > 0) ofStage_ = shardsOfStage(known.assignment, stage);
    }

    Result<ResultTable> run()
    {
        const auto isFinal = [](const auto& result) {
            return result.ok() || result.error().code == Errc::kInvalid;
        };
        if (const ShardGroups groups = groupsToRead(); !groups.empty()) {
            if (Result<ResultTable> table = byGroups(groups); isFinal(table)) return table;
        }
        Result<ShardStates> states = latestStates();
        const bool mayReplay = states.ok() || request_.query.asOf;
        Result<ResultTable> table = build(std::move(states));
        if (isFinal(table)) return table;
        if (mayReplay) {
            Result<ResultTable> replayed = build(fromFirstFrame());
            if (isFinal(replayed)) return replayed;
        }
        if (table.error().code != Errc::kGap) return table;
        if (stage() > 0)
            return Error{Errc::kGap,
                         table.error().message + ": restore the data directory from a backup"};
        return Error{Errc::kGap, table.error().message + ": "
                                     + firstThatCanBeHad(request_.disk, request_.data, shards_,
                                                         archive_.end())};
    }

    Result<std::unique_ptr<KeyedState>> unitedState()
    {
        FS_TRY(ShardStates states, latestStates());
        unite(states);
        return std::move(states.front());
    }

private:
    std::uint32_t stage() const { return stage_; }
    bool closesWindows() const { return stage_ > 0 && request_.query.withOpenWindows; }

    Result<ShardStates> latestStates()
    {
        Result<ShardStates> states =
            statesOfAll(framesToReplay(archive_, known_.checkpoints, request_.to(), ofStage_));
        if (states.ok()) return states;
        return statesOfAll(archive_.allFrames());
    }

    void unite(ShardStates& states) const
    {
        if (states.empty()) states.push_back(std::make_unique<KeyedState>(request_.job.keyed()));
        for (; states.size() > 1; states.pop_back())
            states.front()->unite(*states.back());
    }

    Status closeOpenWindows(ShardStates& states) const
    {
        unite(states);
        const auto stateOfStage = [this](std::uint32_t earlier) {
            return QueryRun(request_, archive_, known_, {}, earlier).unitedState();
        };
        return request_.job.closeOpenWindows(*states.front(), stage_, stateOfStage);
    }

    Status apply(KeyedState& state, std::span<const ShardReplay::Pending> frames)
    {
        if (stage() > 0) return replayStage(request_.job, state, stage(), frames, archive_, work_);
        for (const ShardReplay::Pending& one : frames)
            FS_TRY_STATUS(shards_.at(one.frame->shard).apply(state, one, request_.to()));
        return {};
    }

    Result<ShardStates> fromFirstFrame()
    {
        if (stage() == 0)
            return replayAll(request_.job, archive_, request_.wantedKeys(), request_.to(), work_);
        FS_TRY_STATUS(OutputReplay(request_.job, known_).checkFrames(archive_));
        FS_TRY_STATUS(use(archive_.allFrames()));
        std::vector<ShardReplay::Pending> frames;
        for (const FrameEntry& frame : frames_)
            if (ofStage_.contains(frame.shard)) frames.push_back({&frame});
        ShardStates states;
        states.push_back(std::make_unique<KeyedState>(request_.job.keyed()));
        FS_TRY_STATUS(apply(*states.front(), frames));
        return states;
    }

    ShardGroups groupsToRead() const
    {
        if (closesWindows() || request_.query.asOf
            || (!request_.wantedKeys() && !request_.isLimited()))
            return {};
        return independentShards(known_, request_.query.key);
    }

    Status use(Result<std::vector<FrameEntry>> frames)
    {
        FS_TRY(frames_, std::move(frames));
        shards_ = replays({request_.job, archive_, known_.checkpoints, work_},
                          request_.wantedKeys(), frames_);
        if (stage() > 0)
            std::erase_if(shards_,
                          [this](const auto& one) { return !ofStage_.contains(one.first); });
        return {};
    }

    Result<ResultTable> byGroups(const ShardGroups& groups)
    {
        std::set<ShardId> needed;
        for (const std::set<ShardId>& group : groups)
            needed.insert(group.begin(), group.end());
        FS_TRY_STATUS(use(framesToReplay(archive_, known_.checkpoints, request_.to(), needed)));
        std::erase_if(shards_, [&needed](const auto& one) { return !needed.contains(one.first); });
        if (work_.watched()) work_.expect(bytesFor(shards_, request_.to()));
        TableBuilder builder(request_);
        for (const std::set<ShardId>& group : groups) {
            ShardStates states;
            for (const ShardId id : group) {
                if (!shards_.contains(id)) continue;
                FS_TRY(states.emplace_back(), stateOf(known_.assignment.shards.at(id)));
            }
            FS_TRY_STATUS(builder.add(std::move(states)));
        }
        return builder.finish();
    }

    Result<std::unique_ptr<KeyedState>> stateOf(const ShardAssignment& owner)
    {
        const ShardReplay& shard = shards_.at(owner.shard);
        FS_TRY(ShardReplay::Replayed replayed,
               shard.at(request_.disk, request_.data, request_.to()));
        if (replayed.start.slotsSince < owner.slotsSince
            || (owner.parent.there() && replayed.start.id.value == 0))
            return Error{Errc::kGap, "no checkpoint follows the last split or merge"};
        FS_TRY_STATUS(apply(*replayed.state, replayed.pending));
        return std::move(replayed.state);
    }

    Result<ShardStates> statesOfAll(Result<std::vector<FrameEntry>> frames)
    {
        FS_TRY_STATUS(use(std::move(frames)));
        if (request_.query.asOf) {
            noteMerges(shards_, known_.assignment);
            noteSplits(shards_, known_.assignment);
        }
        if (work_.watched()) work_.expect(bytesFor(shards_, request_.to()));
        return StatesAt(shards_, known_.assignment, request_.to(), request_.job)
            .read(request_.disk, request_.data, std::bind_front(&QueryRun::apply, this));
    }

    Result<ResultTable> build(Result<ShardStates> states) const
    {
        if (!states.ok()) return states.error();
        if (closesWindows()) FS_TRY_STATUS(closeOpenWindows(*states));
        TableBuilder builder(request_);
        FS_TRY_STATUS(builder.add(std::move(*states)));
        return builder.finish();
    }

    const TableBuilder::Request& request_;
    const Archive& archive_;
    const ControlState& known_;
    WorkCount work_;
    std::uint32_t stage_;
    std::set<ShardId> ofStage_;
    std::vector<FrameEntry> frames_;
    std::map<ShardId, ShardReplay> shards_;  // point into frames_
};

Status checkLogReaches(const ControlState& known, const Archive& archive,
                       const DataDirectory& dataDirectory)
{
    for (const CatalogSegment& segment : archive.catalog().segments()) {
        for (const FrameRun& run : segment.summary.runs) {
            const FrameEntry first{
                .shard = run.shard, .epoch = run.epoch, .n = run.first, .place = {}};
            FS_TRY_STATUS(checkReaches(known, first, dataDirectory.controlLog()));
        }
    }
    return {};
}

Result<ResultTable> tableOf(Disk& disk, const DataDirectory& dataDirectory,
                            const CompiledJob& job, const Archive& archive,
                            const ControlState& known, const ResultQuery& query,
                            const WorkWatch& watch = {})
{
    TableBuilder::Request request{disk, dataDirectory, job, query};
    FS_TRY(request.index, resultIndexOf(job, query));
    if (!query.asOf) FS_TRY_STATUS(archive.endHolds());
    if (request.result().needsStreamTime) {
        FS_TRY(request.streamTimeMs, streamTimeAt(archive, request.to()));
        request.streamTimeMs = std::max(request.streamTimeMs, query.streamTimeMs);
    }
    const auto runOf = [&](std::uint32_t stage, const WorkWatch& work) {
        return QueryRun(request, archive, known, work, stage);
    };
    FS_TRY(ResultTable table, runOf(request.result().stage, watch).run());
    const auto stateOf = [&](std::uint32_t stage) { return runOf(stage, {}).unitedState(); };
    if (table.isView())
        FS_TRY_STATUS(countToleratedRows(job, request.result(), archive, stateOf, table.health()));
    return table;
}

}  // namespace

Result<std::unique_ptr<CompiledJob>> storedJobOf(Disk& disk, const DataDirectory& dataDirectory)
{
    FS_TRY(const StreamSchema schema, schemaOf(disk, dataDirectory));
    return compileJob(schema);
}

Result<ResultTable> readResults(Disk& disk, const DataDirectory& dataDirectory,
                                const CompiledJob& job, const ResultQuery& query,
                                const WorkWatch& watch)
{
    const std::optional<Offset> asOf = query.asOf;
    // A checkpoint from after the last batch would put one shard of a view ahead of the others.
    constexpr int kViewAttempts = 4;
    for (int left = job.description().viewNames().empty() ? 0 : kViewAttempts; left > 0; --left) {
        const Result<ControlState> before = SingleControlLog::readHistory(disk, dataDirectory);
        if (!before.ok()) break;
        FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
        FS_TRY(const ControlState after, SingleControlLog::readHistory(disk, dataDirectory));
        if (after.assignment.version != before->assignment.version) continue;
        FS_TRY_STATUS(checkLogReaches(after, archive, dataDirectory));
        Result<ResultTable> table =
            tableOf(disk, dataDirectory, job, archive, *before, query, watch);
        if (table.ok() || after.checkpoints.lastId() == before->checkpoints.lastId()) return table;
    }
    // The control log is read last: for a checkpoint that a running engine lists meanwhile, the
    // frames lead to the same state.
    FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
    FS_TRY(const ControlState known, SingleControlLog::readHistory(disk, dataDirectory));
    FS_TRY_STATUS(checkLogReaches(known, archive, dataDirectory));
    if (asOf && *asOf > archive.end()
        && job.description().traits.supports(JobCommand::kResultsAsOf)) {
        return Error{Errc::kGap, "state as of offset " + std::to_string(*asOf) + ": the stream in "
                                     + dataDirectory.path() + " ends at "
                                     + std::to_string(archive.end())
                                     + ": use --as-of with that offset or an earlier one"};
    }
    return tableOf(disk, dataDirectory, job, archive, known, query, watch);
}

Result<StageState> readStageState(Disk& disk, const DataDirectory& data, const CompiledJob& job,
                                  std::uint32_t stage)
{
    // A later checkpoint could be ahead of the last batch.
    FS_TRY(const ControlState known, SingleControlLog::readHistory(disk, data));
    FS_TRY(const Archive archive, Archive::open(disk, data));
    FS_TRY(const ControlState later, SingleControlLog::read(disk, data));
    if (shardsOfStage(known.assignment, stage) != shardsOfStage(later.assignment, stage))
        return Error{Errc::kStale, "a shard was split while its state was read: try again"};
    FS_TRY_STATUS(archive.endHolds());
    FS_TRY(auto state, QueryRun({disk, data, job, {}}, archive, known, {}, stage).unitedState());
    FS_TRY_STATUS(finishStage(job, *state, stage, archive, known));
    return StageState{std::move(state), archive.catalog().lastBatch()};
}

Result<ResultTable> readMergedResults(const std::vector<ResultSource>& sources,
                                      const CompiledJob& job, const ResultQuery& query)
{
    FS_TRY(const std::size_t index, resultIndexOf(job, query));
    const JobResult& result = job.results()[index];
    // A top list is ranked before rows are selected from it.
    ResultQuery each = result.top != nullptr ? ResultQuery{{}, {}, query.name} : query;
    for (const auto& [disk, directory] : sources) {
        if (!result.needsStreamTime) break;
        FS_TRY(const Archive archive, Archive::open(disk, directory));
        FS_TRY(const std::int64_t ms, streamTimeAt(archive, UINT64_MAX));
        each.streamTimeMs = std::max(each.streamTimeMs, ms);
    }
    ResultTable table(job, {}, index, each.streamTimeMs);
    for (const auto& [disk, directory] : sources) {
        FS_TRY(const ResultTable part, readResults(disk, directory, job, each));
        table.append(part);
    }
    table.sortByKey();
    table.keepTop();
    if (query.key) table.keepKey(*query.key);
    FS_TRY_STATUS(selectRows(table, query.rows));
    return table;
}

Result<ResultTable> readBoxResults(Disk& disk, const DataDirectory& dataDirectory,
                                   const CompiledJob& job)
{
    FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
    return tableOf(disk, dataDirectory, job, archive, ControlState(), {});
}

}  // namespace foreshard
