#pragma once
// The source "zmq:ENDPOINT": the records of what producers have pushed into a PushQueue. It never
// ends, and nothing of it is compared at a later start. Lives on the strand of its queue.
#include "engine/connectors/format/record_parser.h"
#include "engine/connectors/source/source.h"

#include <memory>
#include <string>

namespace foreshard {

// `queue` outlives the source. kCorrupt: the cursor of `resumeAt`.
Result<std::unique_ptr<Source>> openPushed(std::string uri, std::unique_ptr<RecordParser> parser,
                                           PushQueue& queue, const SourcePosition& resumeAt,
                                           double ratePerSecond);

}  // namespace foreshard
