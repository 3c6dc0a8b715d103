#pragma once
// Keeps what `--agg` asks for of every key: counts, exact sums, extremes, the first and the last
// text, and sketches. All but first and last do not depend on the order of the records, and none on
// the number of shards. Pure.
#include "engine/model/aggregates.h"
#include "engine/operator/exact_sum.h"
#include "engine/operator/keyed_operator.h"

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class AggregateOperator final : public KeyedOperator {
public:
    explicit AggregateOperator(const AggregateList& list);

    const std::vector<std::string>& columns() const override { return columns_; }
    BytesView initial() const override { return initial_; }
    void apply(const KeyState& state, const RecordView& record, Emitter* out) const override;
    void merge(const KeyState& state, const KeyStateView& other) const override;
    void result(const KeyStateView& state, std::vector<Cell>& row) const override;
    void appendResult(const KeyStateView& state, std::vector<Cell>& row) const;
    Status check(const KeyStateView& state) const override;

private:
    // A function, and where its state is.
    struct Part {
        AggregateCall call;
        std::size_t at = 0;       // of its first byte in the fixed part
        std::size_t section = 0;  // the first of those it has in the rest
    };
    // Two doubles in the fixed part; what they cannot hold stands in a section.
    struct SumPlace {
        std::size_t at = 0;
        std::size_t section = 0;
    };

    void applyNumber(const KeyState& state, const Part& part, double number) const;
    void applyText(const KeyState& state, const Part& part, Offset offset, BytesView text) const;
    void addTo(const KeyState& state, SumPlace place, double value) const;
    static ExactSum sumAt(const KeyStateView& state, SumPlace place);
    void setSum(const KeyState& state, SumPlace place, const ExactSum& sum) const;
    void mergeSum(const KeyState& state, const KeyStateView& other, SumPlace place) const;
    static Status checkSum(const KeyStateView& state, SumPlace place);
    static Cell cellOf(const KeyStateView& state, const Part& part);

    std::vector<Part> parts_;
    std::vector<std::string> columns_;
    Bytes initial_;
    std::size_t sections_ = 0;
    std::size_t numbers_ = 0;  // that a record has
};

}  // namespace foreshard
