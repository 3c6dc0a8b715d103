#include "engine/query/sql/dialect.h"

#include "engine/query/sql/binding/nested_types.h"

#include <algorithm>

namespace foreshard::sql::planner {
namespace {

using Words = std::initializer_list<std::string_view>;

class Dialect {
public:
    explicit Dialect(Tokens& tokens) : tokens_(tokens), last_(tokens.size() - 1) {}

    Status rewrite()
    {
        for (std::size_t i = 0; i < last_; ++i) {
            FS_TRY_STATUS(refuseKnownClause(i));
            if (token(i).is("user")) token(i).sql = inQuotes(token(i).text, '"');
            if (has(i, {"current_timestamp", "(", ")"})) erase(i + 1, i + 3);
            if (has(i, {"try_cast", "("})) token(i).sql = "cast";
            if (token(i + 1).is("(")) rewriteCall(i, closingToken(tokens_, i + 1));
            if (token(i).is("interval")) rewriteInterval(i);
            if (token(i).is("timestamp")) rewriteLocalTimestamp(i);
            if (has(i + 1, {"for", "system_time", "as", "of"})) rewriteLookup(i);
            if (has(i, {"table", "("}) && token(i + 3).is("(")) {
                erase(i, i + 2);
                token(closingToken(tokens_, i + 1)).sql = " ";
            }
            if (isAny(i, {"tumble", "hop", "cumulate", "session"}) && token(i + 1).is("("))
                rewriteWindow(i + 1);
            if (isAny(i, {"timestampadd", "timestampdiff"}) && token(i + 1).is("(")
                && token(i + 2).isName())
                token(i + 2).sql = inQuotes(lowerCase(token(i + 2).text), '\'');
        }
        if (has(0, {"set", "time", "zone"})) {
            token(1).text = "time_zone";
            token(1).sql = " o ";
            token(2).sql = "=";
        } else if (token(0).is("set")) {
            rewriteOption(1, last_);
        }
        const std::size_t table = isAny(1, {"temporary", "temp"}) ? 2 : 1;
        if (!token(0).is("create") || !token(table).is("table")) return {};
        return rewriteTable(table + (has(table + 1, {"if", "not", "exists"}) ? 4 : 1));
    }

    bool has(std::size_t i, Words words) const
    {
        for (const std::string_view word : words)
            if (!token(i++).is(word)) return false;
        return true;
    }

private:
    Token& token(std::size_t i) const { return tokens_[std::min(i, last_)]; }

    bool isAny(std::size_t i, Words words) const
    {
        return std::any_of(words.begin(), words.end(),
                           [&](auto word) { return token(i).is(word); });
    }

    void erase(std::size_t begin, std::size_t end)
    {
        for (; begin < end; ++begin)
            token(begin).sql = " ";
    }

    // The comma or parenthesis after the list item that begins at `i`.
    std::size_t itemEnd(std::size_t i) const
    {
        const int depth = token(i).depth;
        while (i < last_ && token(i).depth >= depth
               && (token(i).depth > depth || token(i).sql != ","))
            ++i;
        return i;
    }

    // FLOOR(t TO unit), JSON_VALUE(... RETURNING type) and JSON_OBJECT(KEY k VALUE v, ...)
    void rewriteCall(std::size_t name, std::size_t close)
    {
        if (token(name).is("floor") && close > name + 4 && token(close - 2).is("to")) {
            token(name).sql = "date_trunc";
            token(name + 1).sql += inQuotes(lowerCase(token(close - 1).text), '\'') + ',';
            erase(close - 2, close);
        }
        const bool isObject = token(name).is("json_object");
        // Without VALUE, one or two arguments may be PostgreSQL's arrays.
        if (isObject
            && (close == name + 2
                || (itemEnd(name + 2) < close && itemEnd(itemEnd(name + 2) + 1) < close)))
            token(name).sql = "json_build_object";
        for (std::size_t i = name + 2; i < close && (isObject || token(name).is("json_value"));
             ++i) {
            if (token(i).depth != token(name).depth + 1) continue;
            const bool isFirst = i == name + 2 || token(i - 1).sql == ",";
            if (isObject && isFirst && token(i).is("key") && !isAny(i + 1, {"value", ",", "."}))
                erase(i, i + 1);
            if (isObject && !isFirst && token(i).is("value") && !token(i - 1).is(".")) {
                token(i).sql = ",";
                token(name).sql = "json_build_object";
            }
            if (isObject || !token(i).is("returning")) continue;
            token(name).sql = "cast(json_value";
            token(i).sql = ") as";
        }
    }

