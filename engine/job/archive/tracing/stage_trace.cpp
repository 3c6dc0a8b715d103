#include "engine/job/archive/tracing/stage_trace.h"

#include "engine/common/model/plain_text.h"
#include "engine/job/archive/row_deadlines.h"
#include "engine/job/archive/row_terms.h"
#include "engine/job/archive/tracing/star_partners.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/operators/joins/fan_out.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/stage_snapshots.h"
#include "engine/query/pipeline/star_join.h"

namespace foreshard {
namespace {

using RowNumbers = std::vector<std::uint32_t>;

constexpr std::size_t kJoinCandidatesMax = 32;  // of each input

// Each emitted row has the origin of an input row that has caused it.
bool keepsOrigins(const sql::Stage& stage)
{
    if (const auto* const join = std::get_if<sql::JoinOperator>(&stage.operation))
        return join->kind == sql::JoinKind::kInner && !join->isTemporal;
    if (sql::starJoinOf(stage) != nullptr) return true;
    if (std::holds_alternative<sql::GroupOperator>(stage.operation))
        return closingWindowOf(stage) == nullptr;
    return std::holds_alternative<sql::PassOperator>(stage.operation)
           || std::holds_alternative<sql::WatermarkOperator>(stage.operation);
}

// NULL equals NULL.
bool isSameValue(const sql::Column& one, std::size_t row, const sql::Column& other, std::size_t at)
{
    if (one.isNullAt(row) != other.isNullAt(at)) return false;
    return one.type.isText() ? one.texts[row] == other.texts[at]
                             : one.cells[row] == other.cells[at];
}

bool hasSameKey(const sql::Stage& stage, const StoredRow& one, const StoredRow& other)
{
    return std::ranges::equal(stage.inputs[one.input].key, stage.inputs[other.input].key,
                              [&](std::size_t a, std::size_t b) {
                                  return isSameValue(one.rows().columns[a], one.row,
                                                     other.rows().columns[b], other.row);
                              });
}

std::int64_t eventTimeOfRow(const sql::Stage& stage, const StoredRow& row)
{
    const std::optional<std::size_t> time = stage.inputs[row.input].timeColumn;
    return time ? std::max(kNoTime, row.rows().columns[*time].millisAt(row.row)) : 0;
}

// An aggregate emits one row for a key and a frame, with the origin of the last such input row.
StoredRow lastOfGroup(const sql::Stage& stage, const sql::GroupOperator& group, StoredRow last)
{
    sql::WindowBounds::Pane pane{kNoTime, kNeverMs};
    if (const std::int64_t ms = eventTimeOfRow(stage, last); group.window && isEventTime(ms))
        pane = sql::WindowBounds(*group.window).paneOf(ms);
    for (StoredRow next = last; next.row < next.rows().size() && next.frame() == last.frame();
         ++next.row) {
        const std::int64_t ms = eventTimeOfRow(stage, next);
        if (hasSameKey(stage, next, last) && ms >= pane.startMs && ms < pane.endMs)
            last.row = next.row;
    }
    return last;
}

// The text is the value of one of the columns, or of the first ones between commas.
RowNumbers rowsWithText(const sql::RowBatch& rows, const sql::ColumnList& columns,
                        const std::string& text)
{
    sql::ValueContext context;
    std::vector<std::pair<std::size_t, sql::Column>> values;
    for (const std::size_t i : columns)
        if (sql::Column value{rows.columns[i].type}; sql::appendParsedValue(value, text, context))
            values.emplace_back(i, std::move(value));
    const bool isList = text.find(',') != std::string::npos;
    RowNumbers found = sql::allRows(rows.size());
    std::erase_if(found, [&](std::uint32_t row) {
        if (isList && (sql::keyTextOf(rows, columns, row) + ',').starts_with(text + ','))
            return false;
        return std::ranges::none_of(values, [&](const auto& value) {
            return isSameValue(rows.columns[value.first], row, value.second, 0);
        });
    });
    return found;
}

class StageTracer {
public:
    using Select = std::function<RowNumbers(const SharedChunk&, std::uint32_t input)>;

    StageTracer(const InquiryScope& scope, std::uint32_t number)
        : scope_(scope),
          number_(number),
          stage_(scope.plan.stages[number - 1]),
          join_(std::get_if<sql::JoinOperator>(&stage_.operation)),
          stored_(scope, number, found_.notes)
    {
    }

