#pragma once
// Small widgets that dialogs and the workbench share.
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>

#include <functional>

class QComboBox;
class QDialog;
class QTabWidget;

namespace foreshard::ui {

QLineEdit* makeField(const QString& name, QWidget* parent);
QComboBox* makeOptions(const QString& name, const QStringList& items, QWidget* parent);
// Enter in a field does not press it.
QPushButton* makeFormButton(const QString& text, QWidget* parent);
// Follows the action, and shows its icon text.
QPushButton* makeActionButton(QAction* action, QWidget* parent);
// Appends Cancel and the primary button to the dialog's layout, and returns the latter.
QPushButton* addDialogButtons(QDialog& dialog, const QString& verb, std::function<void()> submit);
void setCornerWidgets(QTabWidget& tabs, const QWidgetList& widgets);
// Plain text that wraps; hidden while it is empty.
QLabel* makeNote(const QString& name, QWidget* parent);
void showNote(QLabel& note, const QString& text, bool failed = false);
// Resolves ~ and relative paths, so that a job does not depend on where it is started.
QString absolutePathOf(const QString& typed);

}  // namespace foreshard::ui
