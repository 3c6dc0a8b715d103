#include "engine/query/pipeline/operators/top_candidates.h"

#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/sort_key.h"

#include <algorithm>

namespace foreshard::sql {

void keepTopCandidates(const Stage& stage, const StageInput& input, RowBatch& rows)
{
    const auto* const top = std::get_if<TopOperator>(&stage.operation);
    if (top == nullptr || top->kind != RankKind::kRowNumber || top->perWindow
        || rows.size() <= top->limit || std::ranges::any_of(stage.inputs, &StageInput::retracts))
        return;
    const auto earlier = [&](std::uint32_t a, std::uint32_t b) {
        const int order = compareRows(rows, a, b, top->order);
        return order != 0 ? order < 0 : top->newestFirst ? b < a : a < b;
    };
    // The slots may be those of another key.
    auto slots = std::exchange(rows.slots, SparseColumn<std::uint32_t>());
    const KeyGroups groups(rows, input.key, 0);
    rows.slots = std::move(slots);
    std::vector<std::uint32_t> kept = allRows(rows.size());
    std::vector<std::uint32_t> ranked;
    constexpr std::uint32_t kDropped = UINT32_MAX;
    for (std::size_t group = 0; group < groups.size(); ++group) {
        const RowList own = groups.rows(group);
        if (own.size() <= top->limit) continue;
        ranked.assign(own.begin(), own.end());
        std::partial_sort(ranked.data(), ranked.data() + top->limit, ranked.data() + ranked.size(),
                          earlier);
        for (const std::uint32_t row : RowList(ranked).subspan(top->limit))
            kept[row] = kDropped;
    }
    if (std::erase(kept, kDropped) > 0) rows = rows.select(kept);
}

const Stage* soleConsumer(const Plan& plan, std::size_t from)
{
    const Stage* consumer = nullptr;
    for (const Stage& stage : plan.stages) {
        for (const StageInput& input : stage.inputs) {
            if (input.fromSource || input.from != from) continue;
            if (consumer != nullptr || stage.inputs.size() > 1 || !input.steps.empty())
                return nullptr;
            consumer = &stage;
        }
    }
    return consumer;
}

}  // namespace foreshard::sql
