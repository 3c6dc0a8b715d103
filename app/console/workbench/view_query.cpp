#include "app/console/workbench/view_query.h"

#include "app/console/workbench/query_output.h"
#include "engine/common/base/letter_case.h"
#include "engine/job/archive/remote_results.h"
#include "engine/query/adhoc/batch_query.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/sql/compile.h"

#include <QDeadlineTimer>

namespace foreshard {
namespace {

constexpr std::uint64_t kLargeViewRows = 10'000;  // of each partition
constexpr std::size_t kViewQueryBytesMax = 256U << 20U;

struct FetchedView {
    sql::Output layout = {};
    sql::RowPages pages = {};
    std::size_t rows = 0;
    bool isPart = false;
    std::size_t untyped = 0;  // of its last columns, because a flag-defined job has no row yet
};

Result<Bytes> askForRows(const ui::AskEngine& job, const ResultsCommand& question)
{
    Command command;
    command.body = question;
    FS_TRY(CommandReply reply, job(command, 20s));
    if (!reply.ok) return reply.error();
    return std::move(reply.results);
}

// A flag-defined job declares no types.
sql::Fields fieldsOfResults(const ResultTable& table)
{
    if (table.isView()) return table.view().columns;
    sql::Fields fields;
    for (const std::string& name : table.header())
        fields.push_back({name, {sql::TypeKind::kText}});
    ResultTable::Line line;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        for (std::size_t i = 0; i < std::min(fields.size(), line.cells.size()); ++i) {
            sql::TypeKind& kind = fields[i].type.kind;
            const Cell& cell = line.cells[i];
            if (std::holds_alternative<Number>(cell)) kind = sql::TypeKind::kDouble;
            if (std::holds_alternative<EventTime>(cell)) kind = sql::TypeKind::kTimestamp;
            if (std::holds_alternative<std::uint64_t>(cell) && kind == sql::TypeKind::kText)
                kind = sql::TypeKind::kBigint;
        }
    }
    return fields;
}

bool appendResultCell(sql::Column& column, const Cell& cell, sql::ValueContext& values)
{
    if (std::holds_alternative<std::monostate>(cell)) {
        column.appendNull();
        return true;
    }
    const auto* json = std::get_if<JsonText>(&cell);
    const BytesView* text = json != nullptr ? &json->text : std::get_if<BytesView>(&cell);
    return sql::appendParsedValue(
        column, values.keep(text != nullptr ? Bytes(*text) : csvCell(cell)), values);
}

Result<FetchedView> fetchView(const ui::AskEngine& job, const std::string& name)
{
    ResultsCommand question{.name = name};
    Result<Bytes> parts = askForRows(job, question);
    const bool isLarge = !parts.ok() && parts.error().code == Errc::kInvalid;
    if (isLarge) {
        question.limit = kLargeViewRows;
        parts = askForRows(job, question);
    }
    if (!parts.ok()) return parts.error();
    RemoteResults results;
    FS_TRY(const ResultTable table, results.merge(*parts, question));
    const sql::Fields fields = fieldsOfResults(table);
    sql::RowBatch rows(fields);
    sql::ValueContext values;
    ResultTable::Line line;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        line.cells.resize(fields.size());
        for (std::size_t i = 0; i < fields.size(); ++i)
            if (!appendResultCell(rows.columns[i], line.cells[i], values))
                return Error{Errc::kInvalid, "a value does not fit its type: use the Results page"}
                    .during("read the column " + printable(fields[i].name));
        rows.endRow(false, row, 0);
    }
    sql::PageWriter pages;
    pages.add(rows);
    return FetchedView{{name, fields},
                       pages.take(),
                       table.size(),
                       isLarge,
                       table.isView() || table.size() > 0 ? 0 : table.columns().size()};
}

ui::QueryRows::Output outputOfPages(const sql::Fields& columns, const sql::RowPages& pages)
{
    sql::RowBatch shown(columns);
    std::uint64_t all = 0;
    for (const sql::CountedRow& row : sql::rowsOfPages(pages)) {
        all += static_cast<std::uint64_t>(row.copies);
        while (shown.size() < std::min<std::uint64_t>(all, ui::QueryRows::kShownMax)) {
            BytesView packed = row.packed;
            sql::unpackRow(packed, shown.columns);
            shown.endRow(false, 0, 0);
        }
    }
    ui::QueryRows::Output output = shownOutput("result", columns, shown, false);
    output.rows.all = output.rows.fitting = all;
    return output;
}

