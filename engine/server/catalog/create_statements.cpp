#include "engine/common/base/letter_case.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/model/password_text.h"
#include "engine/query/lookup/lookup_tables.h"
#include "engine/query/pipeline/scalar/postgres_functions.h"
#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/server/catalog/job_replacement.h"
#include "engine/server/catalog/row_builder.h"
#include "engine/server/catalog/sink_destination.h"
#include "engine/server/catalog/statements.h"
#include "engine/server/catalog/time_constants.h"
#include "engine/server/pgwire/resolve_names.h"
#include "engine/server/pgwire/values.h"
#include "engine/server/views/view_messages.h"

namespace foreshard::catalog {
namespace {

using sql::planner::located;
using sql::planner::refusedAt;

// Above the oids of the deployed job's views.
constexpr ObjectId kFirstObjectId = 1'000'000;
constexpr std::uint64_t kObjectIds = 900'000'000;

void addRead(CatalogObject& object, ObjectId id)
{
    if (std::ranges::count(object.reads, id) == 0) object.reads.push_back(id);
}

// Without a connector, so that nothing is contacted.
Result<sql::Output> declaredShape(const std::string& columns, const std::string& functions)
{
    const Result<sql::Plan> plan = sql::compileSql(functions + "CREATE TABLE t (" + columns
                                                   + ") WITH (path = 't.jsonl'); SELECT * FROM t");
    if (!plan.ok()) return plan.error().withoutPosition();
    sql::Output shape{{}, plan->outputs.front().columns};
    const sql::SourceTable& source = plan->sources.front();
    for (const std::size_t column : source.primaryKey) {
        const auto found =
            std::ranges::find(shape.columns, source.columns[column].name, &sql::Field::name);
        shape.primaryKey.push_back(static_cast<std::size_t>(found - shape.columns.begin()));
    }
    return shape;
}

std::string typeTextOf(sql::DataType type)
{
    const sql::DataType element = sql::innermostOf(type);
    std::string text = pg::pgTypeOf(element).sqlName;
    if ((element.isExact() && element.kind != sql::TypeKind::kBigint && element.modifier > 1)
        || sql::isPaddedChar(element))
        text = sql::declaredTypeText(element);
    for (; type.isTypedArray(); type = sql::elementOf(type))
        text += "[]";
    return text;
}

Status checkJobText(const Token& text, const WrittenOptions& options)
{
    for (const WrittenOption& option : options)
        if (!isJobOption(option.name) || isSqlSetting(option.name))
            return errorAt(option.value[0], SqlState::kInvalidParameter,
                           "the option '" + option.name + "' does not apply to a job",
                           "remove it, or write it as a SET statement in the job");
    const std::string exposed = sql::optionWithPassword(text.text);
    if (exposed.empty()) return {};
    return errorAt(
        text, SqlState::kInvalidParameter, "the table option '" + exposed + "' contains a password",
        "write ${NAME} in its place, and set that environment variable on every machine");
}

class Creation {
public:
    Creation(StatementReader& in, const StatementScope& scope) : in_(in), scope_(scope)
    {
        object_.id = kFirstObjectId + static_cast<ObjectId>(SystemRandom().next() % kObjectIds);
    }

    Result<std::string> create()
    {
        const bool replaces = in_.accept({"or", "replace"});
        const std::optional<ObjectKind> kind = readObjectKind(in_);
        if (!kind)
            return refusedAt(in_.peek().at, "CREATE " + upperCase(in_.peek().text),
                             "create a SCHEMA, TABLE, VIEW, MATERIALIZED VIEW, SINK, FUNCTION, "
                             "SECRET or JOB");
        const bool mayExist = in_.accept({"if", "not", "exists"});
        at_ = in_.peek();
        FS_TRY(const ObjectPlace place, scope_.readNewName(in_, *kind));
        const CatalogObject* const old = scope_.catalog.find(place.schema, place.name, *kind);
        const Status isFree = scope_.checkUnreserved(place, *kind, at_);
        if (mayExist && (old != nullptr || !isFree.ok())) {
            scope_.context.notice('"' + place.name + "\" already exists, skipping");
            return tagOf("create", *kind);
        }
        if (!isFree.ok()) return isFree.error();
        object_.kind = *kind;
        object_.schema = place.schema;
        object_.name = place.name;
        if (replaces && *kind == ObjectKind::kJob)
            return refusedAt(at_.at, "replacing a job with a statement",
                             "use `foreshard deploy --job NAME`, which keeps its state");
        if (replaces && old != nullptr && old->kind == *kind && *kind != ObjectKind::kTable)
            replaced_ = old->id;
        if (old != nullptr && replaced_ == 0)
            FS_TRY_STATUS(JobCatalog(scope_.catalog).add(object_));
        if (*kind == ObjectKind::kTable && in_.accept({"as"})) return createTableOfQuery();
        FS_TRY_STATUS(readRest());
        FS_TRY_STATUS(in_.expectEnd());
        FS_TRY_STATUS(add());
        return tagOf("create", *kind);
    }

