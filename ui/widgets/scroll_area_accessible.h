#pragma once
// Qt 6.4 crashes if a screen reader asks a scroll area for a scroll bar that has just been hidden.

namespace foreshard::ui {

// Gives scroll areas an interface whose children do not depend on the scroll bars' visibility.
// Tables and editors keep their own. REQUIRES: no scroll area exists yet.
void installScrollAreaAccessibility();

}  // namespace foreshard::ui
