#pragma once
// Encodes the partition table and the coordinator's messages. Errors are those of codec.h.
#include "engine/common/model/scaling/partition_table.h"
#include "engine/common/wire/codec.h"

namespace foreshard {

Bytes encodePartitionTable(const PartitionTable& table);
Result<PartitionTable> decodePartitionTable(BytesView envelope);

Bytes encodePartitionMessage(const PartitionMessage& message);
Result<PartitionMessage> decodePartitionMessage(BytesView envelope);

}  // namespace foreshard
