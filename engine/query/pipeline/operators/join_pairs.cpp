#include "engine/query/pipeline/operators/join_pairs.h"

#include "engine/query/pipeline/packed_row.h"

namespace foreshard::sql {

std::uint32_t JoinPairs::addPartner(BytesView packed)
{
    unpackRow(packed, partners_.columns);
    kept_.push_back(false);
    return static_cast<std::uint32_t>(kept_.size() - 1);
}

void JoinPairs::appendColumns(RowBatch& out) const
{
    out.columns.resize(input_.columns.size() + partners_.columns.size());
    Column* to = out.columns.data();
    for (const bool own : {side_ == 0, side_ == 1}) {
        for (const Column& column : (own ? input_ : partners_).columns) {
            to->type = column.type;
            (to++)->append(column, own ? rows_ : partnerOf_);
        }
    }
}

void JoinPairs::keepMatching(const Evaluator& condition)
{
    if (rows_.empty()) return;
    RowBatch combined;
    appendColumns(combined);
    combined.origins.resize(size());
    ValueContext scratch{.errors = std::move(work_.values.errors)};
    std::size_t count = 0;
    for (const std::uint32_t pair : condition.matches(combined, scratch)) {
        rows_[count] = rows_[pair];
        partnerOf_[count++] = partnerOf_[pair];
    }
    work_.values.errors = std::move(scratch.errors);
    rows_.resize(count);
    partnerOf_.resize(count);
}

void JoinPairs::keepTexts()
{
    for (const std::uint32_t partner : partnerOf_) {
        if (kept_[partner]) continue;
        kept_[partner] = true;
        for (Column& column : partners_.columns)
            if (column.type.isText() && !column.isNullAt(partner))
                column.texts[partner] = work_.values.keep(column.texts[partner]);
    }
}

void JoinPairs::emit()
{
    if (rows_.empty()) return;
    keepTexts();
    appendColumns(work_.out);
    for (const std::uint32_t row : rows_)
        work_.out.endRow(input_.retracts[row] != 0, input_.origins[row], input_.slots[row]);
    discard();
}

void JoinPairs::discard()
{
    rows_.clear();
    partnerOf_.clear();
}

void JoinPairs::clear()
{
    discard();
    partners_.clear();
    kept_.clear();
}

}  // namespace foreshard::sql
