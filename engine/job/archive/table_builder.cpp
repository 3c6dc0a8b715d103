#include "engine/job/archive/table_builder.h"

#include "engine/storage/checkpoint/row_files.h"

namespace foreshard {

Status loadSpilledRows(Disk& disk, const DataDirectory& data, const SpilledRows& rows,
                       KeyedState& state, const KeyFilter& wanted)
{
    FS_TRY(const Bytes packed, readRowFile(disk, data, rows.file));
    const SlotFilter own = inSlots(rows.slots);
    return state.load(packed, [&](BytesView key) { return (!wanted || wanted(key)) && own(key); });
}

KeyFilter TableBuilder::Request::wantedKeys() const
{
    if (!query.key || ranks()) return {};
    return [wanted = *query.key](BytesView key) { return key == wanted; };
}

TableBuilder::TableBuilder(const Request& request) : request_(request), best_(tableOf({}))
{
    states_.push_back(std::make_unique<KeyedState>(request.job.keyed()));
}

ResultTable TableBuilder::tableOf(ShardStates states) const
{
    return {request_.job, std::move(states), request_.index, request_.streamTimeMs};
}

Status TableBuilder::add(ShardStates group)
{
    const JobResult& result = request_.result();
    for (const std::unique_ptr<KeyedState>& state : group) {
        if (request_.job.description().mergesKeys) break;
        state->beginFrame();
        if (result.needsStreamTime)
            request_.job.advanceTime(*state, result.stage, request_.streamTimeMs, request_.to());
        for (const SpilledRows& rows : state->finalRows().spilled())
            if (rows.member == result.member) FS_TRY_STATUS(addRowFile(rows));
    }
    if (request_.isLimited()) return keepBest(std::move(group));
    std::move(group.begin(), group.end(), std::back_inserter(states_));
    return {};
}

Status TableBuilder::addRowFile(const SpilledRows& rows)
{
    const KeyFilter wanted = request_.wantedKeys();
    if (wanted && !inSlots(rows.slots)(*request_.query.key)) return {};
    FS_TRY_STATUS(loadSpilledRows(request_.disk, request_.data, rows, *states_.front(), wanted));
    if (!request_.isLimited()) return {};
    ShardStates file = std::exchange(states_, {});
    states_.push_back(std::make_unique<KeyedState>(request_.job.keyed()));
    return keepBest(std::move(file));
}

Status TableBuilder::keepBest(ShardStates states)
{
    const RowSelection& selection = request_.query.rows;
    ResultTable part = tableOf(std::move(states));
    FS_TRY_STATUS(selectRows(part, selection));
    best_.append(part);
    if (best_.size() / 2 <= *selection.limit) return {};
    // Copying the rows that remain releases the memory of the others.
    FS_TRY(const ResultTable remaining, finish());
    best_ = tableOf({});
    best_.append(remaining);
    return {};
}

Result<ResultTable> TableBuilder::finish()
{
    const ResultQuery& query = request_.query;
    best_.sortByKey();
    ResultTable table = request_.isLimited() ? std::move(best_) : tableOf(std::move(states_));
    if (query.key) table.keepKey(*query.key);
    FS_TRY_STATUS(selectRows(table, query.rows));
    return table;
}

}  // namespace foreshard
