#include "engine/query/sql/table_definition.h"

#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/password_text.h"
#include "engine/query/pipeline/scalar/functions.h"
#include "engine/query/sql/bind_expression.h"
#include "engine/query/sql/bind_type.h"
#include "engine/query/sql/change_rules.h"

#include <algorithm>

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
    return bindCast(std::move(value), column["typeName"]);
}

std::uint8_t timeDigitsOf(const Syntax& typeName, DataType type)
{
    if (type.kind != TypeKind::kTimestamp || typeName["typmods"].items.empty()) return 0;
    const std::string& digits = typeName["typmods"].items[0]["ival"].text;
    if (digits.size() > 1 || digits > "6") return 9;
    return digits > "3" ? 6 : 3;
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
    for (const Syntax& element : statement["tableElts"].items)
        FS_TRY_STATUS(element.type == "ColumnDef" ? table.addColumn(element)
                                                  : table.addConstraint(element, {}));
    if (table.table_.columns.empty()) return table;
    // Mistakes are reported even if no query reads the table.
    Catalog scratch{.options = catalog.options, .functions = catalog.functions};
    FS_TRY_STATUS(table.scanOf(table.table_, scratch));
    return table;
}

std::string TableDefinition::option(const std::string& name) const
{
    return table_.options.contains(name) ? lowerCase(table_.options.at(name)) : "";
}

bool TableDefinition::isDatabase() const
{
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
    if (envelope == "debezium"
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
    FS_TRY(DataType type, bindElementType(column["typeName"]));
    const std::size_t dimensions = column["typeName"]["arrayBounds"].items.size();
    if (dimensions == 1) elementTypes_[table_.columns.size()] = type;
    if (dimensions > 0) type = {TypeKind::kJson};
    table_.columns.push_back({column["colname"].text, type});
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
    if (calledName(test) != "$watermark" || test["args"].items.size() != 2)
        return refusedAt(constraint.at, "CHECK", "filter with WHERE");
    if (!watermark_.empty())
        return invalidAt(constraint.at, "the table has two watermarks: remove one");
    watermark_ = test["args"].items;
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
    SourceTable table = table_;
    if (table.columns.empty()) table.columns = queried;
    if (table.columns.empty() && options.inferColumns) {
        FS_TRY(table.columns, located(at_, options.inferColumns(table.options).during(owner)));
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
    FS_TRY(SourceTable table, open(TableUse::kSource, catalog.options));
    if (table.envelope == Envelope::kUpsert && key_.empty())
        return invalidAt(at_,
                         "the upsert table " + table.name + " has no key: add PRIMARY KEY (...)");
    FS_TRY(ChangeRules rules, located(at_, changeRulesOf(table)));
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
    for (const auto& [place, type] : elementTypes_)
        catalog.elementTypes[stored.columns[place].id] = type;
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
    rows.node = graph.extend(stored.node, std::move(values));
    FS_TRY_STATUS(rows.checkUniqueNames(at_));
    if (!watermark_.empty())
        FS_TRY_STATUS(bindWatermark(std::get<ScanNode>(source->operation), rows, catalog));
    return rows;
}

Status TableDefinition::bindWatermark(ScanNode& scan, Relation& rows, Catalog& catalog) const
{
    ExpressionBinder binder(catalog, rows);
    FS_TRY(const Scalar time, binder.bind(watermark_[0]));
    if (!isColumn(time) || time.type.kind != TypeKind::kTimestamp)
        return invalidAt(watermark_[0].at,
                         "the watermark's column is not a TIMESTAMP: change its type");
    for (std::size_t i = 0; i < scan.columns.size(); ++i)
        if (scan.columns[i] == idOf(time)) scan.table.timeColumn = i;
    if (!scan.table.timeColumn)
        return refusedAt(watermark_[0].at, "a watermark on a computed column",
                         "declare the record's own field as TIMESTAMP");
    FS_TRY(const Scalar watermark, binder.bind(watermark_[1]));
    const auto shift = shiftOf(watermark);
    if (!shift || shift->column != idOf(time) || shift->byMs > 0)
        return refusedAt(watermark_[1].at, "this watermark expression",
                         "write the column minus a constant INTERVAL");
    scan.delayMs = -shift->byMs;
    return {};
}

}  // namespace foreshard::sql::planner
