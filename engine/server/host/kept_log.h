#pragma once
// Keeps the recent log lines for MachineLogCommand, wherever standard error goes. Debug lines are
// left out.
#include "engine/common/base/log.h"
#include "engine/common/model/command.h"

namespace foreshard {

inline constexpr char kMachineLogName[] = "machine.log";
inline constexpr std::size_t kKeptLogBytes = 512U << 10U;  // twice this much is kept at most

// For an engine in one process: makes `log` also keep its lines in memory, and returns their
// reader.
std::function<Bytes(const MachineLogCommand&)> keepLogInMemory(LogSink& log);

// For the processes of a machine, which share a file in `folder`. The sink also calls `next`. It
// never waits for the disk, and drops lines while the disk is full or stalled.
LogSink keepLogInFile(const std::string& folder, std::string prefix, LogSink next);
Bytes readKeptLog(const std::string& folder, const MachineLogCommand& request);

}  // namespace foreshard
