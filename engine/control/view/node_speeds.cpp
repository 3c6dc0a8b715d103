#include "engine/control/view/node_speeds.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

constexpr double kRecordsMin = 200;  // that a node shares with others, before it is judged
constexpr double kApartMax = 10;     // from the usual speed, either way
constexpr double kNoise = 1.15;      // likewise
constexpr double kFigureMax = 1e15;

// Costs come in messages. What the other records are differs from node to node.
bool isComparable(const RecordCost& cost)
{
    return cost.recordClass != kOtherRecords && cost.nanos >= 1 && cost.nanos <= kFigureMax
           && cost.records >= 1 && cost.records <= kFigureMax;
}

// Of the classes that several nodes have. The median: one slow node makes no other one fast.
std::map<RecordClass, double> usualCosts(const std::map<NodeId, std::vector<RecordCost>>& costs)
{
    std::map<RecordClass, std::vector<double>> all;
    for (const auto& [node, list] : costs)
        for (const RecordCost& cost : list)
            if (isComparable(cost)) all[cost.recordClass].push_back(cost.nanos);
    std::map<RecordClass, double> usual;
    for (auto& [recordClass, nanos] : all) {
        if (nanos.size() < 2) continue;
        std::sort(nanos.begin(), nanos.end());
        usual[recordClass] = std::sqrt(nanos[(nanos.size() - 1) / 2] * nanos[nanos.size() / 2]);
    }
    return usual;
}

double withoutNoise(double speed)
{
    return speed == 0 || (speed > 1 / kNoise && speed < kNoise) ? 1 : speed;
}

}  // namespace

void NodeSpeeds::measure(const std::map<NodeId, std::vector<RecordCost>>& costs)
{
    const std::map<RecordClass, double> usual = usualCosts(costs);
    for (const auto& [node, list] : costs) {
        double records = 0;
        double here = 0;
        double elsewhere = 0;
        for (const RecordCost& cost : list) {
            const auto known = usual.find(cost.recordClass);
            if (known == usual.end() || !isComparable(cost)) continue;
            records += cost.records;
            here += cost.records * cost.nanos;
            elsewhere += cost.records * known->second;
        }
        if (records >= kRecordsMin)
            speeds_[node] = std::clamp(elsewhere / here, 1 / kApartMax, kApartMax);
    }
}

double NodeSpeeds::of(NodeId node) const
{
    const auto known = speeds_.find(node);
    return known == speeds_.end() ? 0 : known->second;
}

double NodeSpeeds::costRatio(NodeId from, NodeId to) const
{
    return from == to ? 1 : withoutNoise(of(from)) / withoutNoise(of(to));
}

}  // namespace foreshard
