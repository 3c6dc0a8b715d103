// Conditions on now(). Each distinct row has a timer for the next moment at which one of them
// changes. See FORMAT.md.
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"
#include "engine/query/pipeline/scalar/evaluator.h"

namespace foreshard::sql {
namespace {

// 1 January 2500. A condition that has not changed by then never does.
constexpr std::int64_t kClockHorizonMs = 16'725'225'600'000;

// Finds by bisection when a condition on the clock changes.
class ClockSearch {
public:
    ClockSearch(const RowBatch& rows, std::int64_t nowMs) : rows_(rows), nowMs_(nowMs)
    {
        rows_.columns.push_back({{TypeKind::kTimestamp}});
    }

    std::vector<std::int64_t> valuesNow(const Evaluator& condition, ValueContext& context)
    {
        rows_.columns.back().cells.assign(rows_.size(), nowMs_);
        return condition.evaluate(rows_, context).cells;
    }

    // For each row the first time from now on at which the condition is `holds`, or kNeverMs.
    std::vector<std::int64_t> firstTimes(const Evaluator& condition, bool holds,
                                         ValueContext& context)
    {
        valuesNow(condition, context);  // counts the value errors
        return search(condition,
                      [holds](std::size_t, std::int64_t cell) { return (cell == 1) == holds; });
    }

    // `isReached` takes a row's number and its value of the condition.
    std::vector<std::int64_t> search(const Evaluator& condition, const auto& isReached)
    {
        std::vector<std::int64_t> low(rows_.size(), nowMs_);
        std::vector<std::int64_t> high(rows_.size(), kClockHorizonMs);
        std::vector<std::int64_t>& tried = rows_.columns.back().cells = low;
        while (low != high) {
            ValueContext context;
            const Column values = condition.evaluate(rows_, context);
            for (std::size_t row = 0; row < tried.size(); ++row) {
                if (isReached(row, values.cells[row]))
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
        const auto begins = begins_ ? search.firstTimes(*begins_, true, work.values)
                                    : std::vector(rows.size(), nowMs);
        const auto ends = lasts_ ? search.firstTimes(*lasts_, false, work.values)
                                 : std::vector(rows.size(), kNeverMs);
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

// Appends the values of ClockOperator::tests, and replaces a row when one of them changes.
class ClockColumns final : public StageOperator {
public:
    ClockColumns(StageInput input, std::vector<Evaluator> tests)
        : input_(std::move(input)), tests_(std::move(tests))
    {
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const RowBatch& rows = sides.front();
        const std::vector<Truth> all = evaluate(rows, work);
        const KeyGroups groups(rows, input_.key, 0);
        for (std::uint32_t row = 0; row < rows.size(); ++row) {
            const std::uint32_t group = groups.groupOfRow()[row];
            const bool retracts = rows.retracts[row] != 0;
            KeyEntry* entry = work.state.find(groups.key(group), groups.hash(group));
            if (entry == nullptr && retracts) {
                ++work.unmatched;
                continue;
            }
            if (entry == nullptr) {
                entry = &work.state.open(groups.key(group), groups.hash(group));
                store(*entry, std::span(all).subspan(row * tests_.size(), tests_.size()), work);
            }
            emit(*entry, retracts ? -1 : 1, rows.origins[row], work);
            work.state.open(*entry);
            EntryStore::setWord(*entry, EntryStore::word(*entry) + (retracts ? -1 : 1));
            eraseIfUnneeded(*entry, work);
        }
    }

    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        emit(entry, -EntryStore::word(entry), work.lastOrigin, work);
        std::vector<Truth> truths = truthsOf(entry);
        for (Truth& truth : truths)
            if (truth.changeMs <= std::max(timerMs, work.nextWatermarkMs))
                truth = {truth.cell == 0 ? 1 : 0};
        work.state.open(entry);
        store(entry, truths, work);
        emit(entry, EntryStore::word(entry), work.lastOrigin, work);
        eraseIfUnneeded(entry, work);
    }

private:
    struct Truth {
        std::int64_t cell = kNullCell;
        std::int64_t changeMs = kNeverMs;
    };

    // By row, and then by test.
    std::vector<Truth> evaluate(const RowBatch& rows, StageWork& work) const
    {
        ClockSearch clock(rows, std::clamp<std::int64_t>(work.nextWatermarkMs, 0, kClockHorizonMs));
        std::vector<Truth> all(rows.size() * tests_.size());
        for (std::size_t i = 0; i < tests_.size(); ++i) {
            const auto now = clock.valuesNow(tests_[i], work.values);
            const auto changes = clock.search(
                tests_[i], [&now](std::size_t row, std::int64_t cell) { return cell != now[row]; });
            for (std::size_t row = 0; row < rows.size(); ++row)
                all[row * tests_.size() + i] = {now[row], changes[row]};
        }
        return all;
    }

    std::vector<Truth> truthsOf(const KeyEntry& entry) const
    {
        NumberReader reader(EntryStore::bytes(entry));
        std::vector<Truth> truths(tests_.size());
        for (Truth& truth : truths)
            truth = {reader.take<std::int64_t>(), reader.take<std::int64_t>()};
        return truths;
    }

    static void store(KeyEntry& entry, std::span<const Truth> truths, StageWork& work)
    {
        Bytes& stored = EntryStore::bytesToWrite(entry);
        stored.clear();
        for (const Truth& truth : truths) {
            appendNumber(stored, truth.cell);
            appendNumber(stored, truth.changeMs);
        }
        work.state.setTimer(entry, std::ranges::min(truths, {}, &Truth::changeMs).changeMs);
    }

    // Negative copies are retracted.
    void emit(const KeyEntry& entry, std::int64_t copies, std::uint64_t origin,
              StageWork& work) const
    {
        Bytes cells(entry.key().substr(kKeyHeadBytes));
        for (const Truth& truth : truthsOf(entry))
            appendNumber(cells, truth.cell);
        const BytesView row = work.values.keep(cells);
        for (std::int64_t left = std::abs(copies); left > 0; --left) {
            BytesView packed = row;
            unpackRow(packed, work.out.columns);
            work.out.endRow(copies < 0, origin, slotOfPrefix(entry.key()));
        }
    }

    void eraseIfUnneeded(KeyEntry& entry, StageWork& work) const
    {
        if (EntryStore::word(entry) == 0
            || (EntryStore::timer(entry) == kNeverMs && !input_.retracts))
            work.state.erase(entry);
    }

    StageInput input_;
    std::vector<Evaluator> tests_;
};

}  // namespace

MadeOperator makeClockOperator(const Stage& stage, const ClockOperator& operation)
{
    std::vector<Evaluator> tests;
    for (const Scalar& test : operation.tests) {
        FS_TRY(tests.emplace_back(), Evaluator::compile(test));
    }
    if (!tests.empty())
        return std::unique_ptr<StageOperator>(
            std::make_unique<ClockColumns>(unitedInput(stage), std::move(tests)));
    auto filter = std::make_unique<ClockFilter>(unitedInput(stage));
    FS_TRY_STATUS(filter->compile(operation));
    return std::unique_ptr<StageOperator>(std::move(filter));
}

}  // namespace foreshard::sql
