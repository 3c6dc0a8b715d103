#pragma once
// Background jobs outlive their console by design. This stops those of a test that has crashed or
// was killed.
#include <QProcess>

namespace foreshard::test {

class JobWatchdog {
public:
    // `root`: see JobStore.
    explicit JobWatchdog(const QString& root)
    {
        // The input ends with the test's process. A job that is just starting has no socket yet.
        const QString script = QStringLiteral(
            "read -r line; for pause in 0 5; do sleep $pause; for socket in \"$1\"/jobs/*.sock; do "
            "\"$0\" ctl stop --connect \"ipc://$socket\"; done; done >/dev/null 2>&1");
        shell_.start(QStringLiteral("setsid"),
                     {QStringLiteral("sh"), QStringLiteral("-c"), script,
                      QStringLiteral(FORESHARD_BIN_DIR "/foreshard"), root});
    }
    ~JobWatchdog()
    {
        shell_.kill();
        shell_.waitForFinished();
    }

private:
    QProcess shell_;
};

}  // namespace foreshard::test
