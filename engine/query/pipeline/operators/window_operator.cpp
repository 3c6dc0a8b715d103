// GROUP BY with a window. A key's rows are aggregated in panes, which no window boundary divides; a
// session is one pane that grows. The key's timer is the end of its next window.
#include "engine/query/pipeline/operators/aggregation/collected_values.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/aggregation/pane_totals.h"
#include "engine/query/pipeline/operators/aggregation/partial_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/operators/window_distinct.h"
#include "engine/query/pipeline/steps/window_bounds.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr char kWindowCollectedTag = 4;
// Added to the end of a pane whose value ends with the number of its rows.
constexpr std::int64_t kCountedPane = std::int64_t{1} << 61U;

struct WindowSettings {
    WindowSettings(const Stage& stage, const GroupOperator& group)
        : calls(group.calls),
          input(unitedInput(stage)),
          window(group.window.value_or(WindowSpec{})),
          empty(calls, group.argumentsIn(input.columns)),
          bounds(window),
          isUnion(stage.inputs.size() > 1),
          merges(group.merges.has_value()),
          countsRows(stage.isRevised)
    {
        constexpr std::int64_t kPanesScannedMax = 16;
        keepsTotals = stage.isRevised && window.overlap() > kPanesScannedMax && !calls.empty();
        if (window.everyMs == window.sizeMs && !window.followsCalendar())
            distinctMethod = WindowDistinct::Method::kOnePane;
        else if (stage.isRevised && window.overlap() > 1)
            distinctMethod = WindowDistinct::Method::kCounted;
        for (std::size_t call = 0; call < calls.size(); ++call)
            hasDistinct = hasDistinct || listsValues(call);
    }

    // DISTINCT does not change an extreme, which could not be taken out of a total again.
    bool listsValues(std::size_t call) const
    {
        return calls[call].distinct && !calls[call].collects
               && !(distinctMethod == WindowDistinct::Method::kCounted && empty[call].isExtreme());
    }
    bool isSession() const { return window.everyMs == 0; }
    // The start of the first window that ends after this time.
    std::int64_t startAfter(std::int64_t ms) const { return bounds.startOf(bounds.endAfter(ms)); }

    std::vector<Aggregation> calls;
    StageInput input;
    WindowSpec window;
    Accumulators empty;
    WindowBounds bounds;
    WindowDistinct::Method distinctMethod = WindowDistinct::Method::kRescan;
    bool hasDistinct = false;
    bool keepsTotals = false;  // in PaneTotals
    bool isUnion;              // one input's watermark may not close the windows of the others
    bool merges;
    bool countsRows;
};

struct WindowScratch {
    Accumulators calls;
    Bytes value = {};
};

// The windows of one key. A pane is stored under its start, as its end and its accumulators.
class KeyWindows {
public:
    KeyWindows(const WindowSettings& settings, WindowScratch& scratch, StageWork& work,
               BytesView key, std::uint64_t hash)
        : settings_(settings),
          calls_(scratch.calls),
          value_(scratch.value),
          work_(work),
          key_(key),
          panes_(work.state, key, hash),
          dueMs_(panes_.root() == nullptr ? kNeverMs : EntryStore::timer(*panes_.root()))
    {
    }

    void apply(const RowBatch& input, RowList rows)
    {
        const Column& times = input.columns[*settings_.input.timeColumn];
        std::size_t first = 0;  // rows from here on belong to the loaded pane
        const auto addUpTo = [&](std::size_t end) {
            if (first < end) add(input, rows.subspan(first, end - first));
            first = end;
        };
        for (std::size_t i = 0; i < rows.size(); ++i) {
            const std::int64_t ms = times.millisAt(rows[i]);
            const std::int64_t watermarkMs = work_.watermarkAt(input, rows[i]);
            if (ms >= watermarkMs && watermarkMs < dueMs_ && extendsLoaded(ms)) continue;
            addUpTo(i);
            storeLoaded();
            origin_ = input.origins[rows[i]];
            const std::int64_t closedMs = settings_.isUnion ? work_.watermarkMs : watermarkMs;
            while (dueMs_ <= closedMs)
                closeNext();
            if (!admits(ms, watermarkMs, merges(input) ? rowsOfPartial(input, rows[i]) : 1))
                ++first;
            else
                settings_.isSession() ? loadSession(ms) : loadPane(ms, closedMs);
        }
        addUpTo(rows.size());
        storeLoaded();
        setTimer();
    }

    void onTimer(std::int64_t timerMs)
    {
        dueMs_ = timerMs;
        origin_ = work_.lastOrigin;
        closeNext();
        setTimer();
    }

private:
    struct Pane {
        std::int64_t startMs = 0;
        std::int64_t endMs = 0;
        BytesView calls = {};
        std::uint64_t rows = 0;

