#include "engine/server/pgwire/resolve_names.h"

#include "engine/query/pipeline/sql_state.h"

#include <map>
#include <utility>

namespace foreshard::pg {
namespace {

struct TokenRange {
    std::size_t first = 0;
    std::size_t end = 0;

    bool contains(std::size_t i) const { return first <= i && i < end; }
};

// A table, query of WITH, function or subquery in FROM.
struct FromItem {
    TokenRange select = {};  // in which it can qualify columns
    std::string qualifier = {};
    const Relation* relation = nullptr;
    TokenRange name = {};
    std::size_t aliasAt = 0;  // the token before which an alias is missing; 0: none can be added
    bool hasAlias = false;
    bool keepsQualifier = true;  // otherwise columns are qualified by the flat name
};

bool endsFrom(const Token& token)
{
    return isAnyOf(token, {"where", "group", "having", "window", "order", "limit", "offset",
                           "fetch", "union", "intersect", "except", "values"});
}

bool beginsAlias(const Token& token)
{
    return token.isName() && !endsFrom(token)
           && !isAnyOf(token, {"on", "using", "join", "inner", "left", "right", "full", "cross",
                               "natural", "for", "with", "tablesample"});
}

// Reads the FROM clauses of a statement in one pass.
class FromReader {
public:
    FromReader(const Tokens& tokens, const NameScope& scope) : tokens_(tokens), scope_(scope) {}

    Result<std::vector<FromItem>> read()
    {
        for (std::size_t i = 0; i + 1 < tokens_.size(); ++i) {
            if (token(i).is("(") || token(i).is("["))
                open(i);
            else if ((token(i).is(")") || token(i).is("]")) && levels_.size() > 1)
                levels_.pop_back();
            else if (!isAnyOf(token(i - 1), {".", "as"}) || isAnyOf(token(i), {"select", "with"}))
                FS_TRY_STATUS(readWord(i));
        }
        return std::move(items_);
    }

private:
    // The state within one pair of parentheses.
    struct Level {
        TokenRange select = {};
        bool hasSelect = false;
        bool isInFrom = false;
        bool expectsItem = false;
        bool isWindowCall = false;  // such as TUMBLE(table, ...)
    };

    const Token& token(std::size_t i) const { return tokenAt(tokens_, i); }

    void open(std::size_t i)
    {
        Level& outer = levels_.back();
        Level inner{outer.select};
        if (std::exchange(outer.expectsItem, false)) {
            inner.isWindowCall = isAnyOf(token(i - 1), {"tumble", "hop", "cumulate", "session"});
            inner.isInFrom = !token(i - 1).isName()
                             || isAnyOf(token(i - 1), {"from", "join", "lateral", "table"});
            inner.expectsItem = inner.isInFrom || inner.isWindowCall;
            std::size_t after = closingToken(tokens_, i) + 1;
            if (token(after).is("with") && token(after + 1).is("ordinality")) after += 2;
            if (FromItem item{outer.select}; readAlias(after, item)) items_.push_back(item);
        }
        levels_.push_back(inner);
    }

    Status readWord(std::size_t i)
    {
        Level& level = levels_.back();
        const Token& word = token(i);
        if (word.is("select")) {
            level = {{i, findWord(tokens_, i, {"union", "intersect", "except"})}, true};
        } else if (word.is("with")) {
            readWith(i);
        } else if (endsFrom(word)) {
            level.isInFrom = level.expectsItem = false;
        } else if (word.is("from") && level.hasSelect && !token(i - 1).is("distinct")) {
            level.isInFrom = level.expectsItem = true;
        } else if (word.is("table") || (level.isInFrom && isAnyOf(word, {",", "join"}))) {
            level.expectsItem = true;
        } else if (level.expectsItem && word.isName() && !isAnyOf(word, {"lateral", "only"})
                   && !(word.is("rows") && token(i + 1).is("from"))
                   && !token(dottedNameAt(tokens_, i).end).is("(")) {
            level.expectsItem = false;
            return addNamed(i, level);
        }
        return {};
    }

