#include "engine/connectors/sink/sql_store.h"

#include "engine/common/base/error_reason.h"

namespace foreshard {
namespace {

std::string filledMark(std::size_t table) { return "filled." + std::to_string(table); }

}  // namespace

Error tableChanged(const std::string& why)
{
    return Error{Errc::kGap,
                 why + ": a table was dropped or altered: undo that, or " + kResinkAdvice
                     + ", with --force for an altered table",
                 ErrorReason::kNeedsResink};
}

Result<std::string> SqlStore::read()
{
    SqlStatement select{"SELECT progress FROM foreshard_progress WHERE name="};
    select.text += tables_.dialect().add(select, name_);
    const Result<std::string> found = connection_->run(select);
    if (!found.ok() && found.error().code != Errc::kGap) return found.error();
    known_ = found.ok() ? *found : "";
    return known_;
}

Result<bool> SqlStore::hasRows(const SqlTable& table)
{
    FS_TRY(const std::string one,
           connection_->run({"SELECT 1 FROM " + sqlName(table.name) + " LIMIT 1"}));
    return !one.empty();
}

SqlStatement SqlStore::onProgressOfPartitions(const std::string& verb) const
{
    SqlStatement statement{verb + " FROM foreshard_progress WHERE (name="};
    statement.text += tables_.dialect().add(statement, firstName_);
    statement.text += " OR rtrim(name,'0123456789')=";
    statement.text += tables_.dialect().add(statement, firstName_ + ".p") + ')';
    return statement;
}

Result<bool> SqlStore::hasAnyPartitionFilled(std::size_t table)
{
    if (firstName_.empty()) return false;
    SqlStatement select = onProgressOfPartitions("SELECT 1");
    select.text += " AND progress LIKE '%" + filledMark(table) + " %' LIMIT 1";
    FS_TRY(const std::string one, connection_->run(select));
    return !one.empty();
}

Status SqlStore::begin(Clearing clearing)
{
    FS_TRY_STATUS(connection_->beginTransaction());
    FS_TRY_STATUS(
        connection_->run({"CREATE TABLE IF NOT EXISTS foreshard_progress (name TEXT PRIMARY KEY, "
                          "progress TEXT NOT NULL)"}));
    // What was judged by that progress may be cleared, and nothing newer.
    if (!known_.empty()) FS_TRY_STATUS(replaceProgress(known_));
    // Otherwise, after an interruption, a partition's progress would describe deleted rows.
    if (!firstName_.empty() && (clearing == Clearing::kRows || clearing == Clearing::kTables)) {
        FS_TRY_STATUS(connection_->run(onProgressOfPartitions("DELETE")));
        known_.clear();
    }
    for (const SqlTable& table : tables_.all()) {
        const std::string name = sqlName(table.name);
        if (clearing == Clearing::kTables)
            FS_TRY_STATUS(connection_->run({"DROP TABLE IF EXISTS " + name}));
        FS_TRY_STATUS(connection_->run({tables_.creation(table).front()}));
        if (clearing == Clearing::kRows) FS_TRY_STATUS(connection_->run({"DELETE FROM " + name}));
        FS_TRY(const bool filled, hasRows(table));
        if (filled)
            return Error{Errc::kInvalid,
                "table " + name
                + " has rows without a progress entry: another program wrote them, or "
                  "foreshard_progress was changed: use another ?table=, or " + kResinkAdvice
                + " and --force", ErrorReason::kNeedsResink};
        if (clearing == Clearing::kEmptyTables)
            FS_TRY_STATUS(connection_->run({"DROP TABLE " + name}));
        for (const std::string& statement : tables_.creation(table))
            FS_TRY_STATUS(connection_->run({statement}));
    }
    FS_TRY_STATUS(connection_->run({"COMMIT"}));
    return {};
}

Status SqlStore::compare(StoreProgress& progress)
{
    for (std::size_t i = 0; i < tables_.all().size(); ++i) {
        const SqlTable& table = tables_.all()[i];
        FS_TRY(const bool filled, hasRows(table));
        if (!filled && progress.marks.contains(filledMark(i)))
            return Error{Errc::kGap,
                         "table " + sqlName(table.name)
                             + " has lost its rows: it was emptied: " + kResinkAdvice,
                         ErrorReason::kNeedsResink};
    }
    return {};
}

Status SqlStore::replaceProgress(const std::string& text)
{
    SqlStatement swap;
    const std::string progress = tables_.dialect().add(swap, text);
    const std::string name = tables_.dialect().add(swap, name_);
    if (known_.empty())
        swap.text = "INSERT INTO foreshard_progress (progress,name) VALUES (" + progress + ','
                    + name + ") ON CONFLICT DO NOTHING";
    else
        swap.text = "UPDATE foreshard_progress SET progress=" + progress + " WHERE name=" + name
                    + " AND progress=" + tables_.dialect().add(swap, known_);
    swap.text += " RETURNING 1";
    FS_TRY(const std::string swapped, connection_->run(swap));
    if (swapped.empty())
        return Error{
            Errc::kUnavailable,
            "its progress has changed: another program is writing to it: run only one writer"};
    known_ = text;
    return {};
}

Status SqlStore::commit(std::span<const OutputBatch> batches, StoreProgress& progress)
{
    const std::vector<std::vector<SqlStatement>> byTable = tables_.insertion(batches);
    StoreProgress before{.marks = progress.marks};
    for (std::size_t i = 0; i < byTable.size(); ++i) {
        if (byTable[i].empty() || tables_.all()[i].effect == RowEffect::kChanges) continue;
        if (!progress.marks.emplace(filledMark(i), 1).second) continue;
        // This writer's first row must not hide the loss of another partition's rows.
        FS_TRY(const bool filled, hasAnyPartitionFilled(i));
        if (filled) before.marks[filledMark(i)] = 1;
    }
    FS_TRY_STATUS(connection_->beginTransaction());
    FS_TRY_STATUS(replaceProgress(progressText(progress)));
    FS_TRY_STATUS(compare(before));
    for (const std::vector<SqlStatement>& statements : byTable)
        for (const SqlStatement& statement : statements)
            FS_TRY_STATUS(connection_->run(statement));
    FS_TRY_STATUS(connection_->run({"COMMIT"}));
    return {};
}

}  // namespace foreshard
