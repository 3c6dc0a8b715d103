#include "app/console/workbench/query_output.h"

#include "app/links/result_rows.h"
#include "engine/query/pipeline/table/output_rows.h"

namespace foreshard {

ui::QueryRows::Output shownOutput(const std::string& name, const sql::Fields& columns,
                                  const sql::RowBatch& rows, bool newestFirst)
{
    ui::ResultRows shown;
    for (const sql::Field& field : columns)
        shown.headers.push_back(field.name);
    shown.kinds.resize(columns.size());
    shown.all = shown.fitting = rows.size();
    ByteArena texts;
    std::vector<Cell> cells(columns.size());
    for (std::size_t n = 0; n < std::min(rows.size(), ui::QueryRows::kShownMax); ++n) {
        for (std::size_t i = 0; i < cells.size(); ++i)
            cells[i] = sql::cellOf(rows.columns[i], newestFirst ? rows.size() - 1 - n : n, texts);
        addResultRow(cells, shown);
    }
    return {name, std::move(shown), newestFirst};
}

ui::SqlProblem problemOfError(const Error& error)
{
    const std::string problem = error.withoutPosition().message;
    return {problem.substr(0, problem.find('\n')), error.position.line, error.position.column};
}

}  // namespace foreshard
