// Evaluates SQL/JSON paths on canonical JSON, by the rules of section 9.16.2 of PostgreSQL's
// manual.
#include "engine/connectors/format/field_values.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_path.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/numeric.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace foreshard::sql {
namespace {

using StepKind = JsonPathNode::Kind;
using PathItems = std::vector<BytesView>;
using PathTruth = std::optional<bool>;  // nothing: unknown

constexpr int kPathDepthMax = 300;

bool isJsonArray(BytesView item) { return item.starts_with('['); }
bool isJsonObject(BytesView item) { return item.starts_with('{'); }

BytesView pathTypeOf(BytesView item)
{
    if (isJsonArray(item)) return "\"array\"";
    if (isJsonObject(item)) return "\"object\"";
    if (item.starts_with('"')) return "\"string\"";
    if (item == "null") return "\"null\"";
    return item == "true" || item == "false" ? "\"boolean\"" : "\"number\"";
}

// A step passes each item on as soon as it has found it. False ends the search: with an error if
// there is a problem, and otherwise because the caller has seen enough.
class JsonPathSearch {
public:
    using Next = std::function<bool(BytesView item)>;

    JsonPathSearch(bool isLax, BytesView root, BytesView variables, ValueContext& context)
        : isLax_(isLax),
          ignoresStructure_(isLax),
          root_(root),
          variables_(variables),
          context_(context),
          bytesLeft_(std::int64_t{64} * (std::ssize(root) + std::ssize(variables) + (1 << 20)))
    {
    }

    const char* problem() const { return problem_; }
    // Neither a predicate nor a silent call hides such a problem.
    bool isFatal() const { return isFatal_; }

    bool run(const JsonPathNode& node, const Next& next)
    {
        if (node.isPredicate()) {
            const PathTruth truth = test(node);
            return !isFatal_ && next(!truth ? "null" : *truth ? "true" : "false");
        }
        if (node.kind == StepKind::kArithmetic) return compute(node, next);
        if (node.kind == StepKind::kSign) {
            const std::optional<PathItems> items = collect(node.operands[0], isLax_);
            return items && std::ranges::all_of(*items, [&](BytesView item) {
                       return method(node.text, item, next);
                   });
        }
        if (node.operands.empty()) return start(node, next);
        const bool unwraps =
            isLax_ && node.kind != StepKind::kAllElements && node.kind != StepKind::kElements
            && node.kind != StepKind::kDescendants
            && (node.kind != StepKind::kMethod || (node.text != "type" && node.text != "size"));
        const Next apply = [&](BytesView item) {
            return nested(item, [&] { return step(node, item, next); });
        };
        return run(node.operands[0], [&](BytesView item) {
            return unwraps && isJsonArray(item) ? forEachChild(item, apply) : apply(item);
        });
    }

    // A lax search ends at the first item, before a later error.
    PathTruth exists(const JsonPathNode& node)
    {
        if (isLax_ && node.kind == StepKind::kSign) {
            const auto isNumber = [](BytesView item) { return Numeric::parse(item).has_value(); };
            const std::optional<PathItems> items = collect(node.operands[0], true);
            return items ? PathTruth(std::ranges::any_of(*items, isNumber)) : std::nullopt;
        }
        bool isFound = false;
        run(node, [&](BytesView /*item*/) {
            isFound = true;
            return !isLax_;
        });
        return problem_ == nullptr ? PathTruth(isFound) : std::nullopt;
    }

private:
    bool fail(const char* problem, bool isFatal = false)
    {
        if (!isFatal_) problem_ = problem;
        isFatal_ = isFatal_ || isFatal;
        return false;
    }

    bool lacks(const char* problem) { return ignoresStructure_ || fail(problem); }

    bool charge(std::size_t bytes)
    {
        constexpr std::int64_t kBytesPerStep = 16;
        bytesLeft_ -= static_cast<std::int64_t>(bytes) + kBytesPerStep;
        return bytesLeft_ >= 0 ? !isFatal_ : fail("the path needs too many steps", true);
    }

    template <class Work>
    bool nested(BytesView item, Work work)
    {
        if (depth_ == kPathDepthMax) return fail("the value is nested too deeply", true);
        ++depth_;
        const bool continues = charge(item.size()) && work();
        --depth_;
        return continues;
    }

    static bool forEachChild(BytesView container, const Next& next)
    {
        for (json::Items items(container); items.next();)
            if (!next(items.value())) return false;
        return true;
    }

