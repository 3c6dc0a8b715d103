#include "engine/server/sql/flag_query.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/server/sql/flag_expression.h"

namespace foreshard {
namespace {

std::string sqlIdentifier(const std::string& name) { return inQuotes(name, '"'); }
std::string sqlInterval(std::int64_t ms)
{
    return "INTERVAL '" + std::to_string(ms) + " milliseconds'";
}

// Null if SQL can express the job.
const char* unsupportedFlag(const StreamSchema& flags, const Job& job)
{
    const OperatorPlan& plan = job.operators.front();
    if (!flags.sources.empty()) return "several sources";
    if (job.operators.size() > 1) return "several operators";
    if (plan.kind > OperatorKind::kSession || plan.top > 0) return "this --operator";
    if (plan.earlyMs > 0 || plan.keepMs != kNeverMs) return "early= or keep=";
    if (plan.alignment.followsCalendar()) return "calendar windows";
    if (std::ranges::count(plan.aggregates.calls, AggregateFunction::kQuantile,
                           &AggregateCall::function)
        > 0)
        return "quantile";
    return flags.typeField.empty() ? nullptr : "--type";
}

// Empty for count(*), and for the sum, min and max of a job without --value.
std::string argumentOf(const AggregateCall& call, const Job& job, const std::string& time,
                       FlagExpressions& expressions)
{
    const auto& fields = call.usesText() ? job.fields.texts : job.fields.numbers;
    if ((!call.usesText() && !call.usesNumber()) || fields.empty()) return call.ofTime ? time : "";
    const std::string& field = fields[call.field];
    std::string value = call.filtered ? expressions.expression(field) : expressions.field(field);
    if (call.ofTime) return "CASE WHEN " + value + " = 1 THEN " + time + " END";
    return call.usesText() ? value : "CAST(" + value + " AS DOUBLE PRECISION)";
}

std::string callOn(AggregateFunction function, const std::string& argument)
{
    if (function == AggregateFunction::kDistinct) return "count(DISTINCT " + argument + ')';
    const std::string name(nameOf(function));
    // These two add decimals exactly, as the operators of flags do.
    if (function == AggregateFunction::kSum || function == AggregateFunction::kAvg)
        return sqlIdentifier('$' + name) + '(' + argument + ')';
    return name + (takesText(function) ? "_value(" : "(") + argument + ')';
}

std::string windowedRows(const OperatorPlan& plan)
{
    if (!plan.timed()) return "fields";
    const std::string size = sqlInterval(plan.spanMs);
    if (plan.kind == OperatorKind::kSession) return "session(fields, event_time, " + size + ')';
    const std::int64_t offsetMs = plan.alignment.offsetMs;
    const std::string rest = size + (offsetMs == 0 ? "" : ", " + sqlInterval(offsetMs)) + ')';
    if (plan.everyMs == plan.spanMs) return "tumble(fields, event_time, " + rest;
    return "hop(fields, event_time, " + sqlInterval(plan.everyMs) + ", " + rest;
}

std::string tableOfFlags(const StreamSchema& flags, const Job& job, const std::string& envelope,
                         const FlagExpressions& expressions)
{
    std::string text;
    for (const auto& [name, type] : expressions.columns())
        text.append(text.empty() ? "" : ", ").append(sqlIdentifier(name)).append(" ").append(type);
    if (const OperatorPlan& plan = job.operators.front(); plan.timed()) {
        const std::string time = sqlIdentifier(flags.timeField);
        text += ", WATERMARK FOR " + time + " AS " + time + " - " + sqlInterval(plan.latenessMs);
    }
    text += ")\nWITH (uri = " + inQuotes(flags.source, '\'');
    const auto add = [&text](const std::string& name, const std::string& value) {
        if (!value.empty()) text += ", " + sqlIdentifier(name) + " = " + inQuotes(value, '\'');
    };
    add("envelope", envelope);
    add("pattern", flags.pattern);
    if (job.idleMs > 0) add("idle", std::to_string(job.idleMs) + "ms");
    for (const std::string& word : flags.dialect)
        if (!isImplicitWord(word)) std::apply(add, splitName(word));
    return "CREATE TABLE source (" + text + ");\n";
}

}  // namespace

Result<std::string> queryOfFlags(const StreamSchema& flags, const std::vector<std::string>& unnest,
                                 const std::string& envelope)
{
    FS_TRY(const Job job, jobOf(flags));
    if (const char* flag = unsupportedFlag(flags, job))
        return Error{Errc::kInvalid,
                     std::string(unnest.empty() ? "--envelope" : "--unnest")
                         + " cannot be combined with " + flag
                         + ": remove one of them, or write the job in SQL and use --sql"};
    const OperatorPlan& plan = job.operators.front();
    FlagExpressions expressions(flags.timeField);
    const std::string time = "source." + sqlIdentifier(flags.timeField);
    std::string from = " FROM source";
    for (const std::string& path : unnest)
        from += expressions.unnest(path);
    for (const std::string& let : flags.lets) {
        const std::size_t equals = let.find('=');
        const std::string name(trimmed(BytesView(let).substr(0, equals)));
        if (name == flags.timeField)
            return Error{Errc::kInvalid, "--time " + name + ": with --unnest or --envelope, "
                         "the event time cannot be computed: use a field of the source"};
        expressions.define(name, let.substr(equals + 1));
    }
    if (!flags.where.empty()) from += " WHERE " + expressions.expression(flags.where);

    // Each list begins with ", ".
    std::string fields, results, groups;
    auto addField = [&fields, count = 0](const std::string& value) mutable {
        std::string name = "field" + std::to_string(++count);
        fields += ", " + value + " AS " + name;
        return name;
    };
    for (const std::string& key : job.keyFields) {
        const std::string name = addField(expressions.field(key));
        groups += ", " + name;
        results += ", " + name + " AS " + sqlIdentifier(job.keyFields.size() > 1 ? key : "key");
    }
    if (plan.timed()) {
        fields += ", " + time + " AS event_time";
        groups += ", window_start, window_end";
        results += ", window_start, window_end";
    }
    for (const AggregateCall& call : plan.aggregates.calls) {
        const std::string argument = argumentOf(call, job, time, expressions);
        if (argument.empty() && call.function != AggregateFunction::kCount) continue;
        results += ", " + callOn(call.function, argument.empty() ? "*" : addField(argument))
                   + " AS " + sqlIdentifier(call.name);
    }
    // These settings give the SQL the meaning of the flags.
    return "SET dialect = 'flink';\nSET on_error = 'skip';\n"
           + tableOfFlags(flags, job, envelope, expressions) + "WITH fields AS (SELECT"
           + fields.substr(1) + from + ")\nSELECT" + results.substr(1) + "\nFROM "
           + windowedRows(plan) + " GROUP BY" + groups.substr(1) + ";\n";
}

}  // namespace foreshard
