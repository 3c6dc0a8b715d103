#include "engine/query/sql/binding/table_definition.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/password_text.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/binding/bind_call.h"
#include "engine/query/sql/binding/bind_expression.h"
#include "engine/query/sql/binding/bind_type.h"
#include "engine/query/sql/binding/nested_types.h"
#include "engine/query/sql/planning/change_rules.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql::planner {
namespace {

bool isGenerated(const Syntax& constraint)
{
    return constraint["contype"].text == "CONSTR_GENERATED";
}

Result<Scalar> bindComputed(const Syntax& column, Relation& stored, Catalog& catalog)
{
    FS_TRY(Scalar value,
           ExpressionBinder(catalog, stored).bind(column["constraints"].items[0]["raw_expr"]));
    if (column["typeName"]["names"].items[0].text == "$computed") return value;
    return bindConversion(catalog, std::move(value), column["typeName"]);
}

std::uint8_t timeDigitsOf(const Syntax& typeName, DataType type)
{
    if (!type.isTemporal() || typeName["typmods"].items.empty()) return 0;
    const std::string& digits = typeName["typmods"].items[0]["ival"].text;
    if (digits.size() > 1 || digits > "6") return 9;
    return digits > "3" ? 6 : 3;
}

// Flink's names for the fields of a message and of a Debezium event.
std::optional<std::string> fieldOfMetadata(std::string key, Envelope envelope)
{
    if (key.starts_with("value.")) key.erase(0, key.find('.') + 1);
    if (key == "timestamp" || key == "topic" || key == "partition" || key == "offset"
        || key == "key" || key.starts_with("header."))
        return '_' + key;
    if (envelope != Envelope::kDebezium) return std::nullopt;
    if (key == "ingestion-timestamp") return "ts_ms";
    if (key == "source.timestamp") return "source.ts_ms";
    if (key == "source.database") return "source.db";
    return key.starts_with("source.") ? std::optional(key) : std::nullopt;
}

}  // namespace

Result<TableDefinition> TableDefinition::declare(const Syntax& statement, Catalog& catalog)
{
    TableDefinition table;
    table.table_.name = statement["relation"]["relname"].text;
    table.at_ = statement["relation"].at;
    for (const Syntax& option : statement["options"].items)
        FS_TRY_STATUS(table.addOption(option));
    FS_TRY_STATUS(table.chooseEnvelope());
    if (readsDatabaseLog(table.table_.options)
        && (table.option("uri") + table.option("table-name")).empty())
        table.table_.options.emplace("table", table.table_.name);
    table.jobZone_ = catalog.timeZone;
    table.keepsLocalTime_ = catalog.isPostgres();
    table.hasFixedIntervals_ = catalog.options.hasFixedIntervals && !catalog.isPostgres();
    FS_TRY_STATUS(table.addElements(statement));
    if (table.table_.columns.empty()) return table;
    // Mistakes are reported even if no query reads the table.
    Catalog scratch{.options = catalog.options,
                    .timeZone = catalog.timeZone,
                    .functions = catalog.functions,
                    .dialect = catalog.dialect};
    FS_TRY_STATUS(table.scanOf(table.table_, scratch));
    return table;
}

Status TableDefinition::addElements(const Syntax& statement)
{
    for (const Syntax& element : statement["tableElts"].items)
        FS_TRY_STATUS(element.type == "ColumnDef" ? addColumn(element)
                                                  : addConstraint(element, {}));
    applyZoneToEventTime(table_.columns);
    return {};
}

// A table's own zone makes its event time an instant. In PostgreSQL's dialect, the job's zone does
// so only for a database's log, whose watermark is the server's clock.
void TableDefinition::applyZoneToEventTime(Fields& columns) const
{
    const bool usesJobZone = !keepsLocalTime_ || readsDatabaseLog(table_.options);
    if (timeZone().empty() && (jobZone_.empty() || !usesJobZone)) return;
    for (Field& field : columns)
        if (field.type.form == TypeForm::kLocal && !watermark_.empty()
            && watermark_[0].has("fields")
            && sameName(watermark_[0]["fields"].items.back().text, field.name))
            field.type.form = TypeForm::kPlain;
}

