#pragma once
// The output of `foreshard bench capacity`.
#include "engine/forecast/capacity/study/capacity_study.h"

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

}  // namespace foreshard
