#pragma once
// What is written must not be what is read.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/sink/sink_uri.h"

#include <string>

namespace foreshard {

// kInvalid, naming `what` and `path`: the file that `path` leads to is the one that the source URI
// reads. Looks at the file system. Any thread.
Status refuseTheSource(const std::string& source, const std::string& path, const std::string& what);
// The same for every source of a stream.
Status refuseTheSource(const StreamSchema& schema, const std::string& path,
                       const std::string& what);
// And for the files of a sink, those that rotation closes among them.
Status refuseTheSource(const StreamSchema& schema, const SinkUri& sink);

}  // namespace foreshard
