#include "engine/query/pipeline/stage/deferred_input.h"

#include "engine/query/pipeline/operators/joins/fan_out.h"
#include "engine/query/pipeline/stage/stage_tags.h"

namespace foreshard::sql {

DeferredInput::DeferredInput(const Stage& stage, const StageOperator& operation, StageWork& work)
    : stage_(stage),
      operator_(operation),
      work_(work),
      queues_(work.state, kDeferredHeadTag, work.budget.limit)
{
    for (const StageInput& input : stage.inputs) {
        emptySides_.resize(std::max<std::size_t>(emptySides_.size(), input.side + 1U));
        emptySides_[input.side] = RowBatch(input.columns);
    }
    for (const RowBatch& side : emptySides_)
        columns_.push_back(allColumns(side.columns.size()));
}

void DeferredInput::pack(std::span<const RowBatch> sides, WorkBudget::Row which, Bytes& page) const
{
    const RowBatch& rows = sides[which.side];
    ++work_.fates.deferred;
    appendNumber(page, which.side);
    appendNumber(page, rows.retracts[which.row]);
    appendNumber(page, rows.origins[which.row]);
    appendNumber(page, work_.watermarkAt(rows, which.row));
    packRow(rows, which.row, columns_[which.side], page);
}

void DeferredInput::saveProgress(KeyEntry& head)
{
    const RowProgress progress = std::exchange(work_.budget.progress, {});
    work_.state.open(head);
    Bytes& saved = EntryStore::bytesToWrite(head);
    saved.clear();
    appendNumber(saved, progress.position);
    appendNumber(saved, progress.matches);
}

void DeferredInput::keepDeferred(std::span<const RowBatch> sides)
{
    const auto deferred = std::exchange(work_.budget.deferred, {});
    const auto slotOf = [sides](WorkBudget::Row one) { return sides[one.side].slots[one.row]; };
    for (const WorkBudget::Row one : deferred)
        pack(sides, one, queues_.back(slotOf(one)));
    if (!deferred.empty()) saveProgress(*queues_.find(slotOf(deferred.front())));
}

void DeferredInput::keepAll(std::span<const RowBatch> sides)
{
    std::vector<std::uint32_t> next(sides.size());
    for (;;) {
        std::optional<WorkBudget::Row> first;
        for (std::size_t side = 0; side < sides.size(); ++side) {
            if (next[side] == sides[side].size()) continue;
            if (!first || sides[side].origins[next[side]] < sides[first->side].origins[first->row])
                first = {static_cast<std::uint8_t>(side), next[side]};
        }
        if (!first) return;
        pack(sides, *first, queues_.back(sides[first->side].slots[next[first->side]++]));
    }
}

void DeferredInput::resume(std::uint32_t slot)
{
    KeyEntry* const head = queues_.find(slot);
    FS_CHECK(head != nullptr);
    NumberReader saved(EntryStore::bytes(*head));
    work_.budget.progress = {saved.take<std::uint64_t>(), saved.take<std::int64_t>()};
    work_.state.open(*head);
    EntryStore::bytesToWrite(*head).clear();
    BytesView page = queues_.pop(*head, work_.values);
    if (rewritesRows(stage_) && work_.budget.progress.position == 0) {
        Bytes pages(page);
        while (pages.size() < work_.budget.limit && queues_.find(slot) != nullptr)
            pages += queues_.pop(*queues_.find(slot), work_.values);
        page = work_.values.keep(pages);
    }
    // Each row has the watermark of its arrival.
    const std::int64_t watermarkMs = std::exchange(work_.watermarkMs, kNoTime);
    Bytes left;
    // An operator chooses the order of its sides, so it gets only one of them at a time.
    while (!page.empty() && left.empty()) {
        std::vector<RowBatch> sides = emptySides_;
        const char side = page.front();
        RowBatch& rows = sides.at(static_cast<std::uint8_t>(side));
        while (page.starts_with(side)) {
            NumberReader reader(page.substr(1));
            const bool retraction = reader.take<std::uint8_t>() != 0;
            const auto origin = reader.take<std::uint64_t>();
            rows.watermarks.set(rows.size(), reader.take<std::int64_t>());
            page = reader.ok() ? reader.rest() : BytesView();
            unpackRow(page, rows.columns);
            rows.endRow(retraction, origin, slot);
        }
        const std::size_t emitted = work_.out.size();
        work_.fates.applied += rows.size();
        operator_.apply(sides, work_);
        noteFanOut(stage_, sides, emitted, work_);
        for (const WorkBudget::Row one : std::exchange(work_.budget.deferred, {}))
            pack(sides, one, left);
    }
    work_.watermarkMs = watermarkMs;
    if (!left.empty()) saveProgress(queues_.pushFront(slot, std::move(left.append(page))));
    work_.budget.progress = {};
}

}  // namespace foreshard::sql
