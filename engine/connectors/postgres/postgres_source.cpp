#include "engine/connectors/postgres/postgres_source.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/connectors/postgres/change_reader.h"
#include "engine/connectors/source/arrival_notifier.h"
#include "engine/connectors/source/pacer.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/stream_member.h"

#include <algorithm>
#include <system_error>

namespace foreshard::cdc {
namespace {

// The reader thread of one database, and the chunks that its tables are reading.
class DatabaseStream {
public:
    explicit DatabaseStream(const SourceRequest& request)
    {
        setup_.finishAtEnd = request.finishAtEnd;
        if (request.help.doors == nullptr) return;
        setup_.runsAlone = request.help.doors->runsAlone;
        log_ = request.help.doors->log;
    }
    DatabaseStream(const DatabaseStream&) = delete;
    DatabaseStream& operator=(const DatabaseStream&) = delete;
    ~DatabaseStream()
    {
        if (!thread_.joinable()) return;
        if (queue_->close(3s))
            thread_.join();
        else
            thread_.detach();  // it owns all that it uses
        logNotes();
    }

    const StreamPosition& start() const { return setup_.position; }
    const ChangeQueue::Taken& taken() const { return taken_; }
    void announceArrivals(std::function<void()> notice)
    {
        queue_->announceArrivals(std::move(notice));
    }
    void setDurable(const StreamPosition& at) { queue_->setDurable({at.lsn, at.changes}); }

    // Returns the table's index.
    Result<std::size_t> addTable(const TableAddress& address, BytesView cursor)
    {
        FS_TRY_STATUS(setup_.options.add(address.options));
        FS_TRY_STATUS(setup_.position.addTable(withoutRowOrigins(cursor)));
        setup_.tables.push_back(address);
        return setup_.tables.size() - 1;
    }

    Status advance(std::size_t bytesMax)
    {
        if (!thread_.joinable()) FS_TRY_STATUS(startReader());
        taken_ = queue_->take(bytesMax);
        logNotes();
        return taken_.chunks.empty() ? taken_.outcome.value_or(Status{}) : Status{};
    }

private:
    void logNotes()
    {
        for (const auto& [level, text] : queue_->takeNotes())
            if (log_) log_(level, text);
    }

    Status startReader()
    {
        try {
            thread_ = startHelperThread("fs-postgres", [setup = setup_, queue = queue_] {
                readChanges(setup, *queue);
                queue->leave();
            });
        } catch (const std::system_error&) {
            return Error{Errc::kIo,
                         "cannot start the reader: too many threads: raise the limit (ulimit -u)"};
        }
        return {};
    }

    ReaderSetup setup_;
    LogSink log_;
    std::shared_ptr<ChangeQueue> queue_ = std::make_shared<ChangeQueue>();
    ChangeQueue::Taken taken_;
    std::thread thread_;
};

class PostgresSource final : public Source, public StreamMember, public ArrivalNotifier {
public:
    PostgresSource(TableAddress address, const SourceRequest& request,
                   std::unique_ptr<RecordFormat> format)
        : address_(std::move(address)),
          reader_(std::move(format)),
          pacer_(request.ratePerSecond),
          position_(request.resumeAt)
    {
    }
    Status enter(std::shared_ptr<DatabaseStream> stream)
    {
        stream_ = std::move(stream);
        FS_TRY(index_, stream_->addTable(address_, position_.cursor));
        return {};
    }

    Result<bool> join(Source& first) override;
    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    void durable(const SourcePosition& position) override;
    bool announceArrivals(std::function<void()> notice) override
    {
        stream_->announceArrivals(std::move(notice));
        return true;
    }
    std::string describe() const override { return address_.publicName(); }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    void parse(const std::vector<EventChunk>& chunks, ParsedBatch& out);

