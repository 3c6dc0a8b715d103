#pragma once
// SourceReader is a source together with what the data directory remembers of it. It is the
// sequential step of the edge: one thread at a time uses it, usually a worker.
#include "engine/common/env/file_notifier.h"
#include "engine/connectors/source/source.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/dataflow/edge/source_memory.h"

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace foreshard {

class SourceReader {
public:
    struct Read {
        Source::Batch batch;
        Status status;  // why the source is of no more use
        // Why a batch that was read is held back: the disk is full. The next read tries again.
        std::string heldFor;
        std::uint64_t bytes = 0;  // of the source, in the batch
        std::uint64_t openRowLine = 0;
        bool continues = false;
    };

    // Both outlive it.
    SourceReader(const Env& env, const EdgeOptions& options);

    // Opens the source after what the boxes have. Completes `help` from the options.
    Status open(BoxStore& boxes, SourceHelp help);
    // As ArrivalNotifier::announceArrivals(). The Intake announces pushed input. REQUIRES: before
    // open().
    void requestNotices(std::function<void()> notice, Nanos readPeriod);
    // All input is announced, so that the edge need not poll for it.
    bool announcesArrivals() const;
    // The notices for files are only hints.
    bool watchesFiles() const { return watch_ != nullptr; }
    bool replayable() const { return source_->replayable(); }
    // The batch's fields may be deferred.
    Read read(Instant now, std::uint64_t bytesMax);
    void durable(const SourcePosition& position) { source_->durable(position); }
    // See SourceMemory::save().
    Status save() { return memory_.save(); }

private:
    Result<Source::Batch> next(Instant now, std::uint64_t bytesMax);

    const Env& env_;
    const EdgeOptions& options_;
    SourceMemory memory_;
    std::shared_ptr<SourceDoors> doors_;     // the options', unless notices are requested
    std::atomic<std::size_t> notifiers_{0};  // the sources that send notices
    std::unique_ptr<FileNotifier::Watch> watch_;
    std::unique_ptr<Source> source_;
    std::optional<Source::Batch> held_;
    std::uint64_t byte_ = 0;  // after the newest batch that was handed out
};

}  // namespace foreshard
