#include "engine/forecast/capacity/forecast/linear_quantile.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace foreshard {
namespace {

constexpr std::size_t kWeightCount = kLoadFeatureCount + 1;
static_assert(kWeightCount % 2 == 0);
constexpr int kFitRounds = 14;
constexpr double kRidge = 5e-3;

// One equation of a linear system; the right-hand side is last.
using Equation = std::array<double, kWeightCount + 1>;
using NormalEquations = std::array<Equation, kWeightCount>;

// Gaussian elimination, given the lower triangle. The ridge makes the system positive definite, so
// no pivoting is needed.
std::array<double, kWeightCount> solveNormalEquations(NormalEquations system)
{
    for (std::size_t row = 0; row < kWeightCount; ++row)
        for (std::size_t column = 0; column < row; ++column)
            system[column][row] = system[row][column];
    for (std::size_t pivot = 0; pivot < kWeightCount; ++pivot) {
        for (std::size_t row = 0; row < kWeightCount; ++row) {
            const double factor = row == pivot ? 0 : system[row][pivot] / system[pivot][pivot];
            for (std::size_t column = pivot; column <= kWeightCount; ++column)
                system[row][column] -= factor * system[pivot][column];
        }
    }
    std::array<double, kWeightCount> solution{};
    for (std::size_t row = 0; row < kWeightCount; ++row)
        solution[row] = system[row].back() / system[row][row];
    return solution;
}

}  // namespace

// Minimises the pinball loss by iteratively reweighted least squares.
LinearQuantile::LinearQuantile(const LoadExamples& examples, std::size_t target, double quantile)
{
    if (examples.size() < 2 * kWeightCount) return;
    double errorFloor = 1e-4;
    for (std::size_t i = 0; i < examples.size(); ++i)
        errorFloor += 0.03 * std::abs(examples.targets[i * kLoadTargetCount + target])
                      / static_cast<double>(examples.size());
    for (int round = 0; round < kFitRounds; ++round) {
        NormalEquations system{};
        for (std::size_t i = 0; i < examples.size(); ++i) {
            const auto inputs =
                std::span(examples.inputs).subspan(i * kLoadFeatureCount, kLoadFeatureCount);
            Equation example{};
            std::ranges::copy(inputs, example.begin());
            example[kLoadFeatureCount] = 1;
            example.back() = examples.targets[i * kLoadTargetCount + target];
            const double error = example.back() - predict(inputs);
            const double weight = round == 0 ? 1
                                             : (error > 0 ? quantile : 1 - quantile)
                                                   / std::max(std::abs(error), errorFloor);
            for (std::size_t row = 0; row < kWeightCount; ++row) {
                const double factor = weight * example[row];
                if (factor == 0) continue;
                // The lower triangle, in pairs that the compiler vectorises.
                for (std::size_t column = 0; column <= row; column += 2) {
                    system[row][column] += factor * example[column];
                    system[row][column + 1] += factor * example[column + 1];
                }
                system[row].back() += factor * example.back();
            }
        }
        for (std::size_t row = 0; row < kLoadFeatureCount; ++row)
            system[row][row] += kRidge * (system.back()[kLoadFeatureCount] + system[row][row]);
        weights_ = solveNormalEquations(system);
    }
}

double LinearQuantile::predict(std::span<const float> rows) const
{
    return std::inner_product(weights_.begin(), weights_.end() - 1, rows.begin(), weights_.back());
}

}  // namespace foreshard
