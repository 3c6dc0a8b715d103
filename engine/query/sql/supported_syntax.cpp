#include "engine/query/sql/supported_syntax.h"

namespace foreshard::sql::planner {
namespace {

constexpr std::size_t kPathPartsMax = 16;

struct NodeForm {
    std::string_view type;
    std::string_view fields;  // "field" allows any value, "field=VALUE" only that one
};

constexpr auto kNodeForms = std::to_array<NodeForm>({
    {"CreateStmt", "relation tableElts options if_not_exists oncommit=ONCOMMIT_NOOP"},
    {"ViewStmt", "view aliases query replace withCheckOption=NO_CHECK_OPTION"},
    {"CreateTableAsStmt", "query into if_not_exists objtype=OBJECT_MATVIEW"},
    {"InsertStmt", "relation cols selectStmt withClause override=OVERRIDING_NOT_SET"},
    {"CreateFunctionStmt", "replace funcname parameters returnType options sql_body"},
    {"FunctionParameter", "name argType mode=FUNC_PARAM_DEFAULT mode=FUNC_PARAM_IN"},
    {"ReturnStmt", "returnval"},
    {"VariableSetStmt", "name args kind=VAR_SET_VALUE"},
    {"SelectStmt",
     "distinctClause targetList fromClause whereClause groupClause havingClause windowClause "
     "sortClause limitCount limitOffset limitOption withClause all larg rarg op valuesLists "
     "groupDistinct"},
    {"GroupingSet", "kind content"},
    {"GroupingFunc", "args"},
    {"Into", "rel colNames onCommit=ONCOMMIT_NOOP"},
    {"ColumnDef", "colname typeName is_local constraints"},
    {"Constraint",
     "conname keys raw_expr generated_when initially_valid contype=CONSTR_NULL "
     "contype=CONSTR_NOTNULL contype=CONSTR_PRIMARY contype=CONSTR_GENERATED contype=CONSTR_CHECK"},
    {"DefElem", "defname arg defaction"},
    {"TypeName", "names typmods typemod arrayBounds"},
    {"WithClause", "ctes recursive"},
    {"CommonTableExpr", "ctename aliascolnames ctequery ctematerialized"},
    {"RangeVar", "relname inh alias relpersistence=p relpersistence=t"},
    {"RangeSubselect", "subquery alias lateral"},
    {"RangeFunction", "functions alias lateral ordinality is_rowsfrom coldeflist"},
    {"JoinExpr", "jointype larg rarg quals usingClause isNatural alias"},
    {"Alias", "aliasname colnames"},
    {"ResTarget", "name val"},
    {"SortBy", "node sortby_dir sortby_nulls"},
    {"WindowDef", "name refname partitionClause orderClause frameOptions startOffset endOffset"},
    {"ColumnRef", "fields"},
    {"A_Const", "ival fval sval boolval isnull"},
    {"ParamRef", "number"},
    {"A_Expr", "kind name lexpr rexpr"},
    {"A_ArrayExpr", "elements"},
    {"A_Indirection", "arg indirection"},
    {"A_Indices", "lidx uidx is_slice"},
    {"BoolExpr", "boolop args"},
    {"NullTest", "arg nulltesttype"},
    {"BooleanTest", "arg booltesttype"},
    {"CaseExpr", "arg args defresult"},
    {"CaseWhen", "expr result"},
    {"CoalesceExpr", "args"},
    {"MinMaxExpr", "op args"},
    {"RowExpr", "args row_format"},
    {"TypeCast", "arg typeName"},
    {"FuncCall",
     "funcname args agg_star agg_distinct agg_filter agg_order agg_within_group over funcformat"},
    {"SQLValueFunction", "op typmod"},
    {"SubLink", "subLinkType testexpr operName subselect"},
    {"List", "items"},
    {"A_Star", ""},
    {"String", ""},
    {"Integer", ""},
    {"Boolean", "boolval"},
});

struct Refusal {
    std::string_view key;  // a node's type, a field or a field's value
    const char* what = "";
    const char* advice = "remove it";
};

constexpr auto kRefusals = std::to_array<Refusal>({
    {"OBJECT_TABLE", "CREATE TABLE AS", "use CREATE MATERIALIZED VIEW, or INSERT INTO a table"},
    {"CONSTR_DEFAULT", "DEFAULT", "use coalesce() in a computed column"},
    {"CONSTR_UNIQUE", "UNIQUE", "use PRIMARY KEY"},
    {"CONSTR_FOREIGN", "a foreign key"},
    {"CONSTR_IDENTITY", "an identity column"},
    {"SetToDefault", "DEFAULT", "write the value"},
    {"RangeTableSample", "TABLESAMPLE", "filter with WHERE"},
    {"TableLikeClause", "CREATE TABLE LIKE", "list the columns"},
    {"CollateClause", "COLLATE", "texts are compared by their bytes; use lower() to ignore case"},
    {"collClause", "COLLATE"},
    {"NamedArgExpr", "a named argument", "give the arguments in order"},
    {"mode", "an OUT, VARIADIC or TABLE parameter", "return one value"},
    {"setof", "SETOF", "return one value"},
    {"defexpr", "a parameter's default", "pass the value in each call"},
    {"intoClause", "SELECT INTO", "use INSERT INTO"},
    {"lockingClause", "FOR UPDATE or FOR SHARE"},
    {"search_clause", "SEARCH", "select a depth or a path, and order by it"},
    {"cycle_clause", "CYCLE", "select the path as an array, and test it in WHERE"},
    {"schemaname", "a schema name", "use the table's name alone"},
    {"catalogname", "a catalog name", "use the table's name alone"},
    {"onConflictClause", "ON CONFLICT", "declare a PRIMARY KEY on the table"},
    {"returningList", "RETURNING"},
    {"func_variadic", "VARIADIC"},
    {"useOp", "ORDER BY with USING", "use ASC or DESC"},

    {"bsval", "a bit string", "write a decimal number"},
    {"inhRelations", "INHERITS", "list the columns"},
    {"partspec", "PARTITION BY on a table"},
    {"skipData", "WITH NO DATA"},
    {"withCheckOption", "WITH CHECK OPTION"},
    {"options", "WITH on a view or constraint", "put the options on a table"},
});

const NodeForm* formOf(const Syntax& node)
{
    for (const NodeForm& form : kNodeForms)
        if (form.type == node.type) return &form;
    return nullptr;
}

Error refusalOf(const Syntax& node, const std::string& key)
{
    for (const Refusal& refusal : kRefusals)
        if (refusal.key == key || refusal.key == node.text)
            return refusedAt(node.at, refusal.what, refusal.advice);
    return refusedAt(node.at, "the clause that PostgreSQL calls " + key, "remove it");
}

bool allows(const NodeForm& form, const Syntax& value)
{
    const std::string fields = " " + std::string(form.fields) + " ";
    return fields.find(" " + value.field + " ") != std::string::npos
           || fields.find(" " + value.field + "=" + value.text + " ") != std::string::npos;
}

Status checkTree(const Syntax& node)
{
    const NodeForm* const form = formOf(node);
    if (form == nullptr && !node.type.empty()) return refusalOf(node, node.type);
    // Each part of a.b.c or a[1][2] becomes a nested call.
    if (node["fields"].items.size() + node["indirection"].items.size() > kPathPartsMax)
        return tooLargeAt(node.at, "the path", kPathPartsMax, "parts");
    for (const Syntax& item : node.items) {
        if (form != nullptr && !allows(*form, item)) return refusalOf(item, item.field);
        FS_TRY_STATUS(checkTree(item));
    }
    return {};
}

}  // namespace

Status checkSupported(const Syntax& statement, const std::string& name)
{
    if (formOf(statement) != nullptr) return checkTree(statement);
    return refusedAt(statement.at, name,
                     "use CREATE TABLE, CREATE [MATERIALIZED] VIEW, CREATE FUNCTION, INSERT INTO, "
                     "SELECT or SET");
}

}  // namespace foreshard::sql::planner
