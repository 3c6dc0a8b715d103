#pragma once
// RowTerms expresses the columns of a stage's output by one of its input rows, as far as that is
// possible without the state. So a trace can relate input and output rows without a replay. Pure.
#include "engine/job/archive/stored_rows.h"

namespace foreshard {

class RowTerms {
public:
    // After the stage's steps. `partners` are rows of a join's other sides. Borrows `stage`.
    RowTerms(const sql::Stage& stage, std::size_t input, std::span<const StoredRow> partners);

    void pass(const std::vector<sql::Step>& steps);
    // Of the rows of a RowChunk, the numbers of those that yield these values, in order.
    std::vector<std::uint32_t> matching(sql::RowBatch rows,
                                        const std::vector<std::string>& values) const;
    // How many of the values matching() compares.
    std::size_t testsFor(const std::vector<std::string>& values) const;
    // What one row yields, in its first window. Nothing: a condition drops it.
    std::optional<std::vector<std::string>> valuesOf(sql::RowBatch row) const;

private:
    using Term = std::optional<sql::Scalar>;

    void addJoined(const sql::JoinOperator& join, const StoredRow* partner);
    void addStarJoined(const sql::StarJoinOperator& star, std::span<const StoredRow> partners);
    Term substitute(sql::Scalar scalar) const;
    void require(const sql::Scalar& condition);
    bool usesBounds(const sql::Scalar& term) const;
    bool isSession() const;
    // Appends the bounds of each open window of a row. For a session, both are the row's time.
    void addBounds(sql::RowBatch& rows) const;
    void keepEqual(sql::RowBatch& rows, const sql::Scalar& term, const std::string& value) const;
    void keepMatching(sql::RowBatch& rows, const std::vector<std::string>& values) const;

    const sql::Stage& stage_;
    const sql::StageInput& input_;
    std::vector<Term> columns_;  // those that a step appends are missing
    std::vector<sql::Scalar> conditions_;
};

// Keeps the rows for whose number `holds` is true.
void keepRowsIf(sql::RowBatch& rows, const std::function<bool(std::uint32_t)>& holds);

}  // namespace foreshard
