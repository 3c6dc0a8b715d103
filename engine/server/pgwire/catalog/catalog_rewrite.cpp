#include "engine/server/pgwire/catalog/catalog.h"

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

// Functions that return rows, as the SQL that replaces a call. $1 stands for the argument.
constexpr auto kRowFunctions = std::to_array<std::pair<const char*, std::string_view>>({
    {"pg_options_to_table",
     "(SELECT split_part(o, '=', 1) AS option_name, substr(o, strpos(o, '=') + 1) AS option_value "
     "FROM unnest($1) AS o)"},
    {"_pg_expandarray", "json_build_object('x', unnest($1), 'n', generate_subscripts($1, 1))"},
});

// Each rule looks at the token `at_`, and returns whether it has consumed tokens.
class CatalogRewriter {
public:
    CatalogRewriter(const Tokens& query, bool readsOnlyCatalog)
        : in_(query), readsOnlyCatalog_(readsOnlyCatalog)
    {
    }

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
        const bool isSystem = sameName(next(0).text, "pg_catalog")
                              || (next(0).is("information_schema") && next(3).is("("));
        if (!isSystem || !next(0).isName() || !next(1).is(".") || !next(2).isName()) return false;
        out_.emplace_back(next(2)).afterSpace = true;
        at_ += 3;
        return true;
    }

    // Texts are compared by their bytes.
    bool collation()
    {
        return next(0).is("collate") && (sameName(next(1).text, "default") || next(1).text == "C")
               && replace(at_ + 2, "");
    }

    bool call()
    {
        const bool isCall = next(1).is("(");
        const std::size_t end = (isCall ? closingToken(in_, at_ + 1) : at_) + 1;
        if (isAnyOf(tokenAt(in_, at_ - 1), {"as", "."})) return false;
        // In jobs, this is an ordinary name.
        if (readsOnlyCatalog_ && next(0).is("user")) return replace(end, kValueKeywords[0].second);
        for (const auto& [keyword, value] : kValueKeywords)
            if (next(0).is(keyword)) return replace(end, value);
        for (auto [name, rest] : kRowFunctions) {
            if (!isCall || !next(0).is(name)) continue;
            std::string text;
            for (std::size_t at = 0; (at = rest.find("$1")) != std::string_view::npos;
                 rest.remove_prefix(at + 2))
                text.append(rest.substr(0, at)).append(textOf(at_ + 2, end - 1));
            return replace(end, text.append(rest));
        }
        return false;
    }

    // The planner has no recursion within a correlated subquery.
    bool typeLookup()
    {
        return at_ == 0 && isTypeLookup(in_) && replace(in_.size() - 1, "TABLE \"$array_types\"");
    }

private:
    const Token& next(std::size_t ahead) const { return tokenAt(in_, at_ + ahead); }

    std::string textOf(std::size_t first, std::size_t end) const
    {
        std::string text;
        for (const Token& one : statementOf(in_, first, end))
            text.append(one.afterSpace ? " " : "").append(one.sql);
        return text;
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
    bool readsOnlyCatalog_;
    std::size_t at_ = 0;
    Tokens out_;
};

}  // namespace

bool isTypeLookup(const Tokens& query)
{
    return tokenAt(query, 1).is("recursive") && tokenAt(query, 2).is("typeinfo_tree");
}

Tokens rewriteForCatalog(const Tokens& query, bool readsOnlyCatalog)
{
    using Rewriter = CatalogRewriter;
    const Tokens unqualified = Rewriter(query, readsOnlyCatalog).rewrite({&Rewriter::schemaName});
    return Rewriter(unqualified, readsOnlyCatalog)
        .rewrite({&Rewriter::typeLookup, &Rewriter::collation, &Rewriter::call});
}

}  // namespace foreshard::pg
