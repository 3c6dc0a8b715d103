#include "engine/dataflow/shuffle/partition_plan.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr const char* kShuffleScheme = "shuffle";
constexpr const char* kSlotScheme = "slot";
constexpr std::string_view kThen = ", then ";

// A row's partition is a function, the scheme, of some values. Each part lists the columns that
// hold one of these values. Without parts, all rows are in one partition.
struct Distribution {
    std::string scheme = {};  // empty: unknown
    std::vector<ColumnList> parts = {};

    static Distribution by(std::string scheme, const ColumnList& columns)
    {
        Distribution made{std::move(scheme)};
        for (const std::size_t column : columns)
            made.parts.push_back({column});
        return made;
    }

    bool isKnown() const { return !scheme.empty() && std::ranges::count(parts, ColumnList{}) == 0; }

    // One column for each part, if this is known and has that scheme.
    std::optional<ColumnList> columnsBy(const std::string& wanted) const
    {
        if (!isKnown() || scheme != wanted) return std::nullopt;
        ColumnList columns;
        for (const ColumnList& part : parts)
            columns.push_back(part.front());
        return columns;
    }

    // Of rows that consist of these columns.
    Distribution select(const ColumnList& columns) const
    {
        Distribution made{scheme, std::vector<ColumnList>(parts.size())};
        for (std::size_t part = 0; part < parts.size(); ++part)
            for (std::size_t i = 0; i < columns.size(); ++i)
                if (std::ranges::count(parts[part], columns[i]) > 0) made.parts[part].push_back(i);
        return made;
    }

    // Of the rows of both.
    Distribution unite(Distribution other) const
    {
        if (scheme != other.scheme || parts.size() != other.parts.size()) return {};
        for (std::size_t part = 0; part < parts.size(); ++part)
            std::erase_if(other.parts[part], [&](std::size_t column) {
                return std::ranges::count(parts[part], column) == 0;
            });
        return other;
    }

    // Only a projection moves columns; the other steps append theirs.
    Distribution after(const std::vector<Step>& steps) const
    {
        Distribution made = *this;
        for (const Step& step : steps) {
            const auto* const project = std::get_if<ProjectStep>(&step);
            if (project == nullptr) continue;
            ColumnList copied;
            for (const Scalar& value : project->columns)
                copied.push_back(value.kind == Scalar::Kind::kColumn
                                     ? static_cast<std::size_t>(value.cell)
                                     : SIZE_MAX);
            made = made.select(copied);
        }
        return made;
    }
};

// The inputs of one side of a stage.
using Side = std::vector<StageInput>;

std::string shuffleSummary(const Stage& sender, const ColumnList& key)
{
    std::string text = key.empty() ? "shuffle to partition 0" : "shuffle";
    for (const std::size_t& column : key)
        text += (&column == key.data() ? " by " : ", ") + sender.columns[column].name;
    return text;
}

std::string senderSuffix(const Stage& receiver, std::size_t side)
{
    if (starJoinOf(receiver) != nullptr) return "-table" + std::to_string(side);
    return !isJoinStage(receiver) ? "-send" : side == 0 ? "-left" : "-right";
}

class PlanPartitioner {
public:
    PlanPartitioner(const Plan& plan, std::span<const TablePartitioning> tables)
        : plan_(plan), tables_(tables)
    {
    }

    std::vector<Stage> stages() &&
    {
        for (const Stage& stage : plan_.stages)
            add(stage);
        return std::move(stages_);
    }

    std::vector<StagePlacement> placements() &&
    {
        std::vector<StagePlacement> all;
        for (const Stage& stage : plan_.stages) {
            const Distribution keys = add(stage);
            all.push_back({places_.back(), keys.columnsBy(kShuffleScheme),
                           distributions_.back().columnsBy(kShuffleScheme),
                           slotsOf(stage).after(stage.steps).columnsBy(kSlotScheme)});
        }
        return all;
    }

private:
    // The emitted columns that select the slot; see routeInput().
    static Distribution slotsOf(const Stage& stage)
    {
        if (starJoinOf(stage) != nullptr) return {};
        std::vector<Distribution> sides(2);
        for (const StageInput& input : stage.inputs)
            sides[input.side] = Distribution::by(kSlotScheme, input.key);
        const StageInput& first = stage.inputs.front();
        if (std::holds_alternative<GroupOperator>(stage.operation))
            return Distribution::by(kSlotScheme, allColumns(first.key.size()));
        if (std::holds_alternative<PassOperator>(stage.operation) && first.key.empty())
            return Distribution::by(kSlotScheme, allColumns(first.columns.size()));
        return joined(stage, sides.front(), sides.back());
    }

    Distribution distributionOf(const StageInput& input) const
    {
        if (!input.fromSource) return distributions_[input.from].after(input.steps);
        if (input.from >= tables_.size() || tables_[input.from].columns.empty()) return {};
        const TablePartitioning& table = tables_[input.from];
        return Distribution::by("table " + table.scheme, table.columns).after(input.steps);
    }

