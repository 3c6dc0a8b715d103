#pragma once
// The column of page buttons at the left of the window.
#include "ui/window/page_stack.h"

namespace foreshard::ui {

QWidget* makeNavigationBar(PageStack& stack, const Theme& theme, QWidget* parent);

}  // namespace foreshard::ui
