#include "engine/server/catalog/row_script.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/server/catalog/statement_text.h"
#include "engine/server/pgwire/copy_format.h"
#include "engine/server/pgwire/values.h"

namespace foreshard::catalog {
namespace {

// One statement is one write, which the server holds in memory.
constexpr std::size_t kScriptStatementBytes = 1U << 20U;
constexpr std::size_t kScriptDeletionsMax = 100;

std::vector<std::optional<std::string>> textsOfRow(const sql::Fields& columns, BytesView row)
{
    sql::RowBatch cells(columns);
    sql::unpackRow(row, cells.columns);
    std::vector<std::optional<std::string>> texts(columns.size());
    for (std::size_t i = 0; i < texts.size(); ++i)
        if (!cells.columns[i].isNullAt(0))
            pg::appendTextValue(texts[i].emplace(), cells.columns[i], {});
    return texts;
}

}  // namespace

Status RowScript::add(const RowEdit& edit, const std::string& idempotencyKey)
{
    const bool deletes = edit.after.empty();
    const Bytes& row = deletes ? edit.before : edit.after;
    const Bytes key = codec_.hasKey() ? codec_.keyOf(row) : Bytes();
    const bool isFull = bytes_ >= kScriptStatementBytes || keys_.contains(key)
                        || (deletes && rows_.size() >= kScriptDeletionsMax);
    if (deletes != deletes_ || idempotencyKey != idempotencyKey_
        || (isFull && idempotencyKey.empty()))
        FS_TRY_STATUS(flush());
    if (idempotencyKey != std::exchange(idempotencyKey_, idempotencyKey))
        FS_TRY_STATUS(write_("SET idempotency_key = '" + idempotencyKey + "';\n"));
    deletes_ = deletes;
    bytes_ += rows_.emplace_back(row).size();
    if (!codec_.hasKey()) return {};
    keys_.insert(key);
    if (deletes)
        storedKeys_.erase(key);
    else if (!storedKeys_.insert(key).second)
        replaces_ = true;
    return {};
}

Status RowScript::finish()
{
    FS_TRY_STATUS(flush());
    return idempotencyKey_.empty() ? Status{} : write_("SET idempotency_key = '';\n");
}

Status RowScript::flush()
{
    if (rows_.empty()) return {};
    const std::string statement = deletes_    ? deleteStatement()
                                  : replaces_ ? upsertStatement()
                                              : copyStatement();
    rows_.clear();
    keys_.clear();
    bytes_ = 0;
    replaces_ = false;
    return write_(statement);
}

std::string RowScript::copyStatement() const
{
    std::string text = "COPY " + table_ + " FROM stdin;\n";
    for (const Bytes& row : rows_) {
        for (const std::optional<std::string>& value : textsOfRow(codec_.table().columns, row))
            pg::appendCopyField(text, value ? &*value : nullptr, false);
        text.back() = '\n';
    }
    return text + "\\.\n";
}

std::string RowScript::upsertStatement() const
{
    const sql::ColumnList all = sql::allColumns(codec_.table().columns.size());
    std::vector<std::string> assignments;
    for (const std::size_t column : all)
        assignments.push_back(namesOf({column}) + " = EXCLUDED." + namesOf({column}));
    return "INSERT INTO " + table_ + " VALUES\n" + tuplesOf(all) + "\nON CONFLICT ("
           + namesOf(codec_.table().primaryKey) + ") DO UPDATE SET "
           + sql::planner::listText(assignments) + ";\n";
}

std::string RowScript::deleteStatement() const
{
    const sql::ColumnList& key = codec_.table().primaryKey;
    return "DELETE FROM " + table_ + " WHERE (" + namesOf(key) + ") IN (\n" + tuplesOf(key)
           + ");\n";
}

std::string RowScript::namesOf(const sql::ColumnList& columns) const
{
    std::vector<std::string> names;
    for (const std::size_t column : columns)
        names.push_back(inQuotes(codec_.table().columns[column].name, '"'));
    return sql::planner::listText(names);
}

std::string RowScript::tuplesOf(const sql::ColumnList& columns) const
{
    std::string text;
    for (const Bytes& row : rows_) {
        const auto values = textsOfRow(codec_.table().columns, row);
        std::vector<std::string> literals;
        for (const std::size_t column : columns) {
            const std::optional<std::string>& value = values[column];
            literals.push_back(value ? inQuotes(*value, '\'') : "NULL");
        }
        text.append(text.empty() ? "(" : ",\n(").append(sql::planner::listText(literals)) += ')';
    }
    return text;
}

}  // namespace foreshard::catalog