    Distribution distributionOf(const Side& side) const
    {
        FS_CHECK(!side.empty());
        Distribution all = distributionOf(side.front());
        for (const StageInput& input : side)
            all = all.unite(distributionOf(input));
        return all;
    }

    // In positions within the key. Known if the rows of each key are in one partition.
    Distribution byKey(const Side& side) const
    {
        return distributionOf(side).select(side.front().key);
    }

    bool needsWholeKeys(const Stage& stage) const
    {
        if (!std::holds_alternative<PassOperator>(stage.operation)
            && !std::holds_alternative<ClockOperator>(stage.operation)
            && !std::holds_alternative<WatermarkOperator>(stage.operation)
            && !std::holds_alternative<RecallOperator>(stage.operation))
            return true;
        if (stage.output && !plan_.outputs[*stage.output].primaryKey.empty()) return true;
        // A stage retracts a row in the partition that has inserted it. A source may not.
        return std::ranges::any_of(stage.inputs,
                                   [](const auto& one) { return one.fromSource && one.retracts; });
    }

    // Returns the distribution of the stage's keys.
    Distribution add(Stage stage)
    {
        const bool isStar = starJoinOf(stage) != nullptr;
        const bool keyed = !isStar && needsWholeKeys(stage);
        std::vector<Side> sides;
        for (StageInput& input : std::exchange(stage.inputs, {})) {
            if (!input.fromSource) input.from = places_[input.from];
            sides.resize(std::max<std::size_t>(sides.size(), input.side + 1U));
            sides[input.side].push_back(std::move(input));
        }
        if (stage.output && plan_.outputs[*stage.output].isGathered)
            gather(stage, std::span(sides).first(isStar ? 1 : sides.size()));
        else if (keyed && !byKey(sides.front()).unite(byKey(sides.back())).isKnown())
            shuffleSides(stage, sides);
        for (std::size_t table = 1; isStar && table < sides.size(); ++table)
            broadcast(stage, sides[table]);
        for (const Side& side : sides)
            stage.inputs.insert(stage.inputs.end(), side.begin(), side.end());
        distributions_.push_back(emittedBy(stage, sides).after(stage.steps));
        places_.push_back(stages_.size());
        stages_.push_back(std::move(stage));
        return byKey(sides.front()).unite(byKey(sides.back()));
    }

    // If an earlier shuffle has placed one side of a join, only the other side moves.
    void shuffleSides(Stage& stage, std::vector<Side>& sides)
    {
        for (std::size_t i = 0; sides.size() == 2 && i < 2; ++i) {
            const Distribution placed = byKey(sides[i]);
            if (!placed.isKnown() || placed.scheme != kShuffleScheme) continue;
            if (placed.parts.empty() && !sides[i].front().key.empty()) continue;
            ColumnList key;
            for (const ColumnList& part : placed.parts)
                key.push_back(sides[1 - i].front().key[part.front()]);
            return shuffle(stage, sides[1 - i], key);
        }
        for (Side& side : sides)
            shuffle(stage, side, side.front().key);
    }

    void gather(Stage& stage, std::span<Side> sides)
    {
        for (Side& side : sides)
            if (distributionOf(side).columnsBy(kShuffleScheme) != ColumnList{})
                shuffle(stage, side, {});
    }

    // The upstream stage sends its own rows if nothing else reads or changes them.
    bool sendsItself(const Side& side) const
    {
        const StageInput& input = side.front();
        if (side.size() > 1 || input.fromSource || !input.steps.empty()
            || input.clock != Clock::kEvent)
            return false;
        const auto from =
            static_cast<std::size_t>(std::ranges::find(places_, input.from) - places_.begin());
        std::size_t readers = 0;
        for (const Stage& stage : plan_.stages)
            for (const StageInput& one : stage.inputs)
                readers += !one.fromSource && one.from == from ? 1 : 0;
        return readers == 1;
    }

    void shuffle(Stage& stage, Side& side, ColumnList key)
    {
        auto* const group = std::get_if<GroupOperator>(&stage.operation);
        const bool splits = group != nullptr && canPreaggregate(*group, side);
        if (splits || !sendsItself(side)) addSender(stage, side);
        StageInput& input = side.front();
        Stage& sender = stages_[input.from];
        if (splits) {
            splitAggregate(sender, input, *group);
            sender.summary = "pre-aggregate";
            if (!key.empty()) key = input.key;
        }
        sender.summary.append(sender.summary.empty() ? "" : kThen) += shuffleSummary(sender, key);
        distributions_[input.from] = Distribution::by(kShuffleScheme, key);
        sender.shuffle = std::move(key);
    }

    void broadcast(const Stage& stage, Side& side)
    {
        if (!sendsItself(side)) addSender(stage, side);
        Stage& sender = stages_[side.front().from];
        sender.summary.append(sender.summary.empty() ? "" : kThen) += "send to all partitions";
        distributions_[side.front().from] = {};
        sender.shuffle.emplace();
        sender.broadcasts = true;
    }

