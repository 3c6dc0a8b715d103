#pragma once
// EntryLayout describes the entries of an EntryStore to KeyedState, which then checkpoints, splits
// and merges them. The layout is the same for every stage of every plan. Threads may share it.
#include "engine/common/model/status/stage_snapshot.h"
#include "engine/query/state/keyed_operator.h"

namespace foreshard {
class KeyedState;
}

namespace foreshard::sql {

class EntryLayout final : public KeyedOperator {
public:
    EntryLayout();

    const std::vector<std::string>& columns() const override { return noColumns_; }
    BytesView initial() const override { return initial_; }
    std::int64_t wakeAt(const KeyStateView& state) const override;
    bool isSpent(const KeyStateView& state) const override;
    // The one member owns the final rows of a view.
    std::size_t members() const override { return 1; }
    void measure(const KeyStateView& state, bool adds,
                 std::span<OperatorFigures> figures) const override;
    bool allowsInlineBytes() const override { return true; }
    Status check(const KeyStateView& /*state*/) const override { return {}; }

private:
    std::vector<std::string> noColumns_;
    Bytes initial_;
};

// Of the state of one shard.
StageFigures stageFiguresOf(const KeyedState& state);

}  // namespace foreshard::sql
