#pragma once
// Small widgets that the start page and the job form share.
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>

namespace foreshard::ui {

QLineEdit* makeField(const QString& name, QWidget* parent);
// Enter in a field does not press it.
QPushButton* makeFormButton(const QString& text, QWidget* parent);
// Follows the action, and shows its icon text.
QPushButton* makeActionButton(QAction* action, QWidget* parent);
// Plain text that wraps; hidden while it is empty.
QLabel* makeNote(const QString& name, QWidget* parent);
void showNote(QLabel& note, const QString& text, bool failed = false);
// Resolves ~ and relative paths, so that a job does not depend on where it is started.
QString absolutePathOf(const QString& typed);

}  // namespace foreshard::ui
