#include "ui/timeline/mark_layout.h"

#include <algorithm>
#include <cmath>
#include <optional>

namespace foreshard::ui {
namespace {

// A label begins at its time. Only near the right edge does it end there.
std::optional<PlacedMark> freePlace(const std::vector<PlacedMark>& placed, double x, double width,
                                    double stripWidth)
{
    const double left = x + width <= stripWidth ? x : x - width;
    for (int line = 0; line < PlacedMark::kLines; ++line) {
        const auto collides = [&](const PlacedMark& other) {
            return other.line == line && left < other.left + other.width
                   && other.left < left + width;
        };
        if (std::ranges::none_of(placed, collides)) return PlacedMark{line, left, width, {}};
    }
    return std::nullopt;
}

}  // namespace

std::vector<PlacedMark> placeMarks(const std::vector<MarkRequest>& requests, double stripWidth)
{
    stripWidth = std::max(stripWidth, 2.0);
    std::vector<PlacedMark> placed;
    for (std::size_t i = 0; i < requests.size(); ++i) {
        const double x = std::clamp(requests[i].x, 0.0, stripWidth);
        // Such a label fits on one side, so the first one always has room.
        const double width = std::min(requests[i].width, stripWidth / 2 - 1);
        if (auto place = freePlace(placed, x, width, stripWidth)) {
            placed.emplace_back(std::move(*place)).marks.push_back(i);
            continue;
        }
        std::ranges::min_element(placed, {}, [&](const PlacedMark& one) {
            return std::abs(requests[one.marks.front()].x - x);
        })->marks.push_back(i);
    }
    return placed;
}

}  // namespace foreshard::ui
