#pragma once
// Objects as the files of one folder, on a local or shared file system. Internal to this folder.
#include "engine/connectors/repository/object_store.h"

#include <string>

namespace foreshard {

// Durably; it may be there.
Status makeStoreFolder(const std::string& folder);
// With its objects; it may be missing.
Status deleteStoreFolder(const std::string& folder);

// Never makes the folder: that might lie below the point where a file system is yet to be mounted.
MakeStore folderStore(const std::string& folder);

}  // namespace foreshard
