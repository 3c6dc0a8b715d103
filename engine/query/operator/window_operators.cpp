// Tumbling, sliding and session windows over event time, with any aggregates inside.
#include "engine/common/base/per_thread.h"
#include "engine/query/operator/aggregate_operator.h"
#include "engine/query/operator/item_operator.h"
#include "engine/query/state/keyed_frame.h"
#include "engine/query/operator/window_grid.h"

#include <algorithm>

namespace foreshard {
namespace {

// An item is a stretch of event time from its order on, with the aggregates of its records. Its
// body: its end, whether it has changed since the last early row, and the aggregates' fixed part.
class PaneOperator : public ItemOperator {
protected:
    static constexpr std::size_t kMarkBytes = 8;  // of a body

    PaneOperator(const OperatorPlan& plan, std::size_t times)
        : ItemOperator(
            plan, {8 * times, 1, kMarkBytes + AggregateOperator(plan.aggregates).initial().size()}),
          inner_(plan.aggregates)
    {
        columns_ = {"window_start", "window_end"};
        columns_.insert(columns_.end(), inner_.columns().begin(), inner_.columns().end());
    }

    static std::int64_t endOf(const ItemsView& panes, std::size_t i)
    {
        return loadNumber<std::int64_t>(panes.body(i)) >> 1U;
    }
    static bool isNew(const ItemsView& panes, std::size_t i) { return (*panes.body(i) & 1) != 0; }
    static void mark(SortedItems& panes, std::size_t i, std::int64_t end, bool isNew)
    {
        storeNumber(panes.bodyToWrite(i), 2 * end + (isNew ? 1 : 0));
    }
    static KeyStateView aggregatesOf(const ItemsView& panes, std::size_t i)
    {
        return {panes.body(i) + kMarkBytes, panes.bytes(i)};
    }

    void open(SortedItems& panes, std::size_t i, std::int64_t start) const
    {
        panes.insert(i, start);
        std::copy(inner_.initial().begin(), inner_.initial().end(),
                  panes.bodyToWrite(i) + kMarkBytes);
    }
    template <class Change>
    static void change(SortedItems& panes, std::size_t i, Change&& change)
    {
        std::unique_ptr<Bytes> rest;
        if (!panes.bytes(i).empty()) rest = std::make_unique<Bytes>(panes.bytes(i));
        change(KeyState(panes.bodyToWrite(i) + kMarkBytes, rest));
        if (rest) panes.setBytes(i, *rest);
    }
    // The record counts for item i, which then ends at `end`.
    template <class Record>
    void add(const KeyState& state, std::size_t i, std::int64_t end, const Record& record) const
    {
        SortedItems panes(layout_, state);
        mark(panes, i, end, true);
        change(panes, i, [&](const KeyState& own) { inner_.add(own, record); });
        if (plan_.earlyMs == 0) return;
        bringForward(state, kEarly, floorTo(record.streamTimeMs(), plan_.earlyMs) + plan_.earlyMs);
        bringForward(state, kWake, timeOf(state.view(), kEarly));
    }
    const std::vector<Cell>& rowOf(std::int64_t start, std::int64_t end,
                                   const KeyStateView& aggregates) const
    {
        std::vector<Cell>& row = scratchRow();
        row.emplace_back(EventTime{start});
        row.emplace_back(EventTime{end});
        inner_.appendResult(aggregates, row);
        return row;
    }
    // The end of onTime(), where items are left; the next of them closes at `closesMs`.
    void goOn(const KeyState& state, std::int64_t ms, std::int64_t closesMs, Emitter* out) const
    {
        if (timeOf(state.view(), kEarly) <= ms) {
            if (out->listens()) putOpen(state.view(), true, *out);
            SortedItems panes(layout_, state);
            for (std::size_t i = 0; i < panes.size(); ++i)
                mark(panes, i, endOf(panes, i), false);
            setTime(state, kEarly, kNever);
        }
        setTime(state, kWake, std::min(closesMs, timeOf(state.view(), kEarly)));
    }
    // As early rows.
    virtual void putOpen(const KeyStateView& state, bool newOnly, Emitter& out) const = 0;
    void results(const KeyStateView& state, Emitter& out) const final
    {
        putOpen(state, false, out);
    }
    bool isItem(const ItemsView& panes, std::size_t, std::size_t i) const final
    {
        return inner_.check(aggregatesOf(panes, i)).ok();
    }

    const AggregateOperator inner_;
};

// A record goes into one pane, however many windows it is in; a window is merged from its panes
// when it closes (Li et al., "No pane, no gain", 2005). Time is cut wherever a window begins or
// ends (Krishnamurthy et al., "On-the-fly sharing for streamed aggregation", 2006).
class Windows final : public FrameOperator<Windows, PaneOperator> {
public:
    explicit Windows(const OperatorPlan& plan) : FrameOperator(plan, 3U), grid_(plan) {}

    template <class Record>
    void applyRecord(const KeyState& state, const Record& record, Emitter* out) const
    {
        const TimeLimits limits = plan_.limitsAt(record.streamTimeMs());
        const std::int64_t watermark = limits.watermarkAt(record.streamTimeMs());
        auto [first, firstEnd, last, start] = grid_.placeOf(record.eventTimeMs());
        if (firstEnd <= watermark) {
            out->put({RowKind::kLate}, {});
            first = firstWith(watermark);
            if (first > last) return;
            firstEnd = grid_.endOf(first);
        }
        SortedItems panes(layout_, state);
        const std::size_t i = panes.from(start);
        if (i == panes.size() || panes.order(i) != start) open(panes, i, start);
        add(state, i, 0, record);
        bringForward(state, kNextStart, first);
        bringForward(state, kWake, firstEnd + limits.latenessMs);
    }

