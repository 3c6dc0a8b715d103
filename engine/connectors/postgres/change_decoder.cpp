#include "engine/connectors/postgres/change_decoder.h"

#include "engine/common/base/overloaded.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <utility>

namespace foreshard::cdc {
namespace {

constexpr std::size_t kFullChunkBytes = 256U << 10U;
constexpr std::size_t kEventBytesMax = 16U << 20U;  // the highest --record-max

}  // namespace

ChangeDecoder::ChangeDecoder(StreamPosition& position, const std::vector<DatabaseTable>& tables,
                             Emit emit)
    : position_(position),
      tables_(tables),
      emit_(std::move(emit)),
      forms_(tables.size()),
      pending_{std::vector<Bytes>(tables.size())},
      received_(position.lsn)
{
}

Result<Relation> ChangeDecoder::beginCopy(std::size_t table, const Begin& snapshot)
{
    if (!transaction_) FS_TRY_STATUS(begin(snapshot));
    Relation relation;
    for (const TableColumn& column : tables_[table].columns)
        if (!column.isGenerated) relation.columns.push_back({column.name, column.type});
    forms_[table].emplace(relation, tables_[table]);
    FS_TRY_STATUS(write(table, 't', {}, {}));
    return relation;
}

Status ChangeDecoder::copyRow(std::size_t table, const Tuple& row)
{
    if (pending_.bytes >= kFullChunkBytes) FS_TRY_STATUS(emitPending());
    return write(table, 'r', {}, row);
}

Status ChangeDecoder::endCopies()
{
    std::vector<TableCopy>& copies = position_.copies;
    for (std::size_t i = 0; i < copies.size(); ++i)
        if (copies[i].lsn == 0) copies[i] = tables_[i].copyAt(transaction_->commit);
    return commit(std::ranges::min(copies, {}, &TableCopy::lsn).lsn);
}

Status ChangeDecoder::take(const StreamMessage& message)
{
    const auto describe = [this](const Relation& relation) {
        for (std::size_t i = 0; i < tables_.size(); ++i) {
            if (tables_[i].oid != relation.oid) continue;
            forms_[i].reset();
            if (tables_[i].matches(relation)) forms_[i].emplace(relation, tables_[i]);
        }
        return Status{};
    };
    return std::visit(Overloaded{[](std::monostate) { return Status{}; }, describe,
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
    eventEnd_ = R"(,"source":{"lsn":)" + std::to_string(transaction.commit) + R"(,"ts_ms":)"
                + std::to_string(transaction.timeMs) + "}}\n";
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
    if (pending_.bytes == 0) {
        pending_.byTable.front() = R"({"ts_ms":0,"_lsn":)" + std::to_string(received_) + "}\n";
        pending_.bytes = pending_.byTable.front().size();
    }
    return emitPending();
}

// A full chunk is emitted only when another change follows, so the last one ends at the commit.
Status ChangeDecoder::countChange()
{
    if (!transaction_) return invalidStream("a change has no transaction");
    ++changes_;
    if (pending_.bytes < kFullChunkBytes) return {};
    position_.lsn = transaction_->commit;
    position_.changes = changes_ - 1;
    return emitPending();
}

bool ChangeDecoder::isNewFor(std::size_t table, std::uint32_t oid) const
{
    const Lsn lsn = transaction_->commit;
    return tables_[table].oid == oid && lsn >= position_.copies[table].lsn
           && std::pair(lsn, changes_) > std::pair(position_.lsn, position_.changes);
}

Status ChangeDecoder::change(const Change& change)
{
    FS_TRY_STATUS(countChange());
    for (std::size_t i = 0; i < tables_.size(); ++i) {
        if (!isNewFor(i, change.oid)) continue;
        if (!forms_[i]) {
            position_.copies[i] = {};
            return tables_[i].changed();
        }
        FS_TRY_STATUS(write(i, change.op, change.before, change.after));
    }
    return {};
}

Status ChangeDecoder::truncate(const Truncate& truncation)
{
    FS_TRY_STATUS(countChange());
    for (const std::uint32_t oid : truncation.oids)
        for (std::size_t i = 0; i < tables_.size(); ++i)
            if (isNewFor(i, oid)) FS_TRY_STATUS(write(i, 't', {}, {}));
    return {};
}

Status ChangeDecoder::write(std::size_t table, char op, const Tuple& before, const Tuple& after)
{
    for (const Tuple* const row : {&before, &after})
        if (!row->empty() && row->size() != forms_[table]->size())
            return invalidStream("a row does not have the columns of its table");
    Bytes& out = pending_.byTable[table];
    const std::size_t start = out.size();
    out.append(R"({"op":")").append({op, '"'});
    if (!before.empty()) forms_[table]->write(before, {}, out.append(R"(,"before":)"));
    if (!after.empty()) forms_[table]->write(after, before, out.append(R"(,"after":)"));
    out += eventEnd_;
    pending_.bytes += out.size() - start;
    if (out.size() - start <= kEventBytesMax) return {};
    return Error{Errc::kInvalid, "a row of " + printable(tables_[table].name)
                                     + " cannot be read: its change is larger than 16 MiB"}
        .withAdvice("shorten the row, and remove the table from the publication to copy it again");
}

Status ChangeDecoder::emitPending()
{
    pending_.after = position_;
    return emit_(std::exchange(pending_, EventChunk{std::vector<Bytes>(tables_.size())}));
}

}  // namespace foreshard::cdc
