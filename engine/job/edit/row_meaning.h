#pragma once
// RowMeanings describes what the stages of plans compute, independently of names, column positions,
// unused columns and the stage that runs a step. Equal descriptions mean equal rows. Pure.
#include "engine/query/pipeline/plan.h"

#include <set>
#include <span>

namespace foreshard::sql {

// The numbers are terms of one RowMeanings.
struct RowMeaning {
    std::size_t rows = 0;
    std::set<std::size_t> filters = {};
    ColumnList columns = {};
    friend bool operator==(const RowMeaning&, const RowMeaning&) = default;
};

class RowMeanings {
public:
    // Of the rows that leave each stage. REQUIRES: the plan has no shuffle.
    std::vector<RowMeaning> ofStages(const Plan& plan);
    // Before the input's steps.
    RowMeaning ofInput(const Plan& plan, const std::vector<RowMeaning>& stages,
                       const StageInput& input);
    RowMeaning after(RowMeaning before, std::span<const Step> steps);
    // The steps that turn the rows `given` into `wanted`, if filters and a projection suffice.
    std::optional<std::vector<Step>> derive(const RowMeaning& wanted, const RowMeaning& given,
                                            const Fields& fields);

private:
    struct Term {
        std::optional<Scalar> head;  // a literal, or a call without its arguments
        ColumnList parts;
    };

    std::size_t term(std::string label, const ColumnList& parts, std::optional<Scalar> head = {});
    std::size_t termOf(const Scalar& value, const ColumnList& columns);
    void addFilter(const Scalar& condition, RowMeaning& rows);
    void addLookup(const LookupStep& lookup, RowMeaning& rows);
    RowMeaning ofSide(const Stage& stage, const std::vector<RowMeaning>& inputs, std::uint8_t side);
    RowMeaning emittedBy(const Stage& stage, const std::vector<RowMeaning>& inputs);
    ColumnList termsOf(std::vector<Aggregation> calls, const ColumnList& columns);
    std::optional<Scalar> express(std::size_t wanted, const ColumnList& given, const Fields& fields,
                                  std::size_t& budget) const;

    std::map<std::pair<std::string, ColumnList>, std::size_t> numbers_;
    std::vector<Term> terms_;
};

}  // namespace foreshard::sql