// A declared key replaces that of the catalog, and computed columns come last.
Status TableDefinition::addCatalogColumns(const CompileOptions& options, SqlDialect dialect)
{
    if (options.checkTable) FS_TRY_STATUS(options.checkTable(table_.options, TableUse::kSource));
    FS_TRY(const std::string list, options.describeTable(table_.name, table_.options));
    if (list.empty()) return Error{Errc::kInvalid, "it has no columns: add one in the database"};
    table_.options[kCatalogColumnsOption] = list;
    std::vector<Tokens> statements;
    FS_TRY_STATUS(splitStatements("CREATE TABLE t (" + list + ')', statements));
    FS_TRY(const Syntax statement, parseStatement(std::move(statements.front()), dialect));
    const std::vector<Syntax> declaredKey = std::exchange(key_, {});
    FS_TRY_STATUS(addElements(statement));
    if (!declaredKey.empty()) key_ = declaredKey;
    for (const auto& [place, column] : std::exchange(computed_, {}))
        computed_.emplace(table_.columns.size() + place, column);
    return {};
}

std::string TableDefinition::option(const std::string& name) const
{
    return table_.options.contains(name) ? lowerCase(table_.options.at(name)) : "";
}

std::string TableDefinition::timeZone() const
{
    for (const char* name : {"time_zone", "time-zone"})
        if (table_.options.contains(name)) return table_.options.at(name);
    return {};
}

bool TableDefinition::isDatabase() const
{
    if (readsDatabaseLog(table_.options)) return false;
    const std::string kind = option("connector") + option("uri");
    for (const Connector& connector : allConnectors())
        if (kind.starts_with(connector.name))
            return connector.sink && connector.sink->kind == SinkKind::kDatabase;
    return false;
}

Status TableDefinition::addOption(const Syntax& option)
{
    const std::string name = lowerCase(option["defname"].text);
    const bool hasValue = option["arg"].type == "String";
    // After a typing mistake, the name may be a part of a password.
    const auto isSecret = [](const auto& other) { return mentionsSecret(other.first); };
    if (mayContainPassword(name)
        || (!hasValue && (mentionsSecret(name) || std::ranges::any_of(table_.options, isSecret))))
        return invalidAt(option.at, "an option has no value: write it as name = 'value'");
    if (!hasValue) return invalidAt(option.at, "option '" + name + "' has no value: add = 'value'");
    if (table_.options.emplace(name, option["arg"].text).second) return {};
    return invalidAt(option.at, "option '" + name + "' is given twice: remove one");
}

Status TableDefinition::chooseEnvelope()
{
    const std::string envelope = option("envelope");
    if (!envelope.empty() && envelope != "none" && envelope != "debezium" && envelope != "upsert")
        return invalidAt(at_, "unknown envelope '" + envelope + "': use 'debezium' or 'upsert'");
    if (envelope == "debezium" || readsDatabaseLog(table_.options)
        || (option("format") + option("value.format")).starts_with("debezium"))
        table_.envelope = Envelope::kDebezium;
    else if (envelope == "upsert" || option("connector") == "upsert-kafka")
        table_.envelope = Envelope::kUpsert;
    return {};
}

Status TableDefinition::addColumn(const Syntax& column)
{
    const std::vector<Syntax>& constraints = column["constraints"].items;
    if (constraints.size() == 1 && isGenerated(constraints[0])) {
        computed_.emplace(table_.columns.size() + computed_.size(), column);
        return {};
    }
    FS_TRY(DataType type, bindColumnType(column["typeName"]));
    const bool isChangelog = table_.envelope == Envelope::kDebezium;
    if (isChangelog && hasFixedIntervals_ && hasMonths(type))
        type = preciseType(TypeKind::kInterval);
    // A database's intervals may have months.
    const bool hasCalendar = type.kind == TypeKind::kInterval && isChangelog && !hasFixedIntervals_;
    table_.columns.push_back(
        {column["colname"].text, hasCalendar ? foreignType(ForeignKind::kCalendarInterval) : type});
    timeDigits_.push_back(timeDigitsOf(column["typeName"], type));
    for (const Syntax& constraint : constraints)
        FS_TRY_STATUS(addConstraint(constraint, column["colname"]));
    return {};
}

Status TableDefinition::addConstraint(const Syntax& constraint, const Syntax& column)
{
    const std::string& kind = constraint["contype"].text;
    if (isGenerated(constraint))
        return refusedAt(constraint.at, "a constraint on a computed column", "remove it");
    if (kind == "CONSTR_NOTNULL") table_.required.push_back(table_.columns.size() - 1);
    if (kind == "CONSTR_PRIMARY") {
        if (!key_.empty())
            return invalidAt(constraint.at,
                             "the table has two primary keys: write PRIMARY KEY (a, b)");
        key_ = constraint.has("keys") ? constraint["keys"].items : std::vector{column};
    }
    if (kind != "CONSTR_CHECK") return {};
    const Syntax& test = constraint["raw_expr"];
    if (calledName(test) == "$metadata" && !column.text.empty()) return addMetadata(test);
    if (calledName(test) != "$watermark" || test["args"].items.size() != 2)
        return refusedAt(constraint.at, "CHECK", "filter with WHERE");
    if (!watermark_.empty())
        return invalidAt(constraint.at, "the table has two watermarks: remove one");
    watermark_ = test["args"].items;
    return {};
}

