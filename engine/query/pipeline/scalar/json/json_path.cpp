#include "engine/query/pipeline/scalar/json/json_path.h"

#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric.h"
#include "engine/query/pipeline/scalar/text/posix_regex.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {
namespace {

using PathKind = JsonPathNode::Kind;
using ParsedPath = Result<JsonPathNode>;

constexpr std::size_t kPathPartsMax = 100;

class JsonPathTokens {
public:
    explicit JsonPathTokens(BytesView text) : rest_(text) { skip(0); }

    bool atEnd() const { return rest_.empty(); }
    bool isAt(BytesView characters) const { return rest_.find_first_of(characters) == 0; }

    Error expected(const std::string& what) const
    {
        const std::string place =
            atEnd() ? "its end" : "'" + printable(unicode::prefix(rest_, 20)) + "'";
        return {Errc::kInvalid, "the path is invalid at " + place + ": write " + what};
    }

    bool accept(BytesView symbol)
    {
        if (!rest_.starts_with(symbol)) return false;
        skip(symbol.size());
        return true;
    }

    Status expect(BytesView symbol)
    {
        return accept(symbol) ? Status() : expected(std::string(symbol));
    }

    bool acceptWord(BytesView word)
    {
        return unicode::equalIgnoringAsciiCase(nextWord(), word) && accept(nextWord());
    }

    // A word, or a string in double quotes.
    Result<Bytes> takeName()
    {
        if (isAt("\"")) return takeString();
        const BytesView word = nextWord();
        if (word.empty() || isAt("0123456789")) return expected("a name");
        skip(word.size());
        return Bytes(word);
    }

    Result<Bytes> takeString()
    {
        std::size_t end = 1;
        while (end < rest_.size() && rest_[end] != '"')
            end += rest_[end] == '\\' ? 2U : 1U;
        const BytesView quoted = isAt("\"") ? rest_.substr(0, end + 1) : BytesView();
        ValueContext context;
        if (quoted.empty() || isNull(json::Validator().valueOf(quoted))
            || isNull(json::textOf(quoted, context)))
            return expected("a string in double quotes, with the escapes of JSON");
        skip(quoted.size());
        return Bytes(json::textOf(quoted, context));
    }

    Result<Bytes> takeNumber()
    {
        const auto endOfDigits = [this](std::size_t from) {
            return std::min(rest_.find_first_not_of("0123456789", from), rest_.size());
        };
        const auto has = [this](std::size_t at, BytesView characters) {
            return rest_.find_first_of(characters, at) == at;
        };
        std::size_t end = endOfDigits(0);
        if (has(end, ".")) end = endOfDigits(end + 1);
        if (has(end, "eE")) end = endOfDigits(end + (has(end + 1, "+-") ? 2 : 1));
        const std::optional<Numeric> number = Numeric::parse(rest_.substr(0, end));
        if (!number) return expected("$, @, a constant or a variable");
        skip(end);
        return number->trimmed().text();
    }

    // Whether a variable's name follows the $ at once.
    bool isAtVariable() const
    {
        return isAt("$") && rest_.size() > 1
               && (rest_[1] == '"' || kSeparators.find(rest_[1]) == BytesView::npos);
    }

private:
    static constexpr BytesView kSeparators = "?%$.[]{}()|&!=<>@#,*:-+/\\\" \t\n\r\f";

    BytesView nextWord() const { return rest_.substr(0, rest_.find_first_of(kSeparators)); }
    void skip(std::size_t count)
    {
        rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\n\r\f", count), rest_.size()));
    }

    BytesView rest_;
};

JsonPathNode pathNodeOn(JsonPathNode operand, PathKind kind, BytesView text = {})
{
    JsonPathNode node{kind, Bytes(text)};
    node.operands.push_back(std::move(operand));
    return node;
}

// Each method reads one level of precedence, from the lowest to the highest.
class JsonPathParser {
public:
    explicit JsonPathParser(BytesView text) : tokens_(text) {}

    Result<JsonPath> parse()
    {
        const bool isLax = tokens_.acceptWord("lax") || !tokens_.acceptWord("strict");
        FS_TRY(JsonPathNode expression, logic(PathKind::kOr));
        if (!tokens_.atEnd()) return tokens_.expected("an operator, or end the path");
        return JsonPath{std::move(expression), isLax};
    }

private:
    Status countPart()
    {
        if (++parts_ <= kPathPartsMax) return {};
        return Error{Errc::kInvalid, "the path has more than 100 parts: simplify it"};
    }

    ParsedPath asPredicate(ParsedPath node) const
    {
        return !node.ok() || node->isPredicate() ? std::move(node)
                                                 : tokens_.expected("a comparison");
    }

