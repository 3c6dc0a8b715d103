#include "engine/query/adhoc/recursive_rows.h"

#include <unordered_set>

namespace foreshard::sql {

Result<RowPages> recursiveRows(RowPages first, bool isDistinct, const NextRound& next)
{
    constexpr std::size_t kSetEntryBytes = 80;
    PageWriter all;
    std::unordered_set<Bytes> seen;
    for (RowPages found = std::move(first);;) {
        PageWriter added;
        for (CountedRow row : rowsOfPages(found)) {
            if (isDistinct && !seen.emplace(row.packed).second) continue;
            if (isDistinct) row.copies = 1;
            added.add(row);
            all.add(row);
        }
        if (added.bytes() == 0) return all.take();
        const std::size_t heldBytes =
            (isDistinct ? 2 : 1) * all.bytes() + 2 * added.bytes() + seen.size() * kSetEntryBytes;
        FS_TRY(found, next(added.take(), heldBytes));
    }
}

}  // namespace foreshard::sql
