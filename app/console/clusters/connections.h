#pragma once
// Finds all the endpoints of a saved entry, so that the console survives the loss of a machine, and
// stores invitations. Reads only small local files. Any thread.
#include "engine/common/model/status/snapshot.h"
#include "engine/server/local_cluster/local_folder.h"
#include "ui/bridge/saved_clusters.h"

namespace foreshard {

// Of a local cluster, or of a connection to the socket of one of its machines.
std::optional<LocalFolder> localFolderOf(const ui::SavedCluster& entry);
// The key folder with which the console reaches the machines on other computers.
std::string ownInvitationFolder(const LocalFolder& folder);

// `entry` as a kConnect with every known endpoint and its keys. REQUIRES: kConnect or
// kLocalCluster.
ui::SavedCluster resolveConnection(const ui::SavedCluster& entry, const QString& defaultKeys);

// Makes `folder` the key folder of the invitation.
Status storeInvitation(const std::string& text, const std::string& folder);
// Stores the invitation in a folder under `root`, and returns `settings` with its address and keys.
Result<ui::SavedCluster> acceptInvitation(const std::string& text, ui::SavedCluster settings,
                                          const QString& root);
bool holdsInvitation(const QString& keys);
// Updates the invitation in `keys`, if there is one, to the cluster's present control machines.
Status rememberMachines(const QString& keys, const ClusterSnapshot& snapshot);

}  // namespace foreshard
