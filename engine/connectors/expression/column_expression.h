#pragma once
// ColumnExpression evaluates an Expression over a block of rows, one operation at a time. SQLite
// evaluates the expressions and the single rows that the column program does not cover, so the
// results are always those of Expression. For one thread at a time; a copy is for another one.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/rows/text_column.h"
#include "engine/connectors/expression/expression.h"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

class ColumnExpression {
public:
    explicit ColumnExpression(Expression expression);
    ColumnExpression(const ColumnExpression& other);
    ColumnExpression(ColumnExpression&&) noexcept;
    ColumnExpression& operator=(ColumnExpression&&) noexcept;
    ~ColumnExpression();

    const std::vector<std::string>& fields() const;

    // Element i is the column of fields()[i]. REQUIRES: each has paths.size() rows.
    using Fields = std::span<const TextColumn* const>;

    // Both calls read kFast rows only. A row that Expression::evaluate rejects becomes kSlow.
    // A row for which the expression does not hold becomes kFiltered.
    void filter(Fields fields, std::span<RowPath> paths);
    // Resizes `out`. For each row that stays kFast it holds Expression::text(), stored in `arena`.
    // Once the texts exceed `bytesMax`, the remaining rows may become kSlow.
    // REQUIRES: `out` is none of `fields`.
    void compute(Fields fields, std::span<RowPath> paths, TextColumn& out, ByteArena& arena,
                 std::size_t bytesMax = SIZE_MAX);

    // False: SQLite evaluates every row.
    bool compiled() const;
    // How many rows SQLite has evaluated so far.
    std::uint64_t fallbackRows() const;

private:
    struct State;

    std::unique_ptr<State> state_;
};

}  // namespace foreshard
