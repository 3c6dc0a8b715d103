#pragma once
// The real console in this process, with a home of its own, operated through its controls.
#include "app/console/console.h"
#include "tests/support/shown_words.h"

#include <QApplication>
#include <QContextMenuEvent>
#include <QDir>
#include <QLineEdit>
#include <QMenu>
#include <QProcess>
#include <QPushButton>
#include <QSettings>
#include <QTest>

namespace foreshard::test {

template <class Condition>
bool eventually(Condition condition)
{
    return QTest::qWaitFor(condition, 90'000);
}

struct ConsoleRig {
    const QString program = QStringLiteral(FORESHARD_BIN_DIR "/foreshard");
    QTemporaryDir home;
    std::optional<Console> console;

    ConsoleRig()
    {
        QSettings::setPath(QSettings::IniFormat, QSettings::UserScope, home.path());
        reopen();
    }
    ~ConsoleRig()
    {
        console->shutDown();
        console.reset();
        const QDir clusters(home.filePath(QStringLiteral("clusters")));
        for (const QFileInfo& one : clusters.entryInfoList(QDir::Dirs | QDir::NoDotAndDotDot))
            run(QStringLiteral("stop --timeout 5 --data ") + one.filePath());
    }

    void reopen(const std::optional<ui::SavedCluster>& named = {}, bool readOnly = false)
    {
        if (console) console->shutDown();
        console.emplace(Console::Options{{home.path(), program}, {readOnly, {}}});
        QVERIFY(console->start(named).ok());
        window().show();
    }
    ui::ClusterWindow& window() { return console->window(); }
    ui::EngineBridge& bridge(const ui::SavedCluster& cluster)
    {
        return *console->entries().find(cluster)->backend->bridge;
    }
    ui::SavedCluster localCluster() const
    {
        return {ui::ClusterKind::kLocalCluster, home.filePath(QStringLiteral("clusters/local"))};
    }
    // Returns the standard output of the command-line program.
    QString run(const QString& words) const
    {
        QProcess process;
        process.start(program, words.split(u' '));
        process.waitForFinished(90'000);
        return QString::fromUtf8(process.readAllStandardOutput()).trimmed();
    }

    // The dialog in front, or else the window.
    QWidget& front()
    {
        QWidget* dialog = QApplication::activeModalWidget();
        return dialog != nullptr ? *dialog : window();
    }
    template <class Widget>
    Widget& control(const char* name)
    {
        for (auto* one : front().findChildren<Widget*>())
            if (one->isVisible() && one->accessibleName() == QLatin1String(name)) return *one;
        qFatal("no control is called %s", name);
    }
    void type(const char* field, const QString& text) { control<QLineEdit>(field).setText(text); }
    // Null unless it can be pressed.
    QAbstractButton* button(const char* text)
    {
        for (auto* one : front().findChildren<QAbstractButton*>())
            if (one->isVisible() && one->isEnabled()
                && one->text().section(QStringLiteral(" ("), 0, 0).remove(u'\u2026').trimmed()
                       == QLatin1String(text))
                return one;
        return nullptr;
    }
    bool press(const char* text)
    {
        if (!eventually([&] { return button(text) != nullptr; })) return false;
        button(text)->click();
        return true;
    }
    bool says(const char* text)
    {
        return eventually([&] { return ui::showsText(front(), QLatin1String(text)); });
    }

    bool treeSays(const ui::SavedCluster& cluster, const char* text)
    {
        return eventually([&] {
            const QTreeWidgetItem* item = window().tree().itemOf(cluster);
            return item != nullptr && item->toolTip(0).contains(QLatin1String(text));
        });
    }
    QPoint positionOf(const ui::SavedCluster& cluster)
    {
        treeSays(cluster, "");
        return window().tree().visualItemRect(window().tree().itemOf(cluster)).center();
    }
    void click(const ui::SavedCluster& cluster)
    {
        QTest::mouseClick(window().tree().viewport(), Qt::LeftButton, {}, positionOf(cluster));
    }
    // False: the entry's menu does not offer it.
    bool choose(const ui::SavedCluster& cluster, const char* text)
    {
        QContextMenuEvent event(QContextMenuEvent::Mouse, positionOf(cluster), {});
        QApplication::sendEvent(window().tree().viewport(), &event);
        QMenu* menu = window().tree().findChildren<QMenu*>().constLast();
        menu->close();
        for (QAction* action : menu->actions()) {
            if (!action->isEnabled() || !action->text().startsWith(QLatin1String(text))) continue;
            action->trigger();
            return true;
        }
        return false;
    }
};

}  // namespace foreshard::test
