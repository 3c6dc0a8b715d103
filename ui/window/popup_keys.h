#pragma once
// Keeps the window's shortcuts from taking the keys of an open menu or list.
#include <QObject>

namespace foreshard::ui {

// Filters the application's events for as long as it lives.
class PopupKeys final : public QObject {
public:
    explicit PopupKeys(QObject* parent);

protected:
    bool eventFilter(QObject* watched, QEvent* event) override;
};

}  // namespace foreshard::ui
