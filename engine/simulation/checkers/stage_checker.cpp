#include "engine/simulation/checkers/stage_checker.h"

#include "engine/common/model/plain_text.h"
#include "engine/job/archive/results.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/stage/entry_layout.h"
#include "engine/query/pipeline/stage_frame.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/query/state/entry_store.h"
#include "engine/simulation/checkers/prefix_checker.h"
#include "engine/simulation/pipeline_stream.h"

#include <algorithm>
#include <deque>

namespace foreshard::sim {
namespace {

// The rows of one key on one input.
using Lane = std::tuple<std::size_t, std::size_t, Bytes>;  // index of stage, index of input, key

std::string changeText(const sql::RowBatch& rows, std::size_t row)
{
    std::string text = rows.retracts[row] != 0 ? "-" : "+";
    for (const sql::Column& column : rows.columns)
        text +=
            (column.type.isText() ? Bytes(column.texts[row]) : std::to_string(column.cells[row]))
            + ',';
    return text + " from offset " + std::to_string(rows.origins[row]);
}

class StageReplay {
public:
    StageReplay(const StageEvidence& run, Violations& violations)
        : run_(run),
          violations_(violations),
          plan_(sql::decodePlan(run.job.description().storedPlan).value()),
          outputs_(plan_.outputs.size())
    {
    }

    void run()
    {
        std::map<std::tuple<std::uint64_t, ShardId, FrameNo>, const Frame*> logged;
        for (const Frame& frame : run_.ledger.frames)
            logged[{frame.header.batch, frame.header.shard, frame.header.n}] = &frame;
        for (const auto& [place, frame] : logged)
            receive(*frame);
        if (violations_.any()) return;
        for (const StageLedger::Reshard& change : run_.ledger.reshards)
            reshard(change);
        for (const auto& [id, owner] : run_.ledger.shards)
            advance(id);
        for (const auto& [input, rows] : received_)
            compare("stage " + std::to_string(input.first + 1), rows, emitted_[input]);
        checkCounts();
    }

    void checkOutputs(Disk& disk, const DataDirectory& data)
    {
        for (std::size_t i = 0; i < outputs_.size(); ++i) {
            const std::string& name = plan_.outputs[i].name;
            const bool fails = i == 0 && failsBefore(plan_, *run_.stream.pipeline, UINT64_MAX);
            if (run_.stream.idleMs == 0 && !fails)
                compare("output " + name, outputs_[i], run_.stream.pipeline->outputs[i]);
            if (!plan_.outputs[i].materialized) continue;
            const auto table = readResults(disk, data, run_.job, {{}, {}, name});
            if (!table.ok()) return violations_.report("stages", table.error().message);
            if (table->health().isInError() != fails)
                violations_.report(
                    "failures",
                    "view " + name + (fails ? " hides a failed row" : " stays in error"));
            if (fails) continue;
            RowCounts rows;
            std::vector<Cell> cells;
            for (std::size_t row = 0; row < table->size(); ++row) {
                table->cells(row, cells);
                countRow(rows, cells);
            }
            compare("view " + name, rows, outputs_[i]);
        }
        checkPrefixes(run_, plan_, changes_, violations_);
    }

private:
    using Input = std::pair<std::size_t, std::size_t>;  // as in Lane
    struct Shard {
        explicit Shard(const KeyedOperator& keyed) : state(keyed) {}
        KeyedState state;
        std::deque<const Frame*> frames;  // not yet applied
        FrameNo n = 0;
        Epoch slotsSince;
        // In each lane, its next row must come after this position.
        std::map<Lane, std::ptrdiff_t> positions;
    };

    Shard& shardOf(ShardId id) { return shards_.try_emplace(id, run_.job.keyed()).first->second; }
    std::uint32_t stageOf(ShardId id) const { return run_.ledger.shards.at(id).stage; }
    void report(ShardId id, FrameNo n, const std::string& text)
    {
        violations_.report("stages",
                           "frame " + std::to_string(n) + " of " + nameOf(id) + " (stage "
                               + std::to_string(stageOf(id)) + ") " + text,
                           id);
    }
    void compare(const std::string& what, const RowCounts& got, const RowCounts& wanted)
    {
        const std::string wrong = firstDifference(got, wanted);
        if (!wrong.empty()) violations_.report("stages", what + wrong);
    }

