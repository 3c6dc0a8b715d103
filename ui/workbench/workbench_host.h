#pragma once
// What the workbench needs from the window around it. Qt thread only; each function may be empty.
#include "ui/bridge/commands/change_gate.h"
#include "ui/start/job_service.h"
#include "ui/workbench/sql_service.h"

class QWidget;

namespace foreshard::ui {

struct WorkbenchHost {
    // Gets the outcome of a deployment; false if the user has cancelled it.
    using Deployed = std::function<void(const Result<bool>&)>;

    std::shared_ptr<const SqlService> sql;  // never null
    bool readOnly = false;  // of the whole console: queries run, but no job is saved
    // The entries of "Run on". Called about once a second while the workbench is visible.
    std::function<std::vector<SavedCluster>()> clusters = {};
    // For queries over the views of a job or cluster. Returns an empty function if it is not open.
    std::function<AskEngine(const SavedCluster&)> asker = {};
    // The number of the version that a cluster runs; 0: none, or unknown.
    std::function<std::uint32_t(const SavedCluster&)> version = {};
    // Checks the job, asks for confirmation over `owner`, and deploys it. Calls `done` once, unless
    // `owner` is gone. `edited` is the cluster's version when the text was opened, or 0.
    std::function<void(const SavedCluster&, const JobDraft&, std::uint32_t edited, QWidget* owner,
                       Deployed done)>
        deploy = {};
};

}  // namespace foreshard::ui
