#pragma once
// The gate's entry for changes that are not engine commands, such as deleting a job.
#include "ui/bridge/commands/change_gate.h"

class QWidget;

namespace foreshard::ui {

// Passes `change` through the gate. If `access` has no way to ask, the question is a dialog over
// `parent`. Never blocks, and never calls `apply` after `parent` is destroyed.
void confirmChange(QWidget* parent, Access access, const Change& change,
                   std::function<void()> apply);

}  // namespace foreshard::ui