    Lane laneOf(Input input, const sql::RowBatch& rows, std::size_t row) const
    {
        const sql::Stage& stage = plan_.stages[input.first];
        const sql::ColumnList& columns = stage.inputs[input.second].key;
        Bytes key;
        sql::packRow(rows, row, columns, key);
        // Each bucket of a star join has its own copy.
        if (sql::copiesOfInput(stage, stage.inputs[input.second]) > 1)
            key += std::to_string(rows.slots[row]);
        // Rows that are spread over the shards have no order.
        if (columns.empty() && std::holds_alternative<sql::PassOperator>(stage.operation))
            key = changeText(rows, row);
        return {input.first, input.second, key};
    }

    void receive(const Frame& frame)
    {
        const FrameHeader& header = frame.header;
        const std::size_t index = stageOf(header.shard) - 1;
        const sql::Stage& stage = plan_.stages.at(index);
        sql::StageFrame decoded;
        if (!sql::decodeStageFrame(frame.records, stage, decoded).ok())
            return report(header.shard, header.n, "cannot be decoded");
        std::deque<const Frame*>& frames = shardOf(header.shard).frames;
        const std::int64_t earlierMs = frames.empty() ? kNoTime : frames.back()->header.eventTimeMs;
        if (decoded.watermarkMs < earlierMs || header.eventTimeMs < decoded.watermarkMs)
            report(header.shard, header.n, "turns the watermark back");
        frames.push_back(&frame);
        for (std::size_t i = 0; i < stage.inputs.size(); ++i) {
            const sql::StageInput& input = stage.inputs[i];
            const sql::RowBatch& rows = decoded.inputs[i];
            for (std::size_t row = 0; !input.fromSource && row < rows.size(); ++row) {
                const std::string text = changeText(rows, row);
                ++received_[{index, i}][text];
                lanes_[laneOf({index, i}, rows, row)].push_back(text);
                if (input.timeColumn
                    && rows.columns[*input.timeColumn].millisAt(row) < decoded.watermarkMs)
                    report(header.shard, header.n,
                           "has the row " + text + " after the watermark "
                               + std::to_string(decoded.watermarkMs));
            }
        }
    }

    void reshard(const StageLedger::Reshard& change)
    {
        advance(change.at.shard, change.at.since);
        Shard& stays = shardOf(change.at.shard);
        Shard& other = shardOf(change.other.shard);
        if (change.other.into.there()) {
            advance(change.other.shard);
            stays.state.unite(other.state);
            for (const auto& [lane, position] : other.positions)
                stays.positions[lane] = std::max(stays.positions[lane], position);
        } else {
            for (const SharedBytes& part : cutOut(stays.state, inSlots(change.other.slots))) {
                const Status loaded = other.state.load(part);
                FS_CHECK(loaded.ok());
            }
            other.positions = stays.positions;
            checkState(change.other.shard);
        }
        stays.slotsSince = change.at.since;
        checkState(change.at.shard);
    }

    void advance(ShardId id, Epoch until = Epoch{UINT64_MAX})
    {
        Shard& shard = shardOf(id);
        for (; !shard.frames.empty() && shard.frames.front()->header.epoch < until;
             shard.frames.pop_front()) {
            const Frame& frame = *shard.frames.front();
            shard.n = frame.header.n;
            takeOutput(id, run_.job.replayFrame(shard.state, stageOf(id), frame, {}).value());
            checkState(id);
        }
    }

    void checkState(ShardId id)
    {
        const Shard& shard = shardOf(id);
        const auto saved = run_.ledger.digests.find({id, shard.slotsSince, shard.n});
        if (saved != run_.ledger.digests.end() && saved->second != std::set{digestOf(shard.state)})
            report(id, shard.n, "has a checkpoint that differs from the replay");
    }