    Result<std::string> createSink(const CatalogObject& table)
    {
        constexpr std::size_t kKeptNameBytes = 50;
        at_ = in_.peek();
        object_.kind = ObjectKind::kSink;
        object_.schema = table.schema;
        const std::string stem = table.name.substr(0, kKeptNameBytes) + "_sink";
        object_.name = stem;
        for (int i = 2; scope_.catalog.find(table.schema, object_.name, object_.kind) != nullptr;
             ++i)
            object_.name = stem + '_' + std::to_string(i);
        FS_TRY_STATUS(readTarget(table));
        if (pg::isAnyOf(in_.peek(), {"values", "default"}))
            return refusedAt(in_.peek().at, "pushing rows into a table with a connector",
                             "write to its source, or create a table without WITH");
        FS_TRY_STATUS(setQuery(in_.takeUntil({})));
        FS_TRY_STATUS(planJob());
        FS_TRY_STATUS(add());
        scope_.context.notice(scope_.catalog.titleOf(object_) + " now runs this statement: stop it "
                              "with DROP SINK");
        return tagOf("create", object_.kind);
    }

private:
    Status add() const
    {
        return scope_.edit([object = object_, replaced = replaced_](JobCatalog& catalog) -> Status {
            FS_TRY_STATUS(checkOwnDestination(catalog, object, replaced));
            return replaced == 0 ? catalog.add(object) : catalog.replace(replaced, object);
        });
    }

    Status readRest()
    {
        switch (object_.kind) {
            case ObjectKind::kSchema:
                return {};
            case ObjectKind::kTable:
                return readTable();
            case ObjectKind::kView:
            case ObjectKind::kMaterializedView:
                return readView();
            case ObjectKind::kSink:
                return readSink();
            case ObjectKind::kFunction:
                return readFunction();
            case ObjectKind::kJob:
                return readJob();
            case ObjectKind::kSecret:
                break;
        }
        FS_TRY_STATUS(in_.expect({"as"}));
        const Tokens value = in_.takeUntil({});
        object_.definition = value[0].text;
        if (value.size() == 2 && value[0].sql.starts_with('\'') && !value[0].text.empty())
            return {};
        return errorAt(value[0], SqlState::kSyntaxError, "the secret is not one plain string",
                       "write CREATE SECRET name AS 'value'");
    }

    Status readJob()
    {
        FS_TRY_STATUS(readWithClause());
        FS_TRY_STATUS(in_.expect({"as"}));
        const Tokens text = in_.takeUntil({});
        if (text.size() != 2 || text[0].kind != Token::Kind::kString)
            return errorAt(text[0], SqlState::kSyntaxError, "the job is not one string",
                           "write CREATE JOB name AS $$ statements $$");
        FS_TRY_STATUS(checkJobText(text[0], options_));
        FS_TRY_STATUS(
            scope_.cluster.awaitCurrentFormat("a job cannot be created", scope_.context.mayWait));
        object_.definition = sql::withoutComments(text[0].text);
        object_.options = optionsText(options_);
        // The position of an error is one in the job's own text.
        if (const Status planned = planJobChange(scope_, nullptr, object_); !planned.ok()) {
            Error error = planned.error();
            error.position = {};
            return error;
        }
        object_.versions.back().sql = text[0].text;
        return {};
    }

    void addCalledFunctions(const Tokens& words)
    {
        for (std::size_t i = 0; i + 1 < words.size(); ++i)
            for (const CatalogObject& one : scope_.catalog.objects)
                if (one.kind == ObjectKind::kFunction && words[i].isName() && words[i + 1].is("(")
                    && sameName(one.name, words[i].text))
                    addRead(object_, one.id);
    }

