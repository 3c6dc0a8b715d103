#include "engine/query/pipeline/operators/aggregation/call_columns.h"

#include "engine/common/base/short_copy.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kCountBytes = sizeof(std::int64_t);

// Damaged bytes read as zero.
template <class Number>
Number takeStored(BytesView& stored)
{
    Number value = 0;
    if (stored.size() < sizeof value) return value;
    std::memcpy(&value, stored.data(), sizeof value);
    stored.remove_prefix(sizeof value);
    return value;
}

template <class Number>
void putStored(char*& to, Number value)
{
    std::memcpy(to, &value, sizeof value);
    to += sizeof value;
}

template <class Add>
void forEachWeight(const RowBatch& batch, RowList rows, Add add)
{
    batch.retracts.withReader(batch.size(), [rows, &add](auto retractsAt) {
        for (const std::uint32_t row : rows)
            add(row, std::int64_t{retractsAt(row) != 0 ? -1 : 1});
    });
}

class CountColumn final : public CallColumn {
public:
    explicit CountColumn(std::size_t groups) : counts_(groups) {}

    void merge(std::span<BytesView> stored, RowList groupOf) override
    {
        for (std::size_t i = 0; i < stored.size(); ++i)
            counts_[groupOf[i]] += takeStored<std::int64_t>(stored[i]);
    }
    void add(const RowBatch& batch, RowList rows, RowList groupOfRow) override
    {
        forEachWeight(batch, rows, [=, counts = counts_.data()](std::uint32_t row, auto weight) {
            counts[groupOfRow[row]] += weight;
        });
    }
    void appendResults(Column& out, ValueContext& /*values*/) const override
    {
        out.cells.insert(out.cells.end(), counts_.begin(), counts_.end());
    }
    void measure(std::span<std::size_t> sizes) override
    {
        for (std::size_t& size : sizes)
            size += kCountBytes;
    }
    void write(std::span<char*> to) const override
    {
        for (std::size_t group = 0; group < to.size(); ++group)
            putStored(to[group], counts_[group]);
    }

private:
    std::vector<std::int64_t> counts_;
};

class SumColumn final : public CallColumn {
public:
    SumColumn(const Accumulator& empty, std::size_t groups)
        : empty_(empty), counts_(groups), sums_(groups)
    {
    }

    void merge(std::span<BytesView> stored, RowList groupOf) override
    {
        for (std::size_t i = 0; i < stored.size(); ++i) {
            const auto count = takeStored<std::int64_t>(stored[i]);
            counts_[groupOf[i]] += count;
            if (count != 0) sums_[groupOf[i]] += takeStored<WideSum>(stored[i]);
        }
    }
    void add(const RowBatch& batch, RowList rows, RowList groupOfRow) override
    {
        const std::int64_t* const cells = batch.columns[empty_.call().arguments[0]].cells.data();
        forEachWeight(batch, rows, [&](std::uint32_t row, std::int64_t weight) {
            counts_[groupOfRow[row]] += weight;
            sums_[groupOfRow[row]] += WideSum{cells[row]} * weight;
        });
    }
    void appendResults(Column& out, ValueContext& values) const override
    {
        const bool isPlain = empty_.reduction() == Reduction::kSum && !out.type.isText()
                             && out.type.kind != TypeKind::kDouble;
        Accumulator one = empty_;
        for (std::size_t group = 0; group < sums_.size(); ++group) {
            const WideSum sum = sums_[group];
            if (isPlain && sum > kNullCell && sum <= INT64_MAX) {
                out.cells.push_back(counts_[group] > 0 ? static_cast<std::int64_t>(sum)
                                                       : kNullCell);
                continue;
            }
            one.setSum(counts_[group], sum);
            one.appendResult(out, values);
        }
    }
    void measure(std::span<std::size_t> sizes) override
    {
        for (std::size_t group = 0; group < sizes.size(); ++group)
            sizes[group] += kCountBytes + (counts_[group] != 0 ? sizeof(WideSum) : 0);
    }
    void write(std::span<char*> to) const override
    {
        for (std::size_t group = 0; group < to.size(); ++group) {
            putStored(to[group], counts_[group]);
            if (counts_[group] != 0) putStored(to[group], sums_[group]);
        }
    }

private:
    using WideSum = Accumulator::WideSum;

