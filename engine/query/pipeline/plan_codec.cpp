#include "engine/query/pipeline/plan_codec.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/rows/cell.h"
#include "engine/query/pipeline/plan_check.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>
#include <charconv>

namespace foreshard::sql {
namespace {

constexpr std::string_view kPlanMagic = "foreshard-plan ";
constexpr std::int64_t kPlanVersion = 12;
constexpr std::size_t kStoredDepthMax = 2000;

// One set of transfer() functions both writes and reads. After a failure, all numbers read as 0.
struct PlanStream {
    bool reads = false;
    std::string_view rest = {};
    std::string written = {};
    bool ok = true;
    std::size_t depth = 0;
    std::size_t typeDepth = 0;
    std::int64_t version = 0;
    bool needsVersion6 = false;  // of what was written
    bool needsVersion9 = false;

    std::int64_t number(std::int64_t value)
    {
        if (!reads) {
            written += std::to_string(value) + ' ';
            return value;
        }
        const std::string_view digits = rest.substr(0, rest.find(' '));
        const auto [end, error] = std::from_chars(digits.begin(), digits.end(), value);
        ok = ok && digits.size() < rest.size() && error == std::errc{} && end == digits.end();
        if (ok) rest.remove_prefix(digits.size() + 1);
        return ok ? value : 0;
    }
    std::size_t upTo(std::size_t value, std::size_t most)
    {
        value = static_cast<std::size_t>(number(static_cast<std::int64_t>(value)));
        ok = ok && (!reads || value <= most);
        return ok ? value : 0;
    }
};

template <class T>
constexpr T kLastValue = std::numeric_limits<T>::max();
template <>
constexpr auto kLastValue<TypeKind> = TypeKind::kTime;
template <>
constexpr auto kLastValue<TypeForm> = TypeForm::kForeign;
template <>
constexpr auto kLastValue<Scalar::Kind> = Scalar::Kind::kCall;
template <>
constexpr auto kLastValue<JoinKind> = JoinKind::kAnti;
template <>
constexpr auto kLastValue<RankKind> = RankKind::kDenseRank;
template <>
constexpr auto kLastValue<Envelope> = Envelope::kUpsert;
template <>
constexpr auto kLastValue<Clock> = Clock::kWall;
template <>
constexpr auto kLastValue<SqlDialect> = SqlDialect::kPostgres;
template <>
constexpr auto kLastValue<OnError> = OnError::kSkipRejected;

template <class T>
void transfer(PlanStream& stream, T& value)
{
    if constexpr (std::is_same_v<T, std::int64_t>)
        value = stream.number(value);
    else if constexpr (!std::is_empty_v<T>)
        value = static_cast<T>(
            stream.upTo(static_cast<std::size_t>(value), static_cast<std::size_t>(kLastValue<T>)));
}

void transfer(PlanStream& stream, std::string& text)
{
    const std::size_t size = stream.upTo(text.size(), SIZE_MAX);
    if (!stream.reads) {
        stream.written += text;
        return;
    }
    text = stream.rest.substr(0, size);
    stream.rest.remove_prefix(text.size());
    stream.ok = stream.ok && text.size() == size;
}

template <class T>
void transfer(PlanStream& stream, std::vector<T>& list)
{
    const std::size_t size = stream.upTo(list.size(), SIZE_MAX);
    for (std::size_t i = 0; i < size && stream.ok; ++i)
        transfer(stream, stream.reads ? list.emplace_back() : list[i]);
}

template <class T>
void transfer(PlanStream& stream, std::optional<T>& value)
{
    if (stream.upTo(value ? 1 : 0, 1) == 1) transfer(stream, value ? *value : value.emplace());
}

template <class... T>
void transfer(PlanStream& stream, std::variant<T...>& value)
{
    const std::size_t index = stream.upTo(value.index(), sizeof...(T) - 1);
    std::size_t at = 0;
    if (stream.reads) ((at++ == index ? void(value.template emplace<T>()) : void()), ...);
    std::visit([&stream](auto& one) { transfer(stream, one); }, value);
}

template <class... T>
void transferAll(PlanStream& stream, T&... values)
{
    (transfer(stream, values), ...);
}

// Members that version 6 has added. `isUsed`: one of them differs from its default.
template <class... T>
void transferSince6(PlanStream& stream, bool isUsed, T&... values)
{
    stream.needsVersion6 = stream.needsVersion6 || isUsed;
    if (stream.version >= 6) transferAll(stream, values...);
}

template <class... T>
void transferSince9(PlanStream& stream, bool isUsed, T&... values)
{
    stream.needsVersion9 = stream.needsVersion9 || isUsed;
    if (stream.version >= 9) transferAll(stream, values...);
}

void transfer(PlanStream& stream, Options& options)
{
    std::vector<std::string> flat;
    for (const auto& [name, value] : options)
        flat.insert(flat.end(), {name, value});
    transfer(stream, flat);
    for (std::size_t i = 0; i + 1 < flat.size(); i += 2)
        options[flat[i]] = flat[i + 1];
}

bool hasValidScale(DataType type)
{
    if (type.kind == TypeKind::kNumeric)
        return type.scale <= kNumericScaleMax || type.scale == kAnyScale;
    if (!type.isTemporal()) return type.scale <= ExactNumber::kScaleMax;
    return type.scale == preciseType(type.kind).scale
           || (type.scale == 0 && type.kind != TypeKind::kTime);
}

void transfer(PlanStream& stream, TypeDetail& value)
{
    auto& [element, members, labels] = value;
    if (++stream.typeDepth > TypeDetail::kDepthMax && stream.reads) stream.ok = false;
    transferAll(stream, element, members, labels);
    --stream.typeDepth;
}

// The structured bindings stop compiling when a struct gains a member that is not stored.
void transfer(PlanStream& stream, DataType& value)
{
    [[maybe_unused]] auto& [kind, scale, form, unstoredDigits, unstoredIsLoose, unstoredDiffers,
                            modifier, detail] = value;
    transferAll(stream, kind, scale);
    if (stream.version >= 6) transfer(stream, form);
    transferSince9(stream, modifier != 0, modifier);
    std::optional<TypeDetail> parts;
    if (detail != nullptr) parts = *detail;
    transferSince9(stream, parts || form > TypeForm::kArray, parts);
    if (stream.reads && stream.ok && parts) value = withDetail(value, std::move(*parts));
    stream.ok = stream.ok && (!stream.reads || hasValidScale(value));
    stream.needsVersion6 = stream.needsVersion6 || kind > TypeKind::kJson
                           || form != TypeForm::kPlain || (value.isTemporal() && scale > 0);
}

void transfer(PlanStream& stream, Field& value)
{
    auto& [name, type] = value;
    transferAll(stream, name, type);
}

void transfer(PlanStream& stream, Scalar& value)
{
    auto& [kind, type, cell, text, arguments] = value;
    if (++stream.depth > kStoredDepthMax && stream.reads) stream.ok = false;
    transferAll(stream, kind, type, cell, text, arguments);
    --stream.depth;
    // These also take plain JSON, whose type does not need the version.
    if (kind == Scalar::Kind::kCall && (text == "$any" || text == "$all"))
        stream.needsVersion9 = true;
}

void transfer(PlanStream& stream, WindowSpec& value)
{
    auto& [size, every, offset, cumulates, sizeMonths, everyMonths, zone] = value;
    transferAll(stream, size, every, offset);
    transferSince6(stream, cumulates || value.followsCalendar(), cumulates, sizeMonths, everyMonths,
                   zone);
}

void transfer(PlanStream& stream, FilterStep& value)
{
    auto& [condition] = value;
    transferAll(stream, condition);
}

void transfer(PlanStream& stream, ProjectStep& value)
{
    auto& [columns] = value;
    transferAll(stream, columns);
}

void transfer(PlanStream& stream, UnnestStep& value)
{
    auto& [array, outer, ordinal] = value;
    transferAll(stream, array, outer, ordinal);
}

void transfer(PlanStream& stream, WindowStep& value)
{
    auto& [time, window] = value;
    transferAll(stream, time, window);
}

void transfer(PlanStream& stream, LookupStep& value)
{
    auto& [table, options, columns, keyColumns, keys, outer, condition, numbers] = value;
    transferAll(stream, table, options, columns, keyColumns, keys, outer, condition);
    transferSince6(stream, numbers, numbers);
}

void transfer(PlanStream& stream, SortKey& value)
{
    auto& [column, descending, nullsFirst] = value;
    transferAll(stream, column, descending, nullsFirst);
}

void transfer(PlanStream& stream, Aggregation& value)
{
    auto& [function, arguments, filter, distinct, type, collects, order] = value;
    transferAll(stream, function, arguments, filter, distinct, type);
    transferSince6(stream, collects.has_value(), collects, order);
}

void transfer(PlanStream& stream, GroupOperator& value)
{
    auto& [calls, window, partial, merges, keepsEmpty] = value;
    transferAll(stream, calls, window);
    if (stream.version >= 2) transferAll(stream, partial, merges);
    if (stream.version >= 5) transfer(stream, keepsEmpty);
}

void transfer(PlanStream& stream, JoinOperator& value)
{
    auto& [kind, condition, lower, upper, ttl, isTemporal, deletedAt, corrects] = value;
    transferAll(stream, kind, condition, lower, upper, ttl);
    transferSince6(stream, isTemporal, isTemporal, deletedAt);
    transferSince9(stream, corrects, corrects);
}

void transfer(PlanStream& stream, StarTable& value)
{
    auto& [factKey, isOuter] = value;
    transferAll(stream, factKey, isOuter);
}

void transfer(PlanStream& stream, StarJoinOperator& value)
{
    auto& [tables, divided, buckets] = value;
    transferAll(stream, tables, divided, buckets);
}

void transfer(PlanStream& stream, TopOperator& value)
{
    auto& [kind, order, limit, emitsRank, newestFirst, perWindow] = value;
    transferAll(stream, kind, order, limit, emitsRank, newestFirst, perWindow);
}

void transfer(PlanStream& stream, OverOperator& value)
{
    auto& [order, preceding, withPeers, calls, range] = value;
    transferAll(stream, order, preceding, withPeers, calls);
    if (stream.version >= 5) transfer(stream, range);
}

void transfer(PlanStream& stream, ChangeTable& value)
{
    auto& [name, key, isSharded, hasOneSource, deletedKeysMax, fixedColumns] = value;
    transferAll(stream, name, key, isSharded, hasOneSource, deletedKeysMax);
    transferSince9(stream, fixedColumns.has_value(), fixedColumns);
}

void transfer(PlanStream& stream, UpsertOperator& value)
{
    auto& [placeholders, changes, emitsVersions] = value;
    if (stream.version >= 4) transferAll(stream, placeholders, changes);
    transferSince6(stream, emitsVersions, emitsVersions);
}

void transfer(PlanStream& stream, ClockOperator& value)
{
    auto& [begins, lasts, tests] = value;
    transferSince6(stream, true, begins, lasts);
    transferSince9(stream, !tests.empty(), tests);
}

void transfer(PlanStream& stream, WatermarkOperator& /*value*/) { stream.needsVersion6 = true; }

void transfer(PlanStream& stream, ChangeRules& value)
{
    auto& [tables, placeholders, timeDigits, buckets, hasClock, isInsertOnly] = value;
    transferAll(stream, tables, placeholders, timeDigits, buckets);
    transferSince9(stream, hasClock || isInsertOnly, hasClock, isInsertOnly);
}

void transfer(PlanStream& stream, SourceTable& value)
{
    auto& [name, options, columns, required, primaryKey, time, envelope, rules, connect,
           computedTime, metadata, isInferred, bytes, skipsRejected, readsAsInsert] = value;
    transferAll(stream, name, options, columns, required, primaryKey, time, envelope);
    if (stream.version >= 4) transferAll(stream, rules, connect);
    transferSince6(stream, computedTime || !metadata.empty() || isInferred, computedTime, metadata,
                   isInferred);
    if (stream.version >= 10) transfer(stream, bytes);
    if (stream.version >= 12) transferAll(stream, skipsRejected, readsAsInsert);
}

void transfer(PlanStream& stream, StageInput& value)
{
    auto& [fromSource, from, steps, columns, key, time, delay, clock, retracts, side, isSeed,
           isPortioned] = value;
    transferAll(stream, fromSource, from, steps, columns, key, time, delay, clock, retracts, side);
    if (stream.version >= 5) transfer(stream, isSeed);
    transferSince9(stream, isPortioned, isPortioned);
}

void transfer(PlanStream& stream, Stage& value)
{
    auto& [name, summary, inputs, operation, emitted, steps, columns, retracts, output, shuffle,
           ttl, isRevised, reason, broadcasts] = value;
    transferAll(stream, name, summary, inputs, operation, emitted, steps, columns, retracts,
                output);
    if (stream.version >= 2) transfer(stream, shuffle);
    transferSince6(stream, ttl != 0, ttl);
    if (stream.version >= 7) transfer(stream, isRevised);
    if (stream.version >= 10) transfer(stream, reason);
    if (stream.version >= 11) transfer(stream, broadcasts);
}

void transfer(PlanStream& stream, Output& value)
{
    auto& [name, columns, primaryKey, retracts, materialized, options, order, isConsistent,
           isGathered] = value;
    transferAll(stream, name, columns, primaryKey, retracts, materialized, options);
    if (stream.version >= 5) transfer(stream, order);
    if (stream.version >= 8) transfer(stream, isConsistent);
    if (stream.version >= 12) transfer(stream, isGathered);
}

void transfer(PlanStream& stream, Plan& value)
{
    auto& [text, sources, stages, outputs, reach, dialect, onError] = value;
    transferAll(stream, text, sources, stages, outputs, reach);
    transferSince9(stream, dialect != SqlDialect::kFlink, dialect);
    // Earlier plans skip.
    if (stream.version >= 12) transfer(stream, onError);
}

Error damagedPlan(const std::string& cause)
{
    return {Errc::kCorrupt, "the job's plan is invalid: " + cause
                                + ": restore stream.schema from a backup, or use another --data"};
}

bool addsShortDecimals(const Stage& stage)
{
    const auto hasOne = [](const auto* operation) {
        return operation != nullptr
               && std::ranges::any_of(operation->calls, [](const Aggregation& call) {
                      return call.function != standardAggregate(call.function);
                  });
    };
    return hasOne(std::get_if<GroupOperator>(&stage.operation))
           || hasOne(std::get_if<OverOperator>(&stage.operation));
}

// An older program refuses only the plans that it cannot run.
std::int64_t lowestVersionOf(const Plan& plan)
{
    if (keepsEmptyGroups(plan) || ordersViews(plan)) return 5;
    for (const Stage& stage : plan.stages)
        if (const auto* const over = std::get_if<OverOperator>(&stage.operation))
            if (over->range) return 5;
    for (const SourceTable& table : plan.sources)
        if (table.rules || table.readsConnectJson) return 4;
    for (const Stage& stage : plan.stages)
        if (const auto* const upsert = std::get_if<UpsertOperator>(&stage.operation))
            if (upsert->changes || !upsert->placeholders.empty()) return 4;
    if (std::ranges::any_of(plan.stages, addsShortDecimals)) return 3;
    const auto shuffles = [](const Stage& stage) { return static_cast<bool>(stage.shuffle); };
    return std::ranges::any_of(plan.stages, shuffles) ? 2 : 1;
}

}  // namespace

bool goesToSink(const Output& output)
{
    return std::ranges::none_of(output.options, [](const auto& option) {
        return (option.first == "connector" && option.second == "blackhole")
               || (option.first == "uri" && option.second == "null:");
    });
}

bool keepsEmptyGroups(const Plan& plan)
{
    return std::ranges::any_of(plan.stages, [](const Stage& stage) {
        return std::ranges::any_of(stage.inputs, &StageInput::isSeed);
    });
}

bool isOptimized(const Plan& plan)
{
    return std::ranges::any_of(plan.stages, [](const Stage& one) { return !one.reason.empty(); });
}

bool ordersViews(const Plan& plan)
{
    return std::ranges::any_of(plan.outputs, [](const Output& one) { return !one.order.empty(); });
}

std::string encodePlan(const Plan& plan)
{
    Plan copy = plan;
    const auto encode = [&copy](std::int64_t version) {
        PlanStream stream{.written = std::string(kPlanMagic), .version = version};
        stream.number(version);
        transfer(stream, copy);
        return stream;
    };
    if (plan.failsOnErrors() || std::ranges::any_of(plan.sources, &SourceTable::readsAsInsert)
        || std::ranges::any_of(plan.outputs, &Output::isGathered))
        return encode(12).written;
    if (std::ranges::any_of(plan.stages, starJoinOf)) return encode(11).written;
    if (isOptimized(plan)) return encode(10).written;
    PlanStream newest = encode(9);
    if (newest.needsVersion9) return std::move(newest.written);
    if (std::ranges::any_of(plan.outputs, &Output::isConsistent)) return encode(8).written;
    if (std::ranges::any_of(plan.stages, &Stage::isRevised)) return encode(7).written;
    return encode(newest.needsVersion6 ? 6 : lowestVersionOf(plan)).written;
}

std::string encodeType(DataType type)
{
    PlanStream stream{.version = kPlanVersion};
    transfer(stream, type);
    return std::move(stream.written);
}

std::optional<DataType> decodeType(std::string_view text)
{
    PlanStream stream{.reads = true, .rest = text, .version = kPlanVersion};
    DataType type;
    transfer(stream, type);
    return stream.ok && stream.rest.empty() ? std::optional(type) : std::nullopt;
}

Result<Plan> decodePlan(std::string_view text)
{
    if (!text.starts_with(kPlanMagic)) return damagedPlan("its header is missing");
    PlanStream stream{true, text.substr(kPlanMagic.size())};
    const std::int64_t version = stream.number(0);
    if (version > kPlanVersion)
        return Error{Errc::kUnsupported,
                     "the job's plan has version " + std::to_string(version)
                         + ": a newer Foreshard wrote it: upgrade this program"};
    Plan plan;
    stream.version = version;
    transfer(stream, plan);
    if (version < 1 || !stream.ok || !stream.rest.empty())
        return damagedPlan("it is truncated or damaged");
    if (const std::string problem = problemOfPlan(plan); !problem.empty())
        return damagedPlan(problem);
    return plan;
}

Result<std::shared_ptr<const Plan>> planOf(const StreamSchema& schema)
{
    if (stageCountOf(schema) == 0) return std::shared_ptr<const Plan>();
    FS_TRY(Plan plan, decodePlan(schema.operators.front().code));
    if (plan.stages.size() != stageCountOf(schema)
        || plan.sources.size() != std::max<std::size_t>(1, schema.sources.size()))
        return damagedPlan("it has other stages or sources than the job");
    return std::make_shared<const Plan>(std::move(plan));
}

}  // namespace foreshard::sql