    Status readFunction()
    {
        for (const CatalogObject& one : scope_.catalog.objects) {
            if (one.kind == ObjectKind::kSecret || replaced_ != 0) continue;
            const Tokens words = tokensOf(one.definition);
            for (std::size_t i = 0; i + 1 < words.size(); ++i)
                if (words[i].isName() && words[i + 1].is("(")
                    && sameName(words[i].text, object_.name))
                    return refusedAt(
                        at_.at,
                        "hiding a built-in function that " + scope_.catalog.titleOf(one) + " calls",
                        "choose another name");
        }
        const Tokens rest = in_.takeUntil({});
        object_.definition = textOf(rest);
        addCalledFunctions(rest);
        FS_TRY_STATUS(
            located(at_.at, declaredShape("a bigint", functionsText(scope_.catalog, object_))));
        return {};
    }

    Status readWithClause()
    {
        if (!in_.accept({"with"})) return {};
        FS_TRY(const Tokens list, in_.parenthesized());
        FS_TRY(options_, readOptions(list));
        WrittenOptions plain;
        for (WrittenOption& option : options_) {
            if (!option.value[0].is("secret")) {
                plain.push_back(option);
                continue;
            }
            Token& name = option.value[1];
            if (!mentionsSecret(option.name))
                return refusedAt(name.at, "a secret in this option",
                                 "use it for a password or token");
            FS_TRY(const CatalogObject* const secret,
                   scope_.find({pg::objectName(name)}, ObjectKind::kSecret, name));
            addRead(object_, secret->id);
            name.sql = inQuotes(referenceTo(secret->id), '"');
        }
        const std::string exposed =
            sql::optionWithPassword("CREATE TABLE t WITH (" + optionsText(plain) + ')');
        if (!exposed.empty())
            return errorAt(
                list[0], SqlState::kInvalidParameter,
                "the option '" + exposed + "' contains a password, which every login could read",
                "store it with CREATE SECRET, and write password = SECRET name");
        return checkSharedOptions();
    }

    // Every job that reads a table opens it by itself.
    Status checkSharedOptions()
    {
        for (const char* const name : {"slot", "consumer", "group"})
            if (const Token* const value = optionNamed(options_, name))
                return refusedAt(value->at, std::string("the option ") + name + " in the catalog",
                                 "remove it: each job that reads the table has its own position");
        const Token* const uri = optionNamed(options_, "uri");
        if (uri != nullptr && uri->text.starts_with("postgres-cdc:"))
            return refusedAt(uri->at, "this uri in the catalog",
                             "write connector = 'postgres-cdc'");
        const Token* const connector = optionNamed(options_, "connector");
        const std::string kind = connector == nullptr ? "" : lowerCase(connector->text);
        // The default would change with the object's name.
        if ((kind.starts_with("postgres") || kind == "sqlite")
            && optionNamed(options_, "table") == nullptr
            && optionNamed(options_, "table-name") == nullptr)
            options_.push_back({"table", tokensOf(inQuotes(object_.name, '\''))});
        return {};
    }

    Status readTable()
    {
        Tokens columns(1);
        if (in_.peek().is("(")) {
            FS_TRY(columns, in_.parenthesized());
        }
        object_.definition = textOf(columns);
        FS_TRY_STATUS(readWithClause());
        FS_TRY_STATUS(in_.expectEnd());
        if (options_.empty()) {
            FS_TRY_STATUS(definePushedTable(columns));
            const auto isValid = [this](const Tokens& list) { return checkDefaults(list).ok(); };
            object_.definition = textOf(bound(columns, isValid));
            return {};
        }
        object_.options = optionsText(options_);
        addCalledFunctions(columns);
        const Result<sql::Output> source = shapeInJob();
        sql::Options plain;
        for (const auto& [name, value] : options_)
            plain[name] = value[0].text;
        // Queries decide whether the table is a source, a sink or a lookup table.
        if (source.ok() || (!sql::sinkOfTable(plain).ok() && !sql::checkLookupOptions(plain).ok()))
            return setShape(source);
        if (columns.size() == 1) return {};
        return setShape(declaredShape(object_.definition, kJobDialect));
    }

    Tokens bound(const Tokens& definition, const std::function<bool(const Tokens&)>& isValid) const
    {
        if (restoresBackup(scope_)) return definition;
        return withBoundTimes(definition, scope_.context.settings.zone(), isValid);
    }

    Status checkDefaults(const Tokens& list) const
    {
        FS_TRY(const TableColumns table, TableColumns::read(list));
        for (const ColumnDefinition& column : table.columns)
            if (column.initial.size() > 1)
                FS_TRY_STATUS(scope_.select(
                    (QueryWriter(at_.at) << "SELECT" << castTo(column, column.initial)).take(),
                    false));
        return {};
    }

