#pragma once
// The sources kafka: and nats:. Each message is one record, and where every partition stands rides
// in the boxes as the cursor; what the broker is told of that is never read back. A thread of its
// own talks to the broker (feed.h), so read() never waits. The destructor waits three seconds at
// most.
#include "engine/connectors/source/source_doors.h"

#include <memory>
#include <string>

namespace foreshard {

class Feed;
class FeedWriter;
using FeedMaker = std::function<Result<std::unique_ptr<Feed>>(FeedWriter&)>;
struct FeedFactory {
    FeedMaker make;
    // A simulated feed has no thread: each read steps it once, and no real clock has any effect.
    bool simulated = false;
};

// `uri` is request.schema.source with its secrets. Does not wait for the broker. kInvalid,
// kNotFound: an option, a setting, a field; kCorrupt: the cursor. Of read(): kGap, messages are
// gone; kStale, a log was replaced; kInvalid, the login is refused.
Result<std::unique_ptr<Source>> openBrokerSource(const std::string& uri,
                                                 const SourceRequest& request,
                                                 const FeedFactory& feeds);

// Reads from the first retained messages, and ends where another reader had this `cursor`.
// REQUIRES: request.finishAtEnd, and no position.
Result<std::unique_ptr<Source>> openBrokerHistory(const std::string& uri,
                                                  const SourceRequest& request, BytesView cursor,
                                                  const FeedFactory& feeds);

// For SourceDoors::openReplay. Commits and acknowledges nothing.
Result<std::unique_ptr<SourceReplay>> openBrokerReplay(const std::string& uri,
                                                       const SourceRequest& request,
                                                       std::vector<InputTrace> traces,
                                                       const FeedFactory& feeds);

}  // namespace foreshard
