#pragma once
// What the message line says while there is no news. Words only: the window acts.
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/health/happenings.h"
#include "ui/window/status/status_message_bar.h"

#include <vector>

namespace foreshard::ui {

// What holds while the picture is not live, is one of files, or a proposal waits.
StatusMessageBar::Standing standingOf(const EngineBridge& bridge,
                                      const std::vector<Happening>& marks);

// A command and its answer, without the parts of the answer that repeat the command.
QString replyNewsText(const QString& asked, QString answer);

}  // namespace foreshard::ui