    // The sender keeps the key, so that the rows of a key pass one shard and stay in order.
    void addSender(const Stage& stage, Side& side)
    {
        Stage& sender = stages_.emplace_back();
        distributions_.emplace_back();
        const StageInput& first = side.front();
        sender.name = stage.name + senderSuffix(stage, first.side);
        sender.emitted = sender.columns = first.columns;
        sender.retracts = std::ranges::any_of(side, &StageInput::retracts);
        const StageInput received{.from = stages_.size() - 1,
                                  .columns = first.columns,
                                  .key = first.key,
                                  .timeColumn = first.timeColumn,
                                  .retracts = sender.retracts,
                                  .side = first.side};
        sender.inputs = std::exchange(side, {received});
        for (StageInput& input : sender.inputs)
            input.side = 0;
    }

    Distribution emittedBy(const Stage& stage, const std::vector<Side>& sides) const
    {
        if (std::holds_alternative<GroupOperator>(stage.operation)) return byKey(sides.front());
        return joined(stage, distributionOf(sides.front()), distributionOf(sides.back()));
    }

    // `all` is that of the left or only side.
    static Distribution joined(const Stage& stage, Distribution all, const Distribution& right)
    {
        const auto* const join = std::get_if<JoinOperator>(&stage.operation);
        if (join == nullptr) return all;
        // The columns of a side that may be padded with NULL do not tell the partition.
        FS_CHECK(right.parts.size() == all.parts.size());
        const JoinKind kind = join->kind;
        for (std::size_t part = 0; part < all.parts.size(); ++part) {
            if (kind == JoinKind::kRight || kind == JoinKind::kFull) all.parts[part].clear();
            if (kind != JoinKind::kInner && kind != JoinKind::kRight) continue;
            for (const std::size_t column : right.parts[part])
                all.parts[part].push_back(stage.inputs.front().columns.size() + column);
        }
        return all;
    }

    const Plan& plan_;
    std::span<const TablePartitioning> tables_;
    std::vector<Stage> stages_;
    std::vector<Distribution> distributions_;  // of the rows that leave each of stages_
    std::vector<std::size_t> places_;          // of the plan's stages in stages_
};

// Whether addSender() has made the stage.
bool onlySends(const Stage& stage)
{
    const auto* const group = std::get_if<GroupOperator>(&stage.operation);
    return stage.shuffle && stage.steps.empty()
           && (std::holds_alternative<PassOperator>(stage.operation)
               || (group != nullptr && group->partial));
}

}  // namespace

Result<Plan> partitionPlan(Plan plan, std::span<const TablePartitioning> tables)
{
    if (hasShuffle(plan)) return plan;
    plan.stages = PlanPartitioner(plan, tables).stages();
    if (plan.stages.size() <= Plan::kStagesMax) return plan;
    return Error{Errc::kUnsupported,
                 "the job cannot run in partitions: with its shuffles it has "
                     + std::to_string(plan.stages.size()) + " stages, and the limit is "
                     + std::to_string(Plan::kStagesMax)
                     + ": declare partitioned-by for its tables, or divide the job"};
}

Plan withoutShuffles(Plan plan)
{
    pinSlots(plan, {});
    const std::vector<Stage> partitioned = std::exchange(plan.stages, {});
    std::vector<std::size_t> places;  // of those in the result
    for (Stage stage : partitioned) {
        places.push_back(plan.stages.size());
        if (onlySends(stage)) continue;
        for (const StageInput& input : std::exchange(stage.inputs, {})) {
            const bool isSent = !input.fromSource && onlySends(partitioned[input.from]);
            for (StageInput original :
                 isSent ? partitioned[input.from].inputs : std::vector{input}) {
                original.side = input.side;
                if (!original.fromSource) original.from = places[original.from];
                stage.inputs.push_back(std::move(original));
            }
        }
        if (auto* const group = std::get_if<GroupOperator>(&stage.operation)) group->merges.reset();
        stage.broadcasts = false;
        if (std::exchange(stage.shuffle, std::nullopt))
            stage.summary = stage.summary.substr(0, stage.summary.rfind(kThen));
        plan.stages.push_back(std::move(stage));
    }
    return plan;
}

Result<std::string> withoutShuffles(const std::string& encoded)
{
    if (encoded.empty()) return encoded;
    FS_TRY(Plan plan, decodePlan(encoded));
    return encodePlan(withoutShuffles(std::move(plan)));
}

std::vector<StagePlacement> placementsOf(const Plan& plan)
{
    return PlanPartitioner(plan, {}).placements();
}

bool hasShuffle(const Plan& plan)
{
    return std::ranges::any_of(plan.stages,
                               [](const Stage& one) { return one.shuffle.has_value(); });
}

std::uint64_t hashOfPlan(Plan plan, std::uint32_t partitions)
{
    plan.text = std::to_string(partitions);
    for (Options* options : tableOptionsOf(plan))
        options->clear();
    for (Stage& stage : plan.stages)
        stage.name = stage.summary = "";
    return textHash(encodePlan(plan)) | 1U;
}

}  // namespace foreshard::sql
