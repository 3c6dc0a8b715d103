#pragma once
// What the operators have in common that keep SortedItems of a key. Their fixed part begins with
// the stream time that the key waits for. Records only ever bring that forward, and onTime() finds
// the next one: so a busy key does not set a timer with each record. Pure.
#include "engine/common/base/per_thread.h"
#include "engine/common/model/job/job.h"
#include "engine/query/operator/sorted_items.h"

#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class ItemOperator : public KeyedOperator {
public:
    const std::vector<std::string>& columns() const final { return columns_; }
    BytesView initial() const final { return initial_; }
    std::int64_t wakeAt(const KeyStateView& state) const final { return timeOf(state, kWake); }
    bool isSpent(const KeyStateView& state) const final { return openIn(state) == 0; }
    std::uint64_t openIn(const KeyStateView& state) const final;
    Status check(const KeyStateView& state) const final;

protected:
    // The times of the fixed part; all are kNever at first.
    enum Time : std::size_t {
        kWake,
        kEarly,
        kNextStart
    };

    ItemOperator(OperatorPlan plan, const ItemLayout& layout);

    static std::int64_t timeOf(const KeyStateView& state, Time which)
    {
        return loadNumber<std::int64_t>(state.fixed + 8 * which);
    }
    static void setTime(const KeyState& state, Time which, std::int64_t ms)
    {
        storeNumber(state.fixed() + 8 * which, ms);
    }
    static void bringForward(const KeyState& state, Time which, std::int64_t ms)
    {
        if (ms < timeOf(state.view(), which)) setTime(state, which, ms);
    }
    // Makes the state that of a new key when it has no item left. True: it has done so.
    bool clearIfSpent(const KeyState& state) const;
    void putFinal(Emitter* out, std::int64_t streamTimeMs, const std::vector<Cell>& row) const
    {
        out->put(finalMark(streamTimeMs), row);
    }
    RowMark finalMark(std::int64_t streamTimeMs) const
    {
        return {RowKind::kFinal, plan_.limitsAt(streamTimeMs).keptUntil(streamTimeMs)};
    }
    std::int64_t latenessAt(std::int64_t streamTimeMs) const
    {
        return plan_.limitsAt(streamTimeMs).latenessMs;
    }
    // An empty row whose memory is reused: valid until this thread asks again.
    static std::vector<Cell>& scratchRow()
    {
        auto& row = perThread<std::vector<Cell>, struct ScratchRow>();
        row.clear();
        return row;
    }
    virtual bool isItem(const ItemsView& items, std::size_t list, std::size_t i) const = 0;

    const OperatorPlan plan_;
    const ItemLayout layout_;
    std::vector<std::string> columns_;

private:
    Bytes initial_;
};

// Those that go by event time need an Emitter with every call.
// window_operators.cpp:
std::unique_ptr<KeyedOperator> makeWindows(const OperatorPlan& plan);
std::unique_ptr<KeyedOperator> makeSessions(const OperatorPlan& plan);
// record_operators.cpp:
std::unique_ptr<KeyedOperator> makeJoin(const OperatorPlan& plan,
                                        const std::vector<std::string>& sources);
std::unique_ptr<KeyedOperator> makeDedup(const OperatorPlan& plan);
std::unique_ptr<KeyedOperator> makeTopRecords(const OperatorPlan& plan);

}  // namespace foreshard
