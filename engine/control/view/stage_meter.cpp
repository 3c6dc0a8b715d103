#include "engine/control/view/stage_meter.h"

#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace foreshard {
namespace {

void keepHighestCounts(const StageFigures& before, StageFigures& now)
{
    for (const auto count :
         {&StageFigures::rowsIn, &StageFigures::rowsOut, &StageFigures::late,
          &StageFigures::unmatched, &StageFigures::valueErrors, &StageFigures::skipped,
          &StageFigures::held, &StageFigures::released, &StageFigures::outputsDropped,
          &StageFigures::deferred, &StageFigures::applied})
        now.*count = std::max(now.*count, before.*count);
    if (!before.firstError.empty()) now.firstError = before.firstError;
}

// Only when a count has doubled, which leaves room for other events.
void reportLosses(const StageFigures& before, const StageSnapshot& stage, Effects& effects)
{
    const auto report = [&](std::uint64_t StageFigures::*count, EventCode code, const char* what) {
        if (std::bit_width(stage.figures.*count) <= std::bit_width(before.*count)) return;
        std::string text = "stage " + std::to_string(stage.number) + " (" + printable(stage.name)
                           + "): " + what + " so far: " + std::to_string(stage.figures.*count);
        if (code == EventCode::kValueErrors)
            text += "; the first: " + printable(stage.figures.firstError);
        effects.say(EventSeverity::kWarning, code, std::move(text));
    };
    report(&StageFigures::late, EventCode::kRowsLate, "late rows dropped");
    report(&StageFigures::valueErrors, EventCode::kValueErrors, "values replaced by NULL");
    report(&StageFigures::unmatched, EventCode::kRetractionsUnmatched,
           "results may be wrong: retractions of unknown rows");
}

}  // namespace

struct StageMeter::Sum {
    StageSample sample;
    bool complete = true;  // every shard has loaded its state
    bool blocked = false;
};

StageMeter::StageMeter(const ControlView& view, const LoadTracker& loads,
                       std::vector<StageSnapshot> stages)
    : view_(view), loads_(loads), stages_(std::move(stages)), marks_(stages_.size())
{
}

std::vector<StageMeter::Sum> StageMeter::sums() const
{
    std::vector<Sum> all(stages_.size());
    const std::vector<EdgeStageReport>& inputs = view_.edge.report().stages;
    for (std::size_t i = 0; i < std::min(all.size(), inputs.size()); ++i) {
        if (stages_[i].timed) all[i].sample.watermarkMs = inputs[i].watermarkMs;
        all[i].sample.figures = {.valueErrors = inputs[i].valueErrors,
                                 .firstError = inputs[i].firstError,
                                 .steps = inputs[i].steps};
    }
    for (const auto& [id, owner] : view_.assignment.shards) {
        // The survivor of a merge takes over the counts of the other shard.
        if (owner.stage == 0 || owner.stage > all.size() || owner.into.there()) continue;
        Sum& sum = all[owner.stage - 1];
        StageSample& sample = sum.sample;
        ++sample.shards;
        sample.load = std::min(kLoadMax, sample.load + loads_.of(id).rate.load);
        const NodeShardReport* entry = view_.reported(id);
        sum.complete = sum.complete && entry != nullptr && entry->state != ShardState::kRestoring;
        if (entry == nullptr) continue;
        addStageFigures(sample.figures, entry->stage);
        sample.figures.nextTimerMs = std::min(sample.figures.nextTimerMs, entry->timers.nextMs);
        sample.latencyMicros = std::max(sample.latencyMicros, entry->lagMicros);
        sum.blocked = sum.blocked || entry->outputsFull;
        if (entry->applied < view_.edge.of(id).lastN)
            sample.watermarkMs = std::min(sample.watermarkMs, entry->timers.streamTimeMs);
    }
    return all;
}

void StageMeter::measure(std::deque<Mark>& marks, const Mark& newest, StageSample& stage)
{
    constexpr Nanos kStageWindow = 2s;
    marks.push_back(newest);
    while (marks.size() > 2 && newest.at - marks[1].at >= kStageWindow)
        marks.pop_front();
    const Mark& oldest = marks.front();
    const double seconds = toSeconds(newest.at - oldest.at);
    if (seconds <= 0) return;
    stage.rowsInPerSecond = static_cast<double>(newest.rowsIn - oldest.rowsIn) / seconds;
    stage.rowsOutPerSecond = static_cast<double>(newest.rowsOut - oldest.rowsOut) / seconds;
    const auto blocked = static_cast<double>(std::ranges::count_if(marks, &Mark::blocked));
    stage.backpressure = clampPpm(kOneNode * blocked / static_cast<double>(marks.size()));
}

void StageMeter::tick(Instant now, Effects& effects)
{
    if (stages_.empty()) return;
    probes_.tick(view_, stages_);
    std::vector<Sum> all = sums();
    for (std::size_t i = 0; i < all.size(); ++i) {
        StageSample& stage = stages_[i];
        const StageSample before = std::exchange(stage, std::move(all[i].sample));
        StageFigures& figures = stage.figures;
        keepHighestCounts(before.figures, figures);
        stage.watermarkMs = std::max(stage.watermarkMs, before.watermarkMs);
        if (!all[i].complete) {
            stage.watermarkMs = before.watermarkMs;
            figures.stateEntries = before.figures.stateEntries;
            figures.stateBytes = before.figures.stateBytes;
            figures.failure = before.figures.failure;
            figures.failedRows = before.figures.failedRows;
            figures.setAsideRows = before.figures.setAsideRows;
        }
        // Counts that a start restores from checkpoints are not part of any rate.
        if (all[i].complete || !marks_[i].empty())
            measure(marks_[i], {now, figures.rowsIn, figures.rowsOut, all[i].blocked}, stage);
        reportLosses(before.figures, stages_[i], effects);
    }
}

}  // namespace foreshard
