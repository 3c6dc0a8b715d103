#include "app/console/jobs/job_log.h"

#include <QFile>
#include <QList>

#include <algorithm>

namespace foreshard {

JobLog readJobLog(const QString& path)
{
    constexpr qint64 kTailBytes = 32 << 10;
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly)) return {};
    JobLog log{.exists = true, .shell = file.readLine(32).trimmed().toLongLong()};
    file.seek(std::max<qint64>(0, file.size() - kTailBytes));
    const QByteArray tail = file.read(kTailBytes);
    for (const QByteArray& line : tail.split('\n')) {
        if (line.startsWith(kRestartLine)) log.restarts = line.split(' ').constLast().toInt();
        if (line == kStopLine) log.stopRequested = true;
        if (line.startsWith(kExitLine)) log.exitCode = line.split(' ').constLast().toInt();
    }
    log.lastMessage = lastMessageIn(tail);
    return log;
}

void appendToJobLog(const QString& path, const std::string& line)
{
    QFile file(path);
    if (file.open(QIODevice::Append)) file.write(QByteArray::fromStdString(line + '\n'));
}

std::string lastMessageIn(const QByteArray& output)
{
    const QByteArray prefix = "foreshard: ";
    QByteArray last;
    for (const QByteArray& line : output.split('\n'))
        if (line.startsWith(prefix) && !line.startsWith(prefix + "configured:"))
            last = line.mid(prefix.size());
    return last.toStdString();
}

}  // namespace foreshard
