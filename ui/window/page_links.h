#pragma once
// Connects the requests of one view, or of the inspector, to the part that serves them.
#include "engine/common/base/ids.h"
#include "ui/window/window_parts.h"

namespace foreshard::ui {

// `parts` must live as long as its window.
void linkPages(const WindowParts& parts);

// Shows the board with a draft that empties the node.
void draftDrain(const WindowParts& parts, NodeId node);

}  // namespace foreshard::ui
