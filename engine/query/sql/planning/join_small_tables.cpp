#include "engine/query/sql/planning/join_small_tables.h"

#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/step_growth.h"
#include "engine/query/sql/explain.h"
#include "engine/query/sql/planning/branch.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

namespace foreshard::sql::planner {
namespace {

// Every partition gets all tables, and every bucket the copied ones. These limits keep the copies
// much smaller than the facts.
constexpr std::uint64_t kFactBytesMin = 1U << 20U;
constexpr std::uint64_t kTableBytesMax = 64U << 20U;
constexpr std::uint64_t kFactsPerTable = 16;
constexpr std::uint64_t kFactsPerCopiedTable = 64;
constexpr std::uint64_t kFactsPerCopy = 128;
constexpr std::uint64_t kBucketsMin = 4;

constexpr std::string_view kReason = "small tables are joined in one stage";

bool keepsEachRowOnce(const Step& step)
{
    if (const auto* const filter = std::get_if<FilterStep>(&step))
        return !callsLua(filter->condition);
    const auto* const project = std::get_if<ProjectStep>(&step);
    return project != nullptr && std::ranges::none_of(project->columns, callsLua);
}

// The positions that these columns have before the steps. Nothing: a step computes one of them.
std::optional<ColumnList> positionsBefore(ColumnList columns, const std::vector<Step>& steps)
{
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
        const auto* const project = std::get_if<ProjectStep>(&*step);
        for (std::size_t i = 0; project != nullptr && i < columns.size(); ++i) {
            if (!isColumn(project->columns[columns[i]])) return std::nullopt;
            columns[i] = idOf(project->columns[columns[i]]);
        }
    }
    return columns;
}

Scalars columnsAt(std::size_t first, const Fields& fields)
{
    Scalars columns;
    for (const Field& field : fields)
        columns.push_back(Scalar::column(first + columns.size(), field.type));
    return columns;
}

// Each projection also passes on the `added` columns, which follow the row's own.
void carryAlong(std::vector<Step>& steps, std::size_t width, const Fields& added)
{
    for (Step& step : steps) {
        auto* const project = std::get_if<ProjectStep>(&step);
        if (project == nullptr) continue;
        const Scalars carried = columnsAt(std::exchange(width, project->columns.size()), added);
        project->columns.insert(project->columns.end(), carried.begin(), carried.end());
    }
}

bool onlyMovesColumns(const Step& step)
{
    const auto* const project = std::get_if<ProjectStep>(&step);
    return project != nullptr && std::ranges::all_of(project->columns, isColumn);
}

// Merges each projection that computes nothing into a projection after it.
void appendStep(std::vector<Step>& steps, Step step)
{
    auto* const project = std::get_if<ProjectStep>(&step);
    if (project != nullptr && !steps.empty() && onlyMovesColumns(steps.back())) {
        Definitions moved;
        for (const Scalar& column : std::get<ProjectStep>(steps.back()).columns)
            moved.emplace(moved.size(), column);
        for (Scalar& value : project->columns)
            value = substituted(std::move(value), moved);
        steps.pop_back();
    }
    steps.push_back(std::move(step));
}

std::string sizeText(std::uint64_t bytes)
{
    constexpr std::uint64_t kMega = 1'000'000;
    return bytes < 10 * kMega ? std::to_string((bytes + 999) / 1000) + " kB"
                              : std::to_string(bytes / kMega) + " MB";
}

// Leaves out repetitions, and the estimated rows of a single join.
std::string withEarlierReasons(std::string_view earlier, const std::string& reason)
{
    constexpr std::string_view kSeparator = "; ";
    std::string added;
    while (!earlier.empty()) {
        const std::string_view part = earlier.substr(0, earlier.find(kSeparator));
        earlier.remove_prefix(std::min(earlier.size(), part.size() + kSeparator.size()));
        if (!part.starts_with("estimated") && reason.find(part) == std::string::npos)
            added.append(part).append(kSeparator);
    }
    return added + reason;
}

class StarPlanner {
public:
    explicit StarPlanner(Plan& plan) : plan_(plan), isMerged_(plan.stages.size()) {}