    const Accumulator& empty_;
    std::vector<std::int64_t> counts_;
    std::vector<WideSum> sums_;
};

// Keeps one cell for each group. `choose(kept, cell)` returns one of its arguments, and `kept` is
// NULL while the group has no value.
template <class Choose>
class ChoiceColumn final : public CallColumn {
public:
    ChoiceColumn(std::size_t argument, std::size_t groups, Choose choose)
        : argument_(argument), choose_(choose), cells_(groups, kNullCell)
    {
    }

    void merge(std::span<BytesView> stored, RowList groupOf) override
    {
        for (std::size_t i = 0; i < stored.size(); ++i)
            if (takeStored<std::int64_t>(stored[i]) != 0)
                offer(groupOf[i], takeStored<std::int64_t>(stored[i]));
    }
    void add(const RowBatch& batch, RowList rows, RowList groupOfRow) override
    {
        const std::int64_t* const cells = batch.columns[argument_].cells.data();
        for (const std::uint32_t row : rows)
            offer(groupOfRow[row], cells[row]);
    }
    void appendResults(Column& out, ValueContext& /*values*/) const override
    {
        out.cells.insert(out.cells.end(), cells_.begin(), cells_.end());
    }
    void measure(std::span<std::size_t> sizes) override
    {
        for (std::size_t group = 0; group < sizes.size(); ++group)
            sizes[group] += kCountBytes + (cells_[group] != kNullCell ? sizeof(kNullCell) : 0);
    }
    void write(std::span<char*> to) const override
    {
        for (std::size_t group = 0; group < to.size(); ++group) {
            putStored(to[group], std::int64_t{cells_[group] != kNullCell ? 1 : 0});
            if (cells_[group] != kNullCell) putStored(to[group], cells_[group]);
        }
    }

private:
    void offer(std::uint32_t group, std::int64_t cell)
    {
        cells_[group] = choose_(cells_[group], cell);
    }

    std::size_t argument_;
    Choose choose_;
    std::vector<std::int64_t> cells_;
};

class AccumulatorColumn final : public CallColumn {
public:
    AccumulatorColumn(const Accumulator& empty, std::size_t groups) : all_(groups, empty) {}

    void merge(std::span<BytesView> stored, RowList groupOf) override
    {
        for (std::size_t i = 0; i < stored.size(); ++i) {
            NumberReader reader(stored[i]);
            all_[groupOf[i]].merge(reader);
            stored[i] = reader.rest();
        }
    }
    void add(const RowBatch& batch, RowList rows, RowList groupOfRow) override
    {
        for (const std::uint32_t& row : rows)
            all_[groupOfRow[row]].add(batch, {&row, 1});
    }
    void appendResults(Column& out, ValueContext& values) const override
    {
        for (const Accumulator& one : all_)
            one.appendResult(out, values);
    }
    void measure(std::span<std::size_t> sizes) override
    {
        stored_.clear();
        sizes_.resize(all_.size());
        for (std::size_t group = 0; group < all_.size(); ++group) {
            const std::size_t before = stored_.size();
            all_[group].store(stored_);
            sizes[group] += sizes_[group] = stored_.size() - before;
        }
    }
    void write(std::span<char*> to) const override
    {
        const char* from = stored_.data();
        for (std::size_t group = 0; group < to.size(); from += sizes_[group++])
            to[group] = copyShort(to[group], {from, sizes_[group]});
    }
    Accumulator* accumulatorOf(std::size_t group) override { return &all_[group]; }

private:
    std::vector<Accumulator> all_;
    Bytes stored_;
    std::vector<std::size_t> sizes_;
};

