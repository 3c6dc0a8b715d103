#pragma once
// What the source and the replay of a broker share: the set-up from the URI, and the running feed.
#include "engine/connectors/broker/broker_source.h"
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/format/record_format.h"

#include <thread>

namespace foreshard {

struct FeedSetup {
    FeedOptions options;
    MessageRows rows;
    FeedMaker makeFeed;

    // Errors, of both, as openBrokerSource().
    static Result<FeedSetup> of(const std::string& uri, const SourceRequest& request,
                                const FeedFactory& feeds);
    Result<std::unique_ptr<RecordFormat>> makeFormat(const SourceRequest& request) const;
    bool rowsAreJson() const
    {
        return options.format == ValueFormat::kJson || options.format == ValueFormat::kBytes;
    }
};

class FeedRunner {
public:
    // Waits three seconds at most.
    ~FeedRunner();
    // `stored` and `records` as in FeedWriter.
    Status start(FeedSetup setup, std::vector<LogPartition> stored, Offset records);
    // Steps a simulated feed once. A real one has a thread.
    void poll();
    bool hasThread() const { return thread_.joinable(); }
    FeedQueue& queue() const { return *queue_; }

private:
    std::shared_ptr<FeedQueue> queue_ = std::make_shared<FeedQueue>();
    std::shared_ptr<FeedWriter> out_;  // null once the thread has both
    std::shared_ptr<Feed> feed_;
    std::thread thread_;
};

// Adds the message's position to a JSON row that was rejected because of an error.
void nameFaultyRow(ParsedBatch& batch, std::size_t row, const PartitionId& id,
                   std::uint64_t offset);

}  // namespace foreshard
