#pragma once
// The synthetic cost of a record that the `work` operator uses up. Nothing else may know it: what
// records cost is measured (record_cost.h). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/time.h"

#include <cstddef>

namespace foreshard {

// Per type: view 15 us, search 60 us, cart 40 us, order 120 us, report 350 us, any other 20 us;
// plus 20 ns per raw byte; times `scale`. REQUIRES: scale >= 0.
Nanos workCost(BytesView type, std::size_t rawBytes, double scale);

}  // namespace foreshard
