#pragma once
// Creates and revokes the invitations of a cluster. The dialog is not modal, because the change
// gate asks in the main window. It deletes itself, and the secret, when it is closed.
#include "ui/bridge/engine_bridge.h"

#include <QDialog>

class QComboBox;
class QLabel;
class QLineEdit;
class QListWidget;

namespace foreshard::ui {

class InvitationDialog final : public QDialog {
    Q_OBJECT

public:
    InvitationDialog(EngineBridge& bridge, QWidget* parent);

private:
    void buildLayout();
    void send(const InvitationCommand& command);
    void takeReply(const CommandReply& reply);
    void refresh();

    EngineBridge& bridge_;
    QLineEdit* name_;
    QComboBox* role_;
    QPushButton* create_;
    QLabel* note_;
    QPushButton* copy_;
    QListWidget* list_;
    QPushButton* revoke_;
    std::vector<ClientInvitation> listed_;
    std::uint64_t request_ = 0;
    QString invitation_;
};

}  // namespace foreshard::ui
