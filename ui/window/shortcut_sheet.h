#pragma once
// All shortcuts and gestures on one sheet, in two columns.
#include <QDialog>
#include <QList>
#include <QString>

#include <utility>
#include <vector>

class QAction;

namespace foreshard::ui {

struct ShortcutGroup {
    QString title;
    std::vector<std::pair<QString, QString>> keys;  // the key, and what it does
};
// Those of the actions, and the gestures that are no actions.
std::vector<ShortcutGroup> shortcutGroups(const QList<QAction*>& actions);

class ShortcutSheet final : public QDialog {
    Q_OBJECT
public:
    ShortcutSheet(const std::vector<ShortcutGroup>& groups, const QFont& title, QWidget* parent);
};

}  // namespace foreshard::ui
