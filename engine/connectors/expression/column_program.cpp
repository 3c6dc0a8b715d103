// Parses the SQL of a Statement by precedence climbing, with the precedences of SQLite's grammar.
#include "engine/connectors/expression/column_program.h"

#include "engine/connectors/expression/expression.h"
#include "engine/connectors/expression/field_number.h"
#include "engine/connectors/expression/kernels.h"
#include "engine/connectors/expression/program_builder.h"

#include <algorithm>

namespace foreshard {
namespace {

using namespace kernels;

constexpr int kDepthMax = 64;

// From the loosest binding to the tightest.
enum class Level : std::uint8_t {
    kNoOperator,
    kDisjunction,
    kConjunction,
    kNegation,
    kEquality,
    kOrder,
    kSum,
    kProduct,
    kConcatenation,
    kSign
};

Level above(Level level) { return static_cast<Level>(static_cast<int>(level) + 1); }

struct Infix {  // NOLINT(clang-analyzer-optin.performance.Padding): ordered for the table below
    BytesView token;
    Level level = Level::kNoOperator;
    Kernel kernel = nullptr;  // null: the operator has a syntax of its own
    bool swapsInputs = false;
};

Infix infixOf(BytesView token)
{
    const Infix operators[] = {{"or", Level::kDisjunction, kOr},
                               {"and", Level::kConjunction, kAnd},
                               {"=", Level::kEquality, kEqual},
                               {"==", Level::kEquality, kEqual},
                               {"!=", Level::kEquality, kNotEqual},
                               {"<>", Level::kEquality, kNotEqual},
                               {"is", Level::kEquality},
                               {"isnull", Level::kEquality},
                               {"notnull", Level::kEquality},
                               {"not", Level::kEquality},
                               {"in", Level::kEquality},
                               {"between", Level::kEquality},
                               {"like", Level::kEquality},
                               {"glob", Level::kEquality},
                               {"<", Level::kOrder, kLess},
                               {"<=", Level::kOrder, kLessOrEqual},
                               {">", Level::kOrder, kLess, true},
                               {">=", Level::kOrder, kLessOrEqual, true},
                               {"+", Level::kSum, kAdd},
                               {"-", Level::kSum, kSubtract},
                               {"*", Level::kProduct, kMultiply},
                               {"/", Level::kProduct, kDivide},
                               {"%", Level::kProduct, kRemainder},
                               {"||", Level::kConcatenation, kConcat}};
    const Infix* const found = std::ranges::find(operators, token, &Infix::token);
    return found == std::end(operators) ? Infix() : *found;
}

// The tokens between "SELECT (" and ")", each of which statementOf ends with a blank. A text keeps
// its opening quote and loses its escapes; everything else is in lower case.
std::vector<std::string> tokensOf(BytesView sql)
{
    sql.remove_prefix(sql.find('(') + 1);
    sql.remove_suffix(1);
    std::vector<std::string> tokens;
    for (std::size_t at = 0; at < sql.size(); ++at) {
        std::string& token = tokens.emplace_back();
        if (sql[at] == '\'') {
            do
                token += sql[at++];
            while (sql[at] != '\'' || sql[++at] == '\'');
            continue;
        }
        for (; sql[at] != ' '; ++at)
            token += sql[at] >= 'A' && sql[at] <= 'Z' ? static_cast<char>(sql[at] + 32) : sql[at];
    }
    return tokens;
}

// NULL: it is no decimal integer of 64 bits and no finite real.
SqlValue numberLiteral(const std::string& token)
{
    const SqlValue number = fieldNumber(token, FieldUse::kNumberOrText);
    if (!number.isReal()) return number;
    // SQLite does not always round a decimal to the nearest double, so ask it for its value.
    Result<Expression> literal = Expression::compile(token);
    if (!literal.ok() || literal->evaluate({}, {}) != RejectReason::kNone) return {};
    return fieldNumber(literal->text().value_or(""), FieldUse::kNumber);
}

class Parser {
public:
    explicit Parser(const Statement& statement)
        : statement_(statement), tokens_(tokensOf(statement.sql))
    {
    }

    std::optional<ColumnProgram> parse()
    {
        const Operand result = expression();
        if (at_ != tokens_.size()) builder_.unsupported();
        return builder_.finish(result);
    }

private:
    // Empty at the end and after a failure, which ends every loop.
    BytesView peek() const
    {
        return at_ < tokens_.size() && !builder_.failed() ? BytesView(tokens_[at_]) : BytesView();
    }
    BytesView take()
    {
        const BytesView token = peek();
        if (!token.empty()) ++at_;
        return token;
    }
    bool accept(BytesView token) { return peek() == token && !take().empty(); }
    void expect(BytesView token)
    {
        if (!accept(token)) builder_.unsupported();
    }

