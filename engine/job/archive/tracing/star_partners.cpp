#include "engine/job/archive/tracing/star_partners.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>

namespace foreshard {
namespace {

// Nothing for a key with a NULL.
std::optional<Bytes> packedKeyOf(const StoredRow& row, const sql::ColumnList& key)
{
    const auto isNull = [&row](std::size_t i) { return row.rows().columns[i].isNullAt(row.row); };
    if (std::ranges::any_of(key, isNull)) return std::nullopt;
    Bytes packed;
    sql::packRow(row.rows(), row.row, key, packed);
    return packed;
}

struct PartnerSearch {
    // Appends the newest fitting row of `side` whose `columns` have this key.
    Result<bool> add(std::size_t side, const sql::ColumnList& columns,
                     const std::optional<Bytes>& key)
    {
        if (!key) return false;
        const std::size_t before = found.size();
        FS_TRY_STATUS(stored.scan([&](const SharedChunk& chunk) {
            for (StoredRow other{chunk}; other.input < chunk->inputs.size(); ++other.input) {
                if (stage.inputs[other.input].side != side) continue;
                std::vector<std::uint32_t> rows;
                for (other.row = 0; other.row < other.rows().size(); ++other.row)
                    if (other.rows().retracts[other.row] == 0 && packedKeyOf(other, columns) == key)
                        rows.push_back(other.row);
                rows = fitting(other.input, other.rows().select(rows), found);
                if (rows.empty()) continue;
                found.push_back({chunk, other.input, rows.back()});
                return false;
            }
            return true;
        }));
        return found.size() > before;
    }

    const sql::Stage& stage;
    StoredRows& stored;
    const FittingRows& fitting;
    std::vector<StoredRow> found;
};

}  // namespace

Result<StarPartners> findStarPartners(const sql::Stage& stage, const StoredRow& row,
                                      StoredRows& stored, const FittingRows& fitting)
{
    const std::vector<sql::StarTable>& tables = sql::starJoinOf(stage)->tables;
    const sql::StageInput& own = stage.inputs[row.input];
    PartnerSearch search{stage, stored, fitting, {row}};
    if (own.side > 0) {
        FS_TRY(const bool hasFact,
               search.add(0, tables[own.side - 1].factKey, packedKeyOf(row, own.key)));
        if (!hasFact) return StarPartners{};
    }
    const StoredRow fact = search.found.back();
    bool isComplete = true;
    for (std::size_t side = 1; side <= tables.size(); ++side) {
        if (side == own.side) continue;
        const sql::StarTable& table = tables[side - 1];
        FS_TRY(const bool hasRow, search.add(side, sql::inputOfSide(stage, side).key,
                                             packedKeyOf(fact, table.factKey)));
        isComplete = isComplete && (hasRow || table.isOuter);
    }
    return StarPartners{{search.found.begin() + 1, search.found.end()}, isComplete};
}

}  // namespace foreshard
