#pragma once
// What the workbench would lose if the console were killed now.
#include "ui/bridge/saved_clusters.h"

#include <optional>

namespace foreshard::ui {

struct UnsavedWork {
    std::optional<SavedCluster> origin = {};  // the job or cluster that is being edited
    std::uint32_t version = 0;                // of the cluster's job when the edit began
    QString name = {};
    std::optional<QString> sql = {};  // nothing: unchanged
    QString adHoc = {};

    bool isEmpty() const { return !sql && adHoc.isEmpty(); }
    friend bool operator==(const UnsavedWork&, const UnsavedWork&) = default;
};

class Workbench;
UnsavedWork unsavedWorkOf(const Workbench& bench);
void restoreWork(Workbench& bench, const UnsavedWork& work);

}  // namespace foreshard::ui
