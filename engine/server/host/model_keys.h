#pragma once
// Signing keys as files. A new key is a folder with `signing.key`, the secret that signs, for its
// owner alone, and `signing.pub`, for everybody who is to trust it.
#include "engine/common/base/result.h"
#include "engine/forecast/predict/model_signature.h"

#include <string>
#include <vector>

namespace foreshard {

// Of `signing.pub` files. kInvalid names --model-key and the file.
Result<std::vector<SigningKey>> readModelKeys(const std::vector<std::string>& paths);
// kBusy when the folder has a key already: models are signed with it.
Result<SigningKey> makeSigningKey(const std::string& folder, const std::string& name);

// Of a `signing.key`. Errors as readPrivate().
Result<Bytes> readSigningSecret(const std::string& path);
// Writes the signature file beside the model, and gives its path. Refuses what readModel() does.
Result<std::string> signModel(const std::string& modelPath, const Bytes& secret);
// Checks the files of --capacity-model, if the option is given.
Status checkCapacityModel(const std::string& path, const std::vector<SigningKey>& keys);

}  // namespace foreshard
