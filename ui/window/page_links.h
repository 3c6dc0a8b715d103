#pragma once
// Connects the requests of one view, or of the inspector, to the part that serves them.
#include "ui/window/window_parts.h"

namespace foreshard::ui {

// `parts` must live as long as its window.
void linkPages(const WindowParts& parts);

}  // namespace foreshard::ui
