// A filter on now(). Each distinct row has a timer for the next moment at which it appears or
// expires. See FORMAT.md.
#include "engine/query/pipeline/operators/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/scalar/evaluator.h"

namespace foreshard::sql {
namespace {

// 1 January 2500. A condition that has not changed by then never does.
constexpr std::int64_t kClockHorizonMs = 16'725'225'600'000;

// Finds by bisection when a condition on the clock first has a given value.
class ClockSearch {
public:
    ClockSearch(const RowBatch& rows, std::int64_t nowMs) : rows_(rows), nowMs_(nowMs)
    {
        rows_.columns.push_back({{TypeKind::kTimestamp}});
    }

    // For each row a time from now on, or kNeverMs.
    std::vector<std::int64_t> firstTimes(const Evaluator& condition, bool holds,
                                         ValueErrors& errors)
    {
        std::vector<std::int64_t> low(rows_.size(), nowMs_);
        std::vector<std::int64_t> high(rows_.size(), kClockHorizonMs);
        std::vector<std::int64_t>& tried = rows_.columns.back().cells = low;
        for (bool isFirst = true; low != high; isFirst = false) {
            ValueContext context{{}, errors};
            const Column values = condition.evaluate(rows_, context);
            if (isFirst) errors = context.errors;
            for (std::size_t row = 0; row < tried.size(); ++row) {
                if ((values.cells[row] == 1) == holds)
                    high[row] = tried[row];
                else
                    low[row] = std::min(tried[row] + 1, high[row]);
                tried[row] = low[row] + (high[row] - low[row]) / 2;
            }
        }
        std::ranges::replace(low, kClockHorizonMs, kNeverMs);
        return low;
    }

private:
    RowBatch rows_;
    std::int64_t nowMs_;
};

class ClockFilter final : public StageOperator {
public:
    explicit ClockFilter(StageInput input) : input_(std::move(input)) {}

    Status compile(const ClockOperator& operation)
    {
        if (operation.begins) {
            FS_TRY(begins_, Evaluator::compile(*operation.begins));
        }
        if (operation.lasts) {
            FS_TRY(lasts_, Evaluator::compile(*operation.lasts));
        }
        return {};
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const RowBatch& rows = sides.front();
        const std::int64_t nowMs =
            std::clamp<std::int64_t>(work.nextWatermarkMs, 0, kClockHorizonMs);
        ClockSearch search(rows, nowMs);
        ValueErrors& errors = work.values.errors;
        const auto begins =
            begins_ ? search.firstTimes(*begins_, true, errors) : std::vector(rows.size(), nowMs);
        const auto ends =
            lasts_ ? search.firstTimes(*lasts_, false, errors) : std::vector(rows.size(), kNeverMs);
        const KeyGroups groups(rows, input_.key, 0);
        for (std::uint32_t row = 0; row < rows.size(); ++row) {
            const std::uint32_t group = groups.groupOfRow()[row];
            KeyEntry* entry = work.state.find(groups.key(group), groups.hash(group));
            // A retraction without an entry is of a row that has expired.
            if (entry == nullptr && (rows.retracts[row] != 0 || begins[row] >= ends[row])) {
                ++work.fates.skipped;
                continue;
            }
            const bool isShown = entry == nullptr ? begins[row] == nowMs : lifeOf(*entry).isShown;
            if (isShown)
                work.out.append(rows, {&row, 1});
            else
                ++(rows.retracts[row] != 0 ? work.fates.released : work.fates.held);
            if (entry == nullptr) {
                if (isShown && !needsEntry(ends[row])) continue;
                entry = &work.state.open(groups.key(group), groups.hash(group));
                setLife(*entry, {ends[row], isShown});
                work.state.setTimer(*entry, isShown ? ends[row] : begins[row]);
            }
            work.state.open(*entry);
            EntryStore::setWord(*entry,
                                EntryStore::word(*entry) + (rows.retracts[row] != 0 ? -1 : 1));
            if (EntryStore::word(*entry) == 0) work.state.erase(*entry);
        }
    }

    void onTimer(KeyEntry& entry, std::int64_t /*timerMs*/, StageWork& work) const override
    {
        const Life life = lifeOf(entry);
        const BytesView row = work.values.keep(entry.key().substr(kKeyHeadBytes));
        for (std::int64_t copy = 0; copy < EntryStore::word(entry); ++copy) {
            if (!life.isShown) ++work.fates.released;
            BytesView packed = row;
            unpackRow(packed, work.out.columns);
            work.out.endRow(life.isShown, work.lastOrigin, slotOfPrefix(entry.key()));
        }
        work.state.open(entry);
        if (life.isShown || !needsEntry(life.endMs)) return work.state.erase(entry);
        setLife(entry, {life.endMs, true});
        work.state.setTimer(entry, life.endMs);
    }

private:
    struct Life {
        std::int64_t endMs = kNeverMs;
        bool isShown = false;
    };

    static Life lifeOf(const KeyEntry& entry)
    {
        NumberReader reader(EntryStore::bytes(entry));
        return {reader.take<std::int64_t>(), reader.take<std::uint8_t>() != 0};
    }

    static void setLife(KeyEntry& entry, Life life)
    {
        Bytes& stored = EntryStore::bytesToWrite(entry);
        stored.clear();
        appendNumber(stored, life.endMs);
        appendNumber(stored, static_cast<std::uint8_t>(life.isShown));
    }

    // Of a row that is shown.
    bool needsEntry(std::int64_t endMs) const { return endMs != kNeverMs || input_.retracts; }

    StageInput input_;
    std::optional<Evaluator> begins_;
    std::optional<Evaluator> lasts_;
};

}  // namespace

MadeOperator makeClockOperator(const Stage& stage, const ClockOperator& operation)
{
    auto filter = std::make_unique<ClockFilter>(unitedInput(stage));
    FS_TRY_STATUS(filter->compile(operation));
    return std::unique_ptr<StageOperator>(std::move(filter));
}

}  // namespace foreshard::sql
