#pragma once
// Gives the gate its mode, and the message bar to ask its questions in.
#include "ui/bridge/saved_clusters.h"

namespace foreshard::ui {

class EngineBridge;
class StatusMessageBar;

void installGateQuestion(ClusterMode mode, EngineBridge& bridge, StatusMessageBar& messages);

}  // namespace foreshard::ui
