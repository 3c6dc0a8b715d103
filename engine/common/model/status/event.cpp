#include "engine/common/model/status/event.h"

#include <algorithm>

namespace foreshard {
namespace {

struct KindStart {
    EventCode first;
    EventKind kind;
};

// EventCode lists the codes of one kind together.
constexpr std::array kKindStarts = {
    KindStart{EventCode::kUnknown, EventKind::kOther},
    KindStart{EventCode::kAssignmentCommitted, EventKind::kAssignment},
    KindStart{EventCode::kCheckpointCommitted, EventKind::kCheckpoint},
    KindStart{EventCode::kCommandReceived, EventKind::kCommand},
    KindStart{EventCode::kCheckpointInvalid, EventKind::kDamage},
    KindStart{EventCode::kIntervalChosen, EventKind::kDecision},
    KindStart{EventCode::kDiskProblem, EventKind::kDisk},
    KindStart{EventCode::kDrillStarted, EventKind::kDrill},
    KindStart{EventCode::kEngineStopping, EventKind::kEngine},
    KindStart{EventCode::kHistoryProblem, EventKind::kHistory},
    KindStart{EventCode::kIntervalSet, EventKind::kInterval},
    KindStart{EventCode::kAssignmentChanged, EventKind::kMove},
    KindStart{EventCode::kOperatorCrashed, EventKind::kPoison},
    KindStart{EventCode::kForecasterChanged, EventKind::kPredictor},
    KindStart{EventCode::kNodeFailed, EventKind::kRecovery},
    KindStart{EventCode::kKeyRefused, EventKind::kRefused},
    KindStart{EventCode::kShardRestored, EventKind::kRestore},
    KindStart{EventCode::kSinkProblem, EventKind::kSink},
    KindStart{EventCode::kSourceNotice, EventKind::kSource}};
static_assert(std::ranges::is_sorted(kKindStarts, {}, &KindStart::first));

}  // namespace

EventKind kindOf(EventCode code)
{
    EventKind kind = EventKind::kOther;
    for (const KindStart& start : kKindStarts)
        if (start.first <= code) kind = start.kind;
    return kind;
}

}  // namespace foreshard
