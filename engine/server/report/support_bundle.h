#pragma once
// A status and logs as one JSON document that can be given to others: it has no secrets, no SQL,
// and no rows or keys. Pure.
#include "engine/common/model/status/snapshot.h"

#include <map>
#include <string>

namespace foreshard {

// `logs`: by machine.
std::string supportBundleOf(const ClusterSnapshot& status,
                            const std::map<std::string, std::string>& logs);

}  // namespace foreshard
