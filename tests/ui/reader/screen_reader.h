#pragma once
// What a screen reader is to a program: a client of AT-SPI, here on buses of its own. It knows
// nothing of the console.
#include "tests/support/virtual_display.h"

#include <QDBusMessage>
#include <QList>
#include <QObject>
#include <QString>

namespace foreshard::ui {

struct AccessibleAddress {
    QString service;
    QString path;
};

struct Spoken {
    AccessibleAddress address;
    QString role;
    QString name;
    QString description;
    bool showing = false;
    bool focusable = false;
    bool selected = false;
    int children = 0;
};

class ScreenReader final : public QObject {
    Q_OBJECT

public:
    static bool canBe();
    // Programs that are started afterwards find it the way they do on a desktop.
    // REQUIRES: a display, and XDG_RUNTIME_DIR is the test's own.
    bool start(const QString& folder);

    // All that is showing, parents first; of a table not the cells.
    QList<Spoken> shown() const;
    Spoken read(const AccessibleAddress& address) const;
    Spoken cell(const Spoken& table, int row, int column) const;
    // What was last announced to have the focus.
    Spoken focused() const { return read(focused_); }
    // The thing's first action.
    void press(const Spoken& thing) const;
    void focus(const Spoken& thing) const;

private Q_SLOTS:
    void hearState(const QDBusMessage& message);

private:
    void collect(const AccessibleAddress& parent, QList<Spoken>& all) const;

    TiedProcess session_;
    TiedProcess launcher_;
    TiedProcess registry_;
    AccessibleAddress focused_;
};

}  // namespace foreshard::ui