    ParsedPath asValue(ParsedPath node) const
    {
        return node.ok() && node->isPredicate() ? tokens_.expected("a value, not a comparison")
                                                : std::move(node);
    }

    ParsedPath logic(PathKind kind)
    {
        const bool isOr = kind == PathKind::kOr;
        const auto operand = [&] { return isOr ? logic(PathKind::kAnd) : comparison(); };
        FS_TRY(JsonPathNode node, operand());
        while (tokens_.accept(isOr ? "||" : "&&")) {
            FS_TRY(node, asPredicate(std::move(node)));
            node = pathNodeOn(std::move(node), kind);
            FS_TRY(node.operands.emplace_back(), asPredicate(operand()));
        }
        return node;
    }

    ParsedPath comparison()
    {
        FS_TRY(JsonPathNode node, arithmetic("+-"));
        if (node.isPredicate()) return node;
        if (tokens_.acceptWord("like_regex")) return likeRegex(std::move(node));
        if (tokens_.acceptWord("starts")) {
            if (!tokens_.acceptWord("with")) return tokens_.expected("starts with");
            node = pathNodeOn(std::move(node), PathKind::kStartsWith);
            if (!tokens_.isAt("\"") && !tokens_.isAtVariable())
                return tokens_.expected("a string or a variable");
            FS_TRY(node.operands.emplace_back(), primary());
            return node;
        }
        for (const BytesView symbol : {"==", "!=", "<>", "<=", ">=", "<", ">"}) {
            if (!tokens_.accept(symbol)) continue;
            node = pathNodeOn(std::move(node), PathKind::kComparison, symbol);
            FS_TRY(node.operands.emplace_back(), asValue(arithmetic("+-")));
            break;
        }
        return node;
    }

    ParsedPath likeRegex(JsonPathNode subject)
    {
        FS_TRY(const Bytes pattern, tokens_.takeString());
        FS_TRY(const Bytes flags, tokens_.acceptWord("flag") ? tokens_.takeString() : Bytes());
        if (flags.find_first_not_of("ismq") != Bytes::npos)
            return Error{Errc::kInvalid, "like_regex has an unknown flag: use i, s, m or q"};
        const auto has = [&flags](char flag) { return flags.find(flag) != Bytes::npos; };
        const Bytes modes = Bytes(has('s') ? "" : "(?-s)") + (has('m') ? "(?m)" : "");
        const Bytes translated =
            has('q') ? RE2::QuoteMeta(pattern) : translatePosixRegex(pattern).pattern;
        JsonPathNode node = pathNodeOn(std::move(subject), PathKind::kLikeRegex);
        FS_TRY(node.regex, compileRegex(modes + translated, has('i') ? "i" : ""));
        return node;
    }

    ParsedPath arithmetic(BytesView symbols)
    {
        const auto operand = [&] { return symbols == "+-" ? arithmetic("*/%") : unary(); };
        FS_TRY(JsonPathNode node, operand());
        while (tokens_.isAt(symbols)) {
            const char symbol = *std::ranges::find_if(symbols, [this](char c) {
                return tokens_.accept({&c, 1});
            });
            FS_TRY(node, asValue(std::move(node)));
            node = pathNodeOn(std::move(node), PathKind::kArithmetic, {&symbol, 1});
            FS_TRY(node.operands.emplace_back(), asValue(operand()));
        }
        return node;
    }

    ParsedPath unary()
    {
        FS_TRY_STATUS(countPart());
        for (const BytesView symbol : {"-", "+", "!"}) {
            if (!tokens_.accept(symbol)) continue;
            const bool isNot = symbol == "!";
            FS_TRY(JsonPathNode operand, isNot ? asPredicate(unary()) : asValue(unary()));
            return pathNodeOn(std::move(operand), isNot ? PathKind::kNot : PathKind::kSign, symbol);
        }
        FS_TRY(JsonPathNode node, primary());
        while (tokens_.isAt(".[?")) {
            FS_TRY_STATUS(countPart());
            FS_TRY(node, tokens_.accept(".")   ? member(std::move(node))
                         : tokens_.accept("[") ? subscripts(std::move(node))
                                               : filter(std::move(node)));
        }
        return node;
    }

    ParsedPath parenthesized()
    {
        FS_TRY_STATUS(tokens_.expect("("));
        FS_TRY(JsonPathNode node, logic(PathKind::kOr));
        FS_TRY_STATUS(tokens_.expect(")"));
        return node;
    }

