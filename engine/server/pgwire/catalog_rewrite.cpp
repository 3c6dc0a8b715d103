#include "engine/server/pgwire/catalog.h"
#include "engine/server/pgwire/system_tables.h"

#include <array>

namespace foreshard::pg {
namespace {

constexpr auto kValueKeywords = std::to_array<std::pair<const char*, const char*>>({
    {"current_user", "\"current_user\"()"},
    {"session_user", "\"current_user\"()"},
    {"current_role", "\"current_user\"()"},
    {"current_schema", "\"current_schema\"()"},
    {"current_catalog", "current_database()"},
    {"current_timestamp", "now()"},
    {"current_date", "now()::date"},
    {"current_time", "now()::time"},
    {"localtime", "now()::time"},
    {"localtimestamp", "now()::timestamp_ntz"},
});

// A job has none of the objects that these tables list.
bool isEmptyCatalog(const Token& table)
{
    return isAnyOf(
        table, {"pg_attrdef", "pg_collation", "pg_constraint", "pg_depend", "pg_extension",
                "pg_foreign_table", "pg_index", "pg_indexes", "pg_inherits", "pg_matviews",
                "pg_policy", "pg_proc", "pg_publication", "pg_range", "pg_rewrite", "pg_sequence",
                "pg_statistic_ext", "pg_trigger"});
}

// Null unless the function has the same value for every object.
const char* constantOfCall(const Token& name)
{
    if (isAnyOf(name, {"pg_table_is_visible", "pg_type_is_visible"})) return "true";
    const bool isNull = isAnyOf(name, {"pg_get_expr", "pg_get_viewdef", "obj_description",
                                       "pg_size_pretty", "pg_get_serial_sequence"});
    return isNull ? "NULL::text" : nullptr;
}

// Each rule looks at the token `at_`, and returns whether it has consumed tokens.
class CatalogRewriter {
public:
    CatalogRewriter(const Tokens& query, const NameScope& scope) : in_(query), scope_(scope) {}

    Tokens rewrite(std::initializer_list<bool (CatalogRewriter::*)()> rules)
    {
        while (at_ + 1 < in_.size())
            if (std::ranges::none_of(rules, [this](auto rule) { return (this->*rule)(); }))
                out_.push_back(in_[at_++]);
        out_.push_back(in_.back());
        int depth = 0;
        for (Token& one : out_) {
            if (one.is(")") || one.is("]")) --depth;
            one.depth = depth;
            if (one.is("(") || one.is("[")) ++depth;
        }
        return std::move(out_);
    }

    // That of a function or type.
    bool schemaName()
    {
        if (!sameName(next(0).text, "pg_catalog") || !next(0).isName() || !next(1).is(".")
            || !next(2).isName())
            return false;
        out_.emplace_back(next(2)).afterSpace = true;
        at_ += 3;
        return true;
    }

    bool cast()
    {
        if (next(0).is("collate") && (sameName(next(1).text, "default") || next(1).text == "C"))
            return replace(at_ + 2, "");
        const bool isLiteral = next(0).kind == Token::Kind::kString;
        if (isLiteral && next(1).is(":") && next(3).is("regclass"))
            return replace(at_ + 4, std::to_string(relationOid(next(0).text)));
        if (!next(0).is(":") || !next(1).is(":")) return false;
        if (next(2).is("oid")) return replace(at_ + 3, "::int8");
        const bool isName = isAnyOf(next(2), {"name", "regclass", "regtype", "regproc"});
        return (isName || next(2).sql == "\"char\"") && replace(at_ + 3, "::text");
    }

    bool call()
    {
        const bool isCall = next(1).is("(");
        const std::size_t end = (isCall ? closingToken(in_, at_ + 1) : at_) + 1;
        if (isAnyOf(tokenAt(in_, at_ - 1), {"as", "."})) return false;
        for (const auto& [keyword, value] : kValueKeywords)
            if (next(0).is(keyword)) return replace(end, value);
        if (!isCall) return false;
        if (const char* const value = constantOfCall(next(0))) return replace(end, value);
        if (next(0).is("array") && mentions(statementOf(in_, at_, end), "reloptions"))
            return replace(end, "NULL");
        if (!next(0).is("col_description")) return false;
        const std::size_t comma = findWord(in_, at_ + 2, {","});
        return replace(
            end, "(SELECT description FROM pg_description WHERE objoid = " + textOf(at_ + 2, comma)
                     + " AND objsubid = " + textOf(comma + 1, end));
    }

