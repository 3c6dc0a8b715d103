#pragma once
// The output of `foreshard bench capacity`.
#include "engine/forecast/capacity/study/capacity_study.h"

#include <nlohmann/json_fwd.hpp>
#include <string>

namespace foreshard {

struct CapacityReport {
    std::string trace;
    std::string fault;
    std::string network;  // where its weights come from, or why it did not run
    CapacityTerms terms;
    ForecastRun run;
    CapacityStudy study;

    std::string text() const;
    std::string json() const;
};

// The figures of the policies as a job would run them.
std::string unattendedTable(const CapacityStudy& study);
nlohmann::ordered_json unattendedJson(const CapacityStudy& study);

}  // namespace foreshard
