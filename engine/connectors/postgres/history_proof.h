#pragma once
// HistoryProof checks that a server has the WAL that the job has read, which a restored or promoted
// one may lack. The slot's confirmed position proves all earlier WAL. After that position, the
// stream must repeat the job's last transaction, and have no other change. Pure.
#include "engine/connectors/postgres/stream_position.h"

namespace foreshard::cdc {

class HistoryProof {
public:
    HistoryProof(const StreamPosition& position, Lsn confirmed);

    // Where the stream must begin.
    Lsn start() const { return start_; }
    bool isComplete() const { return !awaitsLast_ && reached_ >= end_; }
    // False: the server has another history.
    bool accepts(const StreamMessage& message);

private:
    Begin last_;
    Lsn end_;
    Lsn start_;
    Lsn reached_;
    bool awaitsLast_;
};

// Whether a complete HistoryProof also shows that the server has the state of this snapshot.
bool coversCopy(const StreamPosition& position, Lsn confirmed, const TableCopy& copy);

}  // namespace foreshard::cdc
