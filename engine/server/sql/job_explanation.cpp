#include "engine/server/sql/job_explanation.h"

#include "engine/common/model/job/job.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/sql/compile.h"

#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

using Document = nlohmann::ordered_json;

Document columnsJson(const sql::Fields& columns)
{
    Document list = Document::array();
    for (const sql::Field& column : columns)
        list.push_back({{"name", column.name}, {"type", sql::typeText(column.type)}});
    return list;
}

Document namesJson(const sql::Fields& columns, const sql::ColumnList& positions)
{
    Document list = Document::array();
    for (const std::size_t position : positions)
        list.push_back(columns[position].name);
    return list;
}

Document pipelineJson(const sql::Plan& plan, const StreamSchema& schema)
{
    Document document = {{"sql", plan.text}};
    for (std::size_t i = 0; i < plan.sources.size(); ++i) {
        const sql::SourceTable& table = plan.sources[i];
        document["sources"].push_back(
            {{"name", table.name},
             {"uri", sourceText(schema, i)},
             {"time", table.timeColumn ? table.columns[*table.timeColumn].name
                      : table.time     ? sql::scalarText(*table.time, table.columns)
                                       : ""},
             {"columns", columnsJson(table.columns)}});
    }
    for (const sql::Stage& stage : plan.stages) {
        Document inputs = Document::array();
        for (const sql::StageInput& input : stage.inputs) {
            if (input.isSeed) continue;
            const std::string& from =
                input.fromSource ? plan.sources[input.from].name : plan.stages[input.from].name;
            inputs.push_back({{input.fromSource ? "source" : "stage", from},
                              {"key", namesJson(input.columns, input.key)}});
        }
        document["stages"].push_back({{"name", stage.name},
                                      {"summary", stage.summary},
                                      {"inputs", inputs},
                                      {"columns", columnsJson(stage.columns)},
                                      {"retracts", stage.retracts}});
        if (stage.shuffle)
            document["stages"].back()["shuffle"] = namesJson(stage.columns, *stage.shuffle);
        if (stage.broadcasts) document["stages"].back()["broadcast"] = true;
        if (!stage.output) continue;
        const sql::Output& output = plan.outputs[*stage.output];
        document["outputs"].push_back(
            {{"name", output.name},
             {"stage", stage.name},
             {"kind", output.materialized ? "view" : "sink"},
             {"columns", columnsJson(output.columns)},
             {"primary_key", namesJson(output.columns, output.primaryKey)},
             {"retracts", output.retracts}});
    }
    return document;
}

std::string commaList(const std::vector<std::string>& words)
{
    std::string list;
    for (const std::string& word : words)
        list.append(list.empty() ? "" : ", ").append(word);
    return list;
}

std::string summaryOf(const Job& job)
{
    std::string summary;
    for (const OperatorPlan& plan : job.operators) {
        summary.append(summary.empty() ? "" : "; ").append(plan.text);
        const char* separator = ": ";
        for (const AggregateCall& call : plan.aggregates.calls)
            summary.append(std::exchange(separator, ", ")).append(call.name);
    }
    return summary;
}

std::string documentText(const Document& document)
{
    return document.dump(2, ' ', false, Document::error_handler_t::replace) + '\n';
}

Result<std::string> explainFlags(const StreamSchema& schema, bool json, bool shuffles)
{
    FS_TRY(const Job job, jobOf(schema));
    const std::string& stage = job.operators.front().name;
    Document document, inputs;
    std::string sources;
    std::string text = "\nStage " + stage + ": " + summaryOf(job) + '\n';
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        FS_TRY(const StreamSchema own, schemaOfSource(schema, i));
        const std::string name = schema.sources.empty() ? "input" : schema.sources[i].name;
        document["sources"].push_back(
            {{"name", name}, {"uri", own.source}, {"time", own.timeField}});
        inputs.push_back({{"source", name}, {"key", keyFieldsOf(own)}});
        sources += "Source " + name + ' ' + own.source;
        sources += own.timeField.empty() ? "\n" : "; event time " + own.timeField + '\n';
        text += "  input: " + name + "; key " + commaList(keyFieldsOf(own)) + '\n';
        if (!own.lets.empty()) text += "    compute " + commaList(own.lets) + '\n';
        if (!own.where.empty()) text += "    filter " + own.where + '\n';
        if (!shuffles) continue;
        inputs.back()["shuffle"] = keyFieldsOf(own);
        text += "    shuffle by " + commaList(keyFieldsOf(own)) + '\n';
    }
    document["stages"].push_back(
        {{"name", stage}, {"summary", summaryOf(job)}, {"inputs", inputs}});
    for (const OperatorPlan& plan : job.operators) {
        document["outputs"].push_back({{"name", plan.name}, {"stage", stage}, {"kind", "results"}});
        text += "  results: " + plan.name + '\n';
    }
    return json ? documentText(document) : sources + text;
}

}  // namespace

Result<std::string> explainJob(const StreamSchema& whole, bool json, std::uint32_t partitions)
{
    FS_TRY(const PartitionedJob job, partitionJob(whole, partitions));
    const StreamSchema& schema = job.schema;
    FS_TRY(const auto plan, sql::planOf(schema));
    if (!plan) return explainFlags(schema, json, job.shuffles);
    return json ? documentText(pipelineJson(*plan, schema)) : sql::explainPlan(*plan);
}

}  // namespace foreshard
