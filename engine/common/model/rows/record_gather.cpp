#include "engine/common/model/rows/record_gather.h"

#include "engine/common/base/check.h"

#include <algorithm>
#include <vector>

namespace foreshard {
namespace {

// `from` has the column of each batch.
template <class T>
void gather(const std::vector<const SparseColumn<T>*>& from, std::span<const PickedRow> picks,
            SparseColumn<T>& to)
{
    if (std::ranges::all_of(from, &SparseColumn<T>::empty)) return;
    std::ranges::transform(picks, to.materialize(picks.size()),
                           [&from](PickedRow pick) { return (*from[pick.batch])[pick.row]; });
}

void gather(const std::vector<const NumberColumn*>& from, std::span<const PickedRow> picks,
            NumberColumn& to)
{
    const unsigned scale = from.front()->scale();
    if (std::ranges::all_of(from, [scale](const auto* one) { return one->scale() == scale; })) {
        std::vector<const SparseColumn<std::int64_t>*> cells;
        cells.reserve(from.size());
        for (const NumberColumn* one : from)
            cells.push_back(&one->cells());
        return gather(cells, picks, to.reset(scale));
    }
    for (std::size_t row = 0; row < picks.size(); ++row)
        to.set(row, (*from[picks[row].batch])[picks[row].row]);
}

}  // namespace

void gatherFields(std::span<const RecordColumns* const> batches, std::span<const PickedRow> picks,
                  RecordColumns& out)
{
    if (picks.empty()) return;
    FS_CHECK(picks.size() <= out.size() && !batches.empty());
    const auto copy = [&]<class Column>(Column RecordColumns::*column) {
        std::vector<const Column*> from;
        for (const RecordColumns* batch : batches)
            from.push_back(&(batch->*column));
        gather(from, picks, out.*column);
    };
    // A batch without data rows may lack the fields.
    const auto copyFields = [&]<class Column>(std::vector<Column> RecordColumns::*fields) {
        const Column none;
        for (const RecordColumns* batch : batches)
            (out.*fields).resize(std::max((out.*fields).size(), (batch->*fields).size()));
        for (std::size_t field = 0; field < (out.*fields).size(); ++field) {
            std::vector<const Column*> from;
            for (const RecordColumns* batch : batches)
                from.push_back(field < (batch->*fields).size() ? &(batch->*fields)[field] : &none);
            gather(from, picks, (out.*fields)[field]);
        }
    };
    copy(&RecordColumns::kinds);
    copy(&RecordColumns::reasons);
    copy(&RecordColumns::sources);
    copy(&RecordColumns::eventTimes);
    copy(&RecordColumns::streamTimes);
    copy(&RecordColumns::keys);
    copy(&RecordColumns::types);
    copy(&RecordColumns::packedValues);
    copyFields(&RecordColumns::numbers);
    copyFields(&RecordColumns::texts);
}

}  // namespace foreshard