    // Of the inquiry's row, which has passed `laterSteps` after this stage.
    Result<Findings> findCause(const std::vector<sql::Step>& laterSteps) &&
    {
        laterSteps_ = laterSteps;
        wanted_ = scope_.inquiry.values;
        const std::vector<Offset>& origins = scope_.inquiry.origins;
        const bool byOrigin = keepsOrigins(stage_) && !origins.empty();
        const auto select = [&](const SharedChunk& chunk, std::uint32_t input) {
            sql::RowBatch rows = chunk->inputs[input].rows;
            keepRowsIf(rows, [&](std::uint32_t row) {
                return byOrigin ? rows.origins[row] == origins.front() : rows.retracts[row] == 0;
            });
            return termsOf(input, {}).matching(std::move(rows), wanted_);
        };
        FS_TRY_STATUS(find(select, !byOrigin));
        if (!row_) return std::move(found_);
        if (!byOrigin && partners_.empty() && testsOf(*row_) == 0
            && !stage_.inputs[row_->input].key.empty())
            found_.notes.emplace_back(
                "the query drops the key that identifies the row, so the path may be that of "
                "another key");
        if (sql::isJoinStage(stage_)) found_.steps.front().alike = 0;
        addCause(*row_);
        return std::move(found_);
    }

    Result<Findings> follow(const Select& select) &&
    {
        const bool isFirst = scope_.inquiry.kind == InquiryKind::kKey;
        FS_TRY_STATUS(find(select, isFirst));
        if (!row_) return std::move(found_);
        if (isFirst) addCause(*row_);
        RowFate& fate = found_.steps.front().fate;
        if (fate == RowFate::kPassed && !addEffects()) fate = RowFate::kFiltered;
        return std::move(found_);
    }

private:
    RowTerms termsOf(std::size_t input, std::span<const StoredRow> partners) const
    {
        RowTerms terms(stage_, input, partners);
        terms.pass(laterSteps_);
        return terms;
    }
    std::size_t testsOf(const StoredRow& row) const
    {
        return termsOf(row.input, {}).testsFor(wanted_);
    }

    // Sets row_ and partners_, and adds the step.
    Status find(const Select& select, bool countsAll)
    {
        std::vector<StoredRow> candidates;
        constexpr std::uint64_t kCopiesMax = sql::StarJoinOperator::kBucketsMax;
        std::uint64_t alike = 0;  // times kCopiesMax, so that all copies of a row count as one
        const auto visit = [&](const SharedChunk& chunk) {
            for (std::uint32_t input = 0; input < chunk->inputs.size(); ++input) {
                const RowNumbers rows = select(chunk, input);
                alike += sql::representedRows(stage_, stage_.inputs[input],
                                              chunk->inputs[input].rows.select(rows))
                         * kCopiesMax / sql::copiesOfInput(stage_, stage_.inputs[input]);
                if (std::ranges::count(candidates, input, &StoredRow::input) > 0) continue;
                for (std::size_t i = 0; i < std::min(rows.size(), kJoinCandidatesMax); ++i)
                    candidates.push_back({chunk, input, rows[rows.size() - 1 - i]});
            }
            return countsAll || candidates.empty();
        };
        FS_TRY_STATUS(stored_.scan(visit, scope_.inquiry.batch));
        if (candidates.empty()) return {};
        std::ranges::stable_sort(candidates, std::greater<>(), [this](const StoredRow& row) {
            return std::pair(testsOf(row), row.batch());
        });
        row_ = candidates.front();
        const auto lacksPartner = [&](const SharedChunk& chunk) {
            return std::ranges::none_of(
                candidates, [&](const StoredRow& row) { return findPartner(row, chunk); });
        };
        if (join_ != nullptr && join_->kind != sql::JoinKind::kAnti)
            FS_TRY_STATUS(stored_.scan(lacksPartner));
        if (sql::starJoinOf(stage_) != nullptr) FS_TRY_STATUS(findInStar(candidates));
        addStep().alike = countsAll ? alike / kCopiesMax : 0;
        return {};
    }

    // Each candidate takes a scan for every table, so only the first ones are tried.
    Status findInStar(std::span<const StoredRow> candidates)
    {
        constexpr std::size_t kTriedMax = 4;
        const auto fitting = [this](std::uint32_t input, sql::RowBatch rows,
                                    std::span<const StoredRow> found) {
            return termsOf(input, found).matching(std::move(rows), wanted_);
        };
        lacksPartner_ = true;
        for (const StoredRow& row : candidates.first(std::min(candidates.size(), kTriedMax))) {
            FS_TRY(StarPartners partners, findStarPartners(stage_, row, stored_, fitting));
            if (!partners.isComplete) continue;
            row_ = row;
            partners_ = std::move(partners.rows);
            lacksPartner_ = false;
            break;
        }
        return {};
    }

    bool mayJoin(const StoredRow& row, const StoredRow& other) const
    {
        if (!hasSameKey(stage_, row, other) || other.rows().retracts[other.row] != 0) return false;
        const std::int64_t ms = (eventTimeOfRow(stage_, other) - eventTimeOfRow(stage_, row))
                                * (stage_.inputs[row.input].side == 0 ? 1 : -1);
        return ms >= join_->lowerMs.value_or(ms)
               && ms <= join_->upperMs.value_or(join_->isTemporal ? 0 : ms);
    }

