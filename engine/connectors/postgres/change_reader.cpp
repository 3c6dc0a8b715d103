#include "engine/connectors/postgres/change_reader.h"

#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/postgres/history_proof.h"
#include "engine/connectors/postgres/slot_keeper.h"
#include "engine/connectors/postgres/table_keeper.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace foreshard::cdc {
namespace {

constexpr Nanos kReaderTick = 100ms;
constexpr Nanos kStatusEvery = 250ms;
constexpr Nanos kSlotSurveyEvery = 1s;
constexpr Nanos kTableSurveyEvery = 2s;
constexpr Nanos kWithheldAfter = 10s;
constexpr Nanos kReconnectAfter = 500ms;
// A migration may make a table unreadable between two of its transactions.
constexpr int kRetriesOfRefusal = 6;
// A heartbeat is a stored record, so it is rare unless it releases much WAL or the server asks.
constexpr Nanos kHeartbeatEvery = 10s;
constexpr Nanos kUrgentHeartbeatEvery = 1s;
constexpr Lsn kUrgentWalBytes = 1U << 20U;

class Interval {
public:
    Nanos length() const { return std::chrono::steady_clock::now() - start_; }
    // Starts the next interval if it returns true.
    bool hasPassed(Nanos wanted)
    {
        const auto now = std::chrono::steady_clock::now();
        if (now - start_ < wanted) return false;
        start_ = now;
        return true;
    }

private:
    std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

// One attempt. It is repeated after kUnavailable, and after kStale, which a change of the slot or
// of a table causes.
class ChangeReader {
public:
    explicit ChangeReader(ReaderState& state) : state_(state) {}

    Status run();

private:
    Status connect();
    Status preview();
    Status storeMark();
    Status copyTables(Lsn lsn);
    Status snapshot();
    Status startStream();
    Status follow();
    Status receive();
    Status survey();
    Status announceTime();
    bool isAtCommit() const;
    Status emit(EventChunk chunk);
    Status keepAlive();
    Status confirm(bool wantsReply);
    Status waitUntil(const std::function<bool()>& isDone);
    void report(const std::string& activity = {});

