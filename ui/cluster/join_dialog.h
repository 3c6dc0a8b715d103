#pragma once
// Shows the shell commands that add a machine to the cluster. The dialog is not modal, because the
// change gate asks in the main window. It deletes itself, and the token, when it is closed.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QDialog>

class QComboBox;
class QLabel;
class QLineEdit;
class QPlainTextEdit;

namespace foreshard::ui {

class JoinDialog final : public QDialog {
    Q_OBJECT
public:
    JoinDialog(EngineBridge& bridge, const Theme& theme, QWidget* parent);

private:
    QLayout* buildForm();
    QWidget* buildButtons();
    void requestToken();
    QString obstacle() const;
    QString commands() const;
    void refresh();

    EngineBridge& bridge_;
    QComboBox* roles_;
    QLineEdit* name_;
    QLineEdit* zone_;
    QLineEdit* address_;
    QLabel* note_;
    QPlainTextEdit* commands_;
    QPushButton* create_ = nullptr;
    QPushButton* copy_ = nullptr;
    std::uint64_t request_ = 0;
    QString token_;
};

}  // namespace foreshard::ui
