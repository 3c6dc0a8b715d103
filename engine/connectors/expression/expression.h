#pragma once
// Expression is one of SQL over the fields of a row, evaluated by SQLite: a prepared statement on a
// database without tables, whose authorizer denies all but a list of functions. For one thread at a
// time; a copy is for another one.
#include "engine/connectors/expression/statement.h"
#include "engine/common/model/rows/record.h"

#include <memory>
#include <optional>
#include <span>
#include <string>

namespace foreshard {

// A field as it is written; nothing: it is missing, or NULL.
using FieldText = std::optional<BytesView>;

// A longer pattern of LIKE or GLOB fails the expression.
inline constexpr int kPatternBytesMax = 1000;

// A number as a field that no expression divides as a whole one: "5.0".
std::string realText(double number);

class Expression {
public:
    // kInvalid: "likely cause: next step".
    static Result<Expression> compile(const std::string& text);
    Expression(const Expression& other);
    Expression(Expression&&) noexcept;
    Expression& operator=(Expression&&) noexcept;
    ~Expression();

    // The names that it uses, each once.
    const std::vector<std::string>& fields() const { return statement_.fields; }
    const Statement& statement() const { return statement_; }
    // Field i is `row[places[i]]`. `dashIsZero`: as a number, as web servers write it.
    // `numbers`: the same row for where a field is taken as a number, if that is written otherwise.
    // kMixedTypes, kNoValue, kExpressionFailed: there is no answer.
    RejectReason evaluate(std::span<const FieldText> row, std::span<const std::size_t> places,
                          bool dashIsZero = false, std::span<const FieldText> numbers = {});
    // The answer, until the next one. A number is written so that it reads back the same.
    bool holds();
    FieldText text();
    bool isNumber() const;

private:
    struct Prepared;

    explicit Expression(Statement statement);
    Status prepare();

    Statement statement_;
    std::unique_ptr<Prepared> prepared_;
};

}  // namespace foreshard
