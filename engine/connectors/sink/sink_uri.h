#pragma once
// Where outputs go, in the words of `--sink`. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/connectors/connector.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/rows/output.h"

#include <map>
#include <string>

namespace foreshard {

struct SinkUri {
    using Kind = SinkKind;
    Kind kind = Kind::kNull;
    SinkFormat format = SinkFormat::kJsonl;  // of kFile
    std::string target;                      // file, endpoint or address; may hold a password
    SinkMode mode = SinkMode::kCommitted;
    std::string uri = "null:";                           // without mode and secrets
    std::map<std::string, std::string> parameters = {};  // beside the mode
    std::string output = {};  // the view or table of a pipeline whose rows it receives
    // Of a table or topic that the partitions of a cluster share; see sinkOfPartition().
    std::uint32_t partition = 0;
    std::uint64_t firstStream = 0;  // of partition 0
    // The newest data format that the sink may store. It is older than kDataFormat during a
    // cluster's rolling upgrade.
    std::uint32_t dataFormat = kDataFormat;

    const Connector& connector() const;
    std::string parameter(const char* name, const char* fallback = "") const;
    // Separates this partition's progress from that of the others in a shared table or topic.
    std::string writerSuffix() const;
};

// Any kind of `--sink`. Of a server `uri` is only the scheme: resolveSinkUri() in drivers/sinks.h
// knows the rest. kInvalid names what is wrong.
Result<SinkUri> parseSinkUri(const std::string& text);

}  // namespace foreshard
