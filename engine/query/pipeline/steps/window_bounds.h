#pragma once
// WindowBounds computes the windows of a WindowSpec other than sessions. A window is identified by
// its end. Pure, for any number of threads.
#include "engine/query/operator/window_grid.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

class WindowBounds {
public:
    // A span that no window boundary divides.
    struct Pane {
        std::int64_t startMs = 0;
        std::int64_t endMs = 0;
    };

    // REQUIRES: the window is from a checked plan.
    explicit WindowBounds(const WindowSpec& window);

    // The end of the first window that ends after this time.
    std::int64_t endAfter(std::int64_t ms) const { return ends_.placeOf(ms).firstEnd; }
    std::int64_t startOf(std::int64_t endMs) const { return starts_.placeOf(endMs - 1).first; }
    Pane paneOf(std::int64_t ms) const;

private:
    WindowGrid starts_;
    WindowGrid ends_;
    std::int64_t offsetMs_;
    std::int64_t paneMs_;  // 0: the panes follow a calendar
};

}  // namespace foreshard::sql