    void takeOutput(ShardId id, const PackedOutput& output)
    {
        const FrameNo n = shardOf(id).n;
        const std::size_t index = stageOf(id) - 1;
        const std::optional<std::size_t> to = plan_.stages[index].output;
        const auto sent = run_.ledger.outputs.find({id, n});
        if (sent != run_.ledger.outputs.end()) {
            if (sent->second != std::set{output.packed})
                report(id, n, "has outputs that differ from the replay");
        } else if (output.rows > 0 && (!to || run_.hasSink)) {
            report(id, n, "has outputs that were never sent");
        }
        if (output.rows == 0) return;
        if (to) return addToOutput(id, *to, output.packed);
        for (std::size_t later = index + 1; later < plan_.stages.size(); ++later) {
            const std::vector<sql::StageInput>& inputs = plan_.stages[later].inputs;
            for (std::size_t i = 0; i < inputs.size(); ++i)
                if (!inputs[i].fromSource && inputs[i].from == index)
                    follow(id, {later, i}, output);
        }
    }

    void follow(ShardId id, Input to, const PackedOutput& output)
    {
        const sql::StageInput& input = plan_.stages[to.first].inputs[to.second];
        if (!steps_.contains(to))
            steps_.emplace(to, sql::StepChain::compile(input.steps, simulatedLookup(0, 0)).value());
        sql::RowBatch rows(plan_.stages[input.from].columns);
        sql::ValueContext values;
        sql::Failures failures;
        const bool computed = sql::decodeOutput(output.packed, output.rows, rows, failures).ok()
                              && steps_.at(to).run(rows, values).ok();
        FS_CHECK(computed);
        if (const sql::Stage& stage = plan_.stages[to.first]; sql::copiesOfInput(stage, input) > 1)
            sql::routeByKey(rows, stage, input, sql::slotsOfPlanStage(plan_, to.first + 1));
        Shard& shard = shardOf(id);
        for (std::size_t row = 0; row < rows.size(); ++row) {
            const std::string text = changeText(rows, row);
            ++emitted_[to][text];
            const Lane lane = laneOf(to, rows, row);
            const std::vector<std::string>& arrived = lanes_[lane];
            const auto found =
                std::find(arrived.begin() + shard.positions[lane], arrived.end(), text);
            if (found == arrived.end()) {
                const bool lost = emitted_[to][text] > received_[to][text];
                return report(id, shard.n,
                              "emits the row " + text
                                  + (lost ? ", which is lost" : ", which arrives out of order"));
            }
            shard.positions[lane] = found - arrived.begin() + 1;
        }
    }

    void addToOutput(ShardId id, std::size_t output, BytesView packed)
    {
        const bool changes = plan_.outputs[output].retracts;
        OutputUnpacker rows(packed);
        for (OutputRow row; rows.next(row);) {
            const bool deletes = changes && csvCell(row.cells.front()) == kDeleteWord;
            const auto cells = std::span(row.cells).subspan(changes ? 1 : 0);
            countRow(outputs_[output], cells, deletes ? -1 : 1);
            const std::uint64_t digest = digestOfRow(cells);
            if (output == 0) changes_.digests[id][shardOf(id).n] += deletes ? -digest : digest;
        }
    }

    void checkCounts()
    {
        StageFigures sum;
        for (const auto& [id, owner] : run_.ledger.shards)
            if (!owner.into.there()) addStageFigures(sum, sql::stageFiguresOf(shardOf(id).state));
        if (sum.unmatched > 0) violations_.report("stages", "a retraction has found no row");
        const std::uint64_t late = run_.stream.pipeline->late;
        if (run_.stream.idleMs > 0 || sum.late == late) return;
        violations_.report("stages", std::to_string(sum.late) + " rows were late instead of "
                                         + std::to_string(late));
    }

    const StageEvidence& run_;
    Violations& violations_;
    const sql::Plan plan_;
    std::vector<RowCounts> outputs_;
    OutputChanges changes_;
    std::map<ShardId, Shard> shards_;
    std::map<Lane, std::vector<std::string>> lanes_;  // in the order of the log
    std::map<Input, RowCounts> received_;
    std::map<Input, RowCounts> emitted_;
    std::map<Input, sql::StepChain> steps_;
};

}  // namespace

void checkStages(const StageEvidence& run, Disk& disk, const DataDirectory& data,
                 Violations& violations)
{
    StageReplay replay(run, violations);
    replay.run();
    if (!violations.any()) replay.checkOutputs(disk, data);
}

}  // namespace foreshard::sim