        static Pane of(BytesView key, BytesView value)
        {
            Pane pane{timeOfSortable(key), loadNumber<std::int64_t>(value.data()),
                      value.substr(sizeof(endMs))};
            if (pane.endMs < kCountedPane / 2) return pane;
            pane.endMs -= kCountedPane;
            pane.calls.remove_suffix(sizeof(rows));
            pane.rows = loadNumber<std::uint64_t>(pane.calls.end());
            return pane;
        }
    };

    std::optional<Pane> firstPane() const
    {
        const std::optional<SortedMap::Item> item = panes_.first();
        return item ? std::optional(Pane::of(item->key, item->value)) : std::nullopt;
    }

    bool admits(std::int64_t ms, std::int64_t watermarkMs, std::int64_t rows)
    {
        const auto isInWindowAfter = [&](std::int64_t afterMs) {
            return settings_.startAfter(afterMs) <= ms;
        };
        // Windows that are shorter than their step leave gaps.
        if (!isEventTime(ms) || (!settings_.isSession() && !isInWindowAfter(ms))) {
            work_.fates.skipped += static_cast<std::uint64_t>(rows);
            return false;
        }
        if (ms >= watermarkMs || (!settings_.isSession() && isInWindowAfter(watermarkMs)))
            return true;
        work_.late += static_cast<std::uint64_t>(rows);
        return false;
    }

    bool extendsLoaded(std::int64_t ms)
    {
        if (!loaded_ || ms < loaded_->startMs || ms >= loaded_->endMs) return false;
        if (!settings_.isSession()) return true;
        if (ms + settings_.window.sizeMs >= nextSessionMs_) return false;
        loaded_->endMs = std::max(loaded_->endMs, ms + settings_.window.sizeMs);
        return true;
    }

    void loadPane(std::int64_t ms, std::int64_t closedMs)
    {
        const auto [startMs, endMs] = settings_.bounds.paneOf(ms);
        const Bytes key = sortableTime(startMs);
        const std::optional<BytesView> found = panes_.find(key);
        const Pane stored = found ? Pane::of(key, *found) : Pane{};
        calls_.load(stored.calls);
        loaded_ = {startMs, endMs, {}, stored.rows};
        if (settings_.keepsTotals) PaneTotals(work_.state, key_).noteChange(startMs);
        dueMs_ = std::min(dueMs_, settings_.bounds.endAfter(std::max(ms, closedMs)));
    }

    // Merges the sessions that the row touches.
    void loadSession(std::int64_t ms)
    {
        Pane session{ms, ms + settings_.window.sizeMs};
        panes_.scanBack(sortableTime(ms), [&session](BytesView key, BytesView value) {
            const Pane before = Pane::of(key, value);
            if (before.endMs >= session.startMs) session.startMs = before.startMs;
            return false;
        });
        calls_.load({});
        nextSessionMs_ = kNeverMs;
        std::vector<Bytes> absorbed;
        const auto absorb = [&](BytesView key, BytesView value) {
            const Pane pane = Pane::of(key, value);
            if (pane.startMs > session.endMs) {
                nextSessionMs_ = pane.startMs;
                return false;
            }
            calls_.merge(pane.calls);
            session.rows += pane.rows;
            session.endMs = std::max(session.endMs, pane.endMs);
            if (pane.startMs != session.startMs) absorbed.emplace_back(key);
            return true;
        };
        panes_.scan(sortableTime(session.startMs), std::cref(absorb));
        for (const Bytes& key : absorbed)
            panes_.erase(key);
        loaded_ = session;
        dueMs_ = std::min(dueMs_, session.endMs + 1);
    }

    WindowDistinct distinctValues()
    {
        return {settings_.distinctMethod, settings_.empty, work_, key_};
    }

    CollectedValues collected(std::size_t call)
    {
        return {work_, key_, kWindowCollectedTag, call, calls_[call]};
    }

    bool merges(const RowBatch& input) const
    {
        return settings_.merges || isPreaggregated(input, settings_.input);
    }

    void hold(std::uint64_t rows)
    {
        loaded_->rows += rows;
        if (settings_.countsRows) work_.fates.held += rows;
    }

    void add(const RowBatch& input, RowList rows)
    {
        if (merges(input)) {
            for (const std::uint32_t row : rows) {
                calls_.merge(callsOfPartial(input, row));
                hold(static_cast<std::uint64_t>(rowsOfPartial(input, row)));
            }
            return;
        }
        hold(rows.size());
        for (std::size_t call = 0; call < calls_.size(); ++call) {
            Accumulator& one = calls_[call];
            if (one.call().collects)
                collected(call).addToPane(input, rows, loaded_->startMs);
            else if (settings_.listsValues(call))
                distinctValues().add(call, input, rows, loaded_->startMs);
            else
                one.add(input, rows);
        }
    }