Status TableDefinition::addMetadata(const Syntax& call)
{
    const std::vector<Syntax>& arguments = call["args"].items;
    const std::string key = arguments.empty() ? "" : arguments[0]["sval"].text;
    const std::optional<std::string> field = fieldOfMetadata(key, table_.envelope);
    if (!field)
        return refusedAt(call.at, "the metadata '" + key + "'",
                         "use timestamp, topic, partition, offset, key or header.NAME, or "
                         "source.NAME of a Debezium event");
    metadata_[table_.columns.size() - 1] = *field;
    if (arguments.size() == 1) writesMetadata_ = call.at;
    return {};
}

Result<SourceTable> TableDefinition::open(TableUse use, const CompileOptions& options,
                                          const Fields& queried) const
{
    const std::string owner = "table " + table_.name;
    if (const Status valid =
            options.checkTable ? options.checkTable(table_.options, use) : Status{};
        !valid.ok())
        return located(at_, valid.error().during(owner));
    if (use != TableUse::kSource && !computed_.empty())
        return refusedAt(computed_.begin()->second.at,
                         "a computed column in a sink or lookup table", "compute it in the query");
    if (use == TableUse::kLookup && table_.envelope != Envelope::kNone)
        return refusedAt(at_, "a changelog as a lookup table", "join it without FOR SYSTEM_TIME");
    if (use != TableUse::kSource && writesMetadata_)
        return refusedAt(*writesMetadata_, "a METADATA column in a sink or lookup table",
                         "declare it VIRTUAL");
    SourceTable table = table_;
    for (auto place = metadata_.rbegin(); use != TableUse::kSource && place != metadata_.rend();
         ++place)
        table.columns.erase(table.columns.begin() + static_cast<std::ptrdiff_t>(place->first));
    if (use != TableUse::kSink && !isDatabase() && timeZone().empty() && !jobZone_.empty())
        table.options["time_zone"] = jobZone_;
    if (table.columns.empty()) table.columns = queried;
    if (table.columns.empty() && options.inferColumns) {
        table.isInferred = true;
        FS_TRY(table.columns, located(at_, options.inferColumns(table.options).during(owner)));
        applyZoneToEventTime(table.columns);
    }
    if (table.columns.empty())
        return invalidAt(at_, owner + " has no columns: list them with their types");
    Relation stored;
    for (const Field& field : table.columns)
        stored.columns.push_back({field.name, stored.columns.size()});
    for (const Syntax& name : key_) {
        FS_TRY(const std::size_t place, stored.placeOf(name, owner));
        if (std::count(table.primaryKey.begin(), table.primaryKey.end(), place) > 0)
            return invalidAt(name.at, "the primary key has '" + name.text + "' twice: remove one");
        table.primaryKey.push_back(place);
    }
    return table;
}

Result<Relation> TableDefinition::scan(Catalog& catalog) const
{
    if (table_.columns.empty() && readsDatabaseLog(table_.options)
        && catalog.options.describeTable) {
        TableDefinition described = *this;
        const Status added = described.addCatalogColumns(catalog.options, catalog.dialect);
        if (!added.ok()) return located(at_, added.error().during("table " + table_.name));
        return described.scan(catalog);
    }
    FS_TRY(SourceTable table, open(TableUse::kSource, catalog.options));
    if (table.envelope == Envelope::kUpsert && key_.empty())
        return invalidAt(at_,
                         "the upsert table " + table.name + " has no key: add PRIMARY KEY (...)");
    FS_TRY(ChangeRules rules, located(at_, changeRulesOf(table)));
    if (readsDatabaseLog(table.options) && !table.options.contains(kCatalogColumnsOption))
        for (std::size_t i = 0; i < table.columns.size(); ++i)
            if (!metadata_.contains(i))
                table.options[kDeclaredColumnsOption] += table.columns[i].name + '\n';
    rules.timeDigits = timeDigits_;
    rules.timeDigits.resize(table.columns.size());
    if (table.envelope != Envelope::kNone) table.rules = std::move(rules);
    ColumnSet required(table.required.begin(), table.required.end());
    required.insert(table.primaryKey.begin(), table.primaryKey.end());
    table.required.assign(required.begin(), required.end());
    return scanOf(std::move(table), catalog);
}

