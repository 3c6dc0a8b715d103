#pragma once
// Keeps the mouse wheel from changing a value while the user scrolls a page.

namespace foreshard::ui {

// Makes every combo box, spin box and slider of the application pass wheel events to its parent.
// Further calls do nothing.
void installWheelGuard();

}  // namespace foreshard::ui
