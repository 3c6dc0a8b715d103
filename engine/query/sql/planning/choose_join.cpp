#include "engine/query/sql/planning/choose_join.h"

#include "engine/query/pipeline/scalar/functions.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

constexpr std::size_t kJoinKeysMax = 8;

// right - left `name` limitMs
struct TimeBound {
    std::string name;
    ColumnId left = 0;
    ColumnId right = 0;
    std::int64_t limitMs = 0;
};

std::optional<TimeBound> timeBoundOf(const Node& node, const Scalar& conjunct)
{
    const auto test = comparisonOf(conjunct, node.inputs[1]->columns);
    if (!test) return std::nullopt;
    const auto right = shiftOf(test->left);
    const auto left = shiftOf(test->right);
    if (!left || !right || !node.inputs[0]->traits.times.contains(left->column)
        || !node.inputs[1]->traits.times.contains(right->column))
        return std::nullopt;
    return TimeBound{test->name, left->column, right->column, left->byMs - right->byMs};
}

// The join with all bounds that can be stated on the two columns of `pair`.
JoinNode withTimeBounds(const Node& node, JoinNode join, const TimeBound& pair)
{
    const Times& left = node.inputs[0]->traits.times;
    const Times& right = node.inputs[1]->traits.times;
    join.times = {pair.left, pair.right};
    for (const Scalar& conjunct : std::exchange(join.conjuncts, {})) {
        const auto bound = timeBoundOf(node, conjunct);
        const bool fits = bound && left.at(bound->left).family == left.at(pair.left).family
                          && right.at(bound->right).family == right.at(pair.right).family;
        // Bounds are in milliseconds, so microseconds need the condition itself too. An equality
        // also becomes a key.
        const bool hasMicros =
            fits && (conjunct.arguments[0].type.scale > 0 || conjunct.arguments[1].type.scale > 0);
        if (!fits || hasMicros || bound->name == "=") join.conjuncts.push_back(conjunct);
        if (!fits) continue;
        const std::int64_t limitMs = bound->limitMs + left.at(bound->left).offsetMs
                                     - left.at(pair.left).offsetMs - right.at(bound->right).offsetMs
                                     + right.at(pair.right).offsetMs;
        const std::int64_t strict = bound->name.back() == '=' || hasMicros ? 0 : 1;
        if (bound->name[0] != '>')
            join.join.upperMs = std::min(join.join.upperMs.value_or(INT64_MAX), limitMs - strict);
        if (bound->name[0] != '<')
            join.join.lowerMs = std::max(join.join.lowerMs.value_or(INT64_MIN), limitMs + strict);
    }
    return join;
}

int boundCount(const JoinNode& join)
{
    return (join.join.lowerMs ? 1 : 0) + (join.join.upperMs ? 1 : 0);
}

void findTimeBounds(const Node& node, JoinNode& join)
{
    const JoinNode plain = join;
    for (const Scalar& conjunct : plain.conjuncts) {
        const auto pair = timeBoundOf(node, conjunct);
        if (!pair || boundCount(join) == 2) continue;
        JoinNode bounded = withTimeBounds(node, plain, *pair);
        if (boundCount(bounded) > boundCount(join)) join = std::move(bounded);
    }
}

// An equality whose operands have one type.
std::optional<Comparison> keyEqualityOf(const Scalar& conjunct, const ColumnSet& columns)
{
    const auto test = comparisonOf(conjunct, columns);
    if (!test || test->name != "=") return std::nullopt;
    const auto type = commonType(test->left.type, test->right.type);
    if (!type) return std::nullopt;
    const Result<Scalar> left = makeCast(test->left, *type);
    const Result<Scalar> right = makeCast(test->right, *type);
    if (!left.ok() || !right.ok()) return std::nullopt;
    return Comparison{"=", *left, *right};
}

// A key with a NULL matches nothing, so a value whose NULL must match becomes two that are not
// NULL.
Status addNullableKey(const Scalar& value, Scalars& key)
{
    const Scalar filler{Scalar::Kind::kLiteral, value.type, 0, value.type.isText() ? "0" : ""};
    FS_TRY(key.emplace_back(), makeCall("is_null", {value}));
    if (value.type.kind == TypeKind::kNull) return {};
    FS_TRY(key.emplace_back(), makeCall("coalesce", {value, filler}));
    return {};
}

Status findKeys(const Node& node, JoinNode& join)
{
    for (const Scalar& conjunct : std::exchange(join.conjuncts, {})) {
        const auto equality = keyEqualityOf(asEquality(conjunct), node.inputs[0]->columns);
        if (!equality) {
            join.conjuncts.push_back(conjunct);
        } else if (isCall(conjunct, "=") || node.inputs[0]->traits.isNeverNull(equality->left)
                   || node.inputs[1]->traits.isNeverNull(equality->right)) {
            join.keys[0].push_back(equality->left);
            join.keys[1].push_back(equality->right);
        } else {
            FS_TRY_STATUS(addNullableKey(equality->left, join.keys[0]));
            FS_TRY_STATUS(addNullableKey(equality->right, join.keys[1]));
        }
    }
    return {};
}

