#pragma once
// Named arrangements of the window: which page, which panels, how wide. Some come with the program,
// others are saved by whoever uses it.
#include <QByteArray>
#include <QList>
#include <QObject>
#include <QString>

#include <functional>

class QMainWindow;
class QMenu;

namespace foreshard::ui {

class Drawer;
class InspectorDock;

struct Layout {
    QString name;
    QString page;
    bool inspector = true;
    bool drawer = false;
    QByteArray panels = {};  // of QMainWindow::saveState(); empty: as they are
};

class Layouts final : public QObject {
    Q_OBJECT

public:
    struct Parts {
        QMainWindow& window;
        InspectorDock& inspector;
        Drawer& drawer;
        std::function<QString()> page;
        std::function<void(const QString& page)> show;
    };

    // Saved ones are kept between starts when `persist` says so. Fills `menu` whenever it opens.
    Layouts(Parts parts, bool persist, QMenu& menu);

    QList<Layout> all() const;
    void save(const QString& name);
    void arrange(const Layout& layout);

private:
    void fill(QMenu& menu);
    void askName();

    Parts parts_;
    bool persist_;
    QList<Layout> saved_;
};

}  // namespace foreshard::ui
