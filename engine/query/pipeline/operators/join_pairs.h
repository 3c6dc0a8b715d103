#pragma once
// JoinPairs collects pairs of an input row and a stored row, so that a join evaluates its condition
// and builds its output a column at a time.
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/scalar/evaluator.h"

namespace foreshard::sql {

class JoinPairs {
public:
    // The side of `input` is `side`, and the stored rows have the columns `stored`.
    JoinPairs(const RowBatch& input, std::size_t side, const Fields& stored, StageWork& work)
        : input_(input), side_(side), work_(work), partners_(stored)
    {
    }

    // Returns its number. The bytes must stay unchanged until clear().
    std::uint32_t addPartner(BytesView packed);
    void add(std::uint32_t row, std::uint32_t partner)
    {
        rows_.push_back(row);
        partnerOf_.push_back(partner);
    }
    std::size_t size() const { return rows_.size(); }
    RowList partners() const { return partnerOf_; }

    void keepMatching(const Evaluator& condition);
    // Both forget the pairs, and keep the partners.
    void emit();
    void discard();
    void clear();

private:
    void appendColumns(RowBatch& out) const;
    void keepTexts();

    const RowBatch& input_;
    std::size_t side_;
    StageWork& work_;
    RowBatch partners_;
    std::vector<bool> kept_;  // by partner: its texts were copied out of the state
    std::vector<std::uint32_t> rows_;
    std::vector<std::uint32_t> partnerOf_;
};

}  // namespace foreshard::sql
