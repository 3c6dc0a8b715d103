#pragma once
// The C++ types of the structs in foreshard.capnp.
#include "engine/common/model/assignment.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/cluster.h"
#include "engine/common/model/command.h"
#include "engine/common/model/control_entry.h"
#include "engine/common/model/load.h"
#include "engine/common/model/message.h"
#include "engine/common/model/plan_forecast.h"
#include "engine/common/model/producer_messages.h"
#include "engine/common/model/raft.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/savepoint.h"
#include "engine/common/model/scaling/autoscale.h"
#include "engine/common/model/scaling/milestone.h"
#include "engine/common/model/scaling/offered_load.h"
#include "engine/common/model/scaling/partition_snapshot.h"
#include "engine/common/model/scaling/partition_table.h"
#include "engine/common/model/status/diagnosis.h"
#include "engine/common/model/status/machine_snapshot.h"
#include "engine/common/model/status/operator_figures.h"
#include "engine/common/model/status/snapshot.h"
#include "engine/common/model/status/snapshot_change.h"
#include "engine/common/model/status/stage_snapshot.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

template <>
inline constexpr PoisonKind kLastOf<PoisonKind> = PoisonKind::kFlaky;

}  // namespace foreshard
