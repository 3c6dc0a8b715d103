#pragma once
// The log of a job's latest run, which also tells a later console how the run ended; see FORMAT.md.
// Any thread.
#include <QString>

#include <optional>
#include <string>

namespace foreshard {

inline constexpr char kExitLine[] = "exit code ";
inline constexpr char kStopLine[] = "stop requested";
inline constexpr char kRestartLine[] = "killed, restart ";

struct JobLog {
    bool exists = false;
    qint64 shell = 0;  // the process that waits for a background engine
    std::optional<int> exitCode = {};
    bool stopRequested = false;
    int restarts = 0;
    std::string lastMessage = {};
};

JobLog readJobLog(const QString& path);
void appendToJobLog(const QString& path, const std::string& line);
// The last line of the program's standard error that starts with its name, without that name.
std::string lastMessageIn(const QByteArray& output);

}  // namespace foreshard
