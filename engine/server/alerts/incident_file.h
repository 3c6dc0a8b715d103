#pragma once
// IncidentFile keeps an IncidentBook on disk. It writes on a thread of its own, so that a stalled
// disk delays no alert. Used by one thread.
#include "engine/common/base/log.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/server/diagnosis/incident_book.h"

namespace foreshard {

class IncidentFile {
public:
    IncidentFile(std::string path, LogSink log) : path_(std::move(path)), log_(std::move(log)) {}

    // A file that cannot be decoded is set aside.
    IncidentBook load();
    // Writes a new revision at once, and other changes every half minute unless `isLast`. A write
    // that fails is repeated with a later call.
    void store(const IncidentBook& book, WallMillis nowMs, bool isLast = false);

private:
    std::string path_;
    LogSink log_;
    std::vector<Incident> stored_;
    WallMillis storedMs_ = 0;
    std::atomic<int> writes_{0};  // that wait or run
    std::atomic<bool> hasFailed_{false};
    std::optional<StrandThread> writer_;
};

}  // namespace foreshard