    bool emit(const Numeric& number, const Next& next)
    {
        const Bytes text = number.trimmed().text();
        if (!Numeric::parse(text)) return fail("a number is out of range");
        return charge(text.size()) && next(context_.keep(text));
    }

    bool start(const JsonPathNode& node, const Next& next)
    {
        if (node.kind == StepKind::kLast) return emit({BigInteger(lastIndex_)}, next);
        if (node.kind == StepKind::kConstant) return next(node.text);
        if (node.kind != StepKind::kVariable)
            return next(node.kind == StepKind::kRoot ? root_ : current_);
        const BytesView value = json::member(variables_, node.text, context_);
        if (isNull(value)) return fail("a variable of the path has no value", true);
        return charge(variables_.size()) && next(value);
    }

    bool step(const JsonPathNode& node, BytesView item, const Next& next)
    {
        if (node.kind == StepKind::kMember) {
            const BytesView value = json::member(item, node.text, context_);
            return isNull(value) ? lacks("the value lacks a member of the path") : next(value);
        }
        if (node.kind == StepKind::kAllMembers)
            return isJsonObject(item) ? forEachChild(item, next) : lacks(".* needs an object");
        if (node.kind == StepKind::kAllElements || node.kind == StepKind::kElements) {
            if (!isJsonArray(item) && !isLax_) return lacks("a subscript needs an array");
            if (node.kind == StepKind::kElements) return elements(node, item, next);
            return isJsonArray(item) ? forEachChild(item, next) : next(item);
        }
        if (node.kind == StepKind::kDescendants) return descend(node, item, 0, next);
        if (node.kind != StepKind::kFilter) return method(node.text, item, next);
        const BytesView outer = std::exchange(current_, item);
        const bool passes = test(node.operands[1]).value_or(false);
        current_ = outer;
        return passes ? next(item) : !isFatal_;
    }

    bool descend(const JsonPathNode& node, BytesView item, std::int64_t level, const Next& next)
    {
        const bool isLeaf = level > 0 && !isJsonArray(item) && !isJsonObject(item);
        if (level >= node.firstLevel
            || (isLeaf && std::min(node.firstLevel, node.lastLevel) == INT64_MAX)) {
            const bool before = std::exchange(ignoresStructure_, true);
            const bool continues = next(item);
            ignoresStructure_ = before;
            if (!continues) return false;
        }
        return level >= node.lastLevel || forEachChild(item, [&](BytesView child) {
                   return nested(child, [&] { return descend(node, child, level + 1, next); });
               });
    }

    std::optional<std::int64_t> indexOf(const JsonPathNode& node, std::int64_t count)
    {
        const std::int64_t outer = std::exchange(lastIndex_, count - 1);
        const std::optional<Numeric> number = singleNumber(node, false);
        lastIndex_ = outer;
        if (!number) return std::nullopt;
        const auto index = number->rescaled(0, Rounding::kTowardsZero).digits.cell();
        if (index && std::in_range<std::int32_t>(*index)) return index;
        fail("a subscript is out of range");
        return std::nullopt;
    }

    bool elements(const JsonPathNode& node, BytesView item, const Next& next)
    {
        PathItems all;
        append(all, item, true);
        for (std::size_t i = 1; i < node.operands.size(); i += 2) {
            const JsonPathNode& end = node.operands[i + 1];
            const auto first = indexOf(node.operands[i], std::ssize(all));
            const bool isSingle = end.kind == StepKind::kConstant && end.text.empty();
            const auto last = !first || isSingle ? first : indexOf(end, std::ssize(all));
            if (!last) return false;
            if ((*first < 0 || *first > *last || *last >= std::ssize(all))
                && !lacks("a subscript is outside of the array"))
                return false;
            for (auto at = std::max<std::int64_t>(*first, 0); at <= *last && at < std::ssize(all);
                 ++at)
                if (!charge(0) || !next(all[static_cast<std::size_t>(at)])) return false;
        }
        return true;
    }

