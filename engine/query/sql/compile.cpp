#include "engine/query/sql/compile.h"

#include "engine/common/base/letter_case.h"
#include "engine/query/pipeline/pushed_sources.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_statement.h"
#include "engine/query/sql/dialect.h"
#include "engine/query/sql/functions/foreign_comparisons.h"
#include "engine/query/sql/planning/follow_clock.h"
#include "engine/query/sql/planning/optimize.h"
#include "engine/query/sql/planning/place_functions.h"

namespace foreshard::sql {
namespace planner {
namespace {

bool asksToSkipRejected(const Options& options)
{
    return std::ranges::any_of(options, [](const auto& option) {
        return (option.first == "on_error" || option.first == "on-error")
               && lowerCase(option.second) == "skip";
    });
}

Result<Plan> planStatements(const std::string& text, const CompileOptions& options)
{
    std::vector<Tokens> statements;
    FS_TRY_STATUS(splitStatements(text, statements));
    FS_TRY_STATUS(unwrapStatementSets(statements));
    Catalog catalog{.options = options,
                    .dialect = options.inherited.dialect,
                    .onError = options.inherited.onError};
    TextPosition end{1, 1};
    for (Tokens& tokens : statements) {
        end = tokens.back().at;
        FS_TRY(const Syntax statement, parseStatement(std::move(tokens), catalog.dialect));
        FS_TRY_STATUS(bindStatement(statement, catalog));
    }
    Graph& graph = catalog.graph;
    if (graph.roots.empty())
        return invalidAt(
            end, "the job has no output: add SELECT, CREATE MATERIALIZED VIEW or INSERT INTO");
    for (const Root& root : graph.roots)
        for (const CatalogEntry& entry : catalog.entries)
            if (!root.output.materialized && entry.name == root.output.name
                && entry.rows.node != nullptr)
                return refusedAt(root.at, "reading and writing '" + entry.name + "' in one job",
                                 "share the query with CREATE VIEW");
    FS_TRY(const std::vector<DataType> enums, compareForeignTypes(graph));
    if (options.noteOrderedEnum)
        for (const DataType type : enums)
            options.noteOrderedEnum(type);
    FS_TRY_STATUS(followClock(graph));
    pushFilters(graph);
    orderJoins(graph);
    const bool optimizes = catalog.isOptimized && !options.keepsWrittenPlan;
    if (optimizes) optimize(graph, options);
    FS_TRY(const ClockUse clocks, chooseOperators(graph));
    markNeededColumns(graph, clocks.eventTime || options.keepsEventTime);
    FS_TRY(Plan plan, buildStages(graph, clocks.reachMs));
    placeFunctions(plan);
    if (optimizes) optimize(plan);
    plan.text = text;
    plan.dialect = catalog.dialect;
    plan.onError = catalog.onError;
    for (SourceTable& table : plan.sources) {
        table.skipsRejected = plan.failsOnErrors() && asksToSkipRejected(table.options);
        // A database or an INSERT has already converted the values of the other tables.
        table.readsAsInsert =
            catalog.isPostgres() && table.envelope != Envelope::kDebezium && !isPushed(table);
    }
    // Partitions commit separately, which would divide a client's transaction.
    if (std::ranges::any_of(plan.sources, isPushed))
        for (Output& output : plan.outputs)
            output.isGathered = output.isConsistent && !output.materialized;
    return plan;
}

bool needsFlinkDialect(const std::string& text, CompileOptions options, const Error& error)
{
    if (error.code == Errc::kUnavailable || options.inherited.dialect != SqlDialect::kPostgres)
        return false;
    options.inherited.dialect = SqlDialect::kFlink;
    options.noteOrderedEnum = {};
    return planStatements(text, options).ok();
}

// Tables, views, columns and aliases.
void addDeclaredNames(const Tokens& tokens, std::vector<std::string>& names)
{
    const bool isTable = tokens.size() > 2 && tokens[0].is("create")
                         && (tokens[1].is("table") || tokens[2].is("table"));
    for (std::size_t i = 1; i < tokens.size(); ++i) {
        const Token& before = tokens[i - 1];
        if (isTable && before.depth == 0 && before.is("with")) return;
        const bool column = isTable && tokens[i].depth == 1 && (before.is("(") || before.is(","));
        if (tokens[i].isName()
            && (column || before.is("table") || before.is("view") || before.is("exists")
                || before.is("with") || before.is("as")))
            names.push_back(tokens[i].sql);
    }
}

}  // namespace
}  // namespace planner

InheritedSettings inheritedFrom(const Plan& stored) { return {stored.dialect, stored.onError}; }

Result<Plan> compileSql(const std::string& text, const CompileOptions& options)
{
    Result<Plan> plan = planner::planStatements(text, options);
    if (plan.ok()) return plan;
    const Error error = plan.error().withPrefix(options.origin + ":");
    if (!planner::needsFlinkDialect(text, options, error)) return error;
    return error.withSuffix(
        "; if this SQL was written for Flink, begin it with "
        "SET dialect = 'flink'");
}

std::vector<std::string> completionWords(const std::string& text)
{
    std::vector<std::string> words = planner::sqlKeywords();
    for (std::string& name : planner::allFunctionNames())
        words.push_back(std::move(name));
    words.insert(words.end(), {"tumble", "hop", "cumulate", "session", "window_start", "window_end",
                               "window_time"});
    std::vector<planner::Tokens> statements;
    // Unfinished text still has the names before its error.
    static_cast<void>(planner::splitStatements(text, statements));
    for (const planner::Tokens& tokens : statements)
        planner::addDeclaredNames(tokens, words);
    std::set<std::string> seen;
    std::erase_if(words,
                  [&](const std::string& word) { return !seen.insert(lowerCase(word)).second; });
    return words;
}

}  // namespace foreshard::sql
