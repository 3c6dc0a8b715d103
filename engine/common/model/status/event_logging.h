#pragma once
// Writes an event to a log as "kind: text", with the topic of its kind.
#include "engine/common/base/log.h"
#include "engine/common/model/status/event.h"

#include <string>

namespace foreshard {

inline void logEvent(const LogSink& log, LogLevel level, EventKind kind, const std::string& text)
{
    const LogTopic topic = kind == EventKind::kCommand   ? LogTopic::kCommand
                           : kind == EventKind::kDrill   ? LogTopic::kDrill
                           : kind == EventKind::kEngine  ? LogTopic::kEngine
                           : kind == EventKind::kRefused ? LogTopic::kRefused
                           : kind == EventKind::kSink    ? LogTopic::kSink
                                                         : LogTopic::kOther;
    if (log) log(level, {topic, std::string(nameOf(kind)) + ": " + text});
}

}  // namespace foreshard
