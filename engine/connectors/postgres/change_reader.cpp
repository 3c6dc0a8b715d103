#include "engine/connectors/postgres/change_reader.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/postgres/change_decoder.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/connectors/postgres/table_queries.h"

#include <algorithm>
#include <chrono>

namespace foreshard::cdc {
namespace {

constexpr Nanos kReaderTick = 100ms;
constexpr Nanos kStatusEvery = 250ms;
constexpr Nanos kSurveyEvery = 2s;
constexpr Nanos kReconnectAfter = 500ms;
// A heartbeat is a stored record, so it is rare unless it releases much WAL or the server asks.
constexpr Nanos kHeartbeatEvery = 10s;
constexpr Nanos kUrgentHeartbeatEvery = 1s;
constexpr Lsn kUrgentWalBytes = 1U << 20U;

class Interval {
public:
    // Starts the next interval if it returns true.
    bool hasPassed(Nanos length)
    {
        const auto now = std::chrono::steady_clock::now();
        if (now - start_ < length) return false;
        start_ = now;
        return true;
    }

private:
    std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

std::string randomSlotName()
{
    Bytes random;
    appendNumber(random, SystemRandom().next());
    return "foreshard_" + toHex(random);
}

// What outlives a connection.
struct ReaderState : ReaderSetup {
    const std::string& publication() const
    {
        return options.publication.empty() ? position.slot : options.publication;
    }
    bool needsCopy() const { return std::ranges::count(position.copies, 0U, &TableCopy::lsn) > 0; }

    SourceSight sight = {{{"slot", 0, 0, "connecting"}}, "bytes", ""};
    std::optional<Lsn> end = {};  // with finishAtEnd
    bool hasLoggedIn = false;
};

// One attempt. It is repeated after kUnavailable, and after kStale, which a change of the slot or
// of a table causes.
class ChangeReader {
public:
    ChangeReader(ReaderState& state, ChangeQueue& queue) : state_(state), queue_(queue) {}

    Status run();

private:
    Status connect();
    Status describeTables(Session& session);
    Status nameSlot();
    Status surveySlot();
    std::string causeOfLoss() const;
    Status checkSlot();
    Status publish();
    Status snapshot();
    Status copyTables(Lsn lsn);
    Status follow();
    Status receive();
    Status survey();
    Status emit(EventChunk chunk);
    Status keepAlive();
    Status confirm(bool wantsReply);
    Status waitUntil(const std::function<bool()>& isDone);
    void report(const std::string& activity = {});

