#pragma once
// JoinPairs collects pairs of an input row and a stored row, so that a join evaluates its condition
// and builds its output a column at a time.
#include "engine/query/pipeline/operators/stage_operator.h"
#include "engine/query/pipeline/scalar/evaluator.h"

namespace foreshard::sql {

// The columns of the other side of a join.
struct PartnerColumns {
    struct Source {
        bool isStored = true;    // otherwise it is a key, which the input row has too
        std::size_t column = 0;  // of `stored` or of the input
    };

    Fields stored;
    std::vector<Source> sources;
};

class JoinPairs {
public:
    // The side of `input` is `side`. All arguments must outlive the object.
    JoinPairs(const RowBatch& input, std::size_t side, const PartnerColumns& other, StageWork& work)
        : input_(input), side_(side), other_(other), work_(work), partners_(other.stored)
    {
    }

    // Returns its number. The bytes must stay unchanged until clear().
    std::uint32_t addPartner(BytesView packed);
    // `bytes`: of the pair as an output row.
    void add(std::uint32_t row, std::uint32_t partner, std::size_t bytes)
    {
        rows_.push_back(row);
        partnerOf_.push_back(partner);
        bytes_ += bytes;
    }
    // The pairs should be emitted before more are added.
    bool isFull() const
    {
        constexpr std::size_t kBytesAtOnce = 256U << 10U;
        return bytes_ >= std::min(kBytesAtOnce, work_.budget.limit);
    }
    RowList partners() const { return partnerOf_; }

    void keepMatching(const Evaluator& condition);
    // Both forget the pairs, and keep the partners. emit() charges the work's budget.
    void emit();
    void discard();
    void clear();

private:
    void appendColumns(RowBatch& out) const;
    void keepTexts();

    const RowBatch& input_;
    std::size_t side_;
    const PartnerColumns& other_;
    StageWork& work_;
    RowBatch partners_;
    std::vector<std::uint8_t> kept_;  // by partner: its texts were copied out of the state
    std::vector<std::uint32_t> rows_;
    std::vector<std::uint32_t> partnerOf_;
    std::size_t bytes_ = 0;
};

}  // namespace foreshard::sql
