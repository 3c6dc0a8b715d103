#pragma once
// Puts an Inquiry to the partitions of a job, and follows their leads until the path is complete.
#include "engine/common/base/result.h"
#include "engine/common/model/inquiry.h"
#include "ui/bridge/engine_link.h"

namespace foreshard {

// Asks Inquiry::partition, or with kNoPartition the only engine. Called on several threads at once.
using AskPartition = std::function<Result<Findings>(const Inquiry&)>;

// Reads the directory if there is one, which also works while its engine is stopped.
AskPartition partitionAsker(const std::string& data, const ui::AskEngine& ask);

// Blocks. The steps have the cluster's shard numbers. Partitions that fail are named in the notes.
Result<Findings> inquireOfAll(const AskPartition& ask, const Inquiry& inquiry);

}  // namespace foreshard
