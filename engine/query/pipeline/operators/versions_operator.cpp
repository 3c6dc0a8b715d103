// Applies a changelog one change at a time, so that a temporal join sees every version.
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/operators/operator_kinds.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

class TableVersions final : public StageOperator {
public:
    TableVersions(const Stage& plain, std::unique_ptr<StageOperator> inner)
        : inner_(std::move(inner)), emitted_(plain.emitted), input_(plain.inputs.front())
    {
        const ChangeTable* const table = changeTableOf(plain);
        key_ = table != nullptr ? table->key : input_.key;
        deletedAt_ = emitted_.size() - (table != nullptr ? 1 : 0);
        hasChangeColumns_ = input_.columns.size() > emitted_.size();
    }

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 1);
        const RowBatch& rows = sides.front();
        RowBatch changes(emitted_);
        StageWork inner{work.state, changes, work.values, work.watermarkMs, work.lastOrigin};
        Column deletions{work.out.columns[deletedAt_].type};
        for (std::uint32_t row = 0; row < rows.size(); ++row) {
            RowBatch one = rows.select({&row, 1});
            inner_->apply({&one, 1}, inner);
            for (std::size_t i = deletions.cells.size(); i < changes.size(); ++i)
                deletions.cells.push_back(isDeletion(changes, i) ? timeOf(rows, row, work)
                                                                 : kNullCell);
        }
        work.unmatched += inner.unmatched;
        changes.columns.insert(changes.columns.begin() + static_cast<std::ptrdiff_t>(deletedAt_),
                               std::move(deletions));
        work.out.append(changes, allRows(changes.size()));
    }

private:
    bool isDeletion(const RowBatch& changes, std::size_t i) const
    {
        if (changes.retracts[i] == 0) return false;
        return i + 1 == changes.size() || changes.retracts[i + 1] != 0
               || !std::ranges::all_of(key_, [&](std::size_t column) {
                      return changes.columns[column].isEqualAt(i, i + 1);
                  });
    }

    // The commit in the database, the tombstone's own time, or the latest time that was read.
    std::int64_t timeOf(const RowBatch& rows, std::size_t row, const StageWork& work) const
    {
        if (hasChangeColumns_) {
            const std::int64_t ms = changeAt(rows, row).at.committedUs / 1000;
            if (ms != 0 && isEventTime(ms)) return ms;
        }
        if (input_.timeColumn && !rows.columns[*input_.timeColumn].isNullAt(row))
            return rows.columns[*input_.timeColumn].millisAt(row);
        const std::int64_t ms = work.watermarkAt(rows, row);
        return isEventTime(ms) ? ms : 0;
    }

    std::unique_ptr<StageOperator> inner_;
    Fields emitted_;  // by the inner operator
    StageInput input_;
    ColumnList key_;
    std::size_t deletedAt_ = 0;
    bool hasChangeColumns_ = false;
};

}  // namespace

MadeOperator makeVersionsOperator(const Stage& stage, const UpsertOperator& operation)
{
    Stage plain = stage;
    std::get<UpsertOperator>(plain.operation).emitsVersions = false;
    plain.emitted.erase(plain.emitted.end() - (operation.changes ? 2 : 1));
    FS_TRY(auto inner, makeUpsertOperator(plain, std::get<UpsertOperator>(plain.operation)));
    return std::unique_ptr<StageOperator>(std::make_unique<TableVersions>(plain, std::move(inner)));
}

}  // namespace foreshard::sql
