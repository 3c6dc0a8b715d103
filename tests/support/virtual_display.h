#pragma once
// An X server and a window manager of a test's own. What is started afterwards is shown there.
#include <QProcess>
#include <QStandardPaths>

#include <algorithm>
#include <csignal>
#include <sys/prctl.h>

namespace foreshard::ui {

// Gone with the test, whatever becomes of that.
class TiedProcess final : public QProcess {
public:
    static constexpr int kPatienceMs = 30'000;

    TiedProcess()
    {
        setChildProcessModifier([] { prctl(PR_SET_PDEATHSIG, SIGTERM); });
    }
    ~TiedProcess() override
    {
        terminate();
        waitForFinished(kPatienceMs);
    }
    // Empty: it has ended, or says nothing.
    QByteArray firstLine()
    {
        while (!canReadLine())
            if (!waitForReadyRead(kPatienceMs)) return {};
        return readLine().trimmed();
    }
};

class VirtualDisplay {
public:
    static bool canBe()
    {
        const QStringList programs = {QStringLiteral("Xvfb"), QStringLiteral("openbox"),
                                      QStringLiteral("xdotool")};
        return std::none_of(programs.begin(), programs.end(), [](const QString& program) {
            return QStandardPaths::findExecutable(program).isEmpty();
        });
    }
    // Finds a free number by itself.
    bool start()
    {
        server_.startCommand(
            QStringLiteral("Xvfb -displayfd 1 -screen 0 1400x900x24 -nolisten tcp -noreset"));
        const QByteArray number = server_.firstLine();
        if (number.isEmpty()) return false;
        qputenv("DISPLAY", ':' + number);
        qputenv("QT_QPA_PLATFORM", "xcb");
        // A window that comes while the manager begins may never be given the keys.
        manager_.startCommand(QStringLiteral("openbox --sm-disable --startup \"echo ready\""));
        return !manager_.firstLine().isEmpty();
    }

private:
    TiedProcess server_;
    TiedProcess manager_;
};

}  // namespace foreshard::ui
