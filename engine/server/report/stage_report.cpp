#include "engine/server/report/stage_report.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/status/output_error.h"

#include <algorithm>
#include <cmath>
#include <iomanip>
#include <nlohmann/json.hpp>
#include <sstream>

namespace foreshard {
namespace {

using StageCells = std::vector<std::string>;

std::string stageTitle(const StageSnapshot& stage)
{
    return "stage " + std::to_string(stage.number) + " (" + printable(stage.name) + ")";
}

std::string amountOf(std::uint64_t count, const char* noun)
{
    return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string withOneDecimal(double value, const char* unit)
{
    std::ostringstream text;
    text << std::fixed << std::setprecision(1) << value << ' ' << unit;
    return text.str();
}

std::vector<std::uint32_t> shardsOfStage(const ClusterSnapshot& snapshot, std::uint32_t stage)
{
    std::vector<std::uint32_t> ids;
    for (const ShardSnapshot& shard : snapshot.shards)
        if (shard.stage == stage && !shard.slots.empty()) ids.push_back(shard.id.value);
    return ids;
}

StageCells stageCells(const StageSnapshot& stage)
{
    using std::to_string;
    const StageFigures& figures = stage.figures;
    const double latencyMs = static_cast<double>(stage.latencyMicros) / 1000;
    return {to_string(stage.number),
            printable(stage.name),
            to_string(stage.shards),
            to_string(figures.rowsIn),
            to_string(figures.rowsOut),
            to_string(std::llround(stage.rowsInPerSecond)),
            to_string(std::llround(stage.rowsOutPerSecond)),
            withOneDecimal(100.0 * stage.load / kOneNode, "%"),
            withOneDecimal(100.0 * stage.backpressure / kOneNode, "%"),
            latencyMs > 0 ? withOneDecimal(latencyMs, "ms") : "-",
            withOneDecimal(static_cast<double>(figures.stateBytes) / 1000, "kB"),
            to_string(figures.late),
            to_string(figures.valueErrors),
            stage.watermarkMs == kNoTime ? "-" : isoMoment(stage.watermarkMs)};
}

std::string stageWiring(const ClusterSnapshot& snapshot, const StageSnapshot& stage)
{
    std::string text = "  reads";
    for (const StageInputSnapshot& input : stage.inputs) {
        text += input.stage == 0 ? " table " + printable(input.name)
                                 : " stage " + std::to_string(input.stage);
        text += &input == &stage.inputs.back() ? ';' : ',';
    }
    if (!stage.output.empty())
        text += (stage.materialized ? " writes view " : " writes table ") + printable(stage.output)
                + ";";
    if (!snapshot.partitions.empty() && snapshot.shards.empty())
        return text.substr(0, text.rfind(';'));
    text += " shards";
    for (const std::uint32_t id : shardsOfStage(snapshot, stage.number))
        text += " " + std::to_string(id);
    return text;
}

}  // namespace

nlohmann::ordered_json stageSampleJson(const StageSample& stage)
{
    const StageFigures& figures = stage.figures;
    nlohmann::ordered_json json = {
        {"rows_in", figures.rowsIn},
        {"rows_out", figures.rowsOut},
        {"rows_in_per_second", stage.rowsInPerSecond},
        {"rows_out_per_second", stage.rowsOutPerSecond},
        {"watermark_ms", nullptr},
        {"latency_us", stage.latencyMicros},
        {"backpressure", static_cast<double>(stage.backpressure) / kOneNode},
        {"load", static_cast<double>(stage.load) / kOneNode},
        {"state_entries", figures.stateEntries},
        {"state_bytes", figures.stateBytes},
        {"late", figures.late},
        {"unmatched", figures.unmatched},
        {"value_errors", figures.valueErrors},
        {"failure", nullptr},
        {"failed_rows", figures.failedRows},
        {"set_aside_rows", figures.setAsideRows}};
    if (!figures.failure.empty()) json["failure"] = printable(figures.failure);
    if (stage.watermarkMs != kNoTime) json["watermark_ms"] = stage.watermarkMs;
    return json;
}

nlohmann::ordered_json stagesJson(const ClusterSnapshot& snapshot)
{
    auto all = nlohmann::ordered_json::array();
    for (const StageSnapshot& stage : snapshot.stages) {
        auto inputs = nlohmann::ordered_json::array();
        for (const StageInputSnapshot& input : stage.inputs)
            inputs.push_back({{"name", input.name}, {"stage", input.stage}});
        all.push_back({{"stage", stage.number},
                       {"name", stage.name},
                       {"summary", stage.summary},
                       {"inputs", inputs},
                       {"output", stage.output},
                       {"materialized", stage.materialized},
                       {"shards", shardsOfStage(snapshot, stage.number)}});
        all.back().update(stageSampleJson(stage));
        all.back()["first_value_error"] = stage.figures.firstError;
        all.back()["multiplies_rows"] = isMultiplying(stage.figures);
        all.back()["fan_out_rows"] = stage.figures.fanOutRows;
        all.back()["fan_out_key"] = printable(stage.figures.fanOutKey);
    }
    return all;
}

std::string stageTable(const ClusterSnapshot& snapshot)
{
    if (snapshot.stages.empty()) return {};
    std::vector<StageCells> rows = {{"stage", "name", "shards", "rows in", "rows out", "in/s",
                                     "out/s", "load", "backpressure", "latency", "state", "late",
                                     "errors", "watermark"}};
    std::ranges::transform(snapshot.stages, std::back_inserter(rows), stageCells);
    std::vector<int> widths(rows.front().size());
    for (const StageCells& row : rows)
        for (std::size_t i = 0; i < row.size(); ++i)
            widths[i] = std::max(widths[i], static_cast<int>(row[i].size()));
    std::ostringstream text;
    for (const StageCells& row : rows) {
        for (std::size_t i = 0; i + 1 < row.size(); ++i)
            text << (i == 1 ? std::left : std::right) << std::setw(widths[i]) << row[i] << "  ";
        text << row.back() << '\n';
    }
    return text.str();
}

std::string stageLines(const ClusterSnapshot& snapshot)
{
    if (snapshot.stages.empty()) return "only a SQL job has stages: see `operators`\n";
    std::string text = stageTable(snapshot) + "\nstage 0: logs the source's records in shard 0\n";
    for (const StageSnapshot& stage : snapshot.stages)
        text += stageTitle(stage) + ": " + printable(stage.summary) + "\n"
                + stageWiring(snapshot, stage) + "\n";
    for (const StageSnapshot& stage : snapshot.stages)
        if (stage.isInError()) text += "error: " + printable(outputErrorText(stage)) + "\n";
    for (const std::string& warning : stageWarnings(snapshot))
        text.append("warning: ").append(warning).append("\n");
    return text;
}

std::string stageLossSummary(const ClusterSnapshot& snapshot)
{
    StageFigures sum;
    for (const StageSnapshot& stage : snapshot.stages)
        addStageFigures(sum, stage.figures);
    std::string text;
    for (const auto& [count, noun] : {std::pair{sum.late, "late row"},
                                      {sum.valueErrors, "value error"},
                                      {sum.failedRows, "failed row"},
                                      {sum.unmatched, "unmatched retraction"}})
        if (count > 0) text += ", " + amountOf(count, noun);
    return text;
}

static std::string multiplicationWarning(const StageSnapshot& stage)
{
    const StageFigures& figures = stage.figures;
    std::string text = stageTitle(stage) + " multiplies rows: it made "
                       + amountOf(figures.rowsOut, "row") + " of "
                       + amountOf(figures.rowsIn, "row");
    if (!figures.fanOutKey.empty())
        text += ", and one row with the key " + printable(figures.fanOutKey) + " had at least "
                + amountOf(figures.fanOutRows, "partner");
    return text + ": if that is not intended, "
           + (figures.fanOutRows > 0
                  ? "filter out that key, or extend the join condition"
                  : "check the join condition, the overlap of the windows or the ORDER BY of OVER");
}

std::string multiplicationLines(const ClusterSnapshot& snapshot)
{
    std::string text;
    for (const StageSnapshot& stage : snapshot.stages)
        if (isMultiplying(stage.figures))
            text.append("warning: ").append(multiplicationWarning(stage)).append("\n");
    return text;
}

std::vector<std::string> stageWarnings(const ClusterSnapshot& snapshot)
{
    std::vector<std::string> warnings;
    for (const StageSnapshot& stage : snapshot.stages) {
        const StageFigures& figures = stage.figures;
        if (figures.late > 0) {
            warnings.push_back(stageTitle(stage) + " dropped " + amountOf(figures.late, "late row")
                               + ": the watermark had already passed: increase the interval of "
                               + "WATERMARK FOR, or use --keep-open for a source that grows "
                               + "between runs; then run with --reprocess "
                                 "(replaces the sinks' rows)");
        }
        if (figures.setAsideRows > 0)
            warnings.push_back(stageTitle(stage) + " has set aside "
                               + amountOf(figures.setAsideRows, "row") + " with an error");
        if (isMultiplying(figures)) warnings.push_back(multiplicationWarning(stage));
        // The stage of a changelog table also counts the changes that it has skipped.
        if (figures.valueErrors > 0 && stage.name.starts_with("upsert-")) {
            warnings.push_back(stageTitle(stage) + " counted "
                               + amountOf(figures.valueErrors, "value error")
                               + "; the first: " + printable(figures.firstError)
                               + ": results may differ from the source table: correct the cause, "
                                 "and have the source send the affected rows again");
        } else if (figures.valueErrors > 0) {
            warnings.push_back(
                stageTitle(stage) + " used NULL for " + amountOf(figures.valueErrors, "value")
                + " that could not be computed; the first: " + printable(figures.firstError)
                + ": if that is not intended, correct the query, and run with --reprocess "
                  "(replaces the sinks' rows)");
        }
        if (figures.unmatched > 0) {
            warnings.push_back(stageTitle(stage) + " received "
                               + amountOf(figures.unmatched, "unmatched retraction")
                               + ": a deleted row was never inserted or has expired, so "
                               + "results may be wrong: declare a PRIMARY KEY on the "
                               + "changelog table, or increase state_ttl, and run with --reprocess "
                                 "(replaces the sinks' rows)");
        }
    }
    return warnings;
}

}  // namespace foreshard