    Status definePushedTable(const Tokens& list)
    {
        FS_TRY_STATUS(scope_.cluster.streams());
        FS_TRY(const TableColumns table, TableColumns::read(list));
        if (table.columns.empty()) return in_.unexpected("a list of columns");
        for (const ColumnDefinition& column : table.columns) {
            if (!RowCodec::isStorableName(column.name.text))
                return refusedAt(column.name.at, "the column name '" + column.name.text + '\'',
                                 "rename it");
            addCalledFunctions(column.initial);
        }
        FS_TRY_STATUS(checkDefaults(list));
        object_.stream = SystemRandom().next() | 1U;
        FS_TRY_STATUS(setShape(declaredShape(table.withoutDefaults, kJobDialect)));
        if (shapeOf(object_).columns.size() == table.columns.size()) return {};
        return refusedAt(at_.at, "this list of columns",
                         "give each column a name and a plain type");
    }

    Result<std::string> createTableOfQuery()
    {
        const auto [query, hasData] = takeQuery();
        FS_TRY(const SelectedRows described, scope_.select(query, false));
        std::vector<std::string> columns;
        for (const sql::Field& column : described.columns)
            columns.push_back(pg::quotedName(column.name) + ' ' + typeTextOf(column.type));
        object_.definition = sql::planner::listText(columns);
        FS_TRY_STATUS(definePushedTable(tokensOf(object_.definition)));
        FS_TRY(RowBuilder rows, RowBuilder::of(object_, {}, at_, scope_));
        if (hasData) FS_TRY_STATUS(rows.addQuery(query));
        FS_TRY(RowEdits edits, rows.take());
        const std::string tag = "SELECT " + std::to_string(edits.size());
        FS_TRY_STATUS(add());
        FS_TRY_STATUS(scope_.transaction.add(object_, {std::move(edits)}));
        return tag;
    }

    // The second is false after WITH NO DATA.
    std::pair<Tokens, bool> takeQuery()
    {
        const Tokens query = in_.takeUntil({});
        const auto isAtEnd = [&query](std::size_t before, const char* word) {
            return pg::tokenAt(query, query.size() - before - 1).is(word);
        };
        const bool isEmpty = isAtEnd(3, "with") && isAtEnd(2, "no") && isAtEnd(1, "data");
        const std::size_t words = isEmpty ? 3 : isAtEnd(2, "with") && isAtEnd(1, "data") ? 2 : 0;
        return {pg::statementOf(query, 0, query.size() - words - 1), !isEmpty};
    }

    Status setQuery(const Tokens& query)
    {
        at_ = query[0];
        if (!pg::isAnyOf(at_, {"select", "with", "values", "table", "("}))
            return StatementReader(query).unexpected("a query");
        const auto reference = [](const pg::Relation& one) {
            return std::vector{referenceTo(one.oid)};
        };
        FS_TRY(const pg::ResolvedQuery resolved,
               pg::resolveNames(query, scope_.names(), reference));
        for (const pg::Relation* const relation : resolved.relations) {
            if (scope_.catalog.find(relation->oid) == nullptr)
                return refusedAt(at_.at,
                                 "a view or sink that reads " + relation->name
                                     + ", which is not in the catalog,",
                                 "read only what CREATE has made");
            addRead(object_, relation->oid);
        }
        addCalledFunctions(query);
        object_.definition = textOf(resolved.tokens);
        return {};
    }

    Status readView()
    {
        std::vector<std::string> names;
        if (in_.peek().is("(")) {
            FS_TRY(names, in_.nameList());
            object_.target = '(' + namesText(names) + ')';
        }
        if (object_.kind != ObjectKind::kView) FS_TRY_STATUS(readWithClause());
        FS_TRY_STATUS(in_.expect({"as"}));
        const auto [query, hasData] = takeQuery();
        if (!hasData)
            return refusedAt(at_.at, "WITH NO DATA", "remove it: the view is always current");
        FS_TRY_STATUS(setQuery(query));
        if (object_.kind != ObjectKind::kView) return planJob();
        Result<SelectedRows> described = scope_.select(query, false);
        const auto isValid = [&](const Tokens& other) {
            if (described.ok()) return scope_.select(other, false).ok();
            return setQuery(other).ok() && shapeInJob().ok();
        };
        FS_TRY_STATUS(setQuery(bound(query, isValid)));
        // Only a job can read a table with a connector.
        if (!described.ok()) {
            const Result<sql::Output> inJob = shapeInJob();
            const bool isForJobs = described.error().position.line == 0;
            return inJob.ok() || isForJobs ? setShape(inJob) : described.error();
        }
        sql::Fields& columns = described->columns;
        if (names.size() > columns.size())
            return errorAt(at_, SqlState::kSyntaxError, "the view has more names than columns",
                           "remove some");
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (i < names.size()) columns[i].name = names[i];
            if (std::ranges::count(std::span(columns).first(i), columns[i].name, &sql::Field::name)
                > 0)
                return errorAt(at_, SqlState::kDuplicateColumn,
                               "two columns are named \"" + columns[i].name + '"',
                               "rename one with AS");
        }
        return setShape(sql::Output{{}, std::move(columns)});
    }