    void readWith(std::size_t with)
    {
        if (token(with + 1).is("ordinality")) return;
        const bool isRecursive = token(with + 1).is("recursive");
        const std::size_t end = findWord(tokens_, with, {});
        for (std::size_t name = with + (isRecursive ? 2 : 1); token(name).isName();) {
            const std::size_t as =
                (token(name + 1).is("(") ? closingToken(tokens_, name + 1) : name) + 1;
            if (!token(as).is("as")) return;
            levels_.back().isInFrom = levels_.back().expectsItem = false;
            const std::size_t close = closingToken(tokens_, findWord(tokens_, as, {"("}));
            withQueries_.emplace_back(token(name).text,
                                      TokenRange{isRecursive ? with : close, end});
            if (!token(close + 1).is(",")) return;
            name = close + 2;
        }
    }

    bool readAlias(std::size_t i, FromItem& item) const
    {
        if (token(i).is("as")) ++i;
        item.hasAlias = beginsAlias(token(i));
        if (item.hasAlias) item.qualifier = token(i).text;
        return item.hasAlias;
    }

    // FOR SYSTEM_TIME AS OF comes before the alias.
    std::size_t afterTimeClause(std::size_t i) const
    {
        if (!token(i).is("for") || !token(i + 1).is("system_time")) return i;
        const std::size_t end = dottedNameAt(tokens_, i + 4).end;
        return std::min(token(end).is("(") ? closingToken(tokens_, end) + 1 : end,
                        tokens_.size() - 1);
    }

    Status addNamed(std::size_t i, const Level& level)
    {
        const DottedName name = dottedNameAt(tokens_, i);
        FromItem item{level.select, token(name.end - 1).text, nullptr, {i, name.end}};
        if (!token(i - 1).is("table") && !level.isWindowCall
            && !readAlias(afterTimeClause(name.end), item))
            item.aliasAt = afterTimeClause(name.end);
        const auto isWithQuery = [&](const auto& query) {
            return sameName(query.first, name.parts[0]) && query.second.contains(i);
        };
        if (name.parts.size() > 1 || std::ranges::none_of(withQueries_, isWithQuery)) {
            FS_TRY(item.relation, relationAt(tokens_, i, scope_));
        }
        items_.push_back(std::move(item));
        return {};
    }

    const Tokens& tokens_;
    const NameScope& scope_;
    std::vector<Level> levels_ = std::vector<Level>(1);
    std::vector<std::pair<std::string, TokenRange>> withQueries_;  // and where each is visible
    std::vector<FromItem> items_;
};

// The matching items of the innermost SELECT around the token that has any.
template <class Test>
std::vector<const FromItem*> itemsAround(const std::vector<FromItem>& items, std::size_t i,
                                         Test test)
{
    std::vector<const FromItem*> found;
    for (const FromItem& item : items) {
        if (!item.select.contains(i) || !test(item)) continue;
        if (!found.empty() && item.select.first > found[0]->select.first) found.clear();
        if (found.empty() || item.select.first == found[0]->select.first) found.push_back(&item);
    }
    return found;
}

class NameWriter {
public:
    NameWriter(const Tokens& tokens, const NameScope& scope, const RelationNamer& namer,
               std::vector<FromItem> items)
        : in_(tokens), scope_(scope), namer_(namer), items_(std::move(items))
    {
        for (FromItem& item : items_) {
            if (item.relation == nullptr) continue;
            named_[item.name.first] = &item;
            if (item.hasAlias) continue;
            if (item.aliasAt != 0) unaliased_[item.aliasAt] = &item;
            const auto clashes = [&item](const FromItem& other) {
                return other.relation != nullptr && other.relation != item.relation
                       && !other.hasAlias && sameName(other.qualifier, item.qualifier);
            };
            item.keepsQualifier = item.aliasAt != 0 && std::ranges::none_of(items_, clashes);
        }
    }

