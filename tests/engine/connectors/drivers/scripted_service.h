#pragma once
// A server that runs until its standard input is closed.
#include <QProcess>

namespace foreshard::test {

class ScriptedService {
public:
    explicit ScriptedService(const char* script)
    {
        const QString tests = QStringLiteral(FORESHARD_SOURCE_DIR "/tests");
        process_.setProcessChannelMode(QProcess::ForwardedErrorChannel);
        process_.start(
            QStringLiteral("env"),
            {QStringLiteral("PYTHONPATH=%1/connectors:%1/operators:%1/interop").arg(tests),
             QStringLiteral("FORESHARD=" FORESHARD_BIN_DIR "/foreshard"), QStringLiteral("python3"),
             QStringLiteral("-B"),
             tests + QStringLiteral("/engine/connectors/drivers/") + QLatin1String(script)});
    }
    ~ScriptedService() { stop(); }

    // Empty if the server did not start.
    QByteArray firstLine()
    {
        while (!process_.canReadLine())
            if (!process_.waitForReadyRead(120'000)) return {};
        return process_.readLine().trimmed();
    }
    int stop()
    {
        process_.closeWriteChannel();
        process_.waitForFinished();
        return process_.exitCode();
    }

private:
    QProcess process_;
};

}  // namespace foreshard::test