    void run()
    {
        for (std::size_t index = 0; index < plan_.stages.size(); ++index) {
            bytes_.push_back(bytesFrom(plan_.stages[index]));
            if (!isPlainJoin(index)) continue;
            for (const std::uint8_t facts : {std::uint8_t{0}, std::uint8_t{1}})
                if (extendStar(index, facts) || beginStar(index, facts)) break;
        }
        std::vector<std::size_t> places;
        for (Stage& stage : std::exchange(plan_.stages, {})) {
            places.push_back(plan_.stages.size());
            if (isMerged_[places.size() - 1]) continue;
            for (StageInput& input : stage.inputs)
                if (!input.fromSource) input.from = places[input.from];
            plan_.stages.push_back(std::move(stage));
        }
    }

private:
    // Sizes are upper estimates, and 0 if they are unknown.
    std::uint64_t bytesOfSide(const Stage& stage, std::size_t side) const
    {
        std::uint64_t total = 0;
        for (const StageInput& input : stage.inputs) {
            if (input.side != side || input.isSeed) continue;
            const std::uint64_t bytes =
                input.fromSource ? plan_.sources[input.from].bytes : bytes_[input.from];
            if (bytes == 0 || std::ranges::any_of(input.steps, multipliesRows)) return 0;
            total += bytes;
        }
        return total;
    }

    std::uint64_t bytesFrom(const Stage& stage) const
    {
        const auto* const join = std::get_if<JoinOperator>(&stage.operation);
        const std::uint64_t left = bytesOfSide(stage, 0);
        if (std::ranges::any_of(stage.steps, multipliesRows)) return 0;
        if (join == nullptr || left == 0) return left;
        const std::uint64_t right = bytesOfSide(stage, 1);
        return right == 0 ? 0 : std::max(left, right);
    }

    std::vector<const Stage*> readersOf(std::size_t index) const
    {
        std::vector<const Stage*> readers;
        for (std::size_t i = index + 1; i < plan_.stages.size(); ++i)
            for (const StageInput& input : plan_.stages[i].inputs)
                if (!input.fromSource && input.from == index && !isMerged_[i])
                    readers.push_back(&plan_.stages[i]);
        return readers;
    }

    // The rows of a star join are in no particular partition. A reader that keeps state without a
    // shuffle, or an output with a key, relies on the shuffle of an ordinary join.
    bool needsRowsByKey(std::size_t index) const
    {
        const Stage& stage = plan_.stages[index];
        if (stage.output) return !plan_.outputs[*stage.output].primaryKey.empty();
        return std::ranges::any_of(readersOf(index), [](const Stage* reader) {
            return (std::holds_alternative<PassOperator>(reader->operation) && reader->retracts)
                   || std::holds_alternative<ClockOperator>(reader->operation)
                   || std::holds_alternative<RecallOperator>(reader->operation);
        });
    }

    bool isPlainJoin(std::size_t index) const
    {
        const Stage& stage = plan_.stages[index];
        const auto* const join = std::get_if<JoinOperator>(&stage.operation);
        if (join == nullptr || join->kind > JoinKind::kRight || join->isTemporal || join->lowerMs
            || join->upperMs || join->ttlMs != 0 || stage.ttlMs != 0
            || (join->condition && (join->kind != JoinKind::kInner || callsLua(*join->condition))))
            return false;
        const auto isUntimed = [](const StageInput& input) {
            return !input.key.empty() && !input.timeColumn && !input.isSeed;
        };
        return std::ranges::all_of(stage.inputs, isUntimed)
               && std::ranges::all_of(stage.steps, keepsEachRowOnce) && !needsRowsByKey(index);
    }

    // A table that is joined on its own primary key is not the stream, however large it is now.
    bool mayBeFacts(const StageInput& input) const
    {
        if (input.retracts) return false;
        if (!input.fromSource || !std::ranges::all_of(input.steps, keepsEachRowOnce)) return true;
        const ColumnList& primary = plan_.sources[input.from].primaryKey;
        const ColumnList key = positionsBefore(input.key, input.steps).value_or(ColumnList{});
        return primary.empty() || !std::ranges::all_of(primary, [&key](std::size_t column) {
                   return std::ranges::count(key, column) > 0;
               });
    }

    bool beginStar(std::size_t index, std::uint8_t facts)
    {
        const Stage& join = plan_.stages[index];
        Stage star{{}, {}, {}, StarJoinOperator{}, inputOfSide(join, facts).columns, {}, {}};
        for (const StageInput& input : join.inputs) {
            if (input.side != facts) continue;
            if (!mayBeFacts(input)) return false;
            star.inputs.emplace_back(input).side = 0;
        }
        return addTable(std::move(star), index, facts);
    }

