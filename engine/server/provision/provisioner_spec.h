#pragma once
// The value of --provisioner, and the names of provisioned machines.
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <optional>
#include <string>

namespace foreshard {

enum class ProvisionerKind : std::uint8_t {
    kLocal,
    kExec,
    kKubernetes
};
template <>
inline constexpr std::array kNames<ProvisionerKind> = {"local", "exec", "kubernetes"};

// Without `server`, the empty fields come from the pod's service account.
struct StatefulSetAddress {
    std::string nameSpace;
    std::string name;
    std::string server;
    std::string tokenFile;
    std::string caFile;
};

struct ProvisionerSpec {
    ProvisionerKind kind = ProvisionerKind::kLocal;
    std::string namePrefix = "autoscale-";  // followed by the ordinal
    std::string command;
    StatefulSetAddress statefulSet;
};

// kInvalid. No error quotes the text, which may contain a secret.
Result<ProvisionerSpec> parseProvisioner(const std::string& text);
// None: the provisioner does not give this name to a machine.
std::optional<std::uint32_t> ordinalOf(const ProvisionerSpec& spec, const std::string& name);

}  // namespace foreshard
