#include "engine/dataflow/node/frame_applier.h"

#include "engine/common/model/key_hashes.h"
#include "engine/common/wire/column_codec.h"
#include "engine/query/pipeline/stage/pipeline_operator.h"
#include "engine/query/state/state_spill.h"

namespace foreshard {

struct FrameApplier::Scratch {
    RecordColumns records;
    KeyedState::FrameScratch keys;
    std::vector<RecordClass> classes;
    Bytes moreValues;
    std::uint32_t latencyWeight = 0;
};

FrameApplier::FrameApplier(const OperatorSpec& spec, CostMeter& costs)
    : spec_(spec), costs_(costs), scratch_(std::make_unique<Scratch>())
{
}

FrameApplier::~FrameApplier() = default;

std::optional<FrameApplier::Done> FrameApplier::apply(const SharedFrame& frame, const Shard& shard)
{
    try {
        if (shard.outputs.stage() > 0) return applyToStage(frame, shard);
    } catch (const StateUnreadable&) {
        return std::nullopt;
    }
    // The envelope's checksum held, so records that do not decode were encoded wrongly here.
    const Status decoded = decodeRecords(frame.records, scratch_->records);
    FS_CHECK(decoded.ok());
    if (shard.state.keyed().isPipeline()) return countSourceRecords();
    scratch_->latencyWeight = frame.header.records;
    scratch_->records.classify(scratch_->classes);
    if (shard.state.keyed().takesFrames() && !spec_.work && !shard.guard.watches(frame.header)) {
        begin(frame.header, shard);
        if (const std::optional<Done> done = applyAtOnce(shard)) return done;
    }
    begin(frame.header, shard);
    return applyOneByOne(shard);
}

std::uint32_t FrameApplier::latencyWeight() const { return scratch_->latencyWeight; }

FrameApplier::Done FrameApplier::countSourceRecords()
{
    const RecordColumns& records = scratch_->records;
    auto count = static_cast<std::uint32_t>(records.size());
    for (std::size_t row = 0; row < std::min(records.size(), records.kinds.stored()); ++row)
        if (!records.isData(row)) --count;
    scratch_->latencyWeight = 0;
    costs_.begin();
    costs_.add(kOtherRecords, count);
    return {count};
}

FrameApplier::Done FrameApplier::applyToStage(const SharedFrame& frame, const Shard& shard)
{
    const sql::PipelineOperator& pipeline = *sql::pipelineOf(shard.state.keyed());
    const std::uint32_t stage = shard.outputs.stage();
    Result<sql::FrameOutput> output = pipeline.applyStageFrame(
        shard.state, stage, frame.header, frame.records, shard.outputs.rows() != nullptr);
    FS_CHECK(output.ok());
    shard.outputs.setPacked(output->rows, std::move(output->packed));
    const auto rows = static_cast<std::uint32_t>(output->rowsIn);
    scratch_->latencyWeight = pipeline.destinationOf(stage) == sql::Destination::kEdge ? 0 : rows;
    costs_.begin();
    return {rows, spec_.declaredCost(RecordView{}) * rows, output->timersFired};
}

void FrameApplier::begin(const FrameHeader& header, const Shard& shard)
{
    shard.state.beginFrame();
    shard.guard.begin(header);
    shard.outputs.begin();
    costs_.begin();
}

std::optional<FrameApplier::Done> FrameApplier::applyAtOnce(const Shard& shard)
{
    if (!shard.state.applyFrame(scratch_->records, scratch_->keys, shard.outputs.rows()))
        return std::nullopt;
    const std::vector<std::uint32_t>& rows = scratch_->keys.rows;
    const RecordClass* const classes = scratch_->classes.data();
    for (std::size_t first = 0, end = 0; first < rows.size(); first = end) {
        while (end < rows.size() && classes[rows[end]] == classes[rows[first]])
            ++end;
        costs_.add(classes[rows[first]], static_cast<std::uint32_t>(end - first));
    }
    return Done{rows.size()};
}

std::optional<FrameApplier::Done> FrameApplier::applyOneByOne(const Shard& shard)
{
    const RecordColumns& records = scratch_->records;
    std::vector<std::uint64_t>& hashes = scratch_->keys.hashes;
    hashKeys(records.keys, records.size(), hashes);
    for (const std::uint64_t hash : hashes)
        shard.state.table().fetchPlace(hash);

    constexpr std::size_t kRowsAhead = 8;
    Done done;
    for (std::uint32_t row = 0; row < records.size(); ++row) {
        if (row + kRowsAhead < records.size())
            shard.state.table().fetchEntry(hashes[row + kRowsAhead]);
        if (!records.isData(row) || shard.guard.skips(records.offset(row))) continue;
        const RecordView record = records.row(row, scratch_->moreValues);
        const auto apply = [&] { shard.state.apply(record, hashes[row], shard.outputs.rows()); };
        if (!shard.guard.run(record, row, apply)) return std::nullopt;
        costs_.add(scratch_->classes[row], 1);
        done.declaredCost += spec_.declaredCost(record);
        ++done.records;
    }
    return done;
}

}  // namespace foreshard