    bool extendStar(std::size_t index, std::uint8_t facts)
    {
        const Stage& join = plan_.stages[index];
        const StageInput& input = inputOfSide(join, facts);
        if (input.fromSource || std::ranges::count(join.inputs, facts, &StageInput::side) > 1
            || !std::ranges::all_of(input.steps, keepsEachRowOnce))
            return false;
        const std::size_t from = input.from;
        if (starJoinOf(plan_.stages[from]) == nullptr || readersOf(from).size() > 1) return false;
        Stage star = plan_.stages[from];
        for (const Step& step : input.steps)
            appendStep(star.steps, step);
        return isMerged_[from] = addTable(std::move(star), index, facts);
    }

    // The steps of `star` yield the join's side `facts`. Replaces the join if that is worthwhile.
    bool addTable(Stage star, std::size_t index, std::uint8_t facts)
    {
        const Stage& join = plan_.stages[index];
        const JoinOperator& written = std::get<JoinOperator>(join.operation);
        const bool isOuter = written.kind != JoinKind::kInner;
        auto& operation = std::get<StarJoinOperator>(star.operation);
        const StageInput& large = inputOfSide(join, facts);
        const StageInput& small = inputOfSide(join, 1U - facts);
        const std::optional<ColumnList> key = positionsBefore(large.key, star.steps);
        if ((isOuter && (written.kind == JoinKind::kRight) != (facts == 1)) || !key
            || std::ranges::max(*key) >= inputOfSide(star, 0).columns.size()
            || operation.tables.size() == StarJoinOperator::kTablesMax)
            return false;
        operation.tables.push_back({*key, isOuter});
        for (const StageInput& input : join.inputs)
            if (input.side != facts)
                star.inputs.emplace_back(input).side =
                    static_cast<std::uint8_t>(operation.tables.size());
        if (!chooseBuckets(star)) return false;
        carryAlong(star.steps, star.emitted.size(), small.columns);
        star.emitted.insert(star.emitted.end(), small.columns.begin(), small.columns.end());
        if (facts == 1) {
            Scalars swapped = columnsAt(large.columns.size(), small.columns);
            std::ranges::copy(columnsAt(0, large.columns), std::back_inserter(swapped));
            appendStep(star.steps, ProjectStep{std::move(swapped)});
        }
        if (written.condition) star.steps.emplace_back(FilterStep{*written.condition});
        for (const Step& step : join.steps)
            appendStep(star.steps, step);
        star.columns = join.columns;
        star.retracts = join.retracts;
        star.output = join.output;
        star.isRevised = true;
        star.reason = withEarlierReasons(join.reason, star.reason);
        plan_.stages[index] = std::move(star);
        return true;
    }

    // Divides the largest table. False: the tables are too large for these facts.
    bool chooseBuckets(Stage& star) const
    {
        auto& operation = std::get<StarJoinOperator>(star.operation);
        std::vector<std::uint64_t> sizes;
        for (std::size_t side = 1; side <= operation.tables.size(); ++side)
            sizes.push_back(bytesOfSide(star, side));
        const auto largest = std::ranges::max_element(sizes);
        const std::uint64_t all = std::reduce(sizes.begin(), sizes.end());
        const std::uint64_t copied = all - *largest;
        const std::uint64_t facts = bytesOfSide(star, 0);
        if (sizes.back() == 0 || facts < kFactBytesMin || all > kTableBytesMax
            || facts < kFactsPerTable * *largest || facts < kFactsPerCopiedTable * copied)
            return false;
        operation.divided = static_cast<std::size_t>(largest - sizes.begin());
        operation.buckets = static_cast<std::uint32_t>(std::bit_floor(std::clamp<std::uint64_t>(
            facts / (kFactsPerCopy * copied + 1), kBucketsMin, StarJoinOperator::kBucketsMax)));
        for (StageInput& input : star.inputs)
            if (input.side == 0) input.key = operation.tables[operation.divided].factKey;
        star.reason.erase(std::min(star.reason.find(kReason), star.reason.size()));
        star.reason.append(kReason) +=
            ": at most " + sizeText(all) + " against " + sizeText(facts) + " of facts";
        return true;
    }

    Plan& plan_;
    std::vector<std::uint64_t> bytes_;  // by stage
    std::vector<bool> isMerged_;        // into a later stage
};

}  // namespace

void joinSmallTables(Plan& plan)
{
    StarPlanner(plan).run();
    nameStages(plan);
}

}  // namespace foreshard::sql::planner
