#pragma once
// The roster of a cluster and the messages of its machines, as codec.h says of the others.
#include "engine/common/model/cluster.h"
#include "engine/common/wire/codec.h"

namespace foreshard {

Bytes encodeRoster(const Roster& roster);
Result<Roster> decodeRoster(BytesView envelope);

Bytes encodeMachineMessage(const MachineMessage& message);
Result<MachineMessage> decodeMachineMessage(BytesView envelope);

}  // namespace foreshard
