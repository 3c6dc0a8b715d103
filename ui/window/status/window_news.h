#pragma once
// WindowNews fills the message bar with command outcomes, the state of the link and open proposals.
#include "ui/bridge/engine_bridge.h"
#include "ui/window/window_parts.h"

#include <QObject>

namespace foreshard::ui {

class WindowNews final : public QObject {
    Q_OBJECT

public:
    explicit WindowNews(const WindowParts& parts);

    void refresh();

private:
    void handleReply(const CommandReply& reply);
    void refreshStanding();
    void checkStored();

    const WindowParts& parts_;
    EngineBridge& bridge_;
    bool lost_ = false;
    bool checked_ = false;  // the stored data
};

}  // namespace foreshard::ui
