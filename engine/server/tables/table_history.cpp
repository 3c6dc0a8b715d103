#include "engine/server/tables/table_history.h"

namespace foreshard {
namespace {

constexpr int kEmptyHistoryReadsMax = 10;

Status visitUpTo(std::uint64_t end, TableStream& stream, const TableState& state,
                 const MessageVisitor& visit)
{
    WholeWrites<Bytes> writes;
    Status visited;
    const auto take = [&](const Bytes& message, bool isCommitted) {
        if (isCommitted && visited.ok()) visited = visit(message);
    };
    int emptyReads = 0;
    WriteMark last;
    for (std::uint64_t position = 0; position < end && visited.ok();) {
        FS_TRY(std::vector<LogMessage> messages, stream.read(position));
        emptyReads = messages.empty() ? emptyReads + 1 : 0;
        if (emptyReads == kEmptyHistoryReadsMax)
            return Error{Errc::kUnavailable, "the broker sends no rows"}.withAdvice("try again");
        for (LogMessage& message : messages) {
            if (position == end) break;
            const WriteMark mark = WriteMark::of(message.bytes);
            if (mark.begin == position) last = mark;
            writes.add(position++, mark, std::move(message.bytes), take);
            if (position == state.end) writes.decide(position, state.total, take);
        }
    }
    // The lost messages are too few to reach the committed total without the last remaining write.
    if (end < state.end && last.end <= end && last.totalBefore() + (state.end - end) < state.total)
        writes.decide(end, last.total, take);
    return visited;
}

}  // namespace

Status visitCommitted(TableStream& stream, std::uint64_t id, const CommitRecord& record,
                      const MessageVisitor& visit)
{
    FS_TRY(const std::optional<TableState> state, stateOfTable(record, id, stream));
    if (!state)
        return Error{Errc::kUnavailable, "the commit log does not list the table's writes yet"}
            .withAdvice("try again");
    FS_TRY(const std::uint64_t end, stream.end());
    if (state->hasLostRows || end < state->end) return lostTableRows();
    return visitUpTo(state->end, stream, *state, visit);
}

Status visitRemaining(TableStream& stream, std::uint64_t id, const CommitRecord& record,
                      const MessageVisitor& visit)
{
    FS_TRY(const std::uint64_t end, stream.end());
    const auto found = record.tables.find(id);
    return visitUpTo(end, stream, found == record.tables.end() ? TableState() : found->second,
                     visit);
}

}  // namespace foreshard
