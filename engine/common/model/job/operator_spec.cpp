#include "engine/common/model/job/operator_spec.h"

#include "engine/common/model/job/work_cost.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr double kValueNanosMax = 1e9;  // a wrong value must not stop its shard for long
// Of a large state. What is packed grows with what has changed, and not beyond all there is.
constexpr Nanos kPackingMin = 10ms;
constexpr Nanos kPackingMore = 100ms;
constexpr double kUsualKeys = 2000;
constexpr Nanos kLoading = 500ms;
constexpr double kScaleMax = 1e6;  // seconds for the cheapest record: more is a typing error

Status addPoison(OperatorSpec& spec, std::string_view value)
{
    static constexpr std::pair<std::string_view, PoisonKind> kKinds[] = {
        {"throw", PoisonKind::kThrow},
        {"crash", PoisonKind::kCrash},
        {"hang", PoisonKind::kHang},
        {"flaky", PoisonKind::kFlaky}};
    const std::size_t colon = value.find(':');
    for (const auto& [name, kind] : kKinds) {
        if (colon == std::string_view::npos || value.substr(0, colon) != name) continue;
        spec.poison.push_back({kind, Bytes(value.substr(colon + 1))});
        return {};
    }
    return Error{Errc::kInvalid,
                 "operator " + spec.name + ": poison=" + std::string(value)
                     + " is invalid: use throw:KEY, crash:KEY, hang:KEY or flaky:KEY"};
}

Status applyParameter(OperatorSpec& spec, std::string_view pair)
{
    const std::size_t equals = pair.find('=');
    const std::string_view name = pair.substr(0, equals);
    const std::string_view value = equals == std::string_view::npos ? "" : pair.substr(equals + 1);
    if (name == "poison") return addPoison(spec, value);
    if (!spec.work) {
        return Error{Errc::kInvalid,
                     "operator aggregate has no parameter '" + std::string(pair)
                         + "': its only parameter is poison=throw|crash|hang|flaky:KEY"};
    }
    if (name == "scale") {
        const auto [end, error] =
            std::from_chars(value.data(), value.data() + value.size(), spec.workScale);
        if (error == std::errc{} && end == value.data() + value.size() && spec.workScale >= 0
            && spec.workScale <= kScaleMax)
            return {};
        return Error{Errc::kInvalid, "operator work: scale=" + std::string(value)
                                         + " is not a number: use e.g. scale=2"};
    }
    if (name == "cost" && (value == "type" || value == "value")) {
        spec.workByValue = value == "value";
        return {};
    }
    if (name == "mode" && (value == "busy" || value == "wait")) {
        spec.workBusy = value == "busy";
        return {};
    }
    if (name == "state" && (value == "small" || value == "large")) {
        spec.largeState = value == "large";
        return {};
    }
    return Error{Errc::kInvalid, "operator work: unknown parameter '" + std::string(pair)
                                     + "': its parameters are scale=NUMBER, cost=type|value, "
                                       "mode=busy|wait, state=small|large and "
                                       "poison=throw|crash|hang|flaky:KEY"};
}

}  // namespace

Nanos OperatorSpec::declaredCost(const RecordView& record) const
{
    if (!work) return Nanos{0};
    if (!workByValue) return workCost(record.type, record.raw.size(), workScale);
    const double nanos = record.value * workScale * 1000;
    return nanos > 0 ? Nanos{static_cast<std::int64_t>(std::min(nanos, kValueNanosMax))} : Nanos{0};
}

Nanos OperatorSpec::declaredPacking(std::size_t keys) const
{
    if (!largeState) return Nanos{0};
    const double part = 1 - std::exp(-static_cast<double>(keys) / kUsualKeys);
    return kPackingMin + Nanos{static_cast<std::int64_t>(part * kPackingMore.count())};
}

Nanos OperatorSpec::declaredLoading() const { return largeState ? kLoading : Nanos{0}; }

Result<OperatorSpec> parseOperator(const std::string& text)
{
    OperatorSpec spec;
    std::string_view rest = text;
    const std::size_t question = rest.find('?');
    spec.name = std::string(rest.substr(0, question));
    rest = question == std::string_view::npos ? "" : rest.substr(question + 1);
    spec.work = spec.name == "work";
    if (spec.name != "aggregate" && spec.name != "work") {
        return Error{Errc::kInvalid,
                     "operator " + spec.name + ": unknown operator: use aggregate or work"};
    }
    while (!rest.empty()) {
        const std::size_t end = rest.find('&');
        FS_TRY_STATUS(applyParameter(spec, rest.substr(0, end)));
        rest = end == std::string_view::npos ? "" : rest.substr(end + 1);
    }
    return spec;
}

}  // namespace foreshard
