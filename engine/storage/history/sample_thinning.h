#pragma once
// Makes room in the history by keeping fewer of the older samples, so that the time between two
// samples grows in proportion to their age.
#include "engine/common/sqlite/sqlite.h"

namespace foreshard {

// Deletes at least one moment, and usually a fifth of them, from all three sample tables.
Status thinSamples(Sqlite& database);

}  // namespace foreshard
