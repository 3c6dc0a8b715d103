#include "engine/server/pgwire/catalog/catalog_types.h"

#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/catalog/catalog_objects.h"

#include <algorithm>
#include <utility>

namespace foreshard::pg {
namespace {

using sql::planner::calledName;
using sql::planner::Syntax;

bool isOneOf(std::string_view name, Words names) { return std::ranges::count(names, name) > 0; }

bool isObjectType(std::string_view type)
{
    return isOneOf(type, {"regclass", "regtype", "regproc", "regnamespace", "regrole"});
}

Status statusOf(const Result<std::string>& type) { return type.ok() ? Status{} : type.error(); }

// Empty if the planner has the type.
std::string_view plannerNameOf(std::string_view type)
{
    if (isObjectType(type) || isOneOf(type, {"oid", "xid"})) return "int8";
    return isOneOf(type, {"name", "char", "aclitem"}) ? "text" : "";
}

// REQUIRES: the node has the field.
Syntax& partOf(Syntax& node, std::string_view field)
{
    return *std::ranges::find(node.items, field, &Syntax::field);
}

Syntax inField(Syntax node, const char* field)
{
    node.field = field;
    return node;
}

void replaceNode(Syntax& node, Syntax other)
{
    other.field = node.field;
    node = std::move(other);
}

Syntax nameList(const char* field, std::string_view name, TextPosition at)
{
    return {"", field, "", at, {{"String", "", std::string(name), at}}};
}

Syntax constantNode(const char* kind, const std::string& text, TextPosition at)
{
    return {"A_Const", "", "", at, {{"", kind, text, at}}};
}

Syntax castNode(Syntax value, std::string_view type)
{
    const TextPosition at = value.at;
    Syntax name{"TypeName", "typeName", "", at, {nameList("names", type, at)}};
    return {"TypeCast", "", "", at, {inField(std::move(value), "arg"), std::move(name)}};
}

Syntax callNode(const std::string& name, std::vector<Syntax> arguments)
{
    const TextPosition at = arguments.at(0).at;
    for (Syntax& argument : arguments)
        argument.field.clear();
    Syntax list{"", "args", "", at, std::move(arguments)};
    return {"FuncCall", "", "", at, {std::move(list), nameList("funcname", name, at)}};
}

Syntax plusOne(Syntax value)
{
    const TextPosition at = value.at;
    return {"A_Expr",
            "",
            "",
            at,
            {{"", "kind", "AEXPR_OP", at},
             nameList("name", "+", at),
             inField(std::move(value), "lexpr"),
             inField(constantNode("ival", "1", at), "rexpr")}};
}

// Empty for an array.
std::string typeNameOf(const Syntax& typeName)
{
    return typeName.has("arrayBounds") ? "" : lowerCase(typeName["names"].items.back().text);
}

// Drivers put casts on their parameters. Null unless the value is a constant text.
const std::string* constantTextOf(const Syntax& value)
{
    if (value.type == "TypeCast" && isOneOf(typeNameOf(value["typeName"]), {"text", "varchar"}))
        return constantTextOf(value["arg"]);
    return value.type == "A_Const" && value.has("sval") ? &value["sval"].text : nullptr;
}

// The name that PostgreSQL gives a column without AS. Empty if it has none.
std::string impliedName(const Syntax& value)
{
    if (value.type == "ColumnRef") return value["fields"].items.back().text;
    if (value.type != "TypeCast") return calledName(value);
    const std::string inner = impliedName(value["arg"]);
    return inner.empty() ? typeNameOf(value["typeName"]) : inner;
}

void showAsText(Syntax& value, const std::string& type)
{
    if (isObjectType(type)) replaceNode(value, callNode(type + "out", {value}));
    if (type.ends_with("vector"))
        replaceNode(value,
                    callNode("array_to_string", {value, constantNode("sval", " ", value.at)}));
}

// The select lists of a query, or of the branches of its set operations.
void addSelectLists(Syntax& select, std::vector<Syntax*>& lists)
{
    for (Syntax& part : select.items) {
        if (part.field == "larg" || part.field == "rarg") addSelectLists(part, lists);
        if (part.field == "targetList") lists.push_back(&part);
    }
}

}  // namespace

void CatalogTypes::addColumnsOf(const CatalogTable& table)
{
    for (const CatalogColumn& column : table.columns)
        if (!column.isArray) columns_[column.name] = column.type;
}

Status CatalogTypes::translate(Syntax& statement) { return visitParts(statement); }

Status CatalogTypes::translateQuery(Syntax& select)
{
    targets_.clear();
    FS_TRY_STATUS(visitParts(select));
    std::vector<Syntax*> lists;
    addSelectLists(select, lists);
    for (std::size_t i = 0; !lists.empty() && i < lists[0]->items.size(); ++i) {
        Syntax& first = lists[0]->items[i];
        const std::string type = targets_[&first];
        if (lists.size() == 1) takeAssignment(first);
        const auto hasType = [&](const Syntax* list) {
            return i < list->items.size() && targets_[&list->items[i]] == type;
        };
        if (!std::ranges::all_of(lists, hasType)) continue;
        if (type == "char") charColumns_.insert(first["name"].text);
        for (Syntax* const list : lists)
            showAsText(partOf(list->items[i], "val"), type);
    }
    return {};
}

void CatalogTypes::takeAssignment(Syntax& target)
{
    if (calledName(target["val"]) != "set_config" || target["val"]["args"].items.size() != 3)
        return;
    const std::vector<Syntax> arguments = target["val"]["args"].items;
    const std::string* const name = constantTextOf(arguments[0]);
    const std::string* const value = constantTextOf(arguments[1]);
    const Syntax& local = arguments[2].has("arg") ? arguments[2]["arg"] : arguments[2];
    const std::string flag = lowerCase(local["boolval"].text + local["sval"].text);
    if (name == nullptr || value == nullptr || local.type != "A_Const")
        assignments_.emplace_back();
    else
        assignments_.push_back({*name, *value, isOneOf(flag, {"t", "true", "on", "1"})});
    if (!target.has("name")) target.items.push_back({"", "name", "set_config", target.at});
    replaceNode(partOf(target, "val"), castNode(arguments[1], "text"));
}

Status CatalogTypes::visitParts(Syntax& node)
{
    // A query of WITH defines columns for the other clauses.
    for (const bool isFirst : {true, false})
        for (Syntax& part : node.items)
            if ((part.field == "withClause") == isFirst) FS_TRY_STATUS(statusOf(visit(part)));
    return {};
}

Result<std::string> CatalogTypes::visit(Syntax& node)
{
    if (node.type == "ColumnRef") return typeOfColumn(node);
    if (node.type == "TypeCast") return visitCast(node);
    if (node.type == "FuncCall") return visitCall(node);
    if (node.type == "ResTarget" && node.has("val")) return visitTarget(node);
    if (node.type == "TypeName" && node.has("names")) {
        std::string& name = partOf(node, "names").items.back().text;
        if (const std::string_view own = plannerNameOf(lowerCase(name)); !own.empty()) name = own;
    }
    FS_TRY_STATUS(node.type == "A_Expr"          ? visitOperator(node)
                  : node.type == "A_Indirection" ? visitSubscript(node)
                                                 : visitParts(node));
    return std::string();
}

std::string CatalogTypes::typeOfColumn(const Syntax& node) const
{
    const auto found = columns_.find(node["fields"].items.back().text);
    return found == columns_.end() ? "" : found->second;
}

Result<std::string> CatalogTypes::visitTarget(Syntax& target)
{
    const std::string name = impliedName(target["val"]);
    FS_TRY(const std::string type, visit(partOf(target, "val")));
    if (isObjectType(type) && target.has("name")) columns_.emplace(target["name"].text, type);
    const bool isChanged = !plannerNameOf(type).empty() || type.ends_with("vector")
                           || name != impliedName(target["val"]);
    if (isChanged && !name.empty() && !target.has("name"))
        target.items.push_back({"", "name", name, target.at});
    return targets_[&target] = type;
}

// To a type that the planner lacks.
Status CatalogTypes::convert(Syntax& value, const std::string& from, const std::string& to) const
{
    const std::string_view own = plannerNameOf(to);
    const std::string* const text = constantTextOf(value);
    if (own == "text") showAsText(value, from);
    if (isObjectType(to) && text != nullptr
        && text->find_first_not_of("0123456789") != std::string::npos) {
        const std::optional<Oid> oid = *text == "-" ? 0 : oidNamed(to, *text, subject_);
        if (!oid)
            return sql::withState(
                to == "regclass" ? sql::SqlState::kUndefinedTable : sql::SqlState::kUndefinedObject,
                sql::planner::invalidAt(value.at, "unknown " + to.substr(3) + " '" + *text + "'")
                    .withAdvice("check the name, or use to_" + to + "() to get NULL"));
        replaceNode(value, constantNode("sval", std::to_string(*oid), value.at));
    } else if (isObjectType(to) && plannerNameOf(from) != "int8") {
        replaceNode(value, callNode(to + "in", {castNode(value, "text")}));
    }
    replaceNode(value, castNode(value, own));
    return {};
}

Result<std::string> CatalogTypes::visitCast(Syntax& node)
{
    const std::string to = typeNameOf(node["typeName"]);
    Syntax& value = partOf(node, "arg");
    FS_TRY(const std::string from, visit(value));
    if (plannerNameOf(to).empty()) {
        if (isOneOf(to, {"text", "varchar", "bpchar"})) showAsText(value, from);
        return visit(partOf(node, "typeName"));
    }
    FS_TRY_STATUS(convert(value, from, to));
    replaceNode(node, value);
    return to;
}

Result<std::string> CatalogTypes::visitCall(Syntax& node)
{
    const std::string name = calledName(node);
    std::vector<std::string> types;
    for (Syntax& part : node.items) {
        if (part.field != "args") FS_TRY_STATUS(statusOf(visit(part)));
        for (std::size_t i = 0; part.field == "args" && i < part.items.size(); ++i) {
            FS_TRY(types.emplace_back(), visit(part.items[i]));
            if (isOneOf(name, {"concat", "concat_ws", "format"}))
                showAsText(part.items[i], types.back());
        }
    }
    const auto declared = functions_.find(name);
    if (declared == functions_.end() || types.empty()) return std::string();
    const auto& [parameters, result] = declared->second;
    std::vector<Syntax>& arguments = partOf(node, "args").items;
    const std::string* const text = constantTextOf(arguments[0]);
    if (name == "to_" + result && text != nullptr && arguments.size() == 1) {
        const std::optional<Oid> oid = oidNamed(result, *text, subject_);
        replaceNode(node, castNode(oid ? constantNode("sval", std::to_string(*oid), node.at)
                                       : constantNode("isnull", "true", node.at),
                                   "int8"));
        return result;
    }
    for (std::size_t i = 0; i < parameters.size(); ++i) {
        if (i == arguments.size())
            arguments.push_back(constantNode("isnull", "true", node.at));
        else if (!plannerNameOf(parameters[i]).empty())
            FS_TRY_STATUS(convert(arguments[i], types[i], parameters[i]));
    }
    return result;
}

Status CatalogTypes::visitOperator(Syntax& node)
{
    const bool joinsTexts = node["name"].items.back().text == "||";
    for (Syntax& part : node.items) {
        FS_TRY(const std::string type, visit(part));
        if (joinsTexts && isObjectType(type)) showAsText(part, type);
    }
    return {};
}

// The elements of a vector, and the characters of a name, count from 0.
Status CatalogTypes::visitSubscript(Syntax& node)
{
    FS_TRY(const std::string type, visit(partOf(node, "arg")));
    Syntax& path = partOf(node, "indirection");
    FS_TRY_STATUS(visitParts(path));
    if (path.items.size() != 1 || !path.items[0].has("uidx") || path.items[0].has("is_slice"))
        return {};
    Syntax& index = partOf(path.items[0], "uidx");
    if (type.ends_with("vector")) replaceNode(index, plusOne(index));
    if (type == "name")
        replaceNode(node, callNode("substring", {node["arg"], plusOne(index),
                                                 constantNode("ival", "1", node.at)}));
    return {};
}

}  // namespace foreshard::pg
