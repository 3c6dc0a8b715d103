#include "engine/control/scaling/autoscaler.h"

#include "engine/common/wire/codec.h"
#include "engine/control/memory/load_memory.h"
#include "engine/control/plans/lookahead.h"
#include "engine/control/pool/node_pool.h"
#include "engine/control/view/command_reply.h"

namespace foreshard {
namespace {

constexpr Nanos kStoreTotalsEvery = 60s;
constexpr std::size_t kUnsentRepliesMax = 64;

std::int64_t onCapacityClock(Nanos real, double speed)
{
    return static_cast<std::int64_t>(toSeconds(real) * speed * 1000);
}

CapacityCore::Options capacityOptions(const ControlOptions& options)
{
    CapacityCore::Options result{.settings = options.autoscale};
    if (options.provisionDelay >= 1ms)
        result.assumedLeadMs = onCapacityClock(options.provisionDelay, options.capacityClock.speed);
    if (options.places.empty()) result.nodesMax = nodeSeats(options);
    return result;
}

CapacityState loadCapacityState(const BlobStore& blobs, std::string& problem)
{
    const BytesView stored = blobs.get(kCapacityStateKey);
    if (stored.empty()) return {};
    Result<CapacityState> state = decodeCapacityState(stored);
    if (state.ok()) return *std::move(state);
    problem = state.error().during("read the stored autoscaling settings").message;
    return {};
}

}  // namespace

Autoscaler::Autoscaler(const ControlView& view, Parts parts, const ControlOptions& options,
                       std::uint64_t firstId)
    : view_(view),
      parts_(parts),
      options_(options),
      core_(capacityOptions(options), loadCapacityState(parts.memory.blobs(), unreadable_)),
      client_(firstId),
      late_(options.goesOn)
{
}

void Autoscaler::heard(const NodeReport& report)
{
    const auto limitMs = static_cast<double>(core_.state().settings.lateAfterMs);
    late_.heard(report, 1000 * limitMs / parts_.memory.speed());
}

void Autoscaler::heard(const RecoverySnapshot& recovery)
{
    if (recovery.cause != RestoreCause::kNodeKilled && recovery.cause != RestoreCause::kNodeSilent)
        return;
    const IntervalPolicySetting& policy = view_.assignment.policy;
    core_.recovered(recovery.totalMs,
                    policy.kind == PolicyKind::kPromise ? policy.backWithinMs : 0);
}

CapacityInputs Autoscaler::inputs(Instant now)
{
    const LoadMemory& memory = parts_.memory;
    const PoolStatus& pool = parts_.pool.status();
    const double speed = memory.speed();
    if (!began_) began_ = storedAt_ = now;
    const Nanos lead{
        static_cast<std::int64_t>(static_cast<double>(core_.terms().leadMs) * 1e6 / speed)};
    const LateCounter::Counts counts = late_.take();
    return {.nowMs = memory.nowMs(),
            .steadyMs = onCapacityClock(now - *began_, speed),
            .speed = speed,
            .load = memory.offeredLoad(),
            .knownWork = memory.knownWork(lead).total() * speed,
            .live = pool.live,
            .starting = pool.starting,
            .draining = pool.draining,
            .leadMs = pool.lead ? onCapacityClock(*pool.lead, speed) : 0,
            .records = counts.records,
            .lateRecords = counts.late};
}

void Autoscaler::tick(Instant now, bool ending, Effects& effects)
{
    const LoadMemory& memory = parts_.memory;
    if (!replies_.empty() && !memory.blobs().isWriting(kCapacityStateKey)) {
        for (auto& [to, reply] : std::exchange(replies_, {}))
            effects.send(to, std::move(reply));
    }
    if (!unreadable_.empty()) {
        effects.say(EventSeverity::kWarning, EventCode::kAutoscaleChanged,
                    std::exchange(unreadable_, {}));
    }
    if (std::exchange(ending_, ending) && ending) return;

    core_.tick(inputs(now), memory.series(), client_.advice(memory.minute(), memory.speed()),
               effects);
    if (!core_.advice().curve.empty()) lastForecast_ = core_.advice();
    const CapacityState& state = core_.state();
    const bool totalsDue = state.settings.mode != AutoscaleMode::kOff
                           && (ending || now - storedAt_ >= kStoreTotalsEvery);
    if (core_.takeChanged() || totalsDue) {
        store();
        storedAt_ = now;
    }
    if (ending) return;
    parts_.pool.want(state.requested);
    parts_.ahead.update(core_.advice(), state.expectations, state.requested);
    if (auto request = client_.request(now, memory.series(), memory.revision(), core_.terms()))
        effects.send(options_.predictorName, *std::move(request));
}

void Autoscaler::store()
{
    parts_.memory.blobs().put(kCapacityStateKey, encodeCapacityState(core_.state()));
}

bool Autoscaler::handles(const Command& command)
{
    return std::holds_alternative<AutoscaleCommand>(command.body)
           || std::holds_alternative<ExpectCommand>(command.body);
}

void Autoscaler::take(const std::string& from, const Command& command, Effects& effects)
{
    FS_CHECK(handles(command));
    const auto refuse = [&](const Error& error) {
        effects.send(from, refused(view_.assignment, command, error));
    };
    if (ending_) return refuse({Errc::kBusy, "the engine is stopping: restart it first"});
    if (!began_)
        return refuse({Errc::kBusy, "the engine is still starting: try again in a moment"});
    if (replies_.size() >= kUnsentRepliesMax)
        return refuse(
            {Errc::kBusy, "earlier changes are waiting for the disk: try again in a moment"});
    const auto* expect = std::get_if<ExpectCommand>(&command.body);
    Result<std::string> text =
        expect != nullptr
            ? core_.take(*expect, command.dryRun, effects)
            : core_.take(std::get<AutoscaleCommand>(command.body), command.dryRun, effects);
    if (!text.ok()) return refuse(text.error());
    if (command.dryRun)
        return effects.send(from, accepted(view_.assignment, command, "dry run: " + *text));
    if (core_.takeChanged()) store();
    if (!parts_.memory.blobs().mayWrite())
        *text += "; a restart loses this change until all machines are upgraded";
    replies_.emplace_back(from, accepted(view_.assignment, command, *text));
}

CapacitySnapshot Autoscaler::snapshot() const
{
    CapacitySnapshot shown = core_.snapshot();
    shown.provisioner = options_.provisioner;
    shown.problem = parts_.pool.status().problem;
    shown.historyMinutes = static_cast<Minute>(parts_.memory.series().minutes.size());
    if (shown.nowMs != 0) shown.wallMs = parts_.memory.clock().wallAt(shown.nowMs);
    // On a compressed clock, advice expires during every refit of the model.
    const std::int64_t shownForMs = onCapacityClock(15s, shown.clockSpeed);
    if (shown.advice.curve.empty() && shown.nowMs < startOfMinute(lastForecast_.at) + shownForMs)
        shown.advice.curve = lastForecast_.curve;
    shown.past = core_.trail().lastDay(parts_.memory.series(), shown.actions);
    shown.shares = parts_.ahead.shares();
    for (const PlannedAction& action : parts_.ahead.planned())
        if (action.atMs > shown.nowMs) shown.planned.push_back(action);
    std::ranges::stable_sort(shown.planned, {}, &PlannedAction::atMs);
    const std::vector<CapacityAction>& prepared = parts_.ahead.actions();
    shown.actions.insert(shown.actions.end(), prepared.begin(), prepared.end());
    std::ranges::stable_sort(shown.actions, {}, &CapacityAction::takenMs);
    return shown;
}

}  // namespace foreshard
