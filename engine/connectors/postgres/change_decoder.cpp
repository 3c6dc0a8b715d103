#include "engine/connectors/postgres/change_decoder.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/postgres/copy_proof.h"

#include <algorithm>
#include <utility>

namespace foreshard::cdc {
namespace {

constexpr std::size_t kFullChunkBytes = 256U << 10U;
constexpr std::size_t kEventBytesMax = 16U << 20U;  // the highest --record-max

Bytes endOfEvent(Lsn commit, std::int64_t timeMs)
{
    return R"(,"source":{"lsn":)" + std::to_string(commit) + R"(,"ts_ms":)" + std::to_string(timeMs)
           + "}}\n";
}

}  // namespace

ChangeDecoder::ChangeDecoder(StreamPosition& position, const std::vector<DatabaseTable>& tables,
                             Emit emit, Refresh refresh)
    : position_(position),
      tables_(tables),
      emit_(std::move(emit)),
      refresh_(std::move(refresh)),
      last_(position.last),
      pending_{std::vector<Bytes>(tables.size())},
      received_(position.lsn)
{
}

Status ChangeDecoder::beginCopy(std::size_t table, const Begin& snapshot, bool hasVersions)
{
    if (!transaction_) FS_TRY_STATUS(begin(snapshot));
    position_.floorMs = std::max(position_.floorMs, snapshot.timeMs);
    const bool isOldest = hasVersions && position_.copies[table].isUnread;
    eventEnd_ = endOfEvent(transaction_->commit, isOldest ? 0 : position_.floorMs);
    position_.copies[table] = copyOf(tables_[table], 0);
    copied_ = RowForm::ofSnapshot(tables_[table]);
    write(table, nullptr, 't', {}, {});
    return {};
}

Status ChangeDecoder::copyRow(std::size_t table, const Tuple& row)
{
    FS_CHECK(row.size() == copied_->width());
    if (pending_.bytes >= kFullChunkBytes) FS_TRY_STATUS(emitPending());
    FS_TRY_STATUS(copied_->checkDigits(row, tables_[table]));
    if (write(table, &*copied_, 'r', {}, row)) return {};
    return Error{Errc::kInvalid, "a row of " + printable(tables_[table].name)
                                     + " cannot be read: its used columns are larger than 16 MiB"}
        .withAdvice("shorten or delete the row, and start the job again");
}

Status ChangeDecoder::endCopies()
{
    for (TableCopy& copy : position_.copies)
        if (copy.lsn == 0) copy.lsn = transaction_->commit;
    const Lsn oldest = std::ranges::min(position_.copies, {}, &TableCopy::lsn).lsn;
    if (oldest > position_.lsn) last_ = {oldest, last_.timeMs};
    transaction_.reset();
    received_ = std::max(received_, oldest);
    return flush();
}

void ChangeDecoder::describe(const Relation& relation)
{
    described_ = relation;
    const auto reads = [&relation](const DatabaseTable& table) {
        return table.isSentAs(relation.oid);
    };
    if (std::ranges::any_of(tables_, reads)) relations_[relation.oid] = {relation};
}

Status ChangeDecoder::take(const StreamMessage& message)
{
    return std::visit(Overloaded{[](std::monostate) { return Status{}; },
                                 [this](const Relation& one) {
                                     describe(one);
                                     return Status{};
                                 },
                                 [this](const Keepalive& one) {
                                     return transaction_ ? Status{} : reach(one.sent);
                                 },
                                 [this](const Begin& one) { return begin(one); },
                                 [this](const Commit& one) { return commit(one.end); },
                                 [this](const Change& one) { return change(one); },
                                 [this](const Truncate& one) { return truncate(one); }},
                      message);
}

// The LSNs of rows are in no order, so an event has that of its commit.
Status ChangeDecoder::begin(const Begin& transaction)
{
    if (transaction_) return invalidStream("a transaction begins within another");
    transaction_ = transaction;
    changes_ = 0;
    eventEnd_ = endOfEvent(transaction.commit, std::max(transaction.timeMs, position_.floorMs));
    return {};
}

Status ChangeDecoder::commit(Lsn end)
{
    if (!std::exchange(transaction_, std::nullopt))
        return invalidStream("a commit has no transaction");
    return reach(end);
}

// The job's results wait for the end of a transaction, even if that brings no event.
Status ChangeDecoder::reach(Lsn lsn)
{
    received_ = std::max(received_, lsn);
    const bool mayEnd = position_.isInTransaction() && received_ > position_.lsn
                        && received_ >= std::ranges::max(position_.copies, {}, &TableCopy::lsn).lsn;
    return pending_.bytes > 0 || mayEnd ? flush() : Status{};
}

Status ChangeDecoder::flush()
{
    if (received_ > position_.lsn) {
        position_.lsn = received_;
        position_.changes = 0;
    }
    if (pending_.bytes == 0) writeHeartbeat(0, 0);
    return emitPending();
}

Status ChangeDecoder::mark()
{
    ++position_.changes;
    return flush();
}

Status ChangeDecoder::announceTime(const std::vector<std::size_t>& tables, std::int64_t timeMs)
{
    position_.floorMs = std::max(position_.floorMs, timeMs);
    for (const std::size_t table : tables)
        writeHeartbeat(table, position_.floorMs);
    return flush();
}

void ChangeDecoder::writeHeartbeat(std::size_t table, std::int64_t timeMs)
{
    const Bytes line =
        R"({"ts_ms":)" + std::to_string(timeMs) + R"(,"_lsn":)" + std::to_string(received_) + "}\n";
    pending_.byTable[table] += line;
    pending_.bytes += line.size();
}

// A full chunk is emitted only when another change follows, so the last one ends at the commit.
Status ChangeDecoder::countChange()
{
    if (!transaction_) return invalidStream("a change has no transaction");
    ++changes_;
    if (transaction_->commit >= position_.lsn) last_ = *transaction_;
    if (pending_.bytes < kFullChunkBytes) return {};
    position_.lsn = transaction_->commit;
    position_.changes = changes_ - 1;
    return emitPending();
}

bool ChangeDecoder::isNewFor(std::size_t table, std::uint32_t oid) const
{
    const Lsn lsn = transaction_->commit;
    return tables_[table].isSentAs(oid) && lsn >= position_.copies[table].lsn
           && std::pair(lsn, changes_) > std::pair(position_.lsn, position_.changes);
}

Status ChangeDecoder::change(const Change& change)
{
    FS_TRY_STATUS(countChange());
    for (std::size_t i = 0; i < tables_.size(); ++i)
        if (isNewFor(i, change.oid)) FS_TRY_STATUS(takeChange(i, change));
    described_.reset();
    return {};
}

Status ChangeDecoder::takeChange(std::size_t table, const Change& change)
{
    const DatabaseTable& own = tables_[table];
    TableCopy& copy = position_.copies[table];
    const auto [lsn, timeMs, xid] = *transaction_;
    auto& [relation, forms] = relations_[change.oid];
    if (!forms.contains(table)) {
        FS_TRY_STATUS(refresh_(lsn));
        std::optional<RowForm> form = RowForm::of(relation, own, copy);
        if (!form) return distrust(table, "earlier changes have other columns or another key");
        forms.emplace(table, std::move(*form));
    }
    // The server describes a partition after its table, before the partition's first change.
    if (own.isPartitioned && described_ && described_->oid != change.oid
        && !isProvenPartition(*described_, relation, xid, own, copy))
        return distrust(table, "rows of a partition may have been removed without a message");
    RowForm& form = forms.at(table);
    for (const Tuple* const row : {&change.before, &change.after}) {
        if (row->empty()) continue;
        if (row->size() != form.width())
            return invalidStream("a row does not have the columns of its table");
        if (!form.checkDigits(*row, own).ok())
            return distrust(table, "a value has more digits than its column had");
        if (form.hasCurrentLabels(*row, xid, own, copy)) continue;
        FS_TRY_STATUS(refresh_(lsn));
        if (!form.hasCurrentLabels(*row, xid, own, copy))
            return distrust(table, "an enum label may have been renamed");
    }
    if (write(table, &form, change.op, change.before, change.after)) return {};
    return distrust(table, "a change is larger than 16 MiB");
}

Status ChangeDecoder::truncate(const Truncate& truncation)
{
    FS_TRY_STATUS(countChange());
    described_.reset();
    for (const std::uint32_t oid : truncation.oids) {
        for (std::size_t i = 0; i < tables_.size(); ++i) {
            if (!isNewFor(i, oid)) continue;
            if (oid != tables_[i].oid) return distrust(i, "a partition was truncated");
            write(i, nullptr, 't', {}, {});
        }
    }
    return {};
}

Status ChangeDecoder::distrust(std::size_t table, const std::string& cause)
{
    position_.copies[table].lsn = 0;
    return tables_[table].changed(cause);
}

// An event that is too large loses its unused columns, so a job that begins to use one copies.
bool ChangeDecoder::write(std::size_t table, RowForm* form, char op, const Tuple& before,
                          const Tuple& after)
{
    Bytes& out = pending_.byTable[table];
    const std::size_t start = out.size();
    for (const bool onlyUsed : {false, true}) {
        out.append(R"({"op":")").append({op, '"'});
        if (form != nullptr && !before.empty())
            form->write(before, {}, onlyUsed, out.append(R"(,"before":)"), pending_.losses);
        if (form != nullptr && !after.empty())
            form->write(after, before, onlyUsed, out.append(R"(,"after":)"), pending_.losses);
        out += eventEnd_;
        if (out.size() - start <= kEventBytesMax) break;
        out.resize(start);
        position_.copies[table].stored.shape = 0;
    }
    pending_.bytes += out.size() - start;
    return out.size() > start;
}

Status ChangeDecoder::emitPending()
{
    position_.last = last_;
    pending_.after = position_;
    return emit_(std::exchange(pending_, EventChunk{std::vector<Bytes>(tables_.size())}));
}

}  // namespace foreshard::cdc