    Status readTarget(const CatalogObject& table)
    {
        if (table.kind != ObjectKind::kTable || table.stream != 0)
            return errorAt(at_, SqlState::kWrongObjectType,
                           scope_.catalog.titleOf(table) + " has no connector",
                           "write to a table that was created WITH one");
        addRead(object_, table.id);
        object_.target = inQuotes(referenceTo(table.id), '"');
        if (!in_.peek().is("(") || pg::isAnyOf(in_.peek(1), {"select", "with", "("})) return {};
        FS_TRY(const std::vector<std::string> columns, in_.nameList());
        object_.target += " (" + namesText(columns) + ')';
        return {};
    }

    Status readSink()
    {
        if (in_.accept({"into"})) {
            FS_TRY(const CatalogObject* const table, scope_.readObject(in_, ObjectKind::kTable));
            FS_TRY_STATUS(readTarget(*table));
        }
        QueryWriter query(in_.peek().at);
        const bool readsRelation = in_.accept({"from"});
        if (readsRelation) query << "SELECT * FROM" << in_.takeUntil({"with"});
        FS_TRY_STATUS(readWithClause());
        if (!readsRelation) {
            FS_TRY_STATUS(in_.expect({"as"}));
            query << in_.takeUntil({});
        }
        FS_TRY_STATUS(in_.expectEnd());
        FS_TRY_STATUS(setQuery(query.take()));
        return planJob();
    }

    Status planJob()
    {
        const bool hasConnector = object_.kind == ObjectKind::kSink && object_.target.empty();
        for (const WrittenOption& option : options_)
            if (!hasConnector && !isJobOption(option.name))
                return errorAt(option.value[0], SqlState::kInvalidParameter,
                               "the option '" + option.name + "' is unknown",
                               "use " + jobOptionNames());
        const std::string& zone = scope_.context.settings.zoneName();
        if (!zone.empty() && optionNamed(options_, "time_zone") == nullptr)
            options_.push_back({"time_zone", tokensOf(inQuotes(zoneSettingOf(zone), '\''))});
        object_.options = optionsText(options_);
        return located(at_.at, planJobChange(scope_, scope_.catalog.find(replaced_), object_));
    }

    // SET counts an offset westwards, as PostgreSQL does.
    static std::string zoneSettingOf(const std::string& zone)
    {
        return zone.find_first_of(":T") != std::string::npos ? sql::withOppositeOffset(zone) : zone;
    }

    Result<sql::Output> shapeInJob() const
    {
        const auto streams = scope_.cluster.streams();
        FS_TRY(
            const JobDefinition definition,
            JobDefinition::of(scope_.catalog, object_, streams.ok() ? streams->get() : nullptr, 0));
        FS_TRY(const SqlJob job, definition.compile());
        return job.plan.outputs.front();
    }

    Status setShape(Result<sql::Output> shape)
    {
        if (!shape.ok()) return located(at_.at, shape.error());
        shape->name = object_.name;
        if (object_.kind == ObjectKind::kView) shape->primaryKey.clear();
        object_.shape = encodeView(*shape);
        return {};
    }

    StatementReader& in_;
    const StatementScope& scope_;
    CatalogObject object_;
    WrittenOptions options_;
    ObjectId replaced_ = 0;
    Token at_;  // for errors of the planner
};

}  // namespace

Result<std::string> runCreate(StatementReader& in, const StatementScope& scope)
{
    return Creation(in, scope).create();
}

Result<std::string> createSinkInto(const CatalogObject& table, StatementReader& in,
                                   const StatementScope& scope)
{
    FS_TRY_STATUS(scope.checkMayDefine());
    return Creation(in, scope).createSink(table);
}

}  // namespace foreshard::catalog