    // Also applies a sign.
    bool method(BytesView name, BytesView item, const Next& next)
    {
        if (name == "type") return next(pathTypeOf(item));
        if (name == "size") {
            if (isJsonArray(item)) return emit({BigInteger(json::itemCount(item))}, next);
            return isLax_ ? next("1") : lacks("size() needs an array");
        }
        std::optional<Numeric> number = Numeric::parse(item);
        if (name == "double") {
            const std::optional<double> value = parseNumber(json::textOf(item, context_));
            if (!value) return fail("double() needs a number, or its text");
            constexpr int kReliablePlaces = 14;
            std::array<char, 32> digits{};
            char* const end = std::to_chars(digits.begin(), digits.end(), *value,
                                            std::chars_format::scientific, kReliablePlaces)
                                  .ptr;
            if (!number) number = Numeric::parse({digits.begin(), end});
        }
        if (!number) return fail("an operand is not a number");
        if (name == "floor" || name == "ceiling")
            number = number->rescaled(0, name == "floor" ? Rounding::kDown : Rounding::kUp);
        const bool negates = name == "-" || (name == "abs" && number->digits.sign() < 0);
        return emit(negates ? -*number : *number, next);
    }

    static void append(PathItems& items, BytesView item, bool unwraps)
    {
        if (!unwraps || !isJsonArray(item)) return items.push_back(item);
        for (json::Items children(item); children.next();)
            items.push_back(children.value());
    }

    std::optional<PathItems> collect(const JsonPathNode& node, bool unwraps)
    {
        PathItems items;
        const bool isComplete = run(node, [&](BytesView item) {
            append(items, item, unwraps);
            return charge(item.size());
        });
        return isComplete ? std::optional(std::move(items)) : std::nullopt;
    }

    std::optional<Numeric> singleNumber(const JsonPathNode& node, bool unwraps)
    {
        const std::optional<PathItems> items = collect(node, unwraps);
        if (!items) return std::nullopt;
        auto number = items->size() == 1 ? Numeric::parse(items->front()) : std::nullopt;
        if (!number) fail("an operand is not a single number");
        return number;
    }

    bool compute(const JsonPathNode& node, const Next& next)
    {
        const std::optional<Numeric> a = singleNumber(node.operands[0], isLax_);
        const std::optional<Numeric> b = a ? singleNumber(node.operands[1], isLax_) : a;
        if (!a || !b) return false;
        if (node.text == "*") return emit(*a * *b, next);
        if (node.text == "+" || node.text == "-")
            return emit(*a + (node.text == "+" ? *b : -*b), next);
        if (b->digits.sign() == 0) return fail("division by zero");
        return emit(node.text == "/" ? *a / *b : *a + -(a->wholeQuotient(*b) * *b), next);
    }

    PathTruth testPair(const JsonPathNode& node, BytesView a, BytesView b)
    {
        if (node.kind != StepKind::kComparison) {
            if (!a.starts_with('"') || !b.starts_with('"')) return std::nullopt;
            const BytesView text = json::textOf(a, context_);
            return node.regex ? findMatch(*node.regex, text, 0, {})
                              : text.starts_with(json::textOf(b, context_));
        }
        const bool wantsUnequal = node.text == "!=" || node.text == "<>";
        if (pathTypeOf(a) != pathTypeOf(b))
            return a == "null" || b == "null" ? PathTruth(wantsUnequal) : std::nullopt;
        if (isJsonArray(a) || isJsonObject(a)) return std::nullopt;
        int order = json::textOf(a, context_).compare(json::textOf(b, context_));
        if (pathTypeOf(a) == "\"number\"") {
            const std::optional<Numeric> left = Numeric::parse(a);
            const std::optional<Numeric> right = Numeric::parse(b);
            if (!left || !right) return std::nullopt;
            order = (*left + -*right).digits.sign();
        }
        if (wantsUnequal) return order != 0;
        return node.text.find(order < 0 ? '<' : order > 0 ? '>' : '=') != Bytes::npos;
    }

    // True if any pair is. In the strict mode, one unknown pair makes the result unknown.
    PathTruth testPairs(const JsonPathNode& node)
    {
        const std::optional<PathItems> left = collect(node.operands[0], isLax_);
        if (!left) return std::nullopt;
        const std::optional<PathItems> right =
            node.regex ? PathItems{"\"\""}
                       : collect(node.operands[1], isLax_ && node.kind == StepKind::kComparison);
        if (!right) return std::nullopt;
        PathTruth result = false;
        for (const BytesView a : *left) {
            for (const BytesView b : *right) {
                if (!charge(a.size() + b.size())) return std::nullopt;
                const PathTruth one = testPair(node, a, b);
                if (isLax_ ? one.value_or(false) : !one) return one;
                if (one.value_or(true)) result = one;
            }
        }
        return result;
    }

