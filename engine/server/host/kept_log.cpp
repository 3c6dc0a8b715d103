#include "engine/server/host/kept_log.h"

#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>

namespace foreshard {
namespace {

constexpr std::size_t kKeptLineBytesMax = 2000;
constexpr std::size_t kLogFilterBytesMax = 200;
constexpr int kUnwrittenLinesMax = 1000;

std::string stampedLine(LogLevel level, std::string_view text)
{
    const char* const severity = level == LogLevel::kError     ? " ERROR "
                                 : level == LogLevel::kWarning ? " WARN  "
                                                               : " INFO  ";
    return isoMoment(std::chrono::system_clock::now().time_since_epoch() / 1ms) + severity
           + printable(text.substr(0, kKeptLineBytesMax)) + '\n';
}

Bytes lastMatchingLines(BytesView log, const MachineLogCommand& request)
{
    const std::string filter = request.filter.substr(0, kLogFilterBytesMax);
    const auto sameLetter = [](unsigned char a, unsigned char b) {
        return std::tolower(a) == std::tolower(b);
    };
    std::vector<BytesView> found;
    while (log.size() > 1 && found.size() < request.lines) {
        const BytesView line = log.substr(log.rfind('\n', log.size() - 2) + 1);
        log.remove_suffix(line.size());
        if (std::search(line.begin(), line.end(), filter.begin(), filter.end(), sameLetter)
            != line.end())
            found.push_back(line);
    }
    Bytes text;
    for (auto line = found.rbegin(); line != found.rend(); ++line)
        text += *line;
    return text;
}

Status appendAndRotate(const std::string& path, const std::string& line)
{
    FS_TRY(const UniqueFd file, openPrivate(path, O_WRONLY | O_CREAT | O_APPEND, "write"));
    if (::write(file.get(), line.data(), line.size()) < 0) return posixError(errno, "write", path);
    FS_TRY(const std::uint64_t size, sizeOf(file.get(), path));
    if (size < kKeptLogBytes || ::flock(file.get(), LOCK_EX | LOCK_NB) != 0) return {};
    // Another process may have rotated the file since it was opened.
    if (std::error_code error; std::filesystem::file_size(path, error) >= kKeptLogBytes && !error)
        std::rename(path.c_str(), (path + ".1").c_str());
    return {};
}

Result<Bytes> readLogPart(const std::string& path)
{
    FS_TRY(const UniqueFd file, openPrivate(path, O_RDONLY, "read"));
    return readAt(file.get(), 0, 2 * kKeptLogBytes, path);
}

}  // namespace

std::function<Bytes(const MachineLogCommand&)> keepLogInMemory(LogSink& log)
{
    struct Lines {
        std::mutex mutex;
        Bytes text;
    };
    const auto lines = std::make_shared<Lines>();
    lines->text =
        stampedLine(LogLevel::kInfo, "engine: starting in process " + std::to_string(::getpid()));
    log = [lines, next = log](LogLevel level, LogLine line) {
        if (next) next(level, line);
        if (level == LogLevel::kDebug) return;
        const std::lock_guard lock(lines->mutex);
        Bytes& text = lines->text;
        text += stampedLine(level, line.text);
        if (text.size() > 2 * kKeptLogBytes) text.erase(0, text.find('\n', kKeptLogBytes) + 1);
    };
    return [lines](const MachineLogCommand& request) {
        const std::lock_guard lock(lines->mutex);
        return lastMatchingLines(lines->text, request);
    };
}

LogSink keepLogInFile(const std::string& folder, std::string prefix, LogSink next)
{
    struct Writer {
        std::string path;
        std::atomic<int> waiting{0};
        StrandThread strand{"fs-log"};
    };
    const auto writer = std::make_shared<Writer>();
    writer->path = folder + '/' + kMachineLogName;
    return
        [writer, prefix = std::move(prefix), next = std::move(next)](LogLevel level, LogLine line) {
            next(level, line);
            if (level == LogLevel::kDebug || writer->waiting >= kUnwrittenLinesMax) return;
            ++writer->waiting;
            writer->strand.post(
                [to = writer.get(), text = stampedLine(level, prefix + std::string(line.text))] {
                    static_cast<void>(appendAndRotate(to->path, text));
                    --to->waiting;
                });
        };
}

Bytes readKeptLog(const std::string& folder, const MachineLogCommand& request)
{
    const std::string path = folder + '/' + kMachineLogName;
    Bytes log;
    for (const std::string& file : {path + ".1", path})
        if (const Result<Bytes> part = readLogPart(file); part.ok()) log += *part;
    return lastMatchingLines(log, request);
}

}  // namespace foreshard
