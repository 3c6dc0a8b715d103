#include "engine/control/scaling/expectations.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/scaling/autoscale_text.h"

namespace foreshard {
namespace {

constexpr std::size_t kExpectationsMax = 64;
constexpr std::int64_t kExpectAheadMs = 366 * kDayMs;

Result<std::string> cancelExpectation(std::uint64_t id, std::vector<LoadExpectation>& expectations)
{
    const std::string name = "expectation " + std::to_string(id);
    if (std::erase_if(expectations, [id](const LoadExpectation& one) { return one.id == id; }) > 0)
        return name + " is cancelled";
    return Error{Errc::kNotFound, name + ": no such expectation: see `capacity`"};
}

}  // namespace

Result<std::string> applyExpect(const ExpectCommand& command, std::int64_t nowMs,
                                CapacityState& state)
{
    if (command.cancel != 0) return cancelExpectation(command.cancel, state.expectations);
    if (!(command.factor >= 1 && command.factor <= 1000))
        return Error{Errc::kInvalid, "expect: the factor is out of range: use 1 to 1000"};
    if (command.forMs < 1000 || command.forMs > 31 * kDayMs)
        return Error{Errc::kInvalid, "expect: the duration is out of range: use 1s to 31d"};
    if (command.inMs < 0 || command.inMs > kExpectAheadMs || command.atMs > nowMs + kExpectAheadMs)
        return Error{Errc::kInvalid, "expect: the start is out of range: use a time within a year"};
    const std::int64_t fromMs = command.atMs != 0 ? command.atMs : nowMs + command.inMs;
    if (fromMs + command.forMs <= nowMs) {
        return Error{Errc::kInvalid, "expect: the period is already over: use a time after "
                                         + capacityTimeText(nowMs) + " UTC"};
    }
    if (state.expectations.size() >= kExpectationsMax) {
        return Error{Errc::kBusy, "expect: " + std::to_string(kExpectationsMax)
                                      + " expectations are already declared: cancel one first"};
    }
    state.expectations.push_back(
        {state.nextExpectation++, command.factor, nowMs, fromMs, fromMs + command.forMs});
    return describe(state.expectations.back());
}

void advanceExpectations(std::vector<LoadExpectation>& expectations, std::int64_t nowMs,
                         std::int64_t leadMs, double usualLoad)
{
    // During a declared period, the measured load already contains that period's factor.
    Ppm base = loadOfNodes(usualLoad);
    for (const LoadExpectation& one : expectations)
        if (one.baseFixed && one.fromMs <= nowMs) base = std::min(base, one.baseLoad);
    std::erase_if(expectations, [nowMs](const auto& one) { return one.untilMs <= nowMs; });

    for (LoadExpectation& one : expectations) {
        if (one.baseFixed) continue;
        one.baseLoad = base;
        one.baseFixed = nowMs >= orderTimeOf(one, leadMs);
    }
}

const LoadExpectation* dueExpectation(const std::vector<LoadExpectation>& expectations)
{
    const LoadExpectation* highest = nullptr;
    for (const LoadExpectation& one : expectations) {
        if (one.baseFixed && (highest == nullptr || declaredLoad(one) > declaredLoad(*highest)))
            highest = &one;
    }
    return highest;
}

}  // namespace foreshard
