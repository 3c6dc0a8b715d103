#pragma once
// SourceHeads reads the beginning of a source's files, for headers that retention has deleted from
// the buffer boxes. A file that differs from its mark or stored fingerprint is refused.
#include "engine/connectors/source/files/file_ledger.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/job/archive/replay/replay_source.h"

namespace foreshard {

// Empty for a single text file. REQUIRES: the archive has a frame.
Result<FileLedger> newestLedger(const Archive& archive, const StreamSchema& schema,
                                std::size_t source);

class SourceHeads {
public:
    // kGap: the beginning no longer exists.
    Result<Bytes> read(const ReplayRequest& request, const RowOrigin& origin, std::size_t source);

private:
    // Empty for a single file.
    Result<const FileLedger*> ledgerOf(const ReplayRequest& request, std::size_t source);

    std::map<std::size_t, FileLedger> ledgers_;
};

}  // namespace foreshard
