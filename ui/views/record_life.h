#pragma once
// What has become of a record that was found, from its arrival to the sink, in words. Pure.
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"

#include <QString>

namespace foreshard::ui {

QString lifeOf(const LocateHit& hit, const ClusterSnapshot& now);

}  // namespace foreshard::ui
