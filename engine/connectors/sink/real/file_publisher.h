#pragma once
// FilePublisher gives closed files their public names, compressed if that is wanted, on a thread of
// its own. A file appears whole, in its order and once, wherever a kill comes, so readers may take
// it away. One that cannot be compressed appears as it is. One whose name is taken stays hidden.
#include "engine/common/base/log.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/model/rows/output.h"
#include "engine/connectors/sink/closed_files.h"

#include <atomic>

namespace foreshard {

// Compressed or not. False also if it cannot be read. Any thread.
bool beginsAsSinkFile(const std::string& path, const SinkProgress& sink);

class FilePublisher {
public:
    // `suffix`: ".gz", ".zst" or nothing. `log` may be empty, and is called on its thread.
    FilePublisher(const std::string& sinkPath, std::string suffix, LogSink log, Nanos endPatience);
    // Publishes what is left; after `endPatience` without compressing it.
    ~FilePublisher();

    // Any thread.
    void publish(std::uint64_t number);

private:
    Status compress(std::uint64_t number) const;
    Status reveal(std::uint64_t number) const;

    ClosedFiles names_;
    std::string suffix_;
    LogSink log_;
    Nanos endPatience_;
    std::atomic<std::int64_t> deadlineNanos_ = INT64_MAX;
    StrandThread strand_{"fs-publish"};
};

}  // namespace foreshard
