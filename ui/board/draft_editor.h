#pragma once
// The controls that edit a draft: its steps, the spread of a key, or a standby. Sends no command.
#include "ui/bridge/engine_bridge.h"

#include <QScrollArea>

#include <functional>
#include <vector>

class QHBoxLayout;
class QMenu;

namespace foreshard::ui {

class DraftEditor final : public QScrollArea {
    Q_OBJECT

public:
    DraftEditor(const EngineBridge& bridge, QWidget* parent);

    // Hides the editor if `command` has nothing to edit.
    void edit(const CommandBody& command);

Q_SIGNALS:
    void edited(const foreshard::CommandBody& command);

private:
    void addStep(std::size_t index);
    void addPartitionStep(std::size_t index);
    void addRemoveButton(const QString& text,
                         const std::function<void(ClusterPlanCommand&)>& erase);
    void addIsolation(const IsolateCommand& isolate);
    void addStandby(const StandbyCommand& standby);
    // `fill` runs each time the menu opens, because nodes come and go.
    void addMenuButton(const QString& text, const std::function<void(QMenu&)>& fill);
    void offer(QMenu& menu, const QString& text, const CommandBody& command);
    void offerNodes(QMenu& menu, const std::function<CommandBody(NodeId)>& commandFor);

    const EngineBridge& bridge_;
    QHBoxLayout* row_;
    ClusterPlanCommand plan_;
};

}  // namespace foreshard::ui
