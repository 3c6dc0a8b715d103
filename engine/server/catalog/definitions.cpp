#include "engine/server/catalog/definitions.h"

#include "engine/common/base/letter_case.h"
#include "engine/server/views/view_definitions.h"
#include "engine/server/views/view_messages.h"

#include <charconv>

namespace foreshard::catalog {
namespace {

const CatalogObject* referencedBy(const Token& token, const JobCatalog& catalog)
{
    if (token.kind != Token::Kind::kQuotedName || !token.text.starts_with('#')) return nullptr;
    ObjectId id = 0;
    std::from_chars(token.text.data() + 1, token.text.data() + token.text.size(), id);
    return referenceTo(id) == token.text ? catalog.find(id) : nullptr;
}

Result<ColumnDefinition> readColumn(const Tokens& element, QueryWriter& kept)
{
    const Words constraints = {"not",   "null",   "primary",    "default",   "constraint", "as",
                               "check", "unique", "references", "generated", "metadata"};
    StatementReader in(element);
    ColumnDefinition column{in.peek()};
    FS_TRY_STATUS(in.name());
    column.type = in.takeUntil(constraints);
    // As in PostgreSQL, the column keeps months.
    if (column.type[0].is("interval") && (column.type.size() == 2 || column.type[1].is("[")))
        column.type[0].text = column.type[0].sql = "calendar_interval";
    kept << Tokens{column.name, {}} << column.type;
    while (!in.isAtEnd()) {
        if (in.accept({"constraint"})) {
            FS_TRY_STATUS(in.name());
        } else if (in.accept({"not", "null"})) {
            column.isRequired = true;
            kept << "NOT NULL";
        } else if (in.accept({"primary", "key"})) {
            in.accept({"not", "enforced"});
            kept << "PRIMARY KEY";
        } else if (in.accept({"default"})) {
            column.initial = in.takeUntil(constraints);
        } else if (!in.accept({"null"})) {
            return sql::planner::refusedAt(
                in.peek().at, upperCase(in.peek().text) + " in a table without a connector",
                "use only NOT NULL, PRIMARY KEY and DEFAULT");
        }
    }
    return column;
}

pg::RelationKind relationKindOf(ObjectKind kind)
{
    if (kind == ObjectKind::kTable) return pg::RelationKind::kTable;
    return kind == ObjectKind::kView ? pg::RelationKind::kView
                                     : pg::RelationKind::kMaterializedView;
}

}  // namespace

std::string referenceTo(ObjectId id) { return '#' + std::to_string(id); }

std::string withNames(const std::string& text, const JobCatalog& catalog, const ObjectNamer& namer)
{
    const Tokens stored = tokensOf(text);
    Tokens named;
    for (std::size_t i = 0; i < stored.size(); ++i) {
        Token& token = named.emplace_back(stored[i]);
        const CatalogObject* const object = referencedBy(token, catalog);
        if (object == nullptr) continue;
        token.sql = namer(*object);
        if (object->kind == ObjectKind::kSecret && token.sql.starts_with('\'') && i > 0)
            named.erase(named.end() - 2);  // the word SECRET
        else if (stored[i + 1].is("as") && ('.' + token.sql).ends_with('.' + stored[i + 2].sql))
            i += 2;
    }
    return textOf(named);
}

std::string qualifiedName(const JobCatalog& catalog, const CatalogObject& object)
{
    if (nameGroupOf(object.kind) != ObjectKind::kTable) return pg::quotedName(object.name);
    const CatalogObject* const schema = catalog.find(object.schema);
    return (schema == nullptr ? "public" : pg::quotedName(schema->name)) + '.'
           + pg::quotedName(object.name);
}

Result<WrittenOptions> readOptions(const Tokens& list)
{
    WrittenOptions options;
    for (const Tokens& item : splitAtCommas(list)) {
        StatementReader in(item);
        std::string name;
        for (const Token& part : in.takeUntil({"="}))
            name += lowerCase(part.text);
        FS_TRY_STATUS(in.expect({"="}));
        Tokens value = in.takeUntil({});
        if (value.size() != (value[0].is("secret") ? 3U : 2U) || name.empty())
            return errorAt(item[0], SqlState::kSyntaxError, "syntax error in an option",
                           "write name = 'value', or name = SECRET name");
        if (optionNamed(options, name) != nullptr)
            return errorAt(item[0], SqlState::kSyntaxError, "an option is given twice",
                           "remove one");
        if (value.size() == 2 && value[0].kind != Token::Kind::kString)
            value[0] = {Token::Kind::kString, value[0].text, inQuotes(value[0].text, '\''),
                        value[0].at};
        options.push_back({std::move(name), std::move(value)});
    }
    return options;
}

std::string optionsText(const WrittenOptions& options)
{
    std::vector<std::string> items;
    for (const auto& [name, value] : options)
        items.push_back((pg::quotedName(name) == name ? name : inQuotes(name, '\'')) + " = "
                        + textOf(value));
    return sql::planner::listText(items);
}

const Token* optionNamed(const WrittenOptions& options, const std::string& name)
{
    const auto found = std::ranges::find(options, name, &WrittenOption::name);
    return found == options.end() ? nullptr : found->value.data();
}

Result<TableColumns> TableColumns::read(const Tokens& list)
{
    TableColumns table;
    QueryWriter kept(list[0].at);
    bool isFirst = true;
    for (const Tokens& element : splitAtCommas(list)) {
        if (!std::exchange(isFirst, false)) kept << ",";
        const bool isWatermark = StatementReader(element).accept({"watermark", "for"});
        if (isWatermark) table.eventTime = element[2].text;
        if (isWatermark
            || pg::isAnyOf(element[0],
                           {"primary", "constraint", "unique", "check", "foreign", "like"})) {
            kept << element;
            continue;
        }
        FS_TRY(table.columns.emplace_back(), readColumn(element, kept));
    }
    table.withoutDefaults = textOf(kept.take());
    return table;
}

sql::Output shapeOf(const CatalogObject& object)
{
    std::vector<sql::Output> shapes = decodeViews(object.shape);
    return shapes.empty() ? sql::Output() : std::move(shapes.front());
}

Bytes shapeOfJob(const sql::Plan& plan)
{
    Bytes shape;
    for (const sql::Output& output : plan.outputs)
        if (output.materialized) shape += encodeView(output);
    return shape;
}

SharedJobCatalog withViewsOfJobs(SharedJobCatalog catalog)
{
    if (!std::ranges::contains(catalog->objects, ObjectKind::kJob, &CatalogObject::kind))
        return catalog;
    const auto all = std::make_shared<JobCatalog>(*catalog);
    for (const CatalogObject& object : catalog->objects) {
        if (object.kind != ObjectKind::kJob) continue;
        sql::Options queries = viewDefinitionsIn(object.definition);
        // Ids are random, so the next few are free.
        for (ObjectId id = object.id; const sql::Output& view : decodeViews(object.shape))
            all->objects.push_back({.id = ++id,
                                    .kind = ObjectKind::kMaterializedView,
                                    .schema = object.id,
                                    .name = view.name,
                                    .definition = queries[lowerCase(view.name)],
                                    .shape = encodeView(view),
                                    .job = {.id = object.job.id, .since = object.job.since}});
    }
    return all;
}

std::string storedNameOf(const CatalogObject& object)
{
    const bool isStored = object.stream != 0 || object.kind == ObjectKind::kMaterializedView;
    return isStored ? referenceTo(object.id) : "";
}

void describeObjects(const JobCatalog& catalog, pg::Catalog& out)
{
    const ObjectNamer namer = std::bind_front(qualifiedName, std::cref(catalog));
    for (const CatalogObject& object : catalog.objects) {
        if (nameGroupOf(object.kind) == ObjectKind::kSchema)
            out.schemas.push_back({object.id, object.name});
        if (object.kind == ObjectKind::kFunction)
            out.functions.push_back({object.name, createStatementOf(catalog, object)});
        if (nameGroupOf(object.kind) != ObjectKind::kTable || object.kind == ObjectKind::kSink)
            continue;
        sql::Output shape = shapeOf(object);
        pg::Relation& relation = out.relations.emplace_back();
        relation.oid = object.id;
        relation.schema = object.schema;
        relation.name = object.name;
        relation.kind = relationKindOf(object.kind);
        relation.columns = std::move(shape.columns);
        relation.primaryKey = std::move(shape.primaryKey);
        relation.storedAs = storedNameOf(object);
        if (object.kind == ObjectKind::kTable) continue;
        relation.definition = withNames(object.definition, catalog, namer);
        std::ranges::copy_if(object.reads, std::back_inserter(relation.reads),
                             [&out](ObjectId id) { return out.relationOf(id) != nullptr; });
    }
}

std::string createStatementOf(const JobCatalog& catalog, const CatalogObject& object)
{
    const auto shown = [&catalog](const std::string& text) {
        return withNames(text, catalog, std::bind_front(qualifiedName, std::cref(catalog)));
    };
    std::string text =
        "CREATE " + upperCase(nameOf(object.kind)) + ' ' + qualifiedName(catalog, object);
    if (object.kind == ObjectKind::kSchema) return text;
    if (object.kind == ObjectKind::kSecret) return text + " AS '***'";
    if (object.kind == ObjectKind::kFunction) return text + object.definition;
    if (object.kind == ObjectKind::kJob)
        return text + (object.options.empty() ? "" : " WITH (" + object.options + ')') + " AS "
               + inQuotes(object.definition, '\'');
    if (object.kind != ObjectKind::kTable) return text + ' ' + shown(storedClausesOf(object));
    if (!object.definition.empty()) text += " (" + object.definition + ')';
    return object.options.empty() ? text : text + " WITH (" + shown(object.options) + ')';
}

std::string storedClausesOf(const CatalogObject& object)
{
    std::string text = object.target;
    if (!text.empty() && object.kind == ObjectKind::kSink) text.insert(0, "INTO ");
    if (!object.options.empty()) text += " WITH (" + object.options + ')';
    return text + " AS " + object.definition;
}

JobVersions shownVersionsOf(const JobCatalog& catalog, const CatalogObject& object)
{
    JobVersions versions = object.versions;
    for (JobVersion& version : versions)
        version.sql =
            "CREATE OR REPLACE " + upperCase(nameOf(object.kind)) + ' '
            + qualifiedName(catalog, object) + ' '
            + withNames(version.sql, catalog, std::bind_front(qualifiedName, std::cref(catalog)));
    return versions;
}

}  // namespace foreshard::catalog
