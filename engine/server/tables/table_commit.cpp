#include "engine/server/tables/table_commit.h"

#include "engine/query/pipeline/sql_state.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kAppendedMessagesMax = 1024;
constexpr std::size_t kAppendedBytesMax = 2U << 20U;

Result<std::vector<Bytes>> messagesAfterMarks(const RowCodec& codec, const TableWrite& write)
{
    constexpr std::size_t kRowBytesMax = BrokerLog::kMessageBytesMax - WriteMark::kBytesMax;
    std::vector<Bytes> messages;
    messages.reserve(write.edits.size());
    for (const RowEdit& edit : write.edits)
        if (messages.emplace_back(codec.messageAfterMark(edit)).size() > kRowBytesMax)
            return Error{Errc::kBusy,
                         "a row has more than " + std::to_string(kRowBytesMax) + " bytes as JSON"}
                .withAdvice("shorten or divide its values");
    return messages;
}

std::vector<Bytes> nextMessages(const WriteMark& mark, std::span<const Bytes> left)
{
    const Bytes start = mark.text();
    std::vector<Bytes> next;
    for (std::size_t bytes = 0;
         next.size() < std::min(left.size(), kAppendedMessagesMax) && bytes < kAppendedBytesMax;)
        bytes += next.emplace_back(start + left[next.size()]).size();
    return next;
}

class TableCommit {
public:
    TableCommit(CommitLog& log, std::uint32_t tag, const MayWait& mayWait)
        : log_(log), tag_(tag), mayWait_(mayWait)
    {
    }

    // In the order of the tables' ids, so that no two writers wait for each other.
    Status add(const TableChange& change)
    {
        Part part{change.table, change.write, "write to " + change.title};
        FS_TRY(part.messages,
               messagesAfterMarks(change.table->codec(), *change.write).during(part.task));
        FS_TRY(part.lock, change.table->acquire(mayWait_).during(part.task));
        parts_.push_back(std::move(part));
        return {};
    }

    Result<std::map<std::uint64_t, std::uint64_t>> run()
    {
        const Status status = log_.waits().withRetries(mayContinue_, [this] { return attempt(); });
        if (!status.ok() && offeredAt_) return unknownOutcome(status.error());
        if (!status.ok()) {
            abandon();
            return status.error();
        }
        std::map<std::uint64_t, std::uint64_t> totals;
        for (const Part& part : parts_) {
            part.table->noteCommit(part.committedState());
            totals[part.table->id()] = part.mark.total;
        }
        return totals;
    }

private:
    struct Part {
        bool isStaged() const { return stored == messages.size(); }
        TableState committedState() const
        {
            return {mark.end, mark.end, mark.total, mark.tag, state.firstEnd};
        }
        // Whether the record still allows a write to begin at this position.
        bool isOpenAt(std::uint64_t position, const CommitRecord& record) const
        {
            const auto found = record.tables.find(table->id());
            return found != record.tables.end() && found->second.decided == position
                   && !found->second.hasLostRows;
        }

        PushedTable* table = nullptr;
        const TableWrite* write = nullptr;
        std::string task = {};
        std::vector<Bytes> messages = {};
        TableLock lock = {};
        TableState state = {};
        WriteMark mark = {};     // of the newest run; without a tag before the first
        std::size_t stored = 0;  // acknowledged messages of that run
    };

    Status attempt()
    {
        FS_TRY_STATUS(log_.refresh(mayContinue_));
        for (Part& part : parts_) {
            FS_TRY(part.state, part.table->follow(mayContinue_).during(part.task));
            if (part.stored == 0 || part.state.decided == part.mark.begin) continue;
            if (offeredAt_) {
                FS_TRY(const bool isDone, isCommitted(part.mark, part.state, part.table->stream()));
                if (isDone) return {};
            }
            // Another writer has abandoned the run, so no earlier offer can be stored any more.
            offeredAt_.reset();
            part.stored = 0;
        }
        for (const Part& part : parts_)
            if (!part.isStaged())
                FS_TRY_STATUS(
                    part.table->check(*part.write, part.state, mayWait_).during(part.task));
        FS_TRY_STATUS(listTables());
        for (Part& part : parts_) {
            if (!part.isStaged()) FS_TRY_STATUS(stage(part).during(part.task));
            if (mutant(Mutant::kCommitTablesApart)) FS_TRY_STATUS(offer({&part, 1}));
        }
        return mutant(Mutant::kCommitTablesApart) ? Status{} : offer(parts_);
    }

    // Readers take the writes of a table that the log does not list for those of data format 5.
    Status listTables()
    {
        const auto list = [this](CommitRecord& record) {
            const std::size_t before = record.tables.size();
            for (const Part& part : parts_)
                record.tables.emplace(part.table->id(), part.state);
            return record.tables.size() > before;
        };
        const auto isListed = [record = log_.latest()](const Part& part) {
            return record->tables.contains(part.table->id());
        };
        if (!std::ranges::all_of(parts_, isListed)) FS_TRY_STATUS(log_.amend(list, mayWait_));
        return {};
    }

