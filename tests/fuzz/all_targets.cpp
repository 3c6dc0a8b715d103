#include "tests/fuzz/fuzz_target.h"

namespace foreshard::fuzz {

std::vector<FuzzTarget> allTargets()
{
    std::vector<FuzzTarget> all = wireTargets();
    for (const auto& more :
         {textTargets(), storeTargets(), messageTargets(), stageTargets(), pgwireTargets()})
        all.insert(all.end(), more.begin(), more.end());
    all.push_back(pgoutputTarget());
    all.push_back(historyTarget());
    all.push_back(editorTarget());
    return all;
}

}  // namespace foreshard::fuzz