    Status refuseKnownClause(std::size_t i) const
    {
        const TextPosition at = token(i).at;
        if (has(i, {"match_recognize", "("}))
            return refusedAt(at, "MATCH_RECOGNIZE", "use lag() or an interval join");
        if (has(i, {"ignore", "nulls"}) && isAny(i + 2, {"over", ")"}))
            return refusedAt(at, "IGNORE NULLS", "remove the rows with NULL in a subquery");
        if (has(i, {"insert", "overwrite"}))
            return refusedAt(at, "INSERT OVERWRITE", "use INSERT INTO");
        if (has(i, {"partitioned", "by"})) return refusedAt(at, "PARTITIONED BY", "remove it");
        if (has(i, {"emit", "changes"}) || has(i, {"emit", "on", "window"}))
            return refusedAt(at, "EMIT", "remove it; a window is emitted when it closes");
        if (token(i).is("qualify") && token(i + 1).isName() && isAny(i + 2, {"(", "=", "<"}))
            return refusedAt(at, "QUALIFY", "compute the rank in a subquery and filter with WHERE");
        // PostgreSQL would take these words for a table's alias, and run another kind of join.
        if (isAny(i, {"asof", "semi", "anti"}) && isAny(i + 1, {"join", "left", "inner"}))
            return refusedAt(at, upperCase(token(i).text) + " JOIN",
                             "use [NOT] EXISTS or a top-N query");
        if (token(0).is("create") && i < 4 && token(i).is("function") && token(i + 2).is("as"))
            return refusedAt(
                at, "a function of a Java or Python class",
                "write CREATE FUNCTION name(parameters) RETURNS type RETURN expression");
        if (i == 0 && token(0).is("create") && isAny(1, {"source", "sink", "stream", "catalog"}))
            return refusedAt(at, "CREATE " + upperCase(token(1).text), "use CREATE TABLE ... WITH");
        return {};
    }

    // The unit moves into the literal, because PostgreSQL knows no plurals after it.
    void rewriteInterval(std::size_t i)
    {
        Token& amount = token(i + 1);
        if (amount.kind != Token::Kind::kString && amount.kind != Token::Kind::kNumber) return;
        for (const std::string unit : {"microsecond", "millisecond", "second", "minute", "hour",
                                       "day", "week", "quarter", "month", "year"}) {
            if (!isAny(i + 2, {unit, unit + "s"})) continue;
            const std::size_t end = token(i + 3).is("(") && token(i + 5).is(")") ? i + 6 : i + 3;
            if (token(end).is("to")) return;
            amount.sql = inQuotes(amount.text + " " + unit, '\'');
            erase(i + 2, end);
        }
    }

    // PostgreSQL's tree does not tell it from a plain TIMESTAMP.
    void rewriteLocalTimestamp(std::size_t i)
    {
        const std::size_t zone = token(i + 1).is("(") ? i + 4 : i + 1;
        if (!has(zone, {"without", "time", "zone"})) return;
        token(i).sql = "timestamp_ntz";
        erase(zone, zone + 3);
    }

    void rewriteLookup(std::size_t table)
    {
        token(table).sql.insert(0, " \"$lookup\"(").append(",");
        std::size_t end = table + 5;
        erase(table + 1, end);
        while (token(end + 1).is("."))
            end += 2;
        if (token(end + 1).is("(")) end = closingToken(tokens_, end + 1);
        token(end).sql += ")";
    }

    void rewriteWindow(std::size_t open)
    {
        const std::size_t close = closingToken(tokens_, open);
        if (token(open + 1).is("table")) erase(open + 1, open + 2);
        bool partitioned = false;
        for (std::size_t i = open + 1; i < close; ++i) {
            if (token(i).depth != token(open).depth + 1) continue;
            if (has(i, {"partition", "by"})) {
                partitioned = true;
                token(i).sql = ", \"$partition\"";
                token(i + 1).sql = "(";
            }
            if (has(i, {",", "descriptor", "("})) {
                // In Flink, a session without PARTITION BY spans all rows.
                if (token(open - 1).is("session")) token(i).sql = ", \"$partition\"(),";
                if (partitioned) token(i).sql = "),";
                erase(i + 1, i + 2);
            }
        }
    }

