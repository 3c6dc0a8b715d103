#include "engine/query/pipeline/operators/joins/join_pairs.h"

#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/steps/failed_rows.h"

#include <algorithm>

namespace foreshard::sql {

std::uint32_t JoinPairs::addPartner(BytesView packed)
{
    unpackRow(packed, partners_.columns);
    kept_.push_back(0);
    return static_cast<std::uint32_t>(kept_.size() - 1);
}

void JoinPairs::appendColumns(RowBatch& out) const
{
    out.columns.resize(input_.columns.size() + other_.sources.size());
    Column* to = out.columns.data();
    const auto add = [&to](const Column& column, RowList rows) {
        to->type = column.type;
        (to++)->append(column, rows);
    };
    for (const bool own : {side_ == 0, side_ == 1}) {
        for (const Column& column :
             std::span(input_.columns).first(own ? input_.columns.size() : 0))
            add(column, rows_);
        if (own) continue;
        for (const auto [isStored, column] : other_.sources)
            isStored ? add(partners_.columns[column], partnerOf_)
                     : add(input_.columns[column], rows_);
    }
}

void JoinPairs::keepMatching(const Evaluator& condition)
{
    if (rows_.empty()) return;
    RowBatch combined;
    appendColumns(combined);
    combined.origins.resize(rows_.size());
    ValueContext scratch{.errors = std::move(work_.values.errors),
                         .tracking = work_.values.tracking};
    const std::vector<std::uint32_t> matching = condition.matches(combined, scratch);
    if (hasUntracedErrors(scratch)) {
        combined.origins.clear();
        combined.endRows(input_, rows_);
        traceErrors(combined, allColumns(combined.columns.size()),
                    std::bind_front(&Evaluator::matches, &condition), scratch);
        std::ranges::move(scratch.failures, std::back_inserter(work_.values.failures));
    }
    work_.values.tolerated.add(scratch.tolerated);
    std::size_t count = 0;
    for (const std::uint32_t pair : matching) {
        rows_[count] = rows_[pair];
        partnerOf_[count++] = partnerOf_[pair];
    }
    work_.values.errors = std::move(scratch.errors);
    bytes_ = bytes_ / rows_.size() * count;
    rows_.resize(count);
    partnerOf_.resize(count);
}

void JoinPairs::keepTexts()
{
    if (std::ranges::none_of(other_.stored, &DataType::isText, &Field::type)) return;
    for (const std::uint32_t partner : partnerOf_) {
        if (std::exchange(kept_[partner], 1) != 0) continue;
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
    work_.out.endRows(input_, rows_);
    work_.budget.bytes += bytes_;
    discard();
}

void JoinPairs::discard()
{
    rows_.clear();
    partnerOf_.clear();
    bytes_ = 0;
}

void JoinPairs::clear()
{
    discard();
    partners_.clear();
    kept_.clear();
}

}  // namespace foreshard::sql
