// The workbench's view of SQL that is still being typed.
#include "engine/common/base/check.h"
#include "tests/fuzz/fuzz_target.h"
#include "ui/workbench/sql_statements.h"

namespace foreshard::fuzz {
namespace {

void runEditor(BytesView input)
{
    const QString sql = QString::fromUtf8(input.data(), std::ssize(input));
    qsizetype end = 0;
    for (const ui::EditorStatement& one : ui::statementsOf(sql)) {
        FS_CHECK(one.begin >= end && one.end > one.begin && one.end <= sql.size());
        end = one.end;
    }
    const QString declarations = ui::declarationsOf(sql);
    FS_CHECK(declarations.size() == sql.size() && declarations.count(u'\n') == sql.count(u'\n'));
    FS_CHECK(ui::withAbsolutePaths(sql, QDir::root()).size() >= sql.size());
    const QString added = QStringLiteral("SELECT 1;");
    for (const bool isTable : {false, true})
        FS_CHECK(ui::withStatements(sql, added, isTable).contains(added));
    const std::vector<ui::EditorStatement> tables = ui::readableStatements(sql);
    if (tables.empty()) return;
    // A remedy leaves the statements before its table alone.
    const QString& name = tables.front().name;
    const QString repaired = ui::withIdle(ui::withDelay(sql, name, 60'000), name);
    FS_CHECK(repaired.startsWith(sql.left(tables.front().begin)));
}

std::vector<Bytes> editorSeeds()
{
    return {
        "CREATE TABLE \"t\" (ts TIMESTAMP(3), WATERMARK FOR `ts` AS ts - INTERVAL '5' SECOND)\n"
        "WITH (path = 'a;.csv'); /* ; */ CREATE MATERIALIZED VIEW v AS SELECT 1; -- ;",
        "CREATE FUNCTION f() AS $$ a; $$; CREATE TABLE IF NOT EXISTS o WITH (uri = 'csv:o');"
        "INSERT INTO o TABLE v"};
}

}  // namespace

FuzzTarget editorTarget() { return {"editor", runEditor, editorSeeds}; }

}  // namespace foreshard::fuzz
