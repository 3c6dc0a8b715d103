#pragma once
// The files through which `serve` and the process of a task communicate (FORMAT.md). They outlast
// the restart of `serve` at a switch. Calls block.
#include "engine/server/deploy/task_messages.h"

namespace foreshard {

struct TaskFolder {
    std::string machineData;
    std::uint64_t task = 0;

    static std::vector<TaskFolder> allOf(const std::string& machineData);

    std::string parent() const { return machineData + "/tasks"; }
    std::string path() const { return parent() + '/' + std::to_string(task); }
    std::string lock() const { return path() + "/lock"; }
    std::string log() const { return path() + "/log"; }

    bool exists() const;
    Status create(BytesView request) const;
    // Once.
    Result<TaskRequest> takeRequest() const;
    Status write(const JobReport& report) const;
    // A process that has ended without an outcome has failed.
    JobReport report() const;
    Status cancel() const;
    bool isCancelled() const;
};

}  // namespace foreshard
