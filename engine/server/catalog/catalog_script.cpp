#include "engine/server/catalog/catalog_script.h"

#include "engine/connectors/broker/whole_writes.h"
#include "engine/server/catalog/definitions.h"
#include "engine/server/catalog/row_script.h"
#include "engine/server/catalog/write_keys.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/tables/table_history.h"

#include <map>

namespace foreshard::catalog {
namespace {

// The condition lets psql notice that the script has been cut off.
constexpr char kScriptHead[] = R"(\set ON_ERROR_STOP on
\set AUTOCOMMIT on
\if true
SET client_encoding = 'UTF8';
SET TimeZone = 'UTC';
SET search_path = public;
SET statement_timeout = 0;
SET idempotency_key = '';
SET restores_backup = on;
)";
constexpr char kScriptEnd[] = "SET restores_backup = off;\n\\endif\n";

// The committed messages of one table, as of the same moment for all tables.
struct SavedTable {
    Status visit(const MessageVisitor& visitor) const
    {
        return visitCommitted(*stream, id, moment, visitor);
    }

    std::uint64_t id = 0;
    std::unique_ptr<TableStream> stream;
    CommitRecord moment;
};

// In the order of their last changes.
Status writeCurrentRows(const SavedTable& saved, const RowCodec& codec, RowScript& out)
{
    std::map<Bytes, std::uint64_t> places;  // by key
    std::map<std::uint64_t, Bytes> rows;
    std::uint64_t count = 0;
    FS_TRY_STATUS(saved.visit([&](BytesView message) -> Status {
        FS_TRY(RowEdit edit, codec.editOf(message));
        const Bytes key = codec.keyOf(edit.after.empty() ? edit.before : edit.after);
        if (const auto old = places.extract(key)) rows.erase(old.mapped());
        if (!edit.after.empty()) rows[places[key] = ++count] = std::move(edit.after);
        return {};
    }));
    for (auto& [place, row] : rows)
        FS_TRY_STATUS(out.add({{}, std::move(row)}));
    return out.finish();
}

// The versions of a row matter to a table with event time. An idempotency key needs its write.
Status writeRows(const JobCatalog& catalog, const CatalogObject& table, const SavedTable& saved,
                 const std::string& replica, const ScriptOutput& write)
{
    const RowCodec codec(shapeOf(table));
    RowScript out(qualifiedName(catalog, table), codec, write);
    FS_TRY(const TableColumns columns, TableColumns::read(tokensOf(table.definition)));
    FS_TRY(const auto keys, readWriteKeys(replica, saved.id, *saved.stream));
    if (codec.hasKey() && columns.eventTime.empty() && keys.empty())
        return writeCurrentRows(saved, codec, out);
    FS_TRY_STATUS(saved.visit([&](BytesView message) -> Status {
        FS_TRY(const RowEdit edit, codec.editOf(message));
        const auto key = keys.find(WriteMark::of(message).write);
        return out.add(edit, key == keys.end() ? "" : key->second.text());
    }));
    return out.finish();
}

// Each secret gets a variable of its own. Those in capitals belong to psql.
std::map<ObjectId, std::string> variablesOfSecrets(const JobCatalog& catalog)
{
    std::map<ObjectId, std::string> variables;
    std::set<std::string> taken;
    for (const bool keepsName : {true, false}) {
        for (const CatalogObject& object : catalog.objects) {
            if (object.kind != ObjectKind::kSecret) continue;
            std::string stem = object.name == upperCase(object.name) ? "secret_" : "";
            for (const char c : object.name)
                stem += std::isalnum(static_cast<unsigned char>(c)) != 0 ? c : '_';
            if ((stem == object.name) != keepsName) continue;
            std::string& variable = variables[object.id] = stem;
            for (int i = 2; !taken.insert(variable).second; ++i)
                variable = stem + '_' + std::to_string(i);
        }
    }
    return variables;
}

// One transaction, so that the script can be repeated after a variable was missing.
std::string secretsScript(const JobCatalog& catalog)
{
    const std::map<ObjectId, std::string> variables = variablesOfSecrets(catalog);
    std::string text;
    for (const CatalogObject& object : catalog.objects)
        if (variables.contains(object.id))
            text += "CREATE SECRET " + qualifiedName(catalog, object) + " AS :'"
                    + variables.at(object.id) + "';\n";
    if (text.empty()) return text;
    return "-- Give each secret with psql -v NAME=VALUE.\nBEGIN;\n" + text + "COMMIT;\n";
}

// psql would take :n, as in a[1:n], for a variable.
std::string withoutVariables(const std::string& statement)
{
    Tokens words = tokensOf(statement);
    for (std::size_t i = 1; i < words.size(); ++i)
        if (words[i - 1].is(":") && !words[i].is(":") && !pg::tokenAt(words, i - 2).is(":"))
            words[i].afterSpace = words[i].afterSpace || words[i].kind != Token::Kind::kSymbol;
    return textOf(words);
}

bool mayWriteSinks(const CatalogObject& object)
{
    return object.kind == ObjectKind::kSink || object.kind == ObjectKind::kJob;
}

// The consent to delete a sink's rows was given for another job.
std::string creationScript(const JobCatalog& catalog, CatalogObject object)
{
    const bool isSink = object.kind == ObjectKind::kSink;
    if (Result<WrittenOptions> options = readOptions(tokensOf(object.options));
        mayWriteSinks(object) && options.ok()) {
        std::erase_if(*options, [](const WrittenOption& one) { return one.name == "rewrite"; });
        object.options = optionsText(*options);
    }
    std::string text = withoutVariables(createStatementOf(catalog, object)) + ";\n";
    if (isSink) text.insert(sizeof "CREATE", "OR REPLACE ");
    if (object.kind == ObjectKind::kJob || !capturesChanges(object.job)) return text;
    return "SET replaces_job = '" + std::to_string(object.job.id) + "';\n" + text
           + "SET replaces_job = '';\n";
}

}  // namespace

bool capturesChanges(const CatalogJob& job)
{
    const Result<RunWords> words = decodeSettings(job.settings);
    return words.ok() && words->sql.contains("postgres-cdc");
}

Status writeCatalogScript(const JobCatalog& catalog, const std::string& replica,
                          const ScriptOutput& write)
{
    FS_TRY_STATUS(write(kScriptHead + secretsScript(catalog)));
    std::shared_ptr<TableStreams> streams;
    CommitRecord moment;
    for (const CatalogObject& object : catalog.objects) {
        if (object.kind == ObjectKind::kSecret || mayWriteSinks(object)) continue;
        FS_TRY_STATUS(write(creationScript(catalog, object)));
        if (object.stream == 0) continue;
        if (!streams) {
            FS_TRY(streams, TableStreams::open(replica));
            FS_TRY(moment, newestCommit(*streams->commitStream()));
        }
        const SavedTable saved{object.stream, streams->streamOf(object.stream), moment};
        FS_TRY_STATUS(
            writeRows(catalog, object, saved, replica, write).during(catalog.titleOf(object)));
    }
    return write(kScriptEnd);
}

std::string sinksScript(const JobCatalog& catalog)
{
    std::string text;
    for (const CatalogObject& object : catalog.objects)
        if (mayWriteSinks(object)) text += creationScript(catalog, object);
    return text.empty() ? text : kScriptHead + text + kScriptEnd;
}

}  // namespace foreshard::catalog
