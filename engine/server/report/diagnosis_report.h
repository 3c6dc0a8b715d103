#pragma once
// The diagnosis, the time account and the incidents of a status, as JSON and as text.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace foreshard {

// Null for an engine that makes no diagnosis.
nlohmann::ordered_json diagnosisJson(const ClusterSnapshot& status);
nlohmann::ordered_json incidentJson(const Incident& incident);
nlohmann::ordered_json incidentsJson(const ClusterSnapshot& status);

// The texts are escaped, and their times are local.
// The sentence, further alerts and the advice, each after a line break.
std::string diagnosisLines(const ClusterSnapshot& status);
// With the time account, the forecasts and where notifications go.
std::string diagnosisText(const ClusterSnapshot& status);
std::string incidentLines(const ClusterSnapshot& status);

}  // namespace foreshard
