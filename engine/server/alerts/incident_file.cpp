#include "engine/server/alerts/incident_file.h"

#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/real/posix_io.h"

#include <algorithm>
#include <cstdio>
#include <fcntl.h>

namespace foreshard {
namespace {

constexpr WallMillis kStoredEveryMs = 30'000;
constexpr std::size_t kIncidentFileBytesMax = 8U << 20U;

Result<IncidentBook> readIncidents(const std::string& path)
{
    FS_TRY(const UniqueFd file, openRegular(path, O_RDONLY, "read"));
    FS_TRY(const Bytes stored, readAt(file.get(), 0, kIncidentFileBytesMax, path));
    return IncidentBook::decode(stored);
}

}  // namespace

IncidentBook IncidentFile::load()
{
    Result<IncidentBook> book = readIncidents(path_);
    if (book.ok()) {
        stored_ = book->incidents();
        return *std::move(book);
    }
    if (book.error().code == Errc::kNotFound) return {};
    const std::string aside = path_ + ".unreadable";
    if (std::rename(path_.c_str(), aside.c_str()) == 0 && log_)
        log_(LogLevel::kWarning,
             "alerts: the earlier incidents are damaged or from a newer "
             "release: they were moved to "
                 + aside);
    return {};
}

void IncidentFile::store(const IncidentBook& book, WallMillis nowMs, bool isLast)
{
    const auto revisionOf = [](const Incident& one) {
        return std::tuple(one.id, one.revision, one.notified);
    };
    const bool isRevised =
        !std::ranges::equal(book.incidents(), stored_, {}, revisionOf, revisionOf);
    const bool isDue = isLast || std::abs(nowMs - storedMs_) >= kStoredEveryMs;
    if (!isRevised && !(isDue && (hasFailed_ || book.incidents() != stored_))) return;
    if (writes_ > 0 && !isLast) return;
    stored_ = book.incidents();
    storedMs_ = nowMs;
    if (!writer_) writer_.emplace("fs-incidents");
    ++writes_;
    writer_->post([this, bytes = book.encode()] {
        const Status written = writePrivate(path_, bytes);
        if (!hasFailed_.exchange(!written.ok()) && !written.ok() && log_)
            log_(LogLevel::kWarning,
                 "alerts: incidents are kept in memory for now: " + written.error().message);
        --writes_;
    });
}

}  // namespace foreshard
