#include "engine/query/compiled/operator_results.h"

namespace foreshard {
namespace {

struct RowPacker final : Emitter {
    void emit(const std::vector<Cell>& row) override { packCells(rows.emplace_back(), row); }
    void put(const RowMark& /*mark*/, const std::vector<Cell>& row) override { emit(row); }
    std::vector<Bytes> rows;
};

// Makes outputs of the results of one key and operator.
class ResultEmitter final : public Emitter {
public:
    ResultEmitter(RowTaker& rows, const OutputLayout& layout, std::size_t member, BytesView key,
                  Offset offset)
        : rows_(rows),
          layout_(layout),
          own_(layout.operators.at(member)),
          key_(key),
          offset_(offset)
    {
    }
    void emit(const std::vector<Cell>& row) override { put({}, row); }
    void put(const RowMark& mark, const std::vector<Cell>& row) override
    {
        std::vector<Cell> wide(layout_.cells.size());
        if (layout_.operators.size() > 1) wide.front() = BytesView(own_.name);
        if (layout_.timed) wide[layout_.kindPlace()] = BytesView(nameOf(mark.kind));
        for (std::size_t i = 0; i < std::min(row.size(), own_.columns.size()); ++i)
            wide[own_.columns[i].place] = row[i];
        rows_.take(offset_, key_, wide);
    }

private:
    RowTaker& rows_;
    const OutputLayout& layout_;
    const OperatorLayout& own_;
    BytesView key_;
    Offset offset_;
};

}  // namespace

void addOperatorRows(const OperatorSet& set, std::size_t member, std::int64_t streamTimeMs,
                     ResultContent& content)
{
    for (const std::unique_ptr<KeyedState>& shard : content.states) {
        shard->finalRows().forEach([&](const FinalRows::Row& row) {
            if (row.member == member && row.keptUntilMs > streamTimeMs)
                content.rows.push_back({row.key, {nullptr, row.cells}});
        });
    }
    const OperatorPlan& plan = set.job().operators[member];
    for (const auto& [key, all] : content.keys->rows()) {
        if (plan.kind == OperatorKind::kAggregate) {
            content.rows.push_back({key, set.stateOf(all, member)});
            continue;
        }
        RowPacker open;
        set.member(member).results(set.stateOf(all, member), open);
        for (const Bytes& row : open.rows)
            content.rows.push_back({key, {nullptr, content.packed.store(row)}});
    }
}

PackedOutput packOperatorResults(const OperatorSet* set, const KeyedState& state,
                                 const OutputLayout& layout, Offset offset)
{
    FrameRows rows;
    state.forEach([&](BytesView key, const KeyStateView& all) {
        for (std::size_t i = 0; i < layout.operators.size(); ++i) {
            ResultEmitter out(rows, layout, i, key, offset);
            if (set == nullptr)
                state.keyed().results(all, out);
            else if (!set->job().operators[i].timed() || set->job().operators[i].earlyMs > 0)
                set->member(i).results(set->stateOf(all, i), out);
        }
    });
    state.finalRows().forEach([&](const FinalRows::Row& row) {
        std::vector<Cell> cells;
        unpackCells(row.cells, cells);
        ResultEmitter(rows, layout, row.member, row.key, offset).put({RowKind::kFinal}, cells);
    });
    return rows.release();
}

}  // namespace foreshard
