#pragma once
// How long the steps of plans have taken recently. Pure.

namespace foreshard {

struct StepFigures {
    double pauseMs = 5;
    double tookMs = 150;
};

}  // namespace foreshard
