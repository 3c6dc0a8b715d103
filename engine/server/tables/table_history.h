#pragma once
// Reads the committed messages of a pushed table from its stream, in order and without keeping
// them. The messages of one commit have equal marks. Calls block.
#include "engine/server/tables/commit_log.h"

namespace foreshard {

using MessageVisitor = std::function<Status(BytesView message)>;

// The table `id` as of the record, which may be from newestCommit(). kGap: it has lost rows.
Status visitCommitted(TableStream& stream, std::uint64_t id, const CommitRecord& record,
                      const MessageVisitor& visit);
// After a loss: the writes that the stream still has, and that are known to be committed.
Status visitRemaining(TableStream& stream, std::uint64_t id, const CommitRecord& record,
                      const MessageVisitor& visit);

}  // namespace foreshard
