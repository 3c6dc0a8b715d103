#pragma once
// Turns a load history into the inputs and targets of the long-horizon models. Both are differences
// of logarithms in units of the usual change, so one model serves loads of any size. Pure.
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace foreshard {

// Apart from `load`, 0 means unknown.
struct LoadStep {
    double load = 0;  // in nodes; NaN: a gap
    float nanosPerRecord = 0;
    float bytesPerRecord = 0;
    float backlogSeconds = 0;  // of one node
    float cpu = 0;
};

inline constexpr std::size_t kLoadFeatureCount = 67;
inline constexpr std::size_t kLiveFeatureCount = 4;  // the last ones: record mix and node metrics
inline constexpr float kLiveFeatureRange = 4;   // like the others, or the ridge would suppress them
inline constexpr std::size_t kPeakTarget = 0;   // the highest load up to the horizon
inline constexpr std::size_t kPointTarget = 1;  // the load at the horizon
inline constexpr std::size_t kLoadTargetCount = 2;

struct LoadExamples {
    std::vector<float> inputs;   // rows of kLoadFeatureCount
    std::vector<float> targets;  // rows of kLoadTargetCount

    std::size_t size() const { return targets.size() / kLoadTargetCount; }
};

// In steps.
struct HorizonRange {
    std::size_t shortest = 1;
    std::size_t longest = 1;
};

class LoadFeatures {
public:
    explicit LoadFeatures(int stepMinutes) : stepMinutes_(stepMinutes) {}

    static std::vector<std::string> columns();

    void add(const LoadStep& step);
    void dropOldest(std::size_t steps);
    std::span<const double> loads() const { return loads_; }
    std::size_t size() const { return loads_.size(); }
    int stepMinutes() const { return stepMinutes_; }

    // Uses no step after `step`.
    void appendRow(std::size_t step, std::size_t horizon, std::vector<float>& rows) const;
    // The load that a model's output for a row of `step` stands for.
    double loadOf(std::size_t step, std::size_t horizon, double output) const;
    // Draws up to `count` examples. Busy steps are drawn more often, because lateness is counted
    // in records.
    void drawExamples(HorizonRange horizons, std::size_t count, std::uint64_t seed,
                      LoadExamples& examples) const;

private:
    struct Trend {
        double offset = 0;        // added before the logarithm, so that idle periods stay finite
        float squaredChange = 0;  // mean over about three days
        std::array<float, 6> averages{};
        std::array<float, 2> volatility{};
        std::array<float, kLiveFeatureCount> live{};
    };

    // The usual size of a change over the horizon.
    float scaleOf(std::size_t step, std::size_t horizon) const;
    float steepestRise(std::size_t first, std::size_t last, std::size_t horizon) const;
    float peakLevel(std::size_t first, std::size_t last) const;
    void appendSeason(std::size_t step, std::size_t horizon, std::size_t season,
                      std::vector<float>& rows) const;

    int stepMinutes_;
    std::vector<double> loads_;
    std::vector<float> levels_;  // logarithms of the loads, with gaps filled
    std::vector<Trend> trends_;
    double measuredSteps_ = 0;
    double meanLoad_ = 0;
    std::array<float, 2> usualMix_{};
};

}  // namespace foreshard
