#pragma once
// Places the labels of the timeline's event row so that none overlaps another. Pure.
#include <cstddef>
#include <vector>

namespace foreshard::ui {

struct MarkRequest {
    double x = 0;      // of its time
    double width = 0;  // of its label
};

struct PlacedMark {
    static constexpr int kLines = 3;

    int line = 0;
    double left = 0;
    double width = 0;
    // Indices of requests: the label's own, and then those nearby that found no room.
    std::vector<std::size_t> marks;
};

// Earlier requests take precedence. Every request is in exactly one of the results.
std::vector<PlacedMark> placeMarks(const std::vector<MarkRequest>& requests, double stripWidth);

}  // namespace foreshard::ui
