#pragma once
// How header, tree and pages name a cluster of which only a machine without a leader answers.
#include "ui/bridge/engine_bridge.h"

namespace foreshard::ui {

inline bool lacksLeader(const EngineBridge& bridge) { return bridge.link().survivor() != nullptr; }
inline QString noLeaderText() { return QObject::tr("\u2715 no leader"); }

}  // namespace foreshard::ui