    Result<ResolvedQuery> write()
    {
        for (std::size_t i = 0; i < in_.size();) {
            if (const auto item = unaliased_.find(i); item != unaliased_.end()) {
                const Token& name = in_[item->second->name.end - 1];
                out_.tokens.push_back({Token::Kind::kWord, "as", "as", name.at, name.depth, true});
                addQualifier(*item->second, name);
                out_.tokens.back().sql += in_[i].afterSpace || !in_[i].isName() ? "" : " ";
            }
            const auto item = named_.find(i);
            FS_TRY(i, item != named_.end() ? addRelation(*item->second) : addColumnOrToken(i));
        }
        return std::move(out_);
    }

private:
    std::vector<std::string> nameOf(const Relation& relation) const
    {
        return namer_ ? namer_(relation) : std::vector{flatName(relation)};
    }

    void addName(const std::vector<std::string>& parts, const Token& place)
    {
        for (const std::string& part : parts) {
            const bool isFirst = &part == parts.data();
            if (!isFirst)
                out_.tokens.push_back({Token::Kind::kSymbol, ".", ".", place.at, place.depth});
            const std::string sql = quotedName(part);
            out_.tokens.push_back({sql == part ? Token::Kind::kWord : Token::Kind::kQuotedName,
                                   part, sql, place.at, place.depth, isFirst});
        }
    }

    void addQualifier(const FromItem& item, const Token& written)
    {
        if (item.keepsQualifier)
            out_.tokens.emplace_back(written).afterSpace = true;
        else
            addName({item.aliasAt != 0 ? flatName(*item.relation) : nameOf(*item.relation).back()},
                    written);
    }

    // These return the next token.
    std::size_t addRelation(const FromItem& item)
    {
        if (std::ranges::count(out_.relations, item.relation) == 0)
            out_.relations.push_back(item.relation);
        if (tokenAt(in_, item.name.first - 1).is("only")) out_.tokens.pop_back();
        addName(nameOf(*item.relation), in_[item.name.first]);
        if (in_[item.name.end].isName() && !in_[item.name.end].afterSpace)
            out_.tokens.back().sql += ' ';
        return item.name.end;
    }

    Result<std::size_t> addColumnOrToken(std::size_t i)
    {
        const bool isQualified =
            in_[i].isName() && in_[i + 1].is(".") && !tokenAt(in_, i - 1).is(".");
        const std::vector<std::string> parts =
            isQualified ? dottedNameAt(in_, i).parts : std::vector<std::string>();
        for (std::size_t size = std::min<std::size_t>(parts.size(), 3); size > 0; --size) {
            const std::size_t dot = i + 2 * size - 1;
            if (!in_[dot].is(".")) continue;
            const Relation* const relation =
                size > 1 ? scope_.relationNamed(std::span(parts).first(size)) : nullptr;
            const auto found = itemsAround(items_, i, [&](const FromItem& item) {
                return size == 1
                           ? sameName(item.qualifier, parts[0])
                           : relation != nullptr && item.relation == relation && !item.hasAlias;
            });
            if (found.empty()) continue;
            if (found.size() > 1 && found[0]->relation != found[1]->relation
                && !found[0]->keepsQualifier)
                return sql::withState(
                    sql::SqlState::kAmbiguousAlias,
                    sql::planner::invalidAt(in_[i].at, "the table '" + parts[0] + "' is ambiguous")
                        .withAdvice("put its schema before it, or rename one with AS"));
            if (size == 1 && found[0]->keepsQualifier) break;
            addQualifier(*found[0], in_[dot - 1]);
            return dot;
        }
        out_.tokens.push_back(in_[i]);
        return i + 1;
    }

    const Tokens& in_;
    const NameScope& scope_;
    const RelationNamer& namer_;
    std::vector<FromItem> items_;
    std::map<std::size_t, const FromItem*> named_;      // by the first token of the name
    std::map<std::size_t, const FromItem*> unaliased_;  // by aliasAt
    ResolvedQuery out_;
};

}  // namespace

Result<ResolvedQuery> resolveNames(const Tokens& query, const NameScope& scope,
                                   const RelationNamer& namer)
{
    FS_TRY(std::vector<FromItem> items, FromReader(query, scope).read());
    return NameWriter(query, scope, namer, std::move(items)).write();
}

}  // namespace foreshard::pg