Result<Relation> TableDefinition::scanOf(SourceTable table, Catalog& catalog) const
{
    if (table.columns.size() + computed_.size() > kRowColumnsMax)
        return tooLargeAt(at_, "the table", kRowColumnsMax, "columns");
    Graph& graph = catalog.graph;
    Relation stored;
    for (const Field& field : table.columns)
        stored.columns.push_back({field.name, graph.addColumn(field), table.name});
    for (const auto& [place, field] : metadata_) {
        if (table.envelope == Envelope::kDebezium && key_.empty())
            return invalidAt(
                at_,
                "a deletion cannot repeat the metadata of its row: add PRIMARY KEY (...) to table "
                    + table.name);
        table.metadata.push_back(place);
        graph.rename(stored.columns[place].id, field);
    }
    UpsertNode upsert;
    for (const std::size_t place : table.primaryKey)
        if (table.envelope != Envelope::kNone)
            upsert.key.push_back(graph.column(stored.columns[place].id));
    upsert.table = table.name;
    upsert.isApplied = keepsChangedRows(table);
    if (table.rules) upsert.placeholders = table.rules->placeholders;
    Node* const source = graph.add(ScanNode{std::move(table), stored.ids()}, {}, at_);
    stored.node = upsert.key.empty() ? source : graph.add(std::move(upsert), {source}, at_);

    Relation rows = stored;
    Definitions values;
    for (const auto& [place, column] : computed_) {
        FS_TRY(const Scalar value, bindComputed(column, stored, catalog));
        const std::string& name = column["colname"].text;
        const auto before = table_.columns.empty()
                                ? rows.columns.end()
                                : rows.columns.begin() + static_cast<std::ptrdiff_t>(place);
        rows.columns.insert(before, {name, graph.columnFor(value, name, values)});
    }
    FS_TRY_STATUS(rows.checkUniqueNames(at_));
    if (!watermark_.empty()) FS_TRY_STATUS(bindWatermark(*source, rows, values, catalog));
    for (Node* node = stored.node; node != source; node = node->inputs[0])
        node->columns.insert(source->columns.begin(), source->columns.end());
    rows.node = graph.extend(stored.node, std::move(values));
    return rows;
}

Status TableDefinition::bindWatermark(Node& source, Relation& rows, Definitions& values,
                                      Catalog& catalog) const
{
    ExpressionBinder binder(catalog, rows);
    FS_TRY(const Scalar time, binder.bind(watermark_[0]));
    if (!isColumn(time) || time.type.kind != TypeKind::kTimestamp)
        return invalidAt(watermark_[0].at,
                         "the watermark's column is not a TIMESTAMP: change its type");
    // A day of the delay has 24 hours in every zone.
    const std::string zone = std::exchange(catalog.timeZone, {});
    Result<Scalar> delayed = binder.bind(watermark_[1]);
    catalog.timeZone = zone;
    FS_TRY(const Scalar watermark, std::move(delayed));
    const auto shift = shiftOf(watermark);
    if (!shift || shift->column != idOf(time) || shift->byMs > 0)
        return refusedAt(watermark_[1].at, "this watermark expression",
                         "write the column minus a constant INTERVAL");
    // The time of arrival is a time column anyway.
    if (catalog.arrivals.contains(idOf(time))) return {};
    auto& scan = std::get<ScanNode>(source.operation);
    if (const auto computed = values.extract(idOf(time))) {
        if (!usesOnly(computed.mapped(), source.columns) || columnsOf({computed.mapped()}).empty())
            return refusedAt(watermark_[0].at, "a watermark on this computed column",
                             "compute it from the record's fields");
        scan.computedTime = computed.mapped();
    } else if (time.type.form == TypeForm::kLocal && !jobZone_.empty()) {
        scan.computedTime = time;  // the record parser would convert it from the zone
    }
    scan.time = idOf(time);
    scan.delayMs = -shift->byMs;
    source.columns.insert(idOf(time));
    if (scan.table.envelope == Envelope::kNone) return {};
    scan.deletedAt = catalog.graph.addColumn({"deleted_at", {TypeKind::kTimestamp}});
    source.columns.insert(*scan.deletedAt);
    return {};
}

}  // namespace foreshard::sql::planner