    ParsedPath primary()
    {
        if (tokens_.isAt("(")) {
            FS_TRY(JsonPathNode node, parenthesized());
            if (!node.isPredicate() || !tokens_.acceptWord("is")) return node;
            if (!tokens_.acceptWord("unknown")) return tokens_.expected("is unknown");
            return pathNodeOn(std::move(node), PathKind::kIsUnknown);
        }
        if (tokens_.acceptWord("exists")) {
            FS_TRY(JsonPathNode node, asValue(parenthesized()));
            return pathNodeOn(std::move(node), PathKind::kExists);
        }
        if (tokens_.isAtVariable() && tokens_.accept("$")) {
            FS_TRY(Bytes name, tokens_.takeName());
            return JsonPathNode{PathKind::kVariable, std::move(name)};
        }
        if (tokens_.accept("$")) return JsonPathNode{PathKind::kRoot};
        if (tokens_.isAt("@") && filters_ == 0) return tokens_.expected("@ only in a filter");
        if (tokens_.accept("@")) return JsonPathNode{PathKind::kCurrent};
        if (subscripts_ > 0 && tokens_.acceptWord("last")) return JsonPathNode{PathKind::kLast};
        for (const BytesView word : {"true", "false", "null"})
            if (tokens_.acceptWord(word)) return JsonPathNode{PathKind::kConstant, Bytes(word)};
        const bool isString = tokens_.isAt("\"");
        FS_TRY(const Bytes value, isString ? tokens_.takeString() : tokens_.takeNumber());
        return JsonPathNode{PathKind::kConstant, isString ? jsonString(value) : value};
    }

    ParsedPath member(JsonPathNode input)
    {
        if (tokens_.accept("**")) return descendants(std::move(input));
        if (tokens_.accept("*")) return pathNodeOn(std::move(input), PathKind::kAllMembers);
        FS_TRY(const Bytes name, tokens_.takeName());
        if (!tokens_.accept("(")) return pathNodeOn(std::move(input), PathKind::kMember, name);
        for (const BytesView method : {"type", "size", "double", "ceiling", "floor", "abs"}) {
            if (!unicode::equalIgnoringAsciiCase(name, method)) continue;
            FS_TRY_STATUS(tokens_.expect(")"));
            return pathNodeOn(std::move(input), PathKind::kMethod, method);
        }
        return Error{Errc::kUnsupported, "the method " + printable(name) + "() is not supported"}
            .withAdvice("use type, size, double, ceiling, floor or abs");
    }

    Result<std::int64_t> level()
    {
        if (tokens_.acceptWord("last")) return INT64_MAX;
        const Result<Bytes> number = tokens_.takeNumber();
        const auto cell = number.ok() ? parseCell(*number, {TypeKind::kBigint}) : std::nullopt;
        if (!cell) return tokens_.expected("a level");
        return *cell;
    }

    ParsedPath descendants(JsonPathNode input)
    {
        JsonPathNode node = pathNodeOn(std::move(input), PathKind::kDescendants);
        if (!tokens_.accept("{")) return node;
        FS_TRY(node.firstLevel, level());
        FS_TRY(node.lastLevel, tokens_.acceptWord("to") ? level() : node.firstLevel);
        FS_TRY_STATUS(tokens_.expect("}"));
        return node;
    }

    ParsedPath subscripts(JsonPathNode input)
    {
        const bool isAll = tokens_.accept("*");
        JsonPathNode node =
            pathNodeOn(std::move(input), isAll ? PathKind::kAllElements : PathKind::kElements);
        ++subscripts_;
        for (bool hasMore = !isAll; hasMore; hasMore = tokens_.accept(",")) {
            FS_TRY(node.operands.emplace_back(), asValue(arithmetic("+-")));
            // An empty constant repeats the first index.
            FS_TRY(node.operands.emplace_back(), tokens_.acceptWord("to")
                                                     ? asValue(arithmetic("+-"))
                                                     : JsonPathNode{PathKind::kConstant});
        }
        --subscripts_;
        FS_TRY_STATUS(tokens_.expect("]"));
        return node;
    }

    ParsedPath filter(JsonPathNode input)
    {
        FS_TRY_STATUS(tokens_.expect("?"));
        JsonPathNode node = pathNodeOn(std::move(input), PathKind::kFilter);
        ++filters_;
        FS_TRY(node.operands.emplace_back(), asPredicate(parenthesized()));
        --filters_;
        return node;
    }

    JsonPathTokens tokens_;
    std::size_t parts_ = 0;
    // How many of each enclose the next token.
    int filters_ = 0;
    int subscripts_ = 0;
};

}  // namespace

Result<JsonPath> JsonPath::parse(BytesView text) { return JsonPathParser(text).parse(); }

}  // namespace foreshard::sql