    // asyncpg expects the kind of a type as bytes, and turns JIT off while it looks types up.
    bool typeLookup()
    {
        if (at_ == 0 && isTypeLookup(in_)) return replace(in_.size() - 1, "TABLE \"$array_types\"");
        if (next(0).is("set_config") && next(1).is("(") && next(2).text == "jit")
            return replace(closingToken(in_, at_ + 1) + 1, "'off'");
        return next(0).is("typtype") && next(2).is("kind") && mentions(in_, "elemtype")
               && replace(at_ + 1, "typtype::bytea");
    }

    bool select()
    {
        if (!next(0).is("select")) return false;
        const std::size_t end = findWord(in_, at_, {"union", "intersect", "except"});
        const std::size_t from = findWord(in_, at_, {"from"});
        if (from >= end) return false;
        // Grafana and JDBC list the search path in these ways.
        if (tokenAt(in_, from + 1).is("generate_series")) {
            const Tokens part = statementOf(in_, from, end);
            if (mentions(part, "current_schemas"))
                return replace(end, "SELECT oid AS r, nspname FROM pg_namespace");
            if (mentions(part, "current_setting"))
                return replace(end, "SELECT nspname FROM pg_namespace WHERE nspname = 'public'");
        }
        if (!joinsEmptyCatalog(from, end)) return false;
        if (next(1).is("count") && closingToken(in_, at_ + 2) + 1 == from)
            return replace(end, "SELECT 0 AS count");
        std::vector<std::string> columns;
        for (std::size_t i = at_; i < from;) {
            i = std::min(from, findWord(in_, i + 1, {","}));
            columns.push_back(in_[i - 1].isName() ? "NULL AS " + in_[i - 1].sql : "NULL");
        }
        return replace(end, "SELECT " + sql::planner::listText(columns) + " FROM pg_am");
    }

private:
    const Token& next(std::size_t ahead) const { return tokenAt(in_, at_ + ahead); }

    // 0 if there is no such relation.
    Oid relationOid(const std::string& name) const
    {
        std::vector<Tokens> words;
        if (!splitStatements(name, words).ok() || words.empty()) return 0;
        const Relation* const relation = scope_.relationNamed(dottedNameAt(words[0], 0).parts);
        return relation == nullptr ? 0 : relation->oid;
    }

    std::string textOf(std::size_t first, std::size_t end) const
    {
        std::string text;
        for (const Token& one : statementOf(in_, first, end))
            text.append(one.afterSpace ? " " : "").append(one.sql);
        return text;
    }

    bool joinsEmptyCatalog(std::size_t from, std::size_t end) const
    {
        for (std::size_t i = from; i < end; i = findWord(in_, i + 1, {",", "join"}))
            if (isEmptyCatalog(in_[i + 1]) && !isAnyOf(in_[i - 1], {"left", "outer", "full"}))
                return true;
        return false;
    }

    bool replace(std::size_t end, const std::string& text)
    {
        std::vector<Tokens> statements;
        if (!splitStatements(' ' + text, statements, true).ok()) return false;
        for (const Tokens& tokens : statements)
            for (std::size_t i = 0; i + 1 < tokens.size(); ++i)
                out_.emplace_back(tokens[i]).at = next(0).at;
        if (!out_.empty()) out_.back().sql += ' ';
        at_ = end;
        return true;
    }

    const Tokens& in_;
    const NameScope& scope_;
    std::size_t at_ = 0;
    Tokens out_;
};

}  // namespace

bool isTypeLookup(const Tokens& query)
{
    return tokenAt(query, 1).is("recursive") && tokenAt(query, 2).is("typeinfo_tree");
}

Tokens rewriteForCatalog(const Tokens& query, const NameScope& scope)
{
    using Rewriter = CatalogRewriter;
    const Tokens unqualified = Rewriter(query, scope).rewrite({&Rewriter::schemaName});
    return Rewriter(unqualified, scope)
        .rewrite({&Rewriter::typeLookup, &Rewriter::select, &Rewriter::cast, &Rewriter::call});
}

}  // namespace foreshard::pg