    // The join had forgotten one of the rows when the other arrived.
    bool haveMissed(const StoredRow& row, const StoredRow& other) const
    {
        const bool isLater =
            std::pair(row.batch(), row.origin()) > std::pair(other.batch(), other.origin());
        const StoredRow& later = isLater ? row : other;
        const std::int64_t releaseMs = RowDeadlines(stage_).of(isLater ? other : row).releaseMs;
        return releaseMs != kNoTime && releaseMs <= later.rows().watermarks[later.row];
    }

    bool findPartner(const StoredRow& row, const SharedChunk& chunk)
    {
        const sql::StageInput& own = stage_.inputs[row.input];
        for (const std::size_t column : own.key)
            if (row.rows().columns[column].isNullAt(row.row)) return false;
        for (StoredRow other{chunk}; other.input < chunk->inputs.size(); ++other.input) {
            if (stage_.inputs[other.input].side == own.side) continue;
            RowNumbers rows;
            for (other.row = 0; other.row < other.rows().size(); ++other.row)
                if (mayJoin(row, other) && !haveMissed(row, other)) rows.push_back(other.row);
            rows = termsOf(other.input, {&row, 1}).matching(other.rows().select(rows), wanted_);
            if (rows.empty()) continue;
            row_ = row;
            partners_ = {{chunk, other.input, rows.back()}};
            return true;
        }
        return false;
    }

    RowFate fateOf(const RowDeadlines::Times& times) const
    {
        if (lacksPartner_) return RowFate::kNoPartner;
        if (join_ != nullptr && !partners_.empty() && !join_->isTemporal) return RowFate::kPassed;
        if (times.isLate) return RowFate::kLate;
        const bool isEmitted = scope_.inquiry.kind == InquiryKind::kCause;
        if (!isEmitted && sql::holdsRowsByTime(stage_)
            && times.firstOutputMs > stored_.watermarkMs())
            return RowFate::kWaiting;
        if (join_ == nullptr || !partners_.empty() || join_->kind == sql::JoinKind::kFull)
            return RowFate::kPassed;
        const bool isKept =
            stage_.inputs[row_->input].side == 0
                ? join_->kind == sql::JoinKind::kLeft || join_->kind == sql::JoinKind::kAnti
                : join_->kind == sql::JoinKind::kRight;
        return isKept ? RowFate::kPassed : RowFate::kNoPartner;
    }

    TraceStep& addStep()
    {
        std::vector<StoredRow> joined = {*row_};
        joined.insert(joined.end(), partners_.begin(), partners_.end());
        const StoredRow last = std::ranges::max(joined, {}, &StoredRow::batch);
        TraceStep& step = found_.steps.emplace_back(
            scope_.stepAt(last.chunk->entries[last.frame()], last.chunk->frames[last.frame()]));
        const RowDeadlines::Times times = RowDeadlines(stage_).of(*row_);
        step.stage = number_;
        step.fate = fateOf(times);
        step.dueMs = times.firstOutputMs;
        std::ranges::sort(joined, {}, &StoredRow::input);
        for (const StoredRow& row : joined)
            step.rows.push_back(row.text(stage_));
        if (stage_.output) {
            const RowTerms terms = termsOf(row_->input, partners_);
            const auto values = wanted_.empty() ? terms.valuesOf(row_->alone()) : wanted_;
            if (values)
                step.output = namedValues(scope_.plan.outputs[*stage_.output].columns, *values);
        }
        found_.rank = partners_.empty() ? testsOf(*row_) : wanted_.size() + 1;
        for (const StoredRow& partner : partners_)
            addCause(partner);
        return step;
    }

    void addCause(const StoredRow& row)
    {
        const sql::StageInput& input = stage_.inputs[row.input];
        const bool isShuffled = !input.fromSource && scope_.plan.stages[input.from].shuffle;
        found_.leads.push_back({input.fromSource ? InquiryKind::kSource : InquiryKind::kCause,
                                {},
                                number_,
                                row.input,
                                row.values(stage_),
                                {row.origin()},
                                0,
                                isShuffled ? kNoPartition : scope_.inquiry.partition});
    }

