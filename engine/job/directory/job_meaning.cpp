#include "engine/job/directory/job_meaning.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/connectors/expression/statement.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <algorithm>
#include <iterator>
#include <tuple>

namespace foreshard {
namespace {

using DialectWords = std::vector<std::string>;

bool mayChangeBetweenRuns(const std::string& word)
{
    return word.starts_with("time-year=") || word.starts_with("union-by-name=")
           || word.starts_with("max-future=") || word.starts_with("allow-copies=");
}

void inheritDetected(DialectWords& wanted, const DialectWords& stored)
{
    if (std::ranges::any_of(wanted, isDetectedWord)) return;
    std::ranges::copy_if(stored, std::inserter(wanted, wanted.begin()), isDetectedWord);
}

auto meaningOfCall(const AggregateCall& call, const OperatorPlan& plan)
{
    const AggregateList& list = plan.aggregates;
    std::string field = call.usesText()                              ? list.texts[call.field]
                        : call.usesNumber() && !list.numbers.empty() ? list.numbers[call.field]
                                                                     : "";
    if (call.filtered) field = normalFormOf(field);
    return std::tuple(call.function, field, call.quantile, call.ofTime, call.name == plan.by,
                      call.aliased ? call.name : "");
}

auto meaningOfOperator(const OperatorPlan& plan)
{
    std::vector<decltype(meaningOfCall({}, plan))> calls;
    calls.reserve(plan.aggregates.calls.size());
    for (const AggregateCall& call : plan.aggregates.calls)
        calls.push_back(meaningOfCall(call, plan));
    std::vector<std::string> selected(plan.selected.size());
    std::ranges::transform(plan.selected, selected.begin(), &SelectedField::column);
    return std::tuple(plan.name, plan.kind, calls, plan.spanMs, plan.everyMs, plan.alignment,
                      plan.latenessMs, plan.earlyMs, plan.keepMs, plan.top,
                      calls.empty() ? plan.by : "", plan.join, selected, plan.file, plan.config,
                      plan.code);
}

auto meaningOfSource(const StreamSchema& own, Dialect dialect)
{
    dialect.timeYear.clear();
    dialect.futureMaxMs.reset();
    dialect.unionByName = dialect.delimiterGiven = false;
    std::ranges::sort(dialect.nulls);
    std::vector<std::pair<std::string, std::string>> lets;
    lets.reserve(own.lets.size());
    for (const BytesView let : own.lets) {
        const std::size_t equals = let.find('=');
        lets.emplace_back(trimmed(let.substr(0, equals)), normalFormOf(let.substr(equals + 1)));
    }
    return std::tuple(own.source, own.pattern, keyFieldsOf(own), own.timeField, own.typeField,
                      own.valueField, own.recordBytesMax, normalFormOf(own.where), lets, dialect);
}

Result<Job> currentJobOf(StreamSchema schema)
{
    std::erase_if(schema.dialect,
                  [](auto& word) { return word.starts_with(kEarlierLimitsPrefix); });
    return jobOf(schema);
}

Result<bool> compareMeanings(const StreamSchema& one, const StreamSchema& other)
{
    FS_TRY(const Job first, currentJobOf(one));
    FS_TRY(const Job second, currentJobOf(other));
    FS_TRY(const auto firstPlan, sql::planOf(one));
    FS_TRY(const auto secondPlan, sql::planOf(other));
    const bool sameOperators = firstPlan && secondPlan
                                   ? sql::isSameQuery(*firstPlan, *secondPlan)
                                   : std::ranges::equal(first.operators, second.operators, {},
                                                        meaningOfOperator, meaningOfOperator);
    if (first.sources != second.sources || !sameOperators) return false;
    for (std::size_t i = 0; i < std::max<std::size_t>(1, first.sources.size()); ++i) {
        FS_TRY(const StreamSchema ownFirst, schemaOfSource(one, i));
        FS_TRY(const StreamSchema ownSecond, schemaOfSource(other, i));
        FS_TRY(const Dialect firstDialect, dialectOf(one, i));
        FS_TRY(const Dialect secondDialect, dialectOf(other, i));
        if (meaningOfSource(ownFirst, firstDialect) != meaningOfSource(ownSecond, secondDialect))
            return false;
    }
    return true;
}

}  // namespace

StreamSchema underStoredRules(StreamSchema wanted, const StreamSchema& stored)
{
    std::erase(wanted.dialect, kCurrentRulesWord);
    if (hasCurrentRules(stored)) wanted.dialect.emplace_back(kCurrentRulesWord);
    // Every compilation detects the format of a table again, from files that may have grown.
    if (stageCountOf(wanted) > 0) {
        std::erase_if(wanted.dialect, isDetectedWord);
        for (NamedSource& source : wanted.sources)
            std::erase_if(source.options, isDetectedWord);
    }
    inheritDetected(wanted.dialect, stored.dialect);
    for (std::size_t i = 0; i < std::min(wanted.sources.size(), stored.sources.size()); ++i)
        inheritDetected(wanted.sources[i].options, stored.sources[i].options);
    return wanted;
}

bool hasSameMeaning(const StreamSchema& one, const StreamSchema& other)
{
    if (one == other) return true;
    const Result<bool> same = compareMeanings(one, other);
    return same.ok() && *same;
}

bool differsInLimitsOnly(const StreamSchema& stored, const StreamSchema& wanted)
{
    return jobOf(stored).ok() && !hasSameMeaning(stored, wanted)
           && hasSameMeaning(withLimitsOf(stored, wanted, kNoTime), wanted);
}

StreamSchema resumedJob(StreamSchema stored, const StreamSchema& wanted)
{
    const auto update = [](DialectWords& words, const DialectWords& given) {
        std::erase_if(words, mayChangeBetweenRuns);
        std::ranges::copy_if(given, std::back_inserter(words), mayChangeBetweenRuns);
    };
    stored.source = wanted.source;
    update(stored.dialect, wanted.dialect);
    for (std::size_t i = 0; i < stored.sources.size(); ++i) {
        stored.sources[i].uri = wanted.sources[i].uri;
        update(stored.sources[i].options, wanted.sources[i].options);
    }
    return stored;
}

std::uint32_t shardsPerStage(const StreamSchema& schema, std::size_t total)
{
    const auto shards = static_cast<std::uint32_t>(total);
    const std::uint32_t stages = stageCountOf(schema);
    return stages == 0 || shards == 0 ? shards : std::max(1U, (shards - 1) / stages);
}

bool declaresSameFormat(const StreamSchema& one, const StreamSchema& other)
{
    const auto format = [](StreamSchema own) {
        std::erase_if(own.dialect, isImplicitWord);
        std::erase_if(own.dialect, mayChangeBetweenRuns);
        return std::tuple(own.dialect, own.pattern, own.recordBytesMax);
    };
    return format(one) == format(other);
}

}  // namespace foreshard
