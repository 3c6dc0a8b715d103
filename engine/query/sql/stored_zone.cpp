#include "engine/query/sql/stored_zone.h"

#include "engine/query/sql/binding/bind_statement.h"

namespace foreshard::sql {

std::string timeZoneOfJob(const Plan& plan)
{
    const CompileOptions options;
    planner::Catalog catalog{.options = options, .dialect = plan.dialect};
    std::vector<planner::Tokens> statements;
    // An earlier release may have accepted a text that this one refuses. Its other settings hold.
    static_cast<void>(planner::splitStatements(plan.text, statements));
    for (planner::Tokens& tokens : statements) {
        if (tokens.empty() || !tokens.front().is("set")) continue;
        const auto setting = planner::parseStatement(std::move(tokens), plan.dialect);
        if (setting.ok()) static_cast<void>(planner::bindStatement(*setting, catalog));
    }
    return catalog.timeZone;
}

}  // namespace foreshard::sql