    Status rewriteTable(std::size_t name)
    {
        std::size_t close = name;
        if (token(name + 1).is("with")) token(name).sql += "()";
        if (token(name + 1).is("(")) close = closingToken(tokens_, name + 1);
        for (std::size_t i = name + 2; i < close; i = itemEnd(i) + 1)
            FS_TRY_STATUS(rewriteElement(i));
        if (eraseComment(close + 1)) close += 2;
        if (!has(close + 1, {"with", "("})) return {};
        const std::size_t end = closingToken(tokens_, close + 2);
        for (std::size_t i = close + 3; i < end; i = itemEnd(i) + 1)
            rewriteOption(i, itemEnd(i));
        return {};
    }

    bool eraseComment(std::size_t i)
    {
        const bool found = token(i).is("comment") && token(i + 1).kind == Token::Kind::kString;
        if (found) erase(i, i + 2);
        return found;
    }

    Status rewriteElement(std::size_t first)
    {
        if (isAny(first + 1, {"array", "map", "row"})) rewriteNestedType(tokens_, first + 1);
        const std::size_t end = itemEnd(first);
        const bool computed = token(first + 1).is("as");
        for (std::size_t i = first + 2; i < end; ++i) {
            eraseComment(i);
            if (has(i, {"not", "enforced"})) erase(i, i + 2);
            if (has(i, {"with", "local", "time"})) erase(i + 1, i + 2);
            if (!computed && token(i).depth == 1 && sameName(token(i).sql, "metadata"))
                rewriteMetadata(first, i);
        }
        if (has(first, {"watermark", "for"}) && token(first + 3).is("as")) {
            token(first).sql = "CHECK (\"$watermark\"";
            token(first + 1).sql = "(";
            token(first + 3).sql = ",";
            token(end - 1).sql += "))";
        } else if (computed) {
            token(first + 1).sql = " \"$computed\" GENERATED ALWAYS AS (";
            token(end - 1).sql += ") STORED";
        }
        return {};
    }

    void rewriteMetadata(std::size_t column, std::size_t i)
    {
        const bool isNamed = token(i + 1).is("from") && token(i + 2).kind == Token::Kind::kString;
        const std::size_t end = isNamed ? i + 3 : i + 1;
        const bool isVirtual = token(end).is("virtual");
        token(i).sql = "CHECK (\"$metadata\"("
                       + inQuotes(token(isNamed ? i + 2 : column).text, '\'')
                       + (isVirtual ? ", true))" : "))");
        erase(i + 1, isVirtual ? end + 1 : end);
    }

    // Merges tokens that touch each other into the first one, and returns the next one.
    std::size_t merge(std::size_t first, std::size_t end)
    {
        std::size_t next = first + 1;
        for (; next < end && !token(next).afterSpace && !token(next).is("="); ++next)
            token(first).text += token(next).text;
        erase(first + 1, next);
        return next;
    }

    void rewriteOption(std::size_t first, std::size_t end)
    {
        if (first >= end) return;
        const std::size_t value = merge(first, end) + 1;
        token(first).sql = " o ";
        if (value >= end || !isAny(value - 1, {"=", "to"})
            || token(value).kind == Token::Kind::kString)
            return;
        merge(value, end);
        token(value).sql = inQuotes(token(value).text, '\'');
    }

    Tokens& tokens_;
    std::size_t last_;
};

}  // namespace

Status unwrapStatementSets(std::vector<Tokens>& statements)
{
    std::optional<TextPosition> open;
    for (Tokens& tokens : statements) {
        const Dialect dialect(tokens);
        const int opening = dialect.has(0, {"begin", "statement", "set"})              ? 3
                            : dialect.has(0, {"execute", "statement", "set", "begin"}) ? 4
                                                                                       : 0;
        if (opening > 0 && open) break;
        if (opening > 0) open = tokens[0].at;
        const bool closes = open && tokens.size() == 2 && tokens[0].is("end");
        if (closes) open.reset();
        tokens.erase(tokens.begin(), tokens.begin() + (closes ? 1 : opening));
    }
    if (open) return invalidAt(*open, "the statement set does not end: close it with END;");
    std::erase_if(statements, [](const Tokens& tokens) { return tokens.size() == 1; });
    return {};
}

Status rewriteDialect(Tokens& statement) { return Dialect(statement).rewrite(); }

}  // namespace foreshard::sql::planner