    // An error in a predicate makes it unknown.
    PathTruth test(const JsonPathNode& node)
    {
        if (node.kind == StepKind::kIsUnknown) return !test(node.operands[0]);
        if (node.kind == StepKind::kNot) {
            const PathTruth truth = test(node.operands[0]);
            return truth ? PathTruth(!*truth) : std::nullopt;
        }
        if (node.kind == StepKind::kAnd || node.kind == StepKind::kOr) {
            const bool decisive = node.kind == StepKind::kOr;
            const PathTruth left = test(node.operands[0]);
            if (left == decisive) return left;
            const PathTruth right = test(node.operands[1]);
            return right == !decisive ? left : right;
        }
        const PathTruth truth =
            node.kind == StepKind::kExists ? exists(node.operands[0]) : testPairs(node);
        if (!isFatal_) problem_ = nullptr;
        return truth;
    }

    bool isLax_;
    bool ignoresStructure_;
    BytesView root_;
    BytesView variables_;
    ValueContext& context_;
    std::int64_t bytesLeft_;
    BytesView current_;
    std::int64_t lastIndex_ = 0;
    int depth_ = 0;
    const char* problem_ = nullptr;
    bool isFatal_ = false;
};

// The arguments are the value, the path, and optionally the variables and whether to hide errors.
class JsonPathCall {
public:
    JsonPathCall(const JsonPath& path, KernelCall& c)
        : path_(path),
          c_(c),
          isSilent_(c.has(3) ? c.cell(3) != 0 : c.function.starts_with('@')),
          search_(path.isLax, canonical(0), c.has(2) ? canonical(2) : "{}", c.context)
    {
    }

    std::int64_t exists()
    {
        const PathTruth truth = search_.exists(path_.expression);
        return !hasFailed() && truth ? std::int64_t{*truth} : kNullCell;
    }

    std::int64_t matches()
    {
        const BytesView found = items();
        if (found == "[true]" || found == "[false]") return found == "[true]" ? 1 : 0;
        if (isNull(found) || found == "[null]" || isSilent_) return kNullCell;
        return c_.fail("the path does not give one boolean: write a comparison");
    }

    // A silent call keeps those before an error.
    BytesView items()
    {
        const auto fits = [this] {
            return c_.scratch.size() <= 8 * c_.text(0).size() + kTextGrowthMax;
        };
        c_.scratch = "[";
        search_.run(path_.expression, [&](BytesView item) {
            c_.scratch.append(c_.scratch.size() > 1 ? "," : "").append(item);
            return fits();
        });
        c_.scratch += ']';
        if (hasFailed()) return kNullText;
        return fits() ? c_.ofScratch() : c_.tooLong();
    }

private:
    BytesView canonical(std::size_t i) const
    {
        if (c_.in[i].type.form == TypeForm::kJsonb) return c_.text(i);
        json::appendCanonical(c_.scratch, c_.text(i));
        return c_.ofScratch();
    }

    bool hasFailed()
    {
        const char* problem = isSilent_ && !search_.isFatal() ? nullptr : search_.problem();
        if (c_.has(2) && !json::Items(c_.text(2)).isObject())
            problem = "the variables are not an object";
        if (problem != nullptr) c_.fail(problem);
        return problem != nullptr;
    }

    const JsonPath& path_;
    KernelCall& c_;
    bool isSilent_;
    JsonPathSearch search_;
};

template <auto Method>
Result<Kernel> preparePathCall(const Scalar& call)
{
    FS_TRY(const JsonPath path, JsonPath::parse(call.arguments[1].text));
    return Kernel(
        [path](KernelCall& c) { c.forEachRow([&] { return (JsonPathCall(path, c).*Method)(); }); });
}

Result<Kernel> prepareFirstPathItem(const Scalar& call)
{
    FS_TRY(const JsonPath path, JsonPath::parse(call.arguments[1].text));
    return Kernel([path](KernelCall& c) {
        c.forEachRow([&] { return json::element(JsonPathCall(path, c).items(), 0); });
    });
}

}  // namespace

void addJsonPathFunctions(FunctionTable& table)
{
    const std::string parameters = "(JSON, TEXT!, JSON?, BOOLEAN?) ";
    table.add("jsonb_path_exists @?" + parameters + "BOOLEAN",
              preparePathCall<&JsonPathCall::exists>);
    table.add("jsonb_path_match @@" + parameters + "BOOLEAN",
              preparePathCall<&JsonPathCall::matches>);
    table.add("jsonb_path_query_array" + parameters + "JSON",
              preparePathCall<&JsonPathCall::items>);
    table.add("jsonb_path_query_first" + parameters + "JSON", prepareFirstPathItem);
}

}  // namespace foreshard::sql