struct ViewAnswer {
    std::string plan = {};
    ui::QueryRows rows = {};
};

struct JobViews {
    std::vector<std::string> names = {};
    sql::SqlDialect dialect = sql::SqlDialect::kFlink;
};

Result<JobViews> askForViews(const ui::AskEngine& job)
{
    const ResultsCommand question{.limit = 1};
    FS_TRY(const Bytes parts, askForRows(job, question));
    RemoteResults results;
    FS_TRY(const ResultTable table, results.merge(parts, question));
    if (table.isView()) return JobViews{results.viewNames(), table.dialect()};
    JobViews views;
    for (const OperatorSnapshot& one : table.operators())
        views.names.push_back(one.name);
    return views;
}

// Columns of an unknown type are texts, or else numbers.
Result<sql::BatchQuery> compileOnViews(const sql::planner::Tokens& select, sql::QueryScope scope,
                                       const std::map<std::string, FetchedView>& views)
{
    Result<sql::BatchQuery> query = sql::BatchQuery::compile(select, scope);
    if (query.ok()) return query;
    for (sql::Output& table : scope.tables)
        for (sql::Field& field : std::span(table.columns).last(views.at(table.name).untyped))
            field.type = {sql::TypeKind::kDouble};
    return sql::BatchQuery::compile(select, scope);
}

// Compiles each time, because a deployment may have changed the views.
Result<ViewAnswer> answerOnViews(const sql::planner::Tokens& select, const JobViews& known,
                                 const ui::AskEngine& job)
{
    sql::QueryScope scope{.dialect = known.dialect};
    std::map<std::string, FetchedView> views;
    for (const std::string& name : known.names) {
        const auto isIt = [&name](const sql::planner::Token& token) {
            return token.isName() && sameName(token.text, name);
        };
        // The other views are declared only so that an error can suggest them.
        views[name].layout.name = name;
        if (std::ranges::any_of(select, isIt)) {
            FS_TRY(views[name], fetchView(job, name));
        }
        scope.tables.push_back(views[name].layout);
    }
    FS_TRY(const sql::BatchQuery query, compileOnViews(select, scope, views));
    ViewAnswer answer{sql::explainPlan(query.plan()), {ui::QueryRows::Coverage::kViews}};
    std::vector<sql::RowPages> tables;
    for (const sql::BatchQuery::Source& source : query.sources()) {
        const FetchedView& view = views[source.table.name];
        tables.push_back(view.pages);
        answer.rows.rowsRead += view.rows;
        if (view.isPart) answer.rows.coverage = ui::QueryRows::Coverage::kPartOfViews;
    }
    const auto watch = [deadline = QDeadlineTimer(30s)](std::size_t bytes) -> Status {
        if (bytes <= kViewQueryBytesMax && !deadline.hasExpired()) return {};
        return Error{Errc::kInvalid, "the query needs more than 256 MiB or 30 s: filter its input"};
    };
    FS_TRY(const sql::RowPages pages, query.run(std::move(tables), watch));
    answer.rows.outputs = std::make_shared<std::vector<ui::QueryRows::Output>>(
        1, outputOfPages(query.columns(), pages));
    return answer;
}

}  // namespace

Result<std::vector<std::string>> viewsOfJob(const ui::AskEngine& job)
{
    FS_TRY(const JobViews views, askForViews(job));
    return views.names;
}

Result<ui::PreparedQuery> prepareViewQuery(const std::string& select, const ui::AskEngine& job)
{
    std::vector<sql::planner::Tokens> statements;
    FS_TRY_STATUS(sql::planner::splitStatements(select, statements));
    if (statements.size() != 1)
        return Error{Errc::kInvalid, "a query is one statement: select a single SELECT"};
    FS_TRY(const JobViews views, askForViews(job));
    FS_TRY(const ViewAnswer first, answerOnViews(statements.front(), views, job));
    auto query = [tokens = statements.front(), views, job, unseen = std::optional(first.rows)](
                     std::uint64_t) mutable -> Result<ui::QueryRows> {
        if (unseen) return *std::exchange(unseen, std::nullopt);
        FS_TRY(const ViewAnswer next, answerOnViews(tokens, views, job));
        return next.rows;
    };
    return ui::PreparedQuery{.plan = first.plan, .query = std::move(query)};
}

}  // namespace foreshard
