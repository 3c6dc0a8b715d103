#pragma once
// Ctrl+K: a filtered list of every action, and of shards, nodes, moments and keys; Enter runs or
// goes there.
#include "ui/window/places.h"

#include <QFrame>
#include <QList>

#include <functional>
#include <vector>

class QAction;
class QLineEdit;
class QListWidget;

namespace foreshard::ui {

// A panel over its parent, at the top centre; Esc or losing the focus closes it.
class CommandPalette final : public QFrame {
    Q_OBJECT

public:
    explicit CommandPalette(QWidget* parent);

    // Actions that are neither visible nor enabled at that moment are left out.
    // `places` finds what the words name beside actions.
    void open(const QList<QAction*>& actions,
              std::function<std::vector<Place>(const QString& words)> places);

Q_SIGNALS:
    void placeChosen(const foreshard::ui::Place& place);

protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    void filter(const QString& words);
    void runCurrent();

    QLineEdit* field_ = nullptr;
    QListWidget* list_ = nullptr;
    QList<QAction*> actions_;
    std::function<std::vector<Place>(const QString&)> places_;
    std::vector<Place> found_;
};

}  // namespace foreshard::ui
