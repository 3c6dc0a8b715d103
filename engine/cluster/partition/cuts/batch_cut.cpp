#include "engine/cluster/partition/cuts/batch_cut.h"

#include "engine/cluster/partition/cuts/cut_codec.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/stage_mark.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/dataflow/edge/placement_check.h"
#include "engine/dataflow/edge/stages/stage_cutter.h"
#include "engine/query/pipeline/plan_codec.h"

#include <set>

namespace foreshard {
namespace {

// Reads only the two ends of the frame, which this process has just sealed.
Result<FrameStamp> stampOf(const SealedFrame& frame)
{
    FS_TRY(const EnvelopeHead head, peekEnvelope(frame.bytes));
    FrameStamp stamp{
        frame.box, {}, head.type == static_cast<std::uint16_t>(WireType::kCompressedFrame)};
    const BytesView payload = BytesView(frame.bytes).substr(kEnvelopeHeadBytes);
    BytesView body;
    FS_TRY_STATUS(stamp.compressed ? readCompressedFrame(payload, stamp.header, nullptr)
                                   : readColumnFrame(payload, stamp.header, body));
    NumberReader reader(payload);
    reader.takeBytes(reader.take<std::uint64_t>() - kStageTailBytes);
    const auto watermarkMs = reader.take<std::int64_t>();
    if (stamp.header.records == 0) stamp.watermarkMs = watermarkMs;
    stamp.floorMs = reader.take<std::int64_t>();
    return stamp;
}

// Leaves out the shards without a frame if they are many. A shard with one slot may share it.
void dropUnusedSlots(CutContent& cut)
{
    std::set<ShardId> used;
    for (const FrameStamp& frame : cut.frames)
        used.insert(frame.header.shard);
    if (2 * used.size() > cut.recipe.slots->size()) return;
    const auto kept = std::make_shared<ShardSlots>();
    for (const auto& shard : *cut.recipe.slots)
        if (used.contains(shard.first) || countOf(shard.second) == 1) kept->push_back(shard);
    cut.recipe.slots = kept;
}

// One more shard gets the slots that the cut has left out.
std::vector<ShardAssignment> completeTable(const ShardSlots& slots)
{
    std::vector<ShardAssignment> shards(slots.size() + 1);
    ShardAssignment& rest = shards.back();
    std::vector<SlotRange> taken{{kSlotCount, kSlotCount}};
    for (std::size_t i = 0; i < slots.size(); ++i) {
        std::tie(shards[i].shard, shards[i].slots) = slots[i];
        rest.shard.value = std::max(rest.shard.value, shards[i].shard.value + 1);
        taken.insert(taken.end(), shards[i].slots.begin(), shards[i].slots.end());
    }
    std::ranges::sort(taken, {}, &SlotRange::first);
    std::uint32_t next = 0;
    for (const SlotRange range : taken) {
        if (range.first > next) rest.slots.push_back({next, range.first});
        next = std::max(next, range.last);
    }
    return shards;
}

SealedFrame sealAgain(UnsealedFrame& frame, const FrameStamp& stamp)
{
    const bool compressed = stamp.compressed && frame.compress();
    frame.setStreamTimeFloor(stamp.floorMs);
    if (stamp.header.records == 0) frame.setWatermark(stamp.watermarkMs);
    return {stamp.box, stamp.header.shard,
            compressed ? frame.sealCompressed(stamp.header) : frame.seal(stamp.header)};
}

// No step that a cut needs has a lookup, so no table is opened.
Result<StageCutter> cutterOfSource(sql::Plan plan, const StreamSchema& schema, bool withStages)
{
    if (!withStages) plan.stages.clear();
    const auto noTable = [](const sql::LookupStep&) { return std::shared_ptr<sql::LookupTable>(); };
    return StageCutter::make(std::make_shared<sql::Plan>(std::move(plan)), schema, noTable);
}

}  // namespace

BatchCut makeCut(const ReplicaBatch& batch)
{
    if (!batch.recipe) return {};
    CutContent content{*batch.recipe, {}};
    const std::size_t count = content.recipe.checksums.size();
    std::size_t wholeBytes = 0;
    for (std::size_t i = 0; i < count; ++i) {
        Result<FrameStamp> stamp = stampOf(batch.frames.at(i));
        if (!stamp.ok()) return {};
        content.frames.push_back(std::move(*stamp));
        wholeBytes += batch.frames[i].bytes.size();
    }
    dropUnusedSlots(content);
    Bytes bytes = encodeCut(std::move(content));
    if (bytes.size() >= wholeBytes) return {};
    return {std::move(bytes), count};
}

Result<std::vector<FrameHeader>> headersOfCut(BytesView cut)
{
    FS_TRY(const CutContent content, decodeCut(cut));
    std::vector<FrameHeader> headers(content.frames.size());
    std::ranges::transform(content.frames, headers.begin(), &FrameStamp::header);
    return headers;
}

struct CutReader::State {
    Status route(const BlockRecipe& recipe);

