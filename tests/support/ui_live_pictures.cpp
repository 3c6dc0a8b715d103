// Watches a running engine, then saves every view in both themes and two sizes:
// ui_live_pictures ENDPOINT SECONDS FOLDER
#include "app/links/console_insight.h"
#include "app/links/network_link.h"
#include "ui/window/main_window.h"

#include <QApplication>
#include <QDir>
#include <QTest>
#include <QThreadPool>

#include <cstdio>

namespace foreshard::ui {
namespace {

bool saveView(MainWindow& window, const QString& view, const QString& prefix)
{
    window.showView(view);
    QTest::qWait(view == u"overview" ? 1200 : 150);  // the tail needs two requests
    QThreadPool::globalInstance()->waitForDone();
    QTest::qWait(50);
    return window.grab().save(QStringLiteral("%1-%2x%3-%4.png")
                                  .arg(prefix)
                                  .arg(window.width())
                                  .arg(window.height())
                                  .arg(view));
}

Status savePictures(QApplication& application, const QStringList& arguments)
{
    FS_TRY(const auto link, NetworkLink::remote(arguments[1].toStdString(), false, {}));
    EngineBridge bridge(*link);
    Theme theme;
    theme.apply(application, ThemeKind::kDark);
    MainWindow window(bridge, theme, {.persist = false});
    QTest::qWait(1000 * arguments[2].toInt());
    if (!bridge.snapshot()) return Error{Errc::kUnavailable, "the engine does not answer"};
    bridge.insight() = consoleInsight(link->directoryHere());
    window.show();
    for (const ThemeKind kind : {ThemeKind::kDark, ThemeKind::kLight}) {
        theme.apply(application, kind);
        const QString prefix = QDir(arguments[3]).filePath(themeKindName(kind));
        for (const QSize size : {QSize(1280, 800), QSize(1920, 1080)}) {
            window.resize(size);
            for (const QString& view : MainWindow::viewNames())
                if (!saveView(window, view, prefix))
                    return Error{Errc::kIo, "cannot write to " + arguments[3].toStdString()};
        }
    }
    return {};
}

}  // namespace
}  // namespace foreshard::ui

int main(int argc, char** argv)
{
    QApplication application(argc, argv);
    const QStringList arguments = QApplication::arguments();
    if (arguments.size() != 4) {
        std::fputs("usage: ui_live_pictures ENDPOINT SECONDS FOLDER\n", stderr);
        return 2;
    }
    const foreshard::Status saved = foreshard::ui::savePictures(application, arguments);
    if (!saved.ok()) std::fprintf(stderr, "ui_live_pictures: %s\n", saved.error().message.c_str());
    return saved.ok() ? 0 : 1;
}
