#include "engine/simulation/fault_set.h"

#include <algorithm>

namespace foreshard::sim {

std::set<std::string> faultWords(const std::string& text)
{
    std::set<std::string> found;
    for (std::size_t begin = 0; begin <= text.size();) {
        const std::size_t end = std::min(text.find(',', begin), text.size());
        if (end > begin) found.insert(text.substr(begin, end - begin));
        begin = end + 1;
    }
    return found;
}

void keepOnly(FaultPlan& plan, const std::set<std::string>& wanted)
{
    if (wanted.contains("all")) return;
    if (!wanted.contains("network")) plan.network = {};
    if (!wanted.contains("disk")) plan.disk = {};
    std::erase_if(plan.events,
                  [&](const FaultEvent& event) { return !wanted.contains(faultName(event.kind)); });
}

bool drawsPipeline(const SimulationOptions& options)
{
    // Lower seeds reproduce known bugs, and must keep their jobs.
    constexpr std::uint64_t kFirstMixedSeed = 6'000'000;
    return faultWords(options.faultSet).contains("pipelines")
           || (options.seed >= kFirstMixedSeed && options.seed % 4 == 3);
}

Status checkFaultSet(const std::string& faultSet)
{
    std::set<std::string> known = faultWords(
        "all,none,network,disk,commands,poison,reshard,plans,standby,members,pieces,spill,scale,"
        "hostile,"
        "crash-sink,remove-segment,replace-source,replace-control,operators,machines,savepoints,"
        "pipelines,large-steps,failures");
    for (const FaultKind kind : kFaultKinds)
        known.insert(faultName(kind));
    for (const std::string& word : faultWords(faultSet)) {
        if (known.contains(word)) continue;
        std::string names;
        for (const std::string& name : known)
            names += (names.empty() ? "" : ", ") + name;
        return Error{
            Errc::kInvalid,
            ("fault set has '" + word).append("': unknown fault: choose from ").append(names)};
    }
    return {};
}

}  // namespace foreshard::sim