Status findTimesToLive(Node& node, JoinNode& join, Graph& graph, Timeline& timeline)
{
    if (boundCount(join) == 2) join.join.ttlMs = 0;
    if (join.join.ttlMs == 0 || boundCount(join) == 1) return {};
    if (node.traits.retracts)
        return refusedAt(node.at, "join_ttl on a join of rows that are updated",
                         "SET join_ttl = '0' before this statement");
    for (const std::size_t side : {0U, 1U})
        for (const auto& [id, time] : node.inputs[side]->traits.times)
            if (!join.times[side] && time.isEventTime) join.times[side] = id;
    if (join.times[0] && join.times[1]) return {};
    for (const std::size_t side : {0U, 1U}) {
        const ColumnId id = graph.addColumn({"proctime", {TypeKind::kTimestamp}});
        Node* const stamped = graph.add(ArrivalNode{id}, {node.inputs[side]}, node.at);
        stamped->traits = node.inputs[side]->traits;
        stamped->traits.times[id] = timeline.start(Clock::kArrival, 0);
        node.inputs[side] = stamped;
        join.times[side] = id;
    }
    return {};
}

// The table's column is compared in a wider type. A value in the column's own type finds the
// candidates, which the condition then checks.
Status addNarrowedKey(const Scalar& conjunct, const ColumnSet& all, ColumnSet& free,
                      LookupStep& step)
{
    const auto equality = keyEqualityOf(conjunct, all);
    if (!equality || !isCall(equality->left, "cast")) return {};
    const Scalar& column = equality->left.arguments[0];
    const DataType wide = equality->left.type;
    const bool isWidened =
        wide.scale >= column.type.scale
        && (wide.kind == column.type.kind || (wide.isExact() && column.type.isExact()));
    if (!isColumn(column) || !isWidened || free.erase(idOf(column)) == 0) return {};
    step.keyColumns.push_back(idOf(column));
    FS_TRY(step.keys.emplace_back(), makeCast(equality->right, column.type));
    return {};
}

// Whether every emitted row has a row of this side.
bool alwaysHas(JoinKind kind, std::size_t side)
{
    return kind == JoinKind::kInner
           || (kind != JoinKind::kFull && (kind == JoinKind::kRight) == (side == 1));
}

void deriveJoinKeys(Node& node, const JoinNode& join, std::size_t side)
{
    const Scalars& routing = join.keys[side];
    const Traits& other = node.inputs[1 - side]->traits;
    const bool onePartner =
        join.join.kind >= JoinKind::kSemi || other.hasKeyWithin(plainColumns(join.keys[1 - side]));
    const std::vector<ColumnSet> partnerKeys = onePartner ? std::vector<ColumnSet>(1) : other.keys;
    for (const ColumnSet& own : node.inputs[side]->traits.keys) {
        for (ColumnSet key : partnerKeys) {
            key.insert(own.begin(), own.end());
            // A row that changes its join key is retracted by one shard and inserted by another.
            if (node.inputs[side]->traits.retracts) key.merge(columnsOf(routing));
            if (node.traits.keys.size() < kJoinKeysMax) node.traits.keys.push_back(std::move(key));
        }
    }
}

void deriveJoinTimes(Node& node, const JoinNode& join, Timeline& timeline)
{
    if (boundCount(join) == 0) return;
    const std::int64_t lagMs =
        std::max(inputLagMs(node.inputs[0]->traits.times.at(*join.times[0])),
                 inputLagMs(node.inputs[1]->traits.times.at(*join.times[1])));
    for (const std::size_t side : {0U, 1U}) {
        const auto& bound = side == 0 ? join.join.upperMs : join.join.lowerMs;
        if (!bound) continue;
        const std::int64_t heldMs = std::max<std::int64_t>(0, side == 0 ? *bound : -*bound);
        Times times =
            timeline.hold(node.inputs[side]->traits.times, *join.times[side], heldMs, lagMs);
        if (alwaysHas(join.join.kind, side)) node.traits.times.merge(times);
    }
}

