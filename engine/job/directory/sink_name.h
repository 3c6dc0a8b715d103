#pragma once
// The name under which a data directory knows its sink. All take a resolved SinkUri::uri or a
// stored one, and look at the working directory. Any thread.
#include "engine/common/base/result.h"
#include "engine/common/env/env.h"
#include "engine/common/model/rows/output.h"

#include <string>

namespace foreshard {

// With the absolute path, if it has one.
std::string storedSinkName(const std::string& uri);
// Without path or address: the kind, and the table, topic or subject.
std::string placelessSinkName(const std::string& uri);
// A server may have any address: the progress in it says whether it is the same.
bool isSameSink(const std::string& one, const std::string& other);
// As `--sink` takes it.
std::string sinkWords(const std::string& uri, SinkMode mode);
// What stands for a `--sink` that was left out. kInvalid: it is a server's.
Result<std::string> boundSinkWords(Disk& disk, const SinkBinding& binding);

}  // namespace foreshard