    ReaderState& state_;
    ChangeQueue& queue_ = state_.queue;
    StreamPosition& position_ = state_.position;
    Session catalog_;
    Session stream_;
    SlotKeeper slot_{state_, catalog_, stream_};
    TableKeeper tables_{state_, catalog_};
    ChangeDecoder decoder_{position_, tables_.all(), std::bind_front(&ChangeReader::emit, this),
                           [this](Lsn commit) { return commit < surveyed_ ? Status{} : survey(); }};
    std::optional<HistoryProof> proof_;  // set while the server streams
    Lsn surveyed_ = 0;                   // the tables' description includes all earlier commits
    std::int64_t announcedMs_ = 0;
    std::set<std::string> losses_;  // that were logged
    Interval status_;
    Interval slotSurvey_;
    Interval tableSurvey_;
    Interval heartbeat_;
    Interval silence_;  // while the server has WAL that it does not send
    bool isWithheld_ = false;
};

Status ChangeReader::run()
{
    FS_TRY_STATUS(connect());
    if (state_.tables.front().isPreview) return preview();
    FS_TRY_STATUS(slot_.open());
    FS_TRY_STATUS(tables_.open());
    if (position_.lsn == 0) {
        // The job stores the slot's name before the slot exists, so a crash cannot orphan it.
        FS_TRY_STATUS(storeMark());
        state_.isStarting = true;
        announceLeftSlot(state_);
        FS_TRY_STATUS(removeCopyRequest(catalog_, position_.slot));
    }
    FS_TRY_STATUS(tables_.publish());
    if (state_.needsCopy())
        FS_TRY_STATUS(snapshot());
    else if (!queue_.durable())
        FS_TRY_STATUS(decoder_.flush());  // lets this run confirm the position of the last one
    FS_TRY_STATUS(startStream());
    Status outcome = follow();
    const bool isHealthy =
        queue_.isClosed() || (!outcome.ok() && outcome.error().code == Errc::kStale);
    if (isHealthy && confirm(false).ok()) stream_.endStream();
    return outcome;
}

// libpq cannot tell a wrong password from a lack of connections, so only the first login is fatal.
Status ChangeReader::connect()
{
    const TableAddress& first = state_.tables.front();
    Status status = catalog_.open(first.server);
    if (status.ok()) status = checkServer(catalog_);
    if (status.ok())
        status =
            first.isPreview ? stream_.open(first.server) : stream_.openForReplication(first.server);
    if (!status.ok() && state_.hasLoggedIn) return status.error().withCode(Errc::kUnavailable);
    state_.hasLoggedIn = status.ok();
    return status;
}

// A preview with a job's cursor follows the same renamed tables and columns.
Status ChangeReader::preview()
{
    position_.restart();
    FS_TRY_STATUS(tables_.open());
    FS_TRY_STATUS(stream_.rows("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ"));
    FS_TRY_STATUS(copyTables(1));
    return decoder_.endCopies();
}

// Returns when all events so far are durable.
Status ChangeReader::storeMark()
{
    FS_TRY_STATUS(decoder_.mark());
    return waitUntil(
        [this] { return queue_.durable() == ChangeQueue::Progress(0, position_.changes); });
}

Status ChangeReader::copyTables(Lsn lsn)
{
    return tables_.copy(stream_, lsn, decoder_, std::bind_front(&ChangeReader::report, this));
}

Status ChangeReader::snapshot()
{
    report("waiting for the database's open transactions");
    FS_TRY(const Lsn lsn, slot_.beginSnapshot());
    FS_TRY_STATUS(copyTables(lsn));
    FS_TRY_STATUS(slot_.endSnapshot());
    // The start can still be undone if the job refuses a row.
    if (state_.isStarting) FS_TRY_STATUS(storeMark());
    state_.isStarting = false;
    FS_TRY_STATUS(decoder_.endCopies());
    // The server would decode older changes with the definitions that the snapshot has cached.
    stream_ = {};
    const Status opened = stream_.openForReplication(state_.server());
    return opened.ok() ? opened : Status(opened.error().withCode(Errc::kUnavailable));
}

Status ChangeReader::startStream()
{
    FS_TRY_STATUS(slot_.survey());
    const HistoryProof proof(position_, slot_.confirmed());
    FS_TRY_STATUS(stream_.rows("START_REPLICATION SLOT " + inQuotes(position_.slot, '"')
                               + " LOGICAL " + lsnText(proof.start())
                               + " (proto_version '1', publication_names "
                               + inQuotes(inQuotes(state_.publication(), '"'), '\'') + ')'));
    FS_TRY_STATUS(survey());
    if (slot_.confirmed() > proof.start())
        return Error{Errc::kUnavailable, "another connection has just read slot " + position_.slot};
    proof_ = proof;
    silence_ = {};
    state_.retriesLeft = state_.finishAtEnd ? 0 : kRetriesOfRefusal;
    report("streaming");
    return confirm(true);
}

bool ChangeReader::isAtCommit() const
{
    return proof_->isComplete() && decoder_.isBetweenTransactions() && !position_.isInTransaction();
}

Status ChangeReader::follow()
{
    FS_TRY_STATUS(announceTime());
    while (!state_.end || decoder_.received() < *state_.end || !isAtCommit())
        FS_TRY_STATUS(receive());
    if (decoder_.received() > position_.lsn) FS_TRY_STATUS(decoder_.flush());
    report("at its end");
    queue_.finish({});
    // The input is complete. If this fails, the next run confirms it.
    static_cast<void>(waitUntil([] { return false; }));
    return {};
}

Status ChangeReader::receive()
{
    FS_TRY_STATUS(keepAlive());
    FS_TRY(const BytesView data, stream_.receive(kReaderTick));
    StreamMessage message;
    if (!data.empty()) {
        FS_TRY(message, parseStreamMessage(data));
    }
    if (!proof_->accepts(message))
        return slot_.lose(
            "the database was restored or has failed over, and its history differs from what the "
            "job has read");
    if (tableSurvey_.hasPassed(kTableSurveyEvery)) FS_TRY_STATUS(survey());
    const Lsn before = decoder_.received();
    FS_TRY_STATUS(decoder_.take(message));
    FS_TRY_STATUS(announceTime());
    if (decoder_.received() > before || before >= slot_.walEnd().commit
        || !decoder_.isBetweenTransactions())
        silence_ = {};
    isWithheld_ = silence_.length() >= kWithheldAfter;
    if (!decoder_.isBetweenTransactions() || decoder_.received() <= position_.lsn) return {};
    const auto* const keepalive = std::get_if<Keepalive>(&message);
    const bool isUrgent = decoder_.received() - position_.lsn >= kUrgentWalBytes
                          || (keepalive != nullptr && keepalive->wantsReply);
    if (!heartbeat_.hasPassed(isUrgent ? kUrgentHeartbeatEvery : kHeartbeatEvery)) return {};
    return decoder_.flush();
}

// ALTER TABLE can change rows without sending anything.
Status ChangeReader::survey()
{
    FS_TRY_STATUS(slot_.survey());
    FS_TRY_STATUS(slot_.checkPosition());
    surveyed_ = slot_.walEnd().commit;
    return tables_.survey();
}

// In a backlog, the tables are complete up to the last commit.
Status ChangeReader::announceTime()
{
    constexpr std::int64_t kBacklogStepMs = 1000;
    if (!isAtCommit()) return {};
    const bool hasCaughtUp = decoder_.received() >= slot_.walEnd().commit;
    const std::int64_t ms =
        hasCaughtUp ? slot_.walEnd().timeMs : std::max(position_.last.timeMs, position_.floorMs);
    if (ms <= announcedMs_ + (hasCaughtUp ? 0 : kBacklogStepMs)) return {};
    announcedMs_ = ms;
    std::vector<std::size_t> clocked;
    for (std::size_t i = 0; i < state_.tables.size(); ++i)
        if (state_.tables[i].hasClock) clocked.push_back(i);
    return clocked.empty() ? Status{} : decoder_.announceTime(clocked, ms);
}

Status ChangeReader::emit(EventChunk chunk)
{
    for (const std::string& loss : chunk.losses)
        if (losses_.insert(loss).second) queue_.note(LogLevel::kWarning, printable(loss));
    queue_.push(std::move(chunk));
    return waitUntil([this] { return !queue_.isFull(); });
}

// The server drops a client that is silent for wal_sender_timeout.
Status ChangeReader::keepAlive()
{
    if (queue_.isClosed()) return Error{Errc::kUnavailable, "the source is closed"};
    if (!status_.hasPassed(kStatusEvery)) return {};
    if (proof_) {
        const bool isBehind = decoder_.received() < slot_.walEnd().commit || !proof_->isComplete();
        FS_TRY_STATUS(confirm(isBehind && !queue_.isFull()));
    }
    if (slotSurvey_.hasPassed(kSlotSurveyEvery)) FS_TRY_STATUS(slot_.survey());
    report();
    return {};
}

// A confirmed position counts as proven. Some versions of the server would move the slot backwards.
Status ChangeReader::confirm(bool wantsReply)
{
    const Lsn durable = queue_.durable().value_or(ChangeQueue::Progress()).first;
    const bool isCurrent =
        proof_->isComplete() && durable >= slot_.confirmed() && durable <= position_.lsn;
    return stream_.send(statusUpdate(decoder_.received(), isCurrent ? durable : 0, wantsReply));
}

Status ChangeReader::waitUntil(const std::function<bool()>& isDone)
{
    for (;; queue_.wait(kReaderTick)) {
        FS_TRY_STATUS(keepAlive());
        if (isDone()) return {};
    }
}

void ChangeReader::report(const std::string& activity)
{
    SourcePart& part = state_.sight.parts.front();
    part.position = position_.lsn == 0 ? slot_.walEnd().commit : decoder_.received();
    part.end = std::max(part.position, slot_.walEnd().commit);
    if (!activity.empty()) part.state = activity;
    state_.sight.waitingFor = isWithheld_
                                  ? "the server has more WAL, but sends none: it is still "
                                    "decoding, or waits for a standby in synchronized_standby_slots"
                                  : "";
    queue_.report(state_.sight);
}

// Also succeeds when the queue is closed.
Status readWithRetries(ReaderState& state)
{
    for (bool wasStale = false; !state.queue.isClosed();) {
        Status outcome = ChangeReader(state).run();
        if (outcome.ok()) return outcome;
        const Error& error = outcome.error();
        const bool isStale = error.code == Errc::kStale;
        if (!isStale && error.code != Errc::kUnavailable
            && (error.code != Errc::kInvalid || state.retriesLeft-- == 0))
            return outcome;
        if (isStale) state.queue.note(LogLevel::kInfo, error.message);
        if (!std::exchange(wasStale, isStale) && isStale) continue;
        state.sight.parts.front().state = "connecting";
        state.sight.waitingFor = error.message;
        state.queue.report(state.sight);
        state.queue.wait(kReconnectAfter);
    }
    return {};
}

}  // namespace

void readChanges(ReaderSetup setup, ChangeQueue& queue)
{
    ReaderState state{std::move(setup), queue};
    if (!state.position.slot.empty() && !state.tables.front().isPreview) announceLeftSlot(state);
    const Status outcome = readWithRetries(state);
    // In a cluster, the next owner of the partition may already be using the slot.
    if (state.isStarting && (state.runsAlone || !outcome.ok())) undoStart(state);
    queue.finish(outcome);
}

}  // namespace foreshard::cdc