    ReaderState& state_;
    ChangeQueue& queue_;
    StreamPosition& position_ = state_.position;
    Session catalog_;
    Session stream_;
    std::vector<DatabaseTable> tables_;
    std::optional<ChangeDecoder> decoder_;
    std::optional<ReplicationSlot> slot_;
    Lsn walEnd_ = 0;
    bool isStreaming_ = false;
    Interval status_;
    Interval slotSurvey_;
    Interval tableSurvey_;
    Interval heartbeat_;
};

Status ChangeReader::run()
{
    const bool isPreview = state_.tables.front().isPreview;
    FS_TRY_STATUS(connect());
    FS_TRY_STATUS(describeTables(catalog_));
    if (!isPreview) FS_TRY_STATUS(checkSlot());
    decoder_.emplace(position_, tables_, [this](EventChunk one) { return emit(std::move(one)); });
    if (isPreview) {
        FS_TRY_STATUS(stream_.rows("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ"));
        return copyTables(1);
    }
    // The job stores the slot's name before the slot exists, so a crash cannot orphan it.
    const auto isStored = [this] { return position_.lsn != 0 || queue_.durable() == Lsn{0}; };
    if (!isStored()) FS_TRY_STATUS(decoder_->flush());
    FS_TRY_STATUS(waitUntil(isStored));
    FS_TRY_STATUS(publish());
    if (state_.needsCopy())
        FS_TRY_STATUS(snapshot());
    else if (!queue_.durable())
        FS_TRY_STATUS(decoder_->flush());  // lets this run confirm the position of the last one
    Status outcome = follow();
    if (queue_.isClosed() && isStreaming_ && confirm(false).ok()) stream_.endStream();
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

Status ChangeReader::describeTables(Session& session)
{
    tables_.resize(state_.tables.size());
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        FS_TRY(tables_[i], describeTable(session, state_.tables[i].table, state_.publication()));
        FS_TRY_STATUS(tables_[i].use(state_.tables[i].use));
        tables_[i].revalidate(position_.copies[i]);
    }
    return {};
}

Status ChangeReader::nameSlot()
{
    const std::string& wanted = state_.options.slot;
    if (position_.slot.empty()) {
        FS_TRY(const auto taken, catalog_.rows("SELECT FROM pg_replication_slots WHERE slot_name = "
                                               + sqlQuoted(wanted, '\'')));
        if (!taken.empty())
            return Error{Errc::kInvalid, "slot " + wanted + " exists: it belongs to another job"}
                .withAdvice("choose another name, or remove it with `foreshard pg-slots drop`");
        position_.slot = wanted.empty() ? randomSlotName() : wanted;
    }
    state_.sight.parts.front().name = "slot " + position_.slot;
    if (wanted.empty() || wanted == position_.slot) return {};
    return Error{Errc::kInvalid, "slot " + wanted + " cannot be used: the job reads slot "
                                     + position_.slot + ": remove the option slot"};
}

Status ChangeReader::surveySlot()
{
    FS_TRY(slot_, findSlot(catalog_, position_.slot));
    FS_TRY(const std::string end, catalog_.value("SELECT pg_current_wal_flush_lsn()"));
    walEnd_ = parseLsn(end);
    state_.sight.retainedBytes = slot_ ? slot_->retainedBytes : 0;
    return {};
}

// The server itself would silently skip to the slot's position.
std::string ChangeReader::causeOfLoss() const
{
    if (position_.lsn == 0) return {};
    if (!slot_) return "it was dropped, or has not survived a failover";
    if (slot_->isLost) return "the server has removed its WAL because of max_slot_wal_keep_size";
    if (walEnd_ < position_.lsn) return "the database was restored to an earlier state";
    if (slot_->confirmed <= position_.lsn) return {};
    return "it is already at " + lsnText(slot_->confirmed)
           + ", because another client has read it or the job was restored from a backup";
}

Status ChangeReader::checkSlot()
{
    FS_TRY_STATUS(nameSlot());
    FS_TRY_STATUS(surveySlot());
    if (state_.finishAtEnd && !state_.end) state_.end = walEnd_;
    const std::string slot = "slot " + position_.slot;
    if (slot_ && !slot_->reader.empty())
        return Error{Errc::kUnavailable, slot + " is in use by server process " + slot_->reader};
    const std::string cause = causeOfLoss();
    if (cause.empty()) return {};
    if (state_.options.onLoss != "copy")
        return Error{Errc::kGap,
                     slot + " has lost the changes after " + lsnText(position_.lsn) + ": " + cause}
            .withAdvice("set on_loss = 'copy' to replace the tables' rows with a new snapshot");
    position_ = {.slot = position_.slot, .copies = std::vector<TableCopy>(tables_.size())};
    return Error{Errc::kStale,
                 slot + " has lost changes, so all tables are copied again: " + cause};
}

// A slot cannot decode changes that are older than its publication.
Status ChangeReader::publish()
{
    if (state_.options.publication.empty())
        FS_TRY_STATUS(publishTables(catalog_, state_.publication(), tables_));
    for (const DatabaseTable& table : tables_)
        FS_TRY_STATUS(checkPublished(catalog_, state_.publication(), table));
    return {};
}

// Only a new slot has a snapshot with an exact LSN. If the job has a slot, a temporary one serves.
Status ChangeReader::snapshot()
{
    report("waiting for the database's open transactions");
    const bool isTemporary = slot_ && !slot_->isLost;
    const std::string name = sqlQuoted(isTemporary ? randomSlotName() : position_.slot, '"');
    if (slot_ && slot_->isLost) FS_TRY_STATUS(stream_.rows("DROP_REPLICATION_SLOT " + name));
    FS_TRY_STATUS(stream_.rows("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ"));
    FS_TRY(const auto created,
           stream_.rows("CREATE_REPLICATION_SLOT " + name + (isTemporary ? " TEMPORARY" : "")
                        + " LOGICAL pgoutput USE_SNAPSHOT"));
    FS_TRY_STATUS(copyTables(parseLsn(created.at(0).at(1))));
    FS_TRY_STATUS(stream_.rows("COMMIT"));
    if (isTemporary) FS_TRY_STATUS(stream_.rows("DROP_REPLICATION_SLOT " + name));
    return {};
}

Status ChangeReader::copyTables(Lsn lsn)
{
    FS_TRY_STATUS(describeTables(stream_));
    for (std::size_t i = 0; i < tables_.size(); ++i)
        if (position_.copies[i].lsn == 0) FS_TRY_STATUS(lockForCopy(stream_, tables_[i]));
    FS_TRY(const std::string ms, stream_.value("SELECT (extract(epoch FROM now()) * 1000)::int8"));
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        if (position_.copies[i].lsn != 0) continue;
        report("copying " + tables_[i].name);
        FS_TRY(const Relation form, decoder_->beginCopy(i, {lsn, wholeInteger(ms).value_or(0)}));
        std::string list;
        for (const Relation::Column& column : form.columns)
            list.append(list.empty() ? "" : ", ") += sqlQuoted(column.name, '"');
        FS_TRY_STATUS(
            stream_.forEachRow("SELECT " + list + " FROM " + rowsOfTable(tables_[i]),
                               [this, i](const Tuple& row) { return decoder_->copyRow(i, row); }));
    }
    return decoder_->endCopies();
}

Status ChangeReader::follow()
{
    FS_TRY_STATUS(stream_.rows("START_REPLICATION SLOT " + sqlQuoted(position_.slot, '"')
                               + " LOGICAL " + lsnText(position_.lsn)
                               + " (proto_version '1', publication_names "
                               + sqlQuoted(sqlQuoted(state_.publication(), '"'), '\'') + ')'));
    isStreaming_ = true;
    FS_TRY_STATUS(surveySlot());
    if (const std::string cause = causeOfLoss(); !cause.empty()) return Error{Errc::kStale, cause};
    report("streaming");
    while (!state_.end || decoder_->received() < *state_.end || position_.isInTransaction()
           || !decoder_->isBetweenTransactions())
        FS_TRY_STATUS(receive());
    if (decoder_->received() > position_.lsn) FS_TRY_STATUS(decoder_->flush());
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
    if (std::holds_alternative<Relation>(message) || tableSurvey_.hasPassed(kSurveyEvery))
        FS_TRY_STATUS(survey());
    FS_TRY_STATUS(decoder_->take(message));
    if (!decoder_->isBetweenTransactions() || decoder_->received() <= position_.lsn) return {};
    const auto* const keepalive = std::get_if<Keepalive>(&message);
    const bool isUrgent = decoder_->received() - position_.lsn >= kUrgentWalBytes
                          || (keepalive != nullptr && keepalive->wantsReply);
    if (!heartbeat_.hasPassed(isUrgent ? kUrgentHeartbeatEvery : kHeartbeatEvery)) return {};
    return decoder_->flush();
}

// ALTER TABLE can change rows without sending anything.
Status ChangeReader::survey()
{
    FS_TRY_STATUS(describeTables(catalog_));
    for (std::size_t i = 0; i < tables_.size(); ++i)
        if (position_.copies[i].lsn == 0) return tables_[i].changed();
    return {};
}

Status ChangeReader::emit(EventChunk chunk)
{
    queue_.push(std::move(chunk));
    return waitUntil([this] { return !queue_.isFull(); });
}

// The server drops a client that is silent for wal_sender_timeout.
Status ChangeReader::keepAlive()
{
    if (queue_.isClosed()) return Error{Errc::kUnavailable, "the source is closed"};
    if (!status_.hasPassed(kStatusEvery)) return {};
    if (isStreaming_) FS_TRY_STATUS(confirm(decoder_->received() < walEnd_ && !queue_.isFull()));
    if (slotSurvey_.hasPassed(kSurveyEvery)) FS_TRY_STATUS(surveySlot());
    report();
    return {};
}

// Some versions of the server would move the slot backwards.
Status ChangeReader::confirm(bool wantsReply)
{
    const Lsn durable = queue_.durable().value_or(0);
    const bool isCurrent = slot_ && durable >= slot_->confirmed;
    return stream_.send(statusUpdate(decoder_->received(), isCurrent ? durable : 0, wantsReply));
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
    part.position = position_.lsn == 0 ? walEnd_ : decoder_->received();
    part.end = std::max(part.position, walEnd_);
    if (!activity.empty()) part.state = activity;
    state_.sight.waitingFor.clear();
    queue_.report(state_.sight);
}

}  // namespace

void readChanges(ReaderSetup setup, ChangeQueue& queue)
{
    ReaderState state{std::move(setup)};
    while (!queue.isClosed()) {
        const Status outcome = ChangeReader(state, queue).run();
        if (outcome.ok()) return queue.finish(outcome);
        const Error& error = outcome.error();
        if (error.code != Errc::kUnavailable && error.code != Errc::kStale)
            return queue.finish(outcome);
        state.sight.parts.front().state = "connecting";
        state.sight.waitingFor = error.message;
        queue.report(state.sight);
        queue.wait(kReconnectAfter);
    }
}

}  // namespace foreshard::cdc
