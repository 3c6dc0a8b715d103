#pragma once
// Saves and restores a window's geometry, panels, view and theme between starts.
#include "ui/window/window_parts.h"

namespace foreshard::ui {

void loadWindowSettings(const WindowParts& parts, bool withView);
void saveWindowSettings(const WindowParts& parts);

}  // namespace foreshard::ui
