#pragma once
// What the user does to the entries of the tree: create, connect, start, stop and remove. Every
// change of a cluster passes the gate. Qt thread only.
#include "app/console/open_entries.h"
#include "ui/start/connect_dialog.h"

namespace foreshard {

class EntryActions {
public:
    using EditJob = decltype(OpenEntries::Hooks::editJob);

    // Connects itself to the window's actions and tree.
    EntryActions(ui::ClusterWindow& window, const ui::Theme& theme, EntryList& list,
                 OpenEntries& open, bool readOnly, EditJob editJob);

    // Starts a local cluster, or edits a connection.
    void remedy(const ui::SavedCluster& cluster);

private:
    void newCluster();
    void openEntry(const ui::SavedCluster& cluster);
    void askToConnect(const ui::SavedCluster& before);
    Status connectTo(const ui::ConnectRequest& request, const ui::SavedCluster& before);
    void fillMenu(const ui::SavedCluster& cluster, QMenu& menu);
    void addClusterActions(const ui::SavedCluster& cluster, const LocalFolder& folder, QMenu& menu);
    void remove(const ui::SavedCluster& cluster);
    bool ownsKeys(const ui::SavedCluster& cluster) const;
    ui::Access accessTo(const ui::SavedCluster& cluster);

    ui::ClusterWindow& window_;
    const ui::Theme& theme_;
    EntryList& list_;
    OpenEntries& open_;
    bool readOnly_;
    EditJob editJob_;
};

}  // namespace foreshard
