#include "engine/server/host/model_keys.h"

#include "engine/server/host/predictor_model.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/forecast/predict/torch_forecaster.h"

#include <filesystem>
#include <system_error>

namespace foreshard {

Result<std::vector<SigningKey>> readModelKeys(const std::vector<std::string>& paths)
{
    PosixDisk disk;
    std::vector<SigningKey> keys;
    for (const std::string& path : paths) {
        const Result<Bytes> text = disk.readWhole(path);
        if (!text.ok()) return Error{Errc::kInvalid, "--model-key: " + text.error().message};
        const Result<SigningKey> key = parseKey(path, *text);
        if (!key.ok()) return key.error().during("--model-key");
        keys.push_back(*key);
    }
    return keys;
}

Result<SigningKey> makeSigningKey(const std::string& folder, const std::string& name)
{
    const std::string secretPath = folder + "/signing.key";
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (std::filesystem::exists(std::filesystem::symlink_status(secretPath, error))) {
        return Error{Errc::kBusy, secretPath
                                      + " exists: it may have signed models, so it is not "
                                        "replaced: choose another folder"};
    }
    const Bytes secret = newSigningSecret();
    const SigningKey key = keyOfSecret(secret, name);
    FS_TRY_STATUS(parseKey("--name " + name, keyText(key)));
    FS_TRY_STATUS(writePrivate(secretPath, secret));
    PosixDisk disk;
    FS_TRY_STATUS(disk.writeWhole(folder + "/signing.pub", keyText(key)));
    return key;
}

Result<Bytes> readSigningSecret(const std::string& path)
{
    Result<Bytes> secret = readPrivate(path, kSigningSecretBytes);
    if (secret.ok()) return secret;
    return secret.error().during("--key");
}

Result<std::string> signModel(const std::string& modelPath, const Bytes& secret)
{
    PosixDisk disk;
    FS_TRY_STATUS(readModel(disk, modelPath, {}, std::nullopt));
    FS_TRY(const Bytes manifest, disk.readWhole(manifestPathOf(modelPath)));
    const std::string path = signaturePathOf(modelPath);
    FS_TRY_STATUS(disk.writeWhole(path, signatureOf(secret, manifest)));
    return path;
}

Status checkCapacityModel(const std::string& path, const std::vector<SigningKey>& keys)
{
    if (path.empty() || path == kLinearCapacityModel) return {};
    PosixDisk disk;
    const auto model = readModel(disk, path, keys, ModelKind::kCapacity);
    if (model.ok()) return {};
    return Error{Errc::kInvalid, "--capacity-model: " + model.error().message};
}

}  // namespace foreshard
