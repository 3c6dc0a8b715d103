#include "engine/connectors/postgres/history_proof.h"

#include "engine/common/base/mutant.h"

#include <algorithm>

namespace foreshard::cdc {

HistoryProof::HistoryProof(const StreamPosition& position, Lsn confirmed)
    : last_(position.last),
      end_(position.lsn),
      start_(std::max(confirmed, last_.commit)),
      reached_(start_),
      awaitsLast_(last_.xid != 0 && last_.commit >= confirmed)
{
    if (mutant(Mutant::kTrustHistory)) {
        start_ = reached_ = end_;
        awaitsLast_ = false;
    }
}

// Before version 15, the server also sends transactions without changes.
bool HistoryProof::accepts(const StreamMessage& message)
{
    if (isComplete()) return true;
    if (const auto* const begin = std::get_if<Begin>(&message)) {
        if (awaitsLast_ && *begin != last_) return false;
        awaitsLast_ = false;
        reached_ = begin->commit;
    } else if (const auto* const commit = std::get_if<Commit>(&message)) {
        reached_ = commit->end;
    } else if (const auto* const keepalive = std::get_if<Keepalive>(&message)) {
        reached_ = std::max(reached_, keepalive->sent);
    } else if (std::holds_alternative<Change>(message)
               || std::holds_alternative<Truncate>(message)) {
        return last_.xid != 0 && reached_ == last_.commit;
    }
    return !awaitsLast_ || reached_ <= last_.commit;
}

bool coversCopy(const StreamPosition& position, Lsn confirmed, const TableCopy& copy)
{
    return confirmed >= copy.lsn || (position.last.xid != 0 && position.last.commit >= copy.lsn);
}

}  // namespace foreshard::cdc