    // False: a condition drops the row before it reaches an output or another stage.
    bool addEffects()
    {
        const auto* const group = std::get_if<sql::GroupOperator>(&stage_.operation);
        const bool byOrigin = keepsOrigins(stage_);
        const StoredRow row =
            group != nullptr && byOrigin ? lastOfGroup(stage_, *group, *row_) : *row_;
        const RowTerms emitted = termsOf(row.input, partners_);
        if (stage_.output) return emitted.valuesOf(row.alone()).has_value();
        Inquiry lead{.kind = InquiryKind::kEffect,
                     .partition = stage_.shuffle ? kNoPartition : scope_.inquiry.partition};
        if (byOrigin) lead.origins = {row.origin()};
        for (std::size_t i = 0; byOrigin && i < partners_.size(); ++i)
            lead.origins.push_back(partners_[i].origin());
        const std::size_t before = found_.leads.size();
        for (const sql::Stage& reader : scope_.plan.stages) {
            ++lead.stage;
            for (lead.input = 0; lead.input < reader.inputs.size(); ++lead.input) {
                const sql::StageInput& input = reader.inputs[lead.input];
                if (input.fromSource || input.from + 1 != number_) continue;
                RowTerms terms = emitted;
                terms.pass(input.steps);
                if (auto values = terms.valuesOf(row.alone()))
                    found_.leads.emplace_back(lead).values = std::move(*values);
            }
        }
        return found_.leads.size() > before;
    }

    const InquiryScope& scope_;
    std::uint32_t number_;
    const sql::Stage& stage_;
    const sql::JoinOperator* join_;
    Findings found_;
    StoredRows stored_;
    // The values that the row must yield after these steps.
    std::vector<sql::Step> laterSteps_;
    std::vector<std::string> wanted_;
    std::optional<StoredRow> row_;
    std::vector<StoredRow> partners_;
    bool lacksPartner_ = false;  // in a star join
};

sql::ColumnList searchedColumns(const sql::Stage& stage, const sql::StageInput& input, bool ofKey)
{
    if (!ofKey) return sql::allColumns(input.fromSource ? input.columns.size() : 0);
    const sql::ChangeTable* const table = sql::changeTableOf(stage);
    return table != nullptr ? table->key : input.key;
}

}  // namespace

Result<Findings> traceKey(const InquiryScope& scope)
{
    Findings none;
    for (const bool ofKey : {true, false}) {
        for (auto number = static_cast<std::uint32_t>(scope.plan.stages.size()); number > 0;
             --number) {
            const sql::Stage& stage = scope.plan.stages[number - 1];
            const auto isEmpty = [&](const sql::StageInput& input) {
                return searchedColumns(stage, input, ofKey).empty();
            };
            if (std::ranges::all_of(stage.inputs, isEmpty)) continue;
            const auto select = [&](const SharedChunk& chunk, std::uint32_t input) {
                return rowsWithText(chunk->inputs[input].rows,
                                    searchedColumns(stage, stage.inputs[input], ofKey),
                                    scope.inquiry.text);
            };
            FS_TRY(Findings found, StageTracer(scope, number).follow(select));
            found.rank = ofKey ? found.rank + std::uint64_t{2} * number : 0;
            if (!found.steps.empty()) return found;
            if (!found.notes.empty()) none.notes = found.notes;
        }
    }
    return none;
}

Result<Findings> traceResult(const InquiryScope& scope)
{
    for (std::uint32_t number = 1; number <= scope.plan.stages.size(); ++number) {
        const std::optional<std::size_t> output = scope.plan.stages[number - 1].output;
        if (output && scope.plan.outputs[*output].name == scope.inquiry.text)
            return StageTracer(scope, number).findCause({});
    }
    return Error{Errc::kNotFound, "the job has no view " + printable(scope.inquiry.text)
                                      + ": its query has changed: refresh the results"};
}

Result<Findings> traceCause(const InquiryScope& scope)
{
    const sql::StageInput& input =
        scope.plan.stages[scope.inquiry.stage - 1].inputs[scope.inquiry.input];
    return StageTracer(scope, static_cast<std::uint32_t>(input.from + 1)).findCause(input.steps);
}

Result<Findings> traceEffect(const InquiryScope& scope)
{
    const Inquiry& asked = scope.inquiry;
    const sql::Stage& stage = scope.plan.stages[asked.stage - 1];
    const auto fits = [&](const StoredRow& row) {
        if (!asked.origins.empty() && std::ranges::count(asked.origins, row.origin()) == 0)
            return false;
        const std::vector<std::string> own = row.values(stage);
        for (std::size_t i = 0; i < std::min(own.size(), asked.values.size()); ++i)
            if (!own[i].empty() && !asked.values[i].empty() && own[i] != asked.values[i])
                return false;
        return true;
    };
    return StageTracer(scope, asked.stage)
        .follow([&](const SharedChunk& chunk, std::uint32_t input) {
            RowNumbers found;
            for (StoredRow row{chunk, input}; input == asked.input && row.row < row.rows().size();
                 ++row.row)
                if (fits(row)) found.push_back(row.row);
            return found;
        });
}

}  // namespace foreshard
