// `foreshard compare`: whether a job's PostgreSQL tables equal their sources.
#include "app/cli/commands.h"
#include "app/cli/compared_table.h"
#include "app/settings/add_option.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/spreadsheet_text.h"
#include "engine/server/sql/table_comparison.h"

#include <CLI/CLI.hpp>
#include <algorithm>

namespace foreshard {
namespace {

struct CompareFlags {
    std::string data;
    std::string table;
    std::string url;
};

std::string csvOfDifferences(const sql::SourceTable& table,
                             const std::vector<RowDifference>& differences)
{
    const sql::TableDigester digester(table);
    const auto field = [](BytesView text) { return csvField(escapeFormula(text)); };
    std::vector<std::string> lines;
    for (const auto& [key, inDatabase, inJob] : differences) {
        const bool isInBoth = inDatabase.copies > 0 && inJob.copies > 0;
        lines.push_back(field(table.name) + ',' + field(shown(digester.keyText(key))) + ','
                        + std::to_string(inDatabase.copies) + ',' + std::to_string(inJob.copies)
                        + ','
                        + (isInBoth && !inJob.hashes.empty()
                               ? field(digester.differentColumns(inDatabase, inJob))
                               : "")
                        + '\n');
    }
    std::ranges::sort(lines);
    std::string text;
    for (const std::string& line : lines)
        text += line;
    return text;
}

void sayComparison(const ComparedTable& table, const TableComparison& found)
{
    std::string text = "table " + table.table().name + ": " + std::to_string(found.rows)
                       + (found.rows == 1 ? " row, " : " rows, ")
                       + std::to_string(found.differences.size()) + " different";
    if (found.changing > 0)
        text += ", " + std::to_string(found.changing) + " changed too often to be compared";
    if (found.differences.empty()) return say(text);
    if (found.isJobStopped)
        text +=
            ": the job is stopped or is copying a table, so it may only lack recent changes: "
            "compare again when it has caught up";
    else if (table.table().rules && table.table().rules->isInsertOnly)
        text += ": remove insert_only, and run the job with --reprocess";
    else
        text += ": to replace the job's rows with a new snapshot, run " + table.recopyCommand();
    say(text, Tone::kWarning);
}

Result<std::vector<ComparedTable>> chosenTables(const CompareFlags& flags)
{
    FS_TRY(std::vector<ComparedTable> tables, ComparedTable::allOf(flags.data, flags.url));
    std::string names;
    for (const ComparedTable& one : tables)
        names.append(names.empty() ? "" : ", ") += one.table().name;
    std::erase_if(tables, [&flags](const ComparedTable& one) {
        return !flags.table.empty() && one.table().name != flags.table;
    });
    if (!tables.empty()) return tables;
    return Error{Errc::kInvalid,
                 "--table " + flags.table + ": the job has read no such postgres-cdc table"}
        .withAdvice("use one of " + names);
}

int compareTables(const CompareFlags& flags)
{
    const Result<std::vector<ComparedTable>> tables = chosenTables(flags);
    if (!tables.ok()) return reportError(tables.error());
    bool differs = false;
    for (const ComparedTable& table : *tables) {
        const Result<TableComparison> found = compareTable(
            {[&table] { return table.readDatabase(); }, [&table] { return table.readJob(); },
             [&table] { return table.awaitJob(); }});
        if (!found.ok())
            return reportError(found.error().during("compare table " + table.table().name));
        if (!found->differences.empty()) {
            const char* const header = differs ? "" : "table,key,in_database,in_job,columns\n";
            if (const int code =
                    printOut(header + csvOfDifferences(table.table(), found->differences)))
                return code;
            differs = true;
        }
        sayComparison(table, *found);
    }
    return differs ? exitCodeOf(Errc::kGap) : 0;
}

}  // namespace

void addCompareCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<CompareFlags>();
    CLI::App* command =
        app.add_subcommand("compare", "compare a job's PostgreSQL tables with their database");
    addOption(*command, "--data DIR", flags->data, "data directory")->required();
    addOption(*command, "--table NAME", flags->table, "only this table of the job");
    addOption(*command, "--url URL", flags->url, "the database, instead of the job's address");
    command->callback([flags, &exitCode] { exitCode = compareTables(*flags); });
}

}  // namespace foreshard
