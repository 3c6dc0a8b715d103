#pragma once
// ProposalPanel lists the planner's proposals, and lets the user answer, edit or rehearse the open
// one.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QComboBox;
class QHBoxLayout;

namespace foreshard::ui {

class CardList;
class RehearsalCard;
class TextRowsModel;

class ProposalPanel final : public QWidget {
    Q_OBJECT
public:
    ProposalPanel(EngineBridge& bridge, const Theme& theme, RehearsalCard& rehearsal,
                  QWidget* parent);

    QAction* rehearseAction() const { return rehearse_; }
    QAction* editAction() const { return edit_; }
    const std::optional<ProposalSnapshot>& open() const { return open_; }
    // Needed while the page is hidden too, because the menus offer the actions.
    void refreshActions();
    void refreshList();

private:
    QAction* addButton(QHBoxLayout* row, const QString& text, const QString& name);
    QHBoxLayout* buildButtons();

    EngineBridge& bridge_;
    RehearsalCard& rehearsal_;
    CardList* list_;
    TextRowsModel* table_;
    QComboBox* mode_;
    QAction* rehearse_ = nullptr;
    QAction* edit_ = nullptr;  // these three are null if the console is read-only
    QAction* accept_ = nullptr;
    QAction* reject_ = nullptr;
    std::optional<ProposalSnapshot> open_;  // as displayed; the engine may already have another
};

}  // namespace foreshard::ui
