#pragma once
// The part of the report that is about decisions: plans, what the planner proposes, drills.
#include "engine/common/model/status/snapshot.h"

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace foreshard {

nlohmann::ordered_json plansJson(const ClusterSnapshot& snapshot);
nlohmann::ordered_json proposalsJson(const ClusterSnapshot& snapshot);
nlohmann::ordered_json drillsJson(const ClusterSnapshot& snapshot);
nlohmann::ordered_json drillJson(const DrillSnapshot& drill);
nlohmann::ordered_json forecastJson(const PlanForecast& forecast);  // null: of no plan

// The same for people.
std::string planLines(const ClusterSnapshot& snapshot);
std::string proposalLines(const ClusterSnapshot& snapshot);
std::string drillLines(const ClusterSnapshot& snapshot);
std::string forecastLines(const PlanForecast& forecast);
// "; proposes `split 7`", or nothing.
std::string openProposal(const ClusterSnapshot& snapshot);

}  // namespace foreshard