    void onTime(const KeyState& state, std::int64_t ms, Emitter* out) const override
    {
        SortedItems panes(layout_, state);
        std::int64_t start = timeOf(state.view(), kNextStart);
        while (panes.size() > 0 && closesAt(start, ms) <= ms) {
            putWindow(panes, start, finalMark(ms), *out);
            panes.erase(0, panes.from(grid_.after(start)));
            start = behind(panes, start);
        }
        if (clearIfSpent(state)) return;
        setTime(state, kNextStart, start);
        goOn(state, ms, closesAt(start, ms), out);
    }

private:
    // The start of the first window that has this moment.
    std::int64_t firstWith(std::int64_t ms) const { return grid_.placeOf(ms).first; }
    std::int64_t closesAt(std::int64_t start, std::int64_t nowMs) const
    {
        return grid_.endOf(start) + latenessAt(nowMs);
    }
    // The start of the next window with a record; kNever: there is none.
    std::int64_t behind(const ItemsView& panes, std::int64_t start) const
    {
        const std::size_t i = panes.from(grid_.after(start));
        return i == panes.size() ? kNever : std::max(grid_.after(start), firstWith(panes.order(i)));
    }
    void putWindow(const ItemsView& panes, std::int64_t start, const RowMark& mark,
                   Emitter& out) const
    {
        const std::int64_t end = grid_.endOf(start);
        const std::size_t first = panes.from(start);
        const std::size_t last = panes.from(end);
        if (last == first + 1) return out.put(mark, rowOf(start, end, aggregatesOf(panes, first)));
        auto& fixed = perThread<Bytes, struct WindowSum>();
        fixed = inner_.initial();
        std::unique_ptr<Bytes> rest;
        const KeyState sum(fixed.data(), rest);
        for (std::size_t i = first; i < last; ++i)
            inner_.merge(sum, aggregatesOf(panes, i));
        out.put(mark, rowOf(start, end, sum.view()));
    }
    void putOpen(const KeyStateView& state, bool newOnly, Emitter& out) const override
    {
        const ItemsView panes(layout_, state);
        for (std::int64_t start = timeOf(state, kNextStart); start != kNever;
             start = behind(panes, start)) {
            bool wanted = !newOnly;
            const std::size_t last = panes.from(grid_.endOf(start));
            for (std::size_t i = panes.from(start); i < last && !wanted; ++i)
                wanted = isNew(panes, i);
            if (wanted) putWindow(panes, start, {RowKind::kEarly}, out);
        }
    }

    const WindowGrid grid_;
};

// Records that are at most `gap` apart are one session, which ends `gap` behind the last of them
// (Akidau et al., "The Dataflow Model", 2015). No record that is in time touches a closed one.
class Sessions final : public FrameOperator<Sessions, PaneOperator> {
public:
    explicit Sessions(const OperatorPlan& plan) : FrameOperator(plan, 2U) {}

    template <class Record>
    void applyRecord(const KeyState& state, const Record& record, Emitter* out) const
    {
        const std::int64_t time = record.eventTimeMs();
        if (time < plan_.watermarkAt(record.streamTimeMs())) return out->put({RowKind::kLate}, {});
        SortedItems sessions(layout_, state);
        std::int64_t end = time + plan_.spanMs;
        std::size_t i = sessions.from(time + 1);
        const bool next = i < sessions.size() && sessions.order(i) <= end;
        const bool former = i > 0 && endOf(sessions, i - 1) >= time;
        if (next) end = endOf(sessions, i);
        if (former) end = std::max(end, endOf(sessions, --i));
        if (former && next) {
            change(sessions, i,
                   [&](const KeyState& own) { inner_.merge(own, aggregatesOf(sessions, i + 1)); });
            sessions.erase(i + 1, 1);
        } else if (next) {
            sessions.setOrder(i, time);
        } else if (!former) {
            open(sessions, i, time);
        }
        add(state, i, end, record);
        bringForward(state, kWake, closesAt(end, record.streamTimeMs()));
    }

    void onTime(const KeyState& state, std::int64_t ms, Emitter* out) const override
    {
        SortedItems sessions(layout_, state);
        while (sessions.size() > 0 && closesAt(endOf(sessions, 0), ms) <= ms) {
            putFinal(out, ms, rowAt(sessions, 0));
            sessions.erase(0, 1);
        }
        if (!clearIfSpent(state)) goOn(state, ms, closesAt(endOf(sessions, 0), ms), out);
    }

private:
    std::int64_t closesAt(std::int64_t end, std::int64_t nowMs) const
    {
        return end + latenessAt(nowMs) + 1;
    }
    const std::vector<Cell>& rowAt(const ItemsView& sessions, std::size_t i) const
    {
        return rowOf(sessions.order(i), endOf(sessions, i), aggregatesOf(sessions, i));
    }
    void putOpen(const KeyStateView& state, bool newOnly, Emitter& out) const override
    {
        const ItemsView sessions(layout_, state);
        for (std::size_t i = 0; i < sessions.size(); ++i)
            if (!newOnly || isNew(sessions, i)) out.put({RowKind::kEarly}, rowAt(sessions, i));
    }
};

}  // namespace

std::unique_ptr<KeyedOperator> makeWindows(const OperatorPlan& plan)
{
    return std::make_unique<Windows>(plan);
}
std::unique_ptr<KeyedOperator> makeSessions(const OperatorPlan& plan)
{
    return std::make_unique<Sessions>(plan);
}

}  // namespace foreshard
