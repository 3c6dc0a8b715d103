#include "engine/connectors/sink/progress_table.h"

#include "engine/common/base/letter_case.h"
#include "engine/connectors/sink/sql_values.h"

namespace foreshard {

Result<std::string> ownTableCreation(const CatalogTable& table, const std::string& columns)
{
    const std::string create = "CREATE TABLE IF NOT EXISTS " + table.sql() + " (" + columns + ')';
    if (!table.exists && table.mayCreateInSchema) return create;
    if (table.exists && table.may("SELECT") && table.may("INSERT") && table.may("UPDATE"))
        return std::string();
    return Error{Errc::kInvalid, "the sink needs the table " + table.sql() + ": the role may not "
                                     + (table.exists ? "write to it" : "create it")}
        .withAdvice(
            "name a schema that the role can use with progress_schema (in --sink: "
            "&progress-schema=), or have an administrator run "
            + (table.exists ? "" : create + "; ") + "GRANT SELECT, INSERT, UPDATE, DELETE ON "
            + table.sql() + " TO the role");
}

ProgressTable::ProgressTable(SqlConnection& connection, SqlTableName sink, std::string schema,
                             std::string writer)
    : connection_(connection),
      dialect_(connection.dialect()),
      sink_(std::move(sink)),
      chosenSchema_(std::move(schema)),
      writer_(std::move(writer))
{
}

Result<std::string> ProgressTable::creation() const
{
    return ownTableCreation(table_, "name TEXT PRIMARY KEY, progress TEXT NOT NULL");
}

Status ProgressTable::locate()
{
    // Returns 2 if the schema has this sink's progress, and 1 if the role can use it.
    const auto choose = [this](const std::string& schema) -> Result<int> {
        FS_TRY(table_, readCatalogTable(connection_, {schema, "foreshard_progress", true}));
        const bool beside =
            sink_.schema.empty() || lowerCase(sink_.schema) == lowerCase(table_.schema);
        sinkName_ = lowerCase(beside ? sink_.table : sink_.schema + '/' + sink_.table);
        if (!table_.may("SELECT")) return 0;
        FS_TRY(const std::string progress, readRow(sinkName_));
        FS_TRY(const std::string records, readRecords());
        return progress.empty() && records.empty() ? int{creation().ok()} : 2;
    };
    FS_TRY(const int first, choose(chosenSchema_.empty() ? sink_.schema : chosenSchema_));
    if (first == 2 || sink_.schema.empty() || !chosenSchema_.empty()) return {};
    const Result<int> second = choose({});
    // kInvalid: the search path has no schema.
    if (!second.ok() && second.error().code != Errc::kInvalid) return second.error();
    if (!second.ok() || *second <= first) FS_TRY_STATUS(choose(sink_.schema));
    return {};
}

Result<std::string> ProgressTable::readRow(const std::string& name)
{
    if (!table_.exists) return std::string();
    if (!table_.may("SELECT")) return creation();
    SqlStatement select{"SELECT progress FROM " + table_.sql() + " WHERE name="};
    select.text += dialect_.add(select, name);
    Result<std::string> found = connection_.run(select);
    if (!found.ok() && found.error().code == Errc::kGap) return std::string();
    return found;
}

Result<std::string> ProgressTable::read()
{
    if (known_.empty()) FS_TRY_STATUS(locate());
    FS_TRY(known_, readRow(sinkName_ + writer_));
    return known_;
}

Status ProgressTable::replace(const std::string& text)
{
    SqlStatement swap;
    const std::string progress = dialect_.add(swap, text);
    const std::string name = dialect_.add(swap, sinkName_ + writer_);
    if (known_.empty())
        swap.text = "INSERT INTO " + table_.sql() + " (progress,name) VALUES (" + progress + ','
                    + name + ") ON CONFLICT DO NOTHING";
    else
        swap.text = "UPDATE " + table_.sql() + " SET progress=" + progress + " WHERE name=" + name
                    + " AND progress=" + dialect_.add(swap, known_);
    swap.text += " RETURNING 1";
    FS_TRY(const std::string swapped, connection_.run(swap));
    if (swapped.empty())
        return Error{
            Errc::kUnavailable,
            "its progress has changed: another program is writing to it: run only one writer"};
    known_ = text;
    return {};
}

SqlStatement ProgressTable::onRows(const std::string& verb, bool allPartitions) const
{
    SqlStatement statement{verb + " FROM " + table_.sql() + " WHERE (name="};
    statement.text += dialect_.add(statement, allPartitions ? sinkName_ : sinkName_ + writer_);
    if (allPartitions)
        statement.text +=
            " OR rtrim(name,'0123456789')=" + dialect_.add(statement, sinkName_ + ".p");
    statement.text += ')';
    return statement;
}

Status ProgressTable::deleteAllPartitions()
{
    known_.clear();
    return connection_.runAll({onRows("DELETE", true)});
}

Result<std::vector<std::string>> ProgressTable::readIfEmpty(const std::string& table,
                                                            bool allPartitions)
{
    SqlStatement select = onRows(selectAll(), allPartitions);
    select.text += " AND NOT EXISTS (SELECT 1 FROM " + table + ')';
    FS_TRY(const std::string texts, connection_.run(select));
    return sql_values::piecesOf(texts, '|');
}

Result<std::vector<std::string>> ProgressTable::readWithCount(const std::string& table)
{
    SqlStatement select = onRows(selectAll(), true);
    select.text = "SELECT (SELECT count(*) FROM " + table + ") || '|' || (" + select.text + ')';
    FS_TRY(const std::string texts, connection_.run(select));
    return sql_values::piecesOf(texts, '|');
}

std::string ProgressTable::selectAll() const
{
    return dialect_.isPostgres ? "SELECT string_agg(progress,'|')"
                               : "SELECT group_concat(progress,'|')";
}

Status ProgressTable::writeRecords(const std::string& text)
{
    SqlStatement upsert{"INSERT INTO " + table_.sql() + " (name,progress) VALUES ("};
    upsert.text += dialect_.add(upsert, sinkName_ + ":tables") + ',';
    upsert.text += dialect_.add(upsert, text)
                   + ") ON CONFLICT (name) DO UPDATE SET progress=excluded.progress";
    return connection_.runAll({upsert});
}

}  // namespace foreshard
