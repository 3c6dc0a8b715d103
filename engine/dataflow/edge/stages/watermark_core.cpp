#include "engine/dataflow/edge/stages/watermark_core.h"

#include "engine/common/base/mutant.h"

#include <algorithm>
#include <utility>

namespace foreshard {

void WatermarkCore::Shard::settle()
{
    for (; !reports.empty() && reports.front().outputN <= outputN; reports.pop_front()) {
        const Applied& report = reports.front();
        if (report.n > staleUpTo) settledWakeMs = report.wakeMs;
        while (!frames.empty() && frames.front().n <= report.n)
            frames.pop_front();
    }
}

std::int64_t WatermarkCore::Shard::completeMs() const
{
    // A frame of time only fires timers, which settledWakeMs covers.
    const auto first = std::ranges::find_if(frames, [](const auto& one) { return one.rows > 0; });
    return std::min(std::max(settledWakeMs, kNoTime) - 1,
                    first == frames.end() ? kNeverMs : first->beforeMs);
}

WatermarkCore::WatermarkCore(const sql::Plan& plan, const StageProgress& progress) : plan_(plan)
{
    for (const EdgeStageReport& stage : progress.stages)
        stages_.push_back({stage.watermarkMs});
}

void WatermarkCore::assign(const RouteTable& routes, const ProgressByShard& progress)
{
    std::map<ShardId, Shard> before = std::exchange(shards_, {});
    for (Stage& stage : stages_)
        stage.shards.clear();
    for (const ShardAssignment& owner : routes.shards) {
        if (owner.stage == 0 || owner.slots.empty()) continue;
        const bool known = shards_.insert(before.extract(owner.shard)).inserted;
        Shard& shard = shards_[owner.shard];
        FS_CHECK(owner.stage <= stages_.size());
        shard.stage = owner.stage - 1;
        stages_[shard.stage].shards.push_back(&shard);
        if (const auto stored = progress.find(owner.shard); !known && stored != progress.end()) {
            shard.sent = shard.heard = stored->second.lastN;
            shard.outputN = stored->second.outputN;
        }
        if (std::exchange(shard.slotsSince, owner.slotsSince) == owner.slotsSince) continue;
        shard.staleUpTo = shard.sent;
        shard.settledWakeMs = kNoTime;
        shard.needsProbe = true;
    }
}

void WatermarkCore::sent(ShardId id, SentFrame frame)
{
    const auto found = shards_.find(id);
    if (found == shards_.end()) return;  // a BoundaryDrain precedes its assignment
    Shard& shard = found->second;
    FS_CHECK(frame.n == shard.sent + 1);
    frame.beforeMs = watermarkMs(shard.stage);
    shard.frames.push_back(frame);
    shard.sent = frame.n;
    shard.backlogBytes += frame.bytes;
    shard.needsProbe = false;
}

void WatermarkCore::heard(const Applied& applied)
{
    const auto found = shards_.find(applied.shard);
    if (found == shards_.end()) return;
    Shard& shard = found->second;
    if (applied.n <= shard.heard || applied.n > shard.sent) return;
    FS_CHECK(!shard.frames.empty() && shard.frames.front().n <= shard.heard + 1);
    FS_CHECK(shard.frames.back().n == shard.sent);
    while (shard.heard < applied.n)
        shard.backlogBytes -= shard.frames[++shard.heard - shard.frames.front().n].bytes;
    FS_CHECK(shard.heard < shard.sent || shard.backlogBytes == 0);
    shard.wakeMs = applied.wakeMs;
    shard.reports.push_back(applied);
    shard.settle();
}

void WatermarkCore::appended(ShardId id, FrameNo n)
{
    const auto found = shards_.find(id);
    if (found == shards_.end()) return;
    found->second.outputN = n;
    found->second.settle();
}

void WatermarkCore::received(std::size_t stage, std::int64_t ms, bool ended)
{
    FS_CHECK(stage < stages_.size());
    stages_[stage].receivedMs = ms;
    stages_[stage].sendersEnded = ended;
}

void WatermarkCore::probeSilent(const std::function<FrameNo(ShardId)>& confirmedN)
{
    for (auto& [id, shard] : shards_)
        if (shard.heard < shard.sent && confirmedN(id) >= shard.sent) shard.needsProbe = true;
}

std::int64_t WatermarkCore::inputWatermark(const sql::StageInput& input, const Clocks& clocks) const
{
    std::int64_t ms = input.fromSource ? clocks.streamMs : stages_[input.from].completeMs;
    if (input.fromSource && !clocks.tableMs.empty()) ms = clocks.tableMs[input.from];
    if (!input.fromSource && plan_.stages[input.from].shuffle) ms = stages_[input.from].receivedMs;
    if (input.clock == sql::Clock::kWall) return clocks.wallMs;
    if (input.clock == sql::Clock::kArrival) {
        // Rows keep arriving from a stage until it has finished.
        const bool last = input.fromSource || settled_;
        ms = std::max(clocks.arrivalMs, last ? clocks.finalArrivalMs : kNoTime);
    }
    return ms <= kNoTime ? kNoTime : ms - input.delayMs;
}

std::int64_t WatermarkCore::readInputs(std::size_t index, const Clocks& clocks)
{
    Stage& stage = stages_[index];
    std::int64_t leastMs = stage.sourceMs = stage.shuffledMs = kNeverMs;
    for (const sql::StageInput& input : plan_.stages[index].inputs) {
        const std::int64_t ms = inputWatermark(input, clocks);
        leastMs = std::min(leastMs, ms);
        if (input.fromSource || input.clock == sql::Clock::kWall)
            stage.sourceMs = std::min(stage.sourceMs, ms);
        else if (plan_.stages[input.from].shuffle)
            stage.shuffledMs = std::min(stage.shuffledMs, ms);
    }
    return leastMs;
}

std::int64_t WatermarkCore::sourceMs(std::size_t stage, bool withShuffles) const
{
    return std::min(stages_[stage].sourceMs, withShuffles ? stages_[stage].shuffledMs : kNeverMs);
}

void WatermarkCore::limit(std::size_t stage, std::int64_t inputMs, std::int64_t outputMs)
{
    stages_[stage].inputLimitMs = inputMs;
    stages_[stage].outputLimitMs = outputMs;
}

bool WatermarkCore::hasSettled(ShardId id, FrameNo n) const
{
    const std::deque<SentFrame>& frames = shards_.at(id).frames;
    return frames.empty() || frames.front().n > n;
}

void WatermarkCore::advance(const Clocks& clocks)
{
    FS_CHECK(stages_.size() == plan_.stages.size());
    settled_ = true;
    overflowEnd_ = 0;
    for (std::size_t i = 0; i < stages_.size(); ++i) {
        Stage& stage = stages_[i];
        const std::int64_t leastMs = readInputs(i, clocks);
        stage.watermarkMs = std::max(stage.watermarkMs, std::min(leastMs, stage.inputLimitMs));
        stage.completeMs = std::min(stage.watermarkMs, stage.outputLimitMs);
        if (stage.completeMs < leastMs) settled_ = false;
        stage.backlogBytes = 0;
        for (const Shard* shard : stage.shards) {
            if (!mutant(Mutant::kEarlyWatermark))
                stage.completeMs = std::min(stage.completeMs, shard->completeMs());
            stage.backlogBytes += shard->backlogBytes;
            if (shard->wakeMs <= kNoTime) overflowEnd_ = i + 1;
            if (!shard->frames.empty() || shard->settledWakeMs <= stage.watermarkMs)
                settled_ = false;
        }
        // Later stages have no use for the wall clock, and a shuffle would never be idle.
        if (plan_.stages[i].inputs.front().clock == sql::Clock::kWall) stage.completeMs = kNoTime;
        stage.settled = settled_;
        if (clocks.awaitsSenders && plan_.stages[i].shuffle && !stage.sendersEnded)
            settled_ = false;
    }
}

std::vector<ShardId> WatermarkCore::waiting() const
{
    std::vector<ShardId> all;
    for (const auto& [id, shard] : shards_) {
        const bool due = shard.heard == shard.sent && shard.wakeMs <= watermarkMs(shard.stage);
        if (due || shard.needsProbe) all.push_back(id);
    }
    return all;
}

std::optional<Instant> WatermarkCore::dueAt(ShardId id, FrameNo n) const
{
    const auto found = shards_.find(id);
    if (found == shards_.end()) return std::nullopt;
    const std::deque<SentFrame>& frames = found->second.frames;
    if (frames.empty() || n < frames.front().n || n > frames.back().n) return std::nullopt;
    return frames[n - frames.front().n].dueAt;
}

std::uint64_t WatermarkCore::backlogAfter(std::size_t stage) const
{
    std::uint64_t bytes = 0;
    for (std::size_t later = stage + 1; later < stages_.size(); ++later)
        bytes += backlogOf(later);
    return bytes;
}

}  // namespace foreshard