    void storeLoaded()
    {
        if (!loaded_) return;
        value_.clear();
        appendNumber(value_, loaded_->endMs + (settings_.countsRows ? kCountedPane : 0));
        calls_.store(value_);
        if (settings_.countsRows) appendNumber(value_, loaded_->rows);
        panes_.put(sortableTime(loaded_->startMs), value_);
        loaded_.reset();
    }

    void closeNext()
    {
        if (!settings_.isSession()) {
            emit({settings_.bounds.startOf(dueMs_), dueMs_}, settings_.startAfter(dueMs_));
        } else if (const std::optional<Pane> session = firstPane();
                   session && session->endMs < dueMs_) {
            emit(*session, session->endMs);
        }
        const std::optional<Pane> next = firstPane();
        dueMs_ = !next ? kNeverMs
                 : settings_.isSession()
                     ? next->endMs + 1
                     : settings_.bounds.endAfter(std::max(dueMs_, next->startMs));
    }

    // Panes before `keptFromMs` are in no later window.
    void emit(const Pane& window, std::int64_t keptFromMs)
    {
        if (settings_.keepsTotals)
            PaneTotals(work_.state, key_).closeWindow(panes_, window.endMs, keptFromMs, calls_);
        else
            mergePanesBefore(window.endMs);
        if (settings_.hasDistinct) distinctValues().closeWindow(calls_, window.endMs, keptFromMs);
        for (std::size_t call = 0; call < calls_.size(); ++call)
            if (calls_[call].call().collects) collected(call).closeWindow(window.endMs, keptFromMs);
        RowBatch& out = work_.out;
        const std::size_t keyColumns = settings_.input.key.size();
        BytesView key = work_.values.keep(key_.substr(kKeyHeadBytes));
        unpackRow(key, std::span(out.columns).first(keyColumns));
        out.columns[keyColumns].cells.push_back(window.startMs);
        out.columns[keyColumns + 1].cells.push_back(window.endMs);
        calls_.appendResults(out, work_.values);
        out.endRow(false, origin_, slotOfPrefix(key_));
        for (auto pane = firstPane(); pane && pane->startMs < keptFromMs; pane = firstPane()) {
            work_.fates.released += pane->rows;
            panes_.erase(sortableTime(pane->startMs));
        }
    }

    void mergePanesBefore(std::int64_t endMs)
    {
        calls_.load({});
        panes_.scan({}, [this, endMs](BytesView key, BytesView value) {
            const Pane pane = Pane::of(key, value);
            if (pane.startMs < endMs) calls_.merge(pane.calls);
            return pane.startMs < endMs;
        });
    }

    void setTimer()
    {
        if (panes_.root() == nullptr) return;
        work_.state.open(*panes_.root());
        work_.state.setTimer(*panes_.root(), dueMs_);
    }

    const WindowSettings& settings_;
    Accumulators& calls_;
    Bytes& value_;
    StageWork& work_;
    BytesView key_;
    SortedMap panes_;
    std::int64_t dueMs_;
    std::optional<Pane> loaded_;             // the pane that calls_ holds
    std::int64_t nextSessionMs_ = kNeverMs;  // the start of the session after it
    std::uint64_t origin_ = 0;
};

class WindowGroups final : public StageOperator {
public:
    WindowGroups(const Stage& stage, const GroupOperator& group) : settings_(stage, group) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const KeyGroups groups(sides.front(), settings_.input.key, 0);
        WindowScratch scratch{settings_.empty};
        for (std::size_t group = 0; group < groups.size(); ++group) {
            groups.prefetchAfter(group, work.state.table());
            KeyWindows(settings_, scratch, work, groups.key(group), groups.hash(group))
                .apply(sides.front(), groups.rows(group));
        }
    }

    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        const Bytes key(entry.key());
        if (!work.scratch.has_value()) work.scratch = WindowScratch{settings_.empty};
        KeyWindows(settings_, std::any_cast<WindowScratch&>(work.scratch), work, key, keyHash(key))
            .onTimer(timerMs);
    }

private:
    WindowSettings settings_;
};

}  // namespace

MadeOperator makeWindowGroups(const Stage& stage, const GroupOperator& operation)
{
    FS_CHECK(operation.window && operation.window->sizeMs > 0);
    const StageInput input = unitedInput(stage);
    if (!input.timeColumn) return missingTimeColumn(stage);
    if (input.retracts)
        return Error{
            Errc::kUnsupported,
            "stage " + stage.name
                + " cannot close windows: its input rows can change: group by date_trunc() "
                  "instead"};
    return std::unique_ptr<StageOperator>(std::make_unique<WindowGroups>(stage, operation));
}

}  // namespace foreshard::sql