// Other equalities only test the version that the key has chosen.
Status findVersionKeys(const Node& node, JoinNode& join)
{
    const ColumnSet& key = join.versions->key;
    ColumnSet compared;
    for (const Scalar& conjunct : std::exchange(join.conjuncts, {})) {
        const auto equality = keyEqualityOf(conjunct, node.inputs[1]->columns);
        const Scalar* own = equality ? &equality->left : nullptr;
        if (own != nullptr && isCall(*own, "cast")) own = own->arguments.data();
        if (own == nullptr || (!key.empty() && (!isColumn(*own) || !key.contains(idOf(*own))))) {
            join.conjuncts.push_back(conjunct);
            continue;
        }
        addColumns(*own, compared);
        join.keys[0].push_back(equality->right);
        join.keys[1].push_back(equality->left);
    }
    if (!compared.empty() && isSubset(key, compared)) return {};
    return invalidAt(
        node.at,
        "the temporal join has no key: compare each column of the table's PRIMARY KEY with =");
}

Status chooseTemporalJoin(Node& node, JoinNode& join, const Graph& graph, Timeline& timeline)
{
    const Traits& left = node.inputs[0]->traits;
    Traits& right = node.inputs[1]->traits;
    const ColumnId asOf = *join.times[0];
    join.join.corrects = left.retracts && graph.field(asOf).type.kind == TypeKind::kTimestamp;
    if (!join.join.corrects && (!left.times.contains(asOf) || !left.times.at(asOf).isEventTime))
        return invalidAt(node.at,
                         "the time after AS OF has no watermark: declare WATERMARK FOR it, or "
                         "write AS OF proctime() to look up the current row");
    if (join.versions->deletedAt)
        right.times[*join.times[1]] = timeline.start(Clock::kEvent, join.versions->delayMs);
    for (const auto& [id, time] : right.times)
        if (!join.times[1] && time.isEventTime) join.times[1] = id;
    if (!join.times[1])
        return invalidAt(node.at,
                         "the rows before FOR SYSTEM_TIME have no event time: join a table with "
                         "WATERMARK FOR; the join itself finds the latest row of each key");
    FS_TRY_STATUS(findVersionKeys(node, join));
    join.join.isTemporal = true;
    if (join.join.corrects) {
        timeline.require(right.times.at(*join.times[1]));
        // A row that changes its join key is retracted by one shard and inserted by another.
        for (ColumnSet& key : node.traits.keys)
            key.merge(columnsOf(join.keys[0]));
        return {};
    }
    const std::int64_t lagMs = std::max(inputLagMs(left.times.at(*join.times[0])),
                                        inputLagMs(right.times.at(*join.times[1])));
    node.traits = {.times = timeline.hold(left.times, *join.times[0], 0, lagMs),
                   .notNull = left.notNull};
    return {};
}

}  // namespace

Status chooseJoin(Node& node, JoinNode& join, Graph& graph, Timeline& timeline)
{
    if (join.versions) return chooseTemporalJoin(node, join, graph, timeline);
    node.traits = {node.inputs[0]->traits.retracts || node.inputs[1]->traits.retracts};
    findTimeBounds(node, join);
    FS_TRY_STATUS(findKeys(node, join));
    FS_TRY_STATUS(findTimesToLive(node, join, graph, timeline));
    const JoinKind kind = join.join.kind;
    if (kind != JoinKind::kInner && kind != JoinKind::kSemi && boundCount(join) < 2)
        node.traits.retracts = true;
    deriveJoinTimes(node, join, timeline);
    for (const std::size_t side : {0U, 1U}) {
        if (join.times[side])
            timeline.require(node.inputs[side]->traits.times.at(*join.times[side]));
        if (!alwaysHas(kind, side)) continue;
        node.traits.notNull.merge(ColumnSet(node.inputs[side]->traits.notNull));
        deriveJoinKeys(node, join, side);
    }
    return {};
}

Status chooseLookup(Node& node, LookupNode& lookup, Graph& graph)
{
    LookupStep& step = lookup.step;
    step.numbersMatches = node.traits.retracts;
    if (step.numbersMatches) lookup.matchNumber = graph.addColumn({"match", {TypeKind::kBigint}});
    node.traits.keys.clear();
    ColumnSet free(lookup.columns.begin(), lookup.columns.end());
    const ColumnSet all = free;
    for (const Scalar& conjunct : std::exchange(lookup.conjuncts, {})) {
        const auto equality = keyEqualityOf(conjunct, all);
        if (equality && isColumn(equality->left) && free.erase(idOf(equality->left)) > 0) {
            step.keyColumns.push_back(idOf(equality->left));
            step.keys.push_back(equality->right);
        } else {
            lookup.conjuncts.push_back(conjunct);
        }
    }
    for (const Scalar& conjunct : lookup.conjuncts)
        FS_TRY_STATUS(addNarrowedKey(conjunct, all, free, step));
    if (!step.keys.empty()) return {};
    return refusedAt(
        node.at, "a lookup without a key",
        "compare a column of '" + step.table + "' with a value of the same type, using =");
}

}  // namespace foreshard::sql::planner
