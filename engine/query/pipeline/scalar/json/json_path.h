#pragma once
// A parsed expression of the SQL/JSON path language, as PostgreSQL's type jsonpath has it. Pure.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/scalar/text/regex_search.h"

#include <vector>

namespace foreshard::sql {

struct JsonPathNode {
    enum class Kind : std::uint8_t {
        kRoot,
        kCurrent,
        kLast,
        kVariable,
        kConstant,  // `text` is JSON
        kArithmetic,
        // These apply to each item of their first operand.
        kSign,
        kMember,
        kAllMembers,
        kAllElements,
        kElements,  // further operands: the first and last index of each range
        kDescendants,
        kFilter,
        kMethod,
        // These are predicates.
        kComparison,
        kAnd,
        kOr,
        kNot,
        kIsUnknown,
        kExists,
        kStartsWith,
        kLikeRegex
    };

    Kind kind = Kind::kRoot;
    Bytes text = {};  // a name or an operator
    std::vector<JsonPathNode> operands = {};
    Regex regex = {};
    // Of kDescendants. The level `last` is INT64_MAX.
    std::int64_t firstLevel = 0;
    std::int64_t lastLevel = INT64_MAX;

    bool isPredicate() const { return kind >= Kind::kComparison; }
};

struct JsonPath {
    static Result<JsonPath> parse(BytesView text);

    JsonPathNode expression;
    bool isLax = true;
};

}  // namespace foreshard::sql