    TableAddress address_;
    RowReader reader_;
    Pacer pacer_;
    SourcePosition position_;
    std::shared_ptr<DatabaseStream> stream_;
    std::size_t index_ = 0;
    Lsn readLsn_ = 0;
    Instant nextSight_;
};

// Tables that have been read keep their slot, even if their addresses have changed since.
Result<bool> PostgresSource::join(Source& first)
{
    const auto* const other = dynamic_cast<PostgresSource*>(&first);
    if (other == nullptr) return false;
    const StreamPosition& own = stream_->start();
    const StreamPosition& theirs = other->stream_->start();
    const bool isSame = own.lsn != 0 && theirs.lsn != 0
                            ? own.slot == theirs.slot && own.lsn == theirs.lsn
                            : address_.database() == other->address_.database();
    if (!isSame) return false;
    FS_TRY_STATUS(enter(other->stream_));
    return true;
}

Result<Source::Batch> PostgresSource::read(std::size_t bytesMax, Instant now)
{
    constexpr std::size_t kPacedRowBytes = 128;
    Batch batch;
    const std::size_t rowsMax = pacer_.allowed(now);
    if (rowsMax < bytesMax / kPacedRowBytes) bytesMax = rowsMax * kPacedRowBytes;
    batch.due = pacer_.due(now);
    if (index_ == 0) FS_TRY_STATUS(stream_->advance(bytesMax));
    const ChangeQueue::Taken& taken = stream_->taken();
    if (!taken.chunks.empty()) parse(taken.chunks, batch.parsed);
    batch.after = position_;
    batch.endsInTransaction = isInTransaction(position_.cursor);
    batch.end = taken.outcome && taken.outcome->ok();
    batch.hasBacklog = taken.hasMore;
    batch.times = {{.behind = !batch.end
                              && (batch.endsInTransaction || taken.sight.parts.empty()
                                  || !taken.sight.waitingFor.empty())}};
    if (index_ > 0 || (now < nextSight_ && !batch.end)) return batch;
    nextSight_ = now + 100ms;
    for (SourcePart& part : batch.sight.emplace(taken.sight).parts) {
        if (taken.hasMore && readLsn_ != 0) part.position = std::min(part.position, readLsn_);
        // The size of a snapshot is unknown, but the job has not caught up.
        if (batch.endsInTransaction) part.end = std::max(part.end, part.position + 1);
    }
    return batch;
}

void PostgresSource::parse(const std::vector<EventChunk>& chunks, ParsedBatch& out)
{
    position_.cursor = chunks.back().after.cursorOf(index_);
    readLsn_ = chunks.back().after.lsn;
    Bytes text;
    for (const EventChunk& chunk : chunks)
        text += chunk.byTable[index_];
    if (text.empty()) return;
    std::vector<RowCut> cuts;
    for (std::size_t at = 0; at < text.size(); at += cuts.back().length)
        cuts.push_back({text.find('\n', at) + 1 - at, RejectReason::kNone, true, true});
    reader_.read(out.arena.store(text), cuts, position_, out);
    pacer_.take(cuts.size());
}

void PostgresSource::durable(const SourcePosition& position)
{
    StreamPosition stored;
    if (index_ == 0 && !position.cursor.empty() && stored.addTable(position.cursor).ok())
        stream_->setDurable(stored);
}

}  // namespace

Result<std::unique_ptr<Source>> openPostgresSource(const std::string& uri,
                                                   const SourceRequest& request)
{
    const std::size_t which = request.help.only.value_or(0);
    if (!TableFields::of(request.schema, which))
        return Error{Errc::kInvalid,
                     "postgres-cdc: needs a SQL job: flags cannot apply updates and deletions: "
                     "write CREATE TABLE t WITH (connector = 'postgres-cdc', url = '...')"};
    FS_TRY(TableAddress address, TableAddress::parse(uri));
    FS_TRY(auto format, makeJsonlFormat(request.schema, which));
    auto source = std::make_unique<PostgresSource>(std::move(address), request, std::move(format));
    FS_TRY_STATUS(source->enter(std::make_shared<DatabaseStream>(request)));
    return {std::move(source)};
}

}  // namespace foreshard::cdc
