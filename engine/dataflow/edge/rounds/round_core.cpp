#include "engine/dataflow/edge/rounds/round_core.h"

#include "engine/common/base/mutant.h"
#include "engine/query/pipeline/output_mode.h"

#include <algorithm>

namespace foreshard {
namespace {

// Numbers are reserved ahead, so that a partition without input need not log every round.
constexpr std::uint64_t kReservedRounds = 64;
constexpr std::uint32_t kFailuresBeforeCare = 2;
constexpr std::uint32_t kCarefulRounds = 4;

std::uint64_t oldestEnded(const RoundRules& rules, const auto& stages, std::uint64_t started)
{
    std::uint64_t round = started;
    for (std::size_t i = 0; i < stages.size(); ++i)
        if (rules.stages[i].takesPart) round = std::min(round, stages[i].ended);
    return round;
}

bool holdsChanges(const RoundRules::Stage& rule, bool mayBeInError, const StageProgress& progress)
{
    return rule.holds || mayBeInError || (rule.isOutput && progress.rounds.hasTransactions);
}

}  // namespace

RoundCore::RoundCore(const sql::Plan& plan, StageProgress& progress, WatermarkCore& watermarks,
                     bool hasSinks)
    : rules_(RoundRules::of(plan, hasSinks)),
      progress_(progress),
      watermarks_(watermarks),
      pace_(rules_.crossesShuffles),
      commits_(rules_, progress),
      drain_(rules_, progress),
      errors_(rules_, progress.rounds),
      stages_(plan.stages.size()),
      owner_(progress.rounds.reserved + 1)
{
    if (rules_.crossesShuffles) abandon(owner_);
}

void RoundCore::assign(const RouteTable& routes)
{
    commits_.assign(routes);
    std::map<ShardId, Shard> before = std::exchange(shards_, {});
    const bool isFirst = before.empty();
    bool isResharded = false;
    for (Stage& stage : stages_)
        stage.shards.clear();
    for (const ShardAssignment& owner : routes.shards) {
        if (owner.stage == 0 || owner.slots.empty() || !rules_.stages[owner.stage - 1].takesPart)
            continue;
        stages_[owner.stage - 1].shards.push_back(owner.shard);
        const bool isKnown = shards_.insert(before.extract(owner.shard)).inserted;
        Shard& shard = shards_[owner.shard];
        if (isKnown && shard.slotsSince == owner.slotsSince) continue;
        shard = {owner.stage - 1, owner.slotsSince, progress_.shards[owner.shard].lastN};
        shard.released = shard.sent + 1;
        errors_.forget(owner.shard);
        isResharded = !isFirst;
    }
    for (const auto& [id, shard] : before)
        errors_.forget(id);
    if (isResharded) abandon(started_);
}

void RoundCore::sent(ShardId id, FrameNo n, bool hasFailures)
{
    const auto found = shards_.find(id);
    if (found == shards_.end()) return;
    found->second.sent = n;
    if (drain_.isActive()) found->second.needsFrame = true;
    if (hasFailures && rules_.stages[found->second.stage].isOutput) {
        found->second.released = n;
        errors_.suspect(found->second.stage);
    }
    needed_ = std::max(needed_, stages_[found->second.stage].closed() + 1);
}

void RoundCore::heard(const Applied& applied)
{
    commits_.heard(applied);
    drain_.heard(applied);
    const auto found = shards_.find(applied.shard);
    if (found == shards_.end()) return;
    Shard& shard = found->second;
    if (applied.n <= shard.heard.n || applied.n > shard.sent) return;
    for (Cut& cut : stages_[shard.stage].cuts) {
        RoundEnd& last = cut.ends.at(applied.shard);
        if (last.n > applied.n) break;
        if (last.n <= shard.heard.n) continue;
        last.neededN = applied.sinkN;
        // Work that is left after the round's last frame would mix with the next round.
        if (last.n != applied.n || applied.wakeMs <= cut.watermarkMs) cut.hasFailed = true;
    }
    shard.heard = applied;
    // The other shards wait for the end of a round to release their changes.
    if (errors_.heard(shard.stage, applied.shard, applied.hasFailures))
        needed_ = std::max(needed_, stages_[shard.stage].closed() + 1);
}

bool RoundCore::admitsSourceRows(ShardId id) const
{
    const auto found = shards_.find(id);
    return found == shards_.end() || stages_[found->second.stage].limitsMs.empty();
}

std::uint64_t RoundCore::closedAfter(std::size_t stage) const
{
    std::uint64_t round = UINT64_MAX;
    for (const std::size_t reader : rules_.stages[stage].readers)
        round = std::min(round, stages_[reader].closed());
    return round;
}

FrameNo RoundCore::outputLimit(std::size_t stage, ShardId id) const
{
    const std::deque<Cut>& cuts = stages_[stage].cuts;
    if (closedAfter(stage) < stages_[stage].ended) return 0;
    return cuts.empty() || !shards_.contains(id) ? UINT64_MAX : cuts.front().ends.at(id).n;
}

bool RoundCore::start(Instant now, bool inputIsOver)
{
    if (!progress_.rounds.mayEndRound() || isAlone_) return false;
    const bool wanted =
        needed_ > started_
        && pace_.allowsRound(now, started_ - oldestEnded(rules_, stages_, started_), inputIsOver);
    if (!wanted && startedElsewhere_ <= started_) return false;
    ++started_;
    pace_.noteRound(now);
    if (rules_.crossesShuffles) progress_.rounds.reserved = started_ + kReservedRounds;
    for (std::size_t i = 0; i < stages_.size(); ++i)
        if (rules_.stages[i].takesPart)
            stages_[i].limitsMs.push_back(watermarks_.sourceMs(i, !rules_.crossesShuffles));
    return true;
}

bool RoundCore::end(std::size_t index)
{
    Stage& stage = stages_[index];
    if (stage.cuts.empty() || closedAfter(index) < stage.ended) return false;
    const Cut& cut = stage.cuts.front();
    if (cut.hasFailed) {
        // The earlier rounds are still worth completing.
        if (oldestEnded(rules_, stages_, started_) < stage.ended) return false;
        if (++stage.failures >= kFailuresBeforeCare) stage.carefulRounds = kCarefulRounds;
        abandon(stage.ended + 1);
        return true;
    }
    const RoundRules::Stage& rule = rules_.stages[index];
    if (rule.isShuffle
        && (stage.shuffle.reserved <= stage.ended || stage.shuffle.watermarkMs < cut.watermarkMs))
        return false;
    for (const auto& [id, last] : cut.ends)
        if (!watermarks_.hasSettled(id, last.n)) return false;
    if (rule.isOutput) {
        OutputRound round{static_cast<std::uint32_t>(index + 1), {}, true};
        for (const auto& [id, last] : cut.ends)
            round.ends.push_back(last);
        commits_.add(std::move(round));
    }
    stage.failures = 0;
    stage.endedMs = cut.watermarkMs;
    stage.cuts.pop_front();
    ++stage.ended;
    return true;
}

bool RoundCore::advance(Instant now, bool inputIsOver, bool isStopped)
{
    isAlone_ = isStopped && rules_.crossesShuffles;
    if (isAlone_ && abandoned_ < started_) {
        abandon(started_);
        return true;
    }
    bool changed = false;
    for (std::size_t i = 0; i < stages_.size(); ++i)
        changed = end(i) || changed;
    changed = start(now, inputIsOver) || changed;
    pace_.noteInFlight(started_ - oldestEnded(rules_, stages_, started_));
    if (changed) limitWatermarks();
    return changed;
}

void RoundCore::abandon(std::uint64_t round)
{
    if (round <= abandoned_) return;
    abandoned_ = round;
    started_ = std::max(started_, round);
    needed_ = std::max(needed_, round + 1);
    if (rules_.crossesShuffles) progress_.rounds.reserved = started_ + kReservedRounds;
    for (Stage& stage : stages_) {
        for (; stage.ended < round && !stage.cuts.empty(); ++stage.ended)
            stage.cuts.pop_front();
        for (; stage.ended < round && !stage.limitsMs.empty(); ++stage.ended)
            stage.limitsMs.pop_front();
        stage.ended = std::max(stage.ended, round);
    }
    limitWatermarks();
}

// Time advances by rounds too, so that all stages have closed the same windows.
void RoundCore::limitWatermarks()
{
    for (std::size_t i = 0; i < stages_.size(); ++i) {
        const Stage& stage = stages_[i];
        std::int64_t outputMs = stage.cuts.empty() ? kNeverMs : stage.cuts.front().watermarkMs;
        if (closedAfter(i) < stage.ended) outputMs = stage.endedMs;
        watermarks_.limit(i, stage.limitsMs.empty() ? kNeverMs : stage.limitsMs.front(), outputMs);
    }
}

bool RoundCore::mayClose(std::size_t stage) const
{
    const Stage& own = stages_[stage];
    if (own.limitsMs.empty()) return false;
    for (const std::size_t input : rules_.stages[stage].inputs) {
        const Stage& from = stages_[input];
        std::uint64_t ended = rules_.stages[input].isShuffle ? from.shuffle.received : from.ended;
        if (mutant(Mutant::kCloseRoundEarly)) ended = from.closed();
        if (ended <= own.closed()) return false;
    }
    return own.carefulRounds == 0 || std::ranges::all_of(own.shards, [&](ShardId id) {
               const Shard& shard = shards_.at(id);
               return shard.heard.n == shard.sent
                      && shard.heard.wakeMs > watermarks_.watermarkMs(stage);
           });
}

bool RoundCore::Shard::lacksFrame(const WatermarkCore& watermarks, const OutputErrors& errors) const
{
    const std::int64_t ms = watermarks.watermarkMs(stage);
    return needsFrame || (withholds && !errors.isInError(stage))
           || (heard.n == sent ? heard.wakeMs <= ms : sentMs < ms);
}

// A shard with work left, or with a new failure, would keep its changes while the other shards
// release theirs.
bool RoundCore::Shard::mayRelease(const RoundRules& rules, const WatermarkCore& watermarks) const
{
    const RoundRules::Stage& rule = rules.stages[stage];
    const FrameNo lastWithWork = rule.leavesWork || rule.findsFailures ? sent : 0;
    return heard.n >= std::max(released, lastWithWork)
           && heard.wakeMs > watermarks.watermarkMs(stage);
}

RoundCore::Closing RoundCore::closing() const
{
    const auto isReady = [this](ShardId id) {
        return shards_.at(id).mayRelease(rules_, watermarks_);
    };
    Closing all;
    for (std::size_t i = 0; i < stages_.size(); ++i) {
        if (!mayClose(i)) continue;
        if (holdsChanges(rules_.stages[i], errors_.mayBeInError(i), progress_)
            && !std::ranges::all_of(stages_[i].shards, isReady))
            continue;
        all.stages.set(i);
        for (const ShardId id : stages_[i].shards)
            if (shards_.at(id).lacksFrame(watermarks_, errors_)) all.shards.push_back(id);
    }
    return all;
}

void RoundCore::stamp(FrameHeader& header, const StageSet& closingStages)
{
    const auto found = shards_.find(header.shard);
    if (found == shards_.end()) return;
    Shard& shard = found->second;
    const bool closes = closingStages[shard.stage];
    shard.sentMs = header.eventTimeMs;
    const bool holds =
        holdsChanges(rules_.stages[shard.stage], errors_.mayBeInError(shard.stage), progress_);
    shard.needsFrame = holds && !closes;
    if (!shard.needsFrame) shard.released = header.n;
    if (!holds) return;
    if (closes) shard.withholds = errors_.isInError(shard.stage);
    using enum sql::OutputMode;
    sql::setOutputMode(header, !closes ? kHoldBack : shard.withholds ? kWithhold : kRelease);
}

bool RoundCore::close()
{
    const auto lacksFrame = [this](ShardId id) {
        return shards_.at(id).lacksFrame(watermarks_, errors_);
    };
    bool changed = false;
    for (std::size_t i = 0; i < stages_.size(); ++i) {
        Stage& stage = stages_[i];
        if (!mayClose(i) || std::ranges::any_of(stage.shards, lacksFrame)) continue;
        Cut& cut = stage.cuts.emplace_back(Cut{watermarks_.watermarkMs(i)});
        for (const ShardId id : stage.shards)
            cut.ends[id] = {id, shards_.at(id).sent, shards_.at(id).heard.sinkN};
        stage.limitsMs.pop_front();
        errors_.closeRound(i);
        if (stage.carefulRounds > 0) --stage.carefulRounds;
        changed = true;
    }
    if (changed) limitWatermarks();
    return changed;
}

bool RoundCore::isIdle() const
{
    const bool mayStart = progress_.rounds.mayEndRound() && !isAlone_;
    return !drain_.isActive() && oldestEnded(rules_, stages_, started_) == started_
           && (!mayStart || std::max(needed_, startedElsewhere_) <= started_);
}

RoundCore::Standing RoundCore::standing() const
{
    std::vector<OutputRound> rounds;
    for (std::uint32_t i = 0; i < stages_.size(); ++i) {
        const Stage& stage = stages_[i];
        // Without ends, the sink accepts all outputs.
        if (rules_.stages[i].isOutput && drain_.isActive()) rounds.push_back({i + 1});
        if (!rules_.stages[i].isOutput || stage.ended >= needed_ || drain_.isActive()) continue;
        OutputRound& round = rounds.emplace_back(OutputRound{i + 1});
        for (const ShardId id : stage.shards)
            round.ends.push_back({id, std::min(shards_.at(id).sent, outputLimit(i, id))});
    }
    return {needed_, oldestEnded(rules_, stages_, started_),
            !progress_.rounds.mayEndRound() && !pace_.hasStartedRound(), std::move(rounds)};
}

RoundMark RoundCore::markOf(std::size_t stage) const
{
    if (!rules_.stages[stage].takesPart) return {};
    return {owner_, started_, stages_[stage].ended, abandoned_};
}

void RoundCore::follow(const RoundMark& mark)
{
    startedElsewhere_ = std::max(startedElsewhere_, mark.started);
    abandon(mark.abandoned);
}

}  // namespace foreshard