    SourceDoors doors;
    std::deque<Bytes> cuts;
    std::map<std::size_t, std::unique_ptr<SourceReplay>> replays;  // by source
    PlacementCheck placement;
    StageCutter stages;
    Routing routing{std::make_shared<Sharder>(), std::make_shared<const CostTable>()};
};

Status CutReader::State::route(const BlockRecipe& recipe)
{
    routing.frameBytes = recipe.frameBytes;
    routing.timed = recipe.timed;
    routing.arrivalMs = recipe.arrivalMs;
    if (routing.slots && *routing.slots == *recipe.slots) return {};
    FS_TRY_STATUS(routing.sharder->assign(completeTable(*recipe.slots), RoutingMode::kKeyed));
    routing.slots = recipe.slots;
    return {};
}

CutReader::CutReader() : state_(std::make_unique<State>()) {}
CutReader::~CutReader() = default;

Result<std::unique_ptr<CutReader>> CutReader::open(const StreamSchema& schema,
                                                   const SourceDoors& doors,
                                                   const std::vector<Bytes>& cuts)
{
    std::unique_ptr<CutReader> reader(new CutReader());
    State& state = *reader->state_;
    state.doors = doors;
    state.cuts.assign(cuts.begin(), cuts.end());
    std::map<std::size_t, std::vector<InputTrace>> traces;
    bool withStages = false;
    for (const Bytes& cut : cuts) {
        FS_TRY(CutContent content, decodeCut(cut));
        withStages = withStages || content.recipe.withStageFrames;
        traces[content.recipe.source].push_back(std::move(content.recipe.trace));
    }
    for (auto& [source, list] : traces) {
        if (!doors.openReplay || (source > 0 && source >= schema.sources.size()))
            return Error{Errc::kUnsupported,
                         "a batch cannot be restored: its broker is not a source of this job: use "
                         "the settings of the cluster that wrote the partition log"};
        StreamSchema own = schema;
        own.source = sourceText(schema, source);
        SourceHelp help;
        help.doors = &state.doors;
        if (!schema.sources.empty()) help.only = source;
        FS_TRY(state.replays[source],
               state.doors.openReplay({own, {}, 0, true, help}, std::move(list)));
    }
    FS_TRY(state.placement, PlacementCheck::of(schema, doors.partition));
    FS_TRY(const auto plan, sql::planOf(schema));
    if (!plan) return reader;
    FS_TRY(state.stages, cutterOfSource(*plan, schema, withStages));
    state.routing.stages = &state.stages;
    return reader;
}

Result<std::vector<SealedFrame>> CutReader::next()
{
    FS_CHECK(!state_->cuts.empty());
    FS_TRY(const CutContent content, decodeCut(state_->cuts.at(0)));
    const BlockRecipe& recipe = content.recipe;
    SourceReplay& replay = *state_->replays.at(recipe.source);
    const auto failed = [&replay](Error error) {
        if (replay.acceptsLoss(error.code)) error.reason = ErrorReason::kLossAccepted;
        return error;
    };
    Result<ParsedBatch> block = replay.next();
    if (block.ok() || block.error().code == Errc::kGap) state_->cuts.pop_front();
    if (!block.ok()) return failed(block.error());
    FS_TRY_STATUS(state_->route(recipe));
    const Routing& routing = state_->routing;
    recipe.restore(block->records);
    state_->placement.check(*block);
    CutBlock cut = routing.stages != nullptr ? routing.stages->cutSource(*block, routing)
                                             : cutBlock(block->records, routing);
    FS_TRY_STATUS(cut.status);
    const auto checksumOf = [](const BoxFrame& frame) { return frame.unsealed.checksum(); };
    if (!std::ranges::equal(cut.frames, recipe.checksums, {}, checksumOf))
        return failed(
            Error{Errc::kStale, "the broker's messages do not give the original frames"}
                .during("batch " + std::to_string(content.frames.front().header.batch)
                        + " cannot be restored")
                .withAdvice("check that this machine has the same version and time zone data as "
                            "the partition's last owner; if the topic or stream was recreated, "
                            "on-loss=reread continues without these records"));
    std::vector<SealedFrame> frames;
    frames.reserve(cut.frames.size());
    for (std::size_t i = 0; i < cut.frames.size(); ++i)
        frames.push_back(sealAgain(cut.frames[i].unsealed, content.frames[i]));
    return frames;
}

}  // namespace foreshard
