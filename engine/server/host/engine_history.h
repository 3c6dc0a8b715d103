#pragma once
// EngineHistory records an engine's events and samples in history.sqlite, and serves them.
#include "engine/common/env/real/strand_thread.h"
#include "engine/job/assembly/engine_parts.h"
#include "engine/storage/history/history_driver.h"
#include "engine/storage/history/history_service.h"

namespace foreshard {

class EngineHistory {
public:
    struct Options {
        std::uint64_t bytesMax = 0;
        bool inCluster = false;
    };

    // Connects itself to `control`. `parts` must be set before start(). Empty: there is no history.
    static std::unique_ptr<EngineHistory> open(Options options,
                                               const std::unique_ptr<EngineParts>& parts,
                                               Network& network, ControlOptions& control);

    // Call after control has started, which reports problems. Earlier entries wait in the queue.
    void start();
    void stop();
    // After stop(). The view of a stopped directory takes its stages' figures from this sample.
    void sampleStages();
    // After stop(), and before the network is destroyed.
    void close();

private:
    explicit EngineHistory(const std::unique_ptr<EngineParts>& parts) : parts_(parts) {}
    void sampleSoon();
    void announce(EventSeverity severity, EventCode code, const std::string& text,
                  const std::shared_ptr<std::atomic_flag>& noted);

    const std::unique_ptr<EngineParts>& parts_;
    StrandThread writeStrand_{"fs-history"};
    StrandThread readStrand_{"fs-history-read"};
    std::unique_ptr<HistoryDriver> writer_;
    std::unique_ptr<HistoryService> reader_;
};

}  // namespace foreshard
