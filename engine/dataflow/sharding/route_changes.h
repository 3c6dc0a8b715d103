#pragma once
// Route tables travel as differences. A difference covers everything after the version that the
// edge last reported, so the next one replaces a lost one.
#include "engine/common/model/message.h"

namespace foreshard {

// Updates the whole table `table`. Returns false, and changes nothing, if `update` is not newer or
// builds on a later version. Shards are in ascending order.
bool applyRoutes(const RouteTable& update, RouteTable& table);

}  // namespace foreshard