std::unique_ptr<CallColumn> choiceColumnOf(const Accumulator& empty, std::size_t groups)
{
    using Value = std::int64_t;
    const auto made = [&]<class Choose>(Choose choose) -> std::unique_ptr<CallColumn> {
        return std::make_unique<ChoiceColumn<Choose>>(empty.call().arguments[0], groups, choose);
    };
    const bool isMin = empty.reduction() == Reduction::kMin;
    if (!empty.isExtreme())
        return made([isLast = empty.reduction() == Reduction::kLast](Value kept, Value cell) {
            return isLast || kept == kNullCell ? cell : kept;
        });
    if (empty.call().type.kind == TypeKind::kDouble)
        return made([sign = isMin ? -1.0 : 1.0](Value kept, Value cell) {
            const bool wins = sign * doubleOfCell(cell) > sign * doubleOfCell(kept);
            return wins || kept == kNullCell ? cell : kept;
        });
    if (!isMin) return made([](Value kept, Value cell) { return std::max(kept, cell); });
    return made(
        [](Value kept, Value cell) { return std::min(kept == kNullCell ? cell : kept, cell); });
}

std::unique_ptr<CallColumn> columnOf(const Accumulator& empty, std::size_t groups, bool retracts)
{
    using enum Accumulator::Storage;
    if (empty.storage() == kCount) return std::make_unique<CountColumn>(groups);
    if (empty.storage() == kIntegerSum) return std::make_unique<SumColumn>(empty, groups);
    if (empty.storage() == kCell && !retracts && !empty.call().collects)
        return choiceColumnOf(empty, groups);
    return std::make_unique<AccumulatorColumn>(empty, groups);
}

}  // namespace

CallColumns::CallColumns(const Accumulators& empty, std::size_t groups, bool retracts)
    : groups_(groups)
{
    for (std::size_t call = 0; call < empty.size(); ++call)
        columns_.push_back(columnOf(empty[call], groups, retracts));
}

void CallColumns::merge(std::vector<BytesView> stored, RowList groupOf)
{
    // In runs, so that the later calls find the bytes in the cache.
    constexpr std::size_t kRun = 256;
    for (std::size_t first = 0; first < stored.size(); first += kRun) {
        const std::size_t count = std::min(kRun, stored.size() - first);
        for (const auto& column : columns_)
            column->merge(std::span(stored).subspan(first, count), groupOf.subspan(first, count));
    }
}

std::vector<std::size_t> CallColumns::measure()
{
    std::vector<std::size_t> sizes(groups_);
    for (const auto& column : columns_)
        column->measure(sizes);
    return sizes;
}

void CallColumns::write(std::vector<char*> to) const
{
    for (const auto& column : columns_)
        column->write(to);
}

RowList acceptedRows(const Accumulator& call, const RowBatch& batch, RowList rows,
                     std::vector<std::uint32_t>& kept)
{
    const auto keepIf = [&](auto isAccepted) {
        kept.resize(std::max(kept.size(), rows.size()));
        std::size_t count = 0;
        for (const std::uint32_t row : rows) {
            kept[count] = row;
            count += isAccepted(row) ? 1U : 0U;
        }
        rows = RowList(kept).first(count);
    };
    if (const std::optional<std::size_t> filter = call.call().filter)
        keepIf([cells = batch.columns[*filter].cells.data()](auto row) { return cells[row] == 1; });
    if (call.call().arguments.empty()) return rows;
    const Column& column = batch.columns[call.call().arguments[0]];
    if (column.type.isText())
        keepIf([texts = column.texts.data()](auto row) { return !isNull(texts[row]); });
    else if (std::ranges::find(column.cells, kNullCell) != column.cells.end())
        keepIf([cells = column.cells.data()](auto row) { return cells[row] != kNullCell; });
    return rows;
}

}  // namespace foreshard::sql
