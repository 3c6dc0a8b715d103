#pragma once
// The actions that add an entry to the tree. The sidebar, the welcome page and every File menu
// share them; the program connects them.
#include <QAction>

namespace foreshard::ui {

struct ConsoleActions {
    // In a read-only console, those that create something are hidden.
    ConsoleActions(bool readOnly, QObject* parent);

    QList<QAction*> all() const
    {
        return {newCluster, newJob, connectTo, openDirectory, openRecording, demo};
    }

    QAction* newCluster;
    QAction* newJob;
    QAction* connectTo;
    QAction* openDirectory;
    QAction* openRecording;
    QAction* demo;
};

}  // namespace foreshard::ui
