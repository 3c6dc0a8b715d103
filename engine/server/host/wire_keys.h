#pragma once
// What `foreshard keys` does to a KeyFolder. Programs that use the folder see a change within a
// second.
#include "engine/common/env/zmq/key_folder.h"

#include <string>

namespace foreshard {

// Gives the public key in hex. kBusy: the folder has one.
Result<std::string> makeCurveKey(const KeyFolder& folder);
// `key`: a curve.pub, or its digits. A key that is there under this name gets the role. kBusy: the
// name has another key, or the key another name.
Result<PeerKey> allowKey(const KeyFolder& folder, const std::string& role, const std::string& name,
                         const std::string& key);
// Lines that cannot be used do not hinder it, and go as well. kNotFound: nobody has this name.
Result<PeerKey> revokeKey(const KeyFolder& folder, const std::string& name);
// The keys of a cluster's machines and tokens, in place of those that were there. Whoever joins
// chooses its name and key, so all others stay: a machine with one of their names gets another
// here.
Status allowMachines(const KeyFolder& folder, std::vector<PeerKey> machines);
// Errors of KeyFolder, and a line that cannot be used.
Result<std::vector<PeerKey>> allowedKeys(const KeyFolder& folder);

}  // namespace foreshard