    // Reads operators of level `loosest` and tighter.
    Operand expression(Level loosest = Level::kDisjunction);
    Operand binary(const Infix& infix, Operand left);
    // What follows `left` at the level of equality: [NOT] IN, IS [NOT] and the like.
    Operand predicate(const Operand& left);
    Operand positivePredicate(BytesView word, const Operand& left);
    Operand prefixed();
    Operand field();
    Operand caseExpression();
    Operand castExpression();
    // One or more expressions in brackets.
    std::vector<Operand> list();

    const Statement& statement_;
    std::vector<std::string> tokens_;
    std::size_t at_ = 0;
    std::size_t parameters_ = 0;  // read so far
    int depth_ = 0;
    Operand formerField_;
    ProgramBuilder builder_;
};

Operand Parser::expression(Level loosest)
{
    if (depth_ == kDepthMax) return builder_.unsupported();
    ++depth_;
    Operand left = prefixed();
    for (Infix infix = infixOf(peek()); infix.level >= loosest; infix = infixOf(peek()))
        left = infix.kernel != nullptr ? binary(infix, left) : predicate(left);
    --depth_;
    return left;
}

Operand Parser::binary(const Infix& infix, Operand left)
{
    take();
    Operand right = expression(above(infix.level));
    if (infix.swapsInputs) std::swap(left, right);
    const bool compares = infix.level == Level::kEquality || infix.level == Level::kOrder;
    return compares ? builder_.compare(infix.kernel, left, right)
                    : builder_.emit(infix.kernel, {left, right});
}

Operand Parser::predicate(const Operand& left)
{
    bool negated = accept("not");
    const BytesView word = take();
    if (word == "notnull" || (word == "is" && accept("not"))) negated = true;
    const Operand result = positivePredicate(word, left);
    return negated ? builder_.emit(kNot, {result}) : result;
}

Operand Parser::positivePredicate(BytesView word, const Operand& left)
{
    if (word == "null" || word == "isnull" || word == "notnull")
        return builder_.is(left, Operand());
    if (word == "is") return builder_.is(left, expression(Level::kOrder));
    if (word == "in") return builder_.in(left, list());
    if (word == "like") return builder_.emit(kLike, {left, expression(Level::kOrder)});
    if (word == "glob") return builder_.emit(kGlob, {left, expression(Level::kOrder)});
    if (word != "between") return builder_.unsupported();
    const Operand fromLow = builder_.compare(kLessOrEqual, expression(Level::kNegation), left);
    expect("and");
    const Operand toHigh = builder_.compare(kLessOrEqual, left, expression(Level::kOrder));
    return builder_.emit(kAnd, {fromLow, toHigh});
}

Operand Parser::prefixed()
{
    if (peek() == "(") {
        const std::vector<Operand> inner = list();
        return inner.size() == 1 ? inner.front() : builder_.unsupported();
    }
    const BytesView token = take();
    if (token == "?") return field();
    if (token.starts_with('\'')) return builder_.text(token.substr(1));
    if (token == "null") return {};
    if (token == "true" || token == "false") return {SqlValue::ofBool(token == "true"), 0, true};
    if (token == "not") return builder_.emit(kNot, {expression(Level::kNegation)});
    if (token == "-") return builder_.negative(expression(Level::kSign));
    if (token == "+") {
        const Operand value = expression(Level::kSign);
        return value.isTruthWord ? builder_.unsupported() : value;
    }
    if (token == "case") return caseExpression();
    if (token == "cast") return castExpression();
    if (peek() == "(") return builder_.call(token, list());
    const SqlValue number = numberLiteral(std::string(token));
    return number.isNull() ? builder_.unsupported() : Operand::of(number);
}

Operand Parser::field()
{
    const Statement::Parameter& parameter = statement_.parameters[parameters_++];
    const Operand value = builder_.field(parameter);
    if (parameter.likeFormer) builder_.emit(kRequireAlike, {formerField_, value});
    return formerField_ = value;
}

Operand Parser::caseExpression()
{
    const bool hasSubject = peek() != "when";
    const Operand subject = hasSubject ? expression() : Operand();
    std::vector<std::pair<Operand, Operand>> branches;
    while (accept("when")) {
        Operand condition = expression();
        if (hasSubject) condition = builder_.compare(kEqual, subject, condition);
        expect("then");
        branches.emplace_back(condition, expression());
    }
    Operand result = accept("else") ? expression() : Operand();
    expect("end");
    for (auto branch = branches.rbegin(); branch != branches.rend(); ++branch)
        result = builder_.emit(kChoose, {branch->first, branch->second, result});
    return result;
}

Operand Parser::castExpression()
{
    expect("(");
    const Operand value = expression();
    expect("as");
    const BytesView type = take();
    expect(")");
    return builder_.cast(value, type);
}

std::vector<Operand> Parser::list()
{
    std::vector<Operand> members;
    expect("(");
    do
        members.push_back(expression());
    while (accept(","));
    expect(")");
    return members;
}

}  // namespace

std::optional<ColumnProgram> compileColumnProgram(const Statement& statement)
{
    return Parser(statement).parse();
}

}  // namespace foreshard