    // The first message travels alone, and reserves the end of the stream. The write is checked
    // against the state at that position, so it stays valid until another writer abandons it.
    Status stage(Part& part)
    {
        TableStream& stream = part.table->stream();
        if (part.mark.tag != 0) FS_TRY_STATUS(checkEndIsFree(part));
        const std::uint64_t begin = part.state.decided;
        const std::uint64_t count = part.messages.size();
        part.mark = {part.write->id, begin, begin + count, part.state.total + count, tag_};
        part.stored = 0;
        FS_TRY_STATUS(stream.checkRoom(part.messages, part.mark.text().size()));
        while (!part.isStaged()) {
            FS_TRY_STATUS(mayWait_());
            const bool isFirst = part.stored == 0;
            const std::vector<Bytes> next = nextMessages(
                part.mark,
                std::span(part.messages).subspan(part.stored, isFirst ? 1 : count - part.stored));
            FS_TRY(const std::size_t stored,
                   stream.append(begin + part.stored, next, isFirst ? part.write->key : 0));
            part.stored += stored;
            if (stored < next.size()) return stillWriting();
        }
        return stream.sync();
    }

    // Waits for another writer's undecided messages, and abandons those that nobody will commit.
    Status checkEndIsFree(const Part& part)
    {
        TableStream& stream = part.table->stream();
        const std::uint64_t decided = part.state.decided;
        FS_TRY(const std::uint64_t end, stream.end());
        if (end == decided) return {};
        if (end < decided) return part.table->doubt(part.state, mayWait_);
        FS_TRY(const Bytes last, stream.messageAt(end - 1));
        if (WriteMark::of(last).begin > decided) return part.table->doubt(part.state, mayWait_);
        FS_TRY(const Bytes first, end - 1 == decided ? last : stream.messageAt(decided));
        const WriteMark owner = WriteMark::of(first);
        const bool isForeign = owner.begin == decided && owner != part.mark;
        if (!isForeign || part.table->isStalledAt(end))
            FS_TRY_STATUS(abandonRange(part, decided, end));
        return stillWriting();
    }

    Status abandonRange(const Part& part, std::uint64_t begin, std::uint64_t end)
    {
        FS_TRY_STATUS(part.table->stream().sync());
        const auto skip = [&](CommitRecord& record) {
            if (!part.isOpenAt(begin, record)) return false;
            record.tables[part.table->id()].decided = end;
            return true;
        };
        FS_TRY_STATUS(log_.amend(skip, mayWait_));
        return {};
    }

    // Only spares the next writer a wait.
    void abandon()
    {
        for (const Part& part : parts_)
            if (part.stored > 0
                && !abandonRange(part, part.mark.begin, part.mark.begin + part.stored).ok())
                return;
    }

    Status offer(std::span<const Part> parts)
    {
        const auto commit = [parts](CommitRecord& record) {
            for (const Part& part : parts) {
                if (!part.isOpenAt(part.mark.begin, record)) return false;
                record.tables[part.table->id()] = part.committedState();
            }
            return true;
        };
        const std::optional<TableClock::time_point> earlier = offeredAt_;
        if (!earlier) offeredAt_ = TableClock::now();
        const Result<bool> isStored = log_.amend(commit, mayContinue_);
        if (isStored.ok()) return *isStored ? Status{} : stillWriting();
        const Errc code = isStored.error().code;
        if (code == Errc::kBusy || code == Errc::kNoSpace) offeredAt_ = earlier;
        return isStored.error().during("commit");
    }

    CommitLog& log_;
    const std::uint32_t tag_;
    const MayWait& mayWait_;
    // A writer that may have committed ignores a cancellation, so that its client learns the
    // outcome.
    const MayWait mayContinue_ = [this]() -> Status {
        const bool persists =
            offeredAt_ && TableClock::now() - *offeredAt_ < log_.waits().persistsFor;
        return persists ? Status{} : mayWait_();
    };
    std::vector<Part> parts_;
    std::optional<TableClock::time_point> offeredAt_;  // of a record that may be stored
};

}  // namespace

Result<std::map<std::uint64_t, std::uint64_t>> commitChanges(CommitLog& log,
                                                             std::vector<TableChange> changes,
                                                             std::uint32_t tag,
                                                             const MayWait& mayWait)
{
    std::ranges::sort(changes, {}, [](const TableChange& one) { return one.table->id(); });
    TableCommit commit(log, tag, mayWait);
    for (const TableChange& change : changes)
        FS_TRY_STATUS(commit.add(change));
    return commit.run();
}

Error unknownOutcome(const Error& cause)
{
    const Error error = cause.withCode(cause.code == Errc::kIo ? Errc::kIo : Errc::kUnavailable)
                            .during("it is unknown whether the transaction was committed");
    return sql::withState(
        sql::SqlState::kOutcomeUnknown,
        error.withAdvice(
            "all of its changes are stored or none: check which before you repeat it"));
}

bool isUnknownOutcome(const Error& error)
{
    return error.reason == static_cast<ErrorReason>(sql::SqlState::kOutcomeUnknown);
}

}  // namespace foreshard
