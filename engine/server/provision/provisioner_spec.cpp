#include "engine/server/provision/provisioner_spec.h"

#include <charconv>
#include <sstream>

namespace foreshard {
namespace {

// A machine name has up to 40 characters, including the ordinal.
constexpr std::size_t kStatefulSetNameMax = 37;
constexpr std::uint32_t kOrdinalMax = 999;

Error invalidProvisioner(const std::string& advice)
{
    return {Errc::kInvalid, "--provisioner: " + advice};
}

bool isDnsLabel(const std::string& text)
{
    return !text.empty()
           && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
}

Status readStatefulSetOption(const std::string& option, StatefulSetAddress& address)
{
    const std::string value = option.substr(option.find('=') + 1);
    if (option.starts_with("server=https://") || option.starts_with("server=http://"))
        address.server = value.substr(0, value.find_last_not_of('/') + 1);
    else if (option.starts_with("token=/"))
        address.tokenFile = value;
    else if (option.starts_with("cacert=/"))
        address.caFile = value;
    else
        return invalidProvisioner("invalid option: use server=URL, token=/FILE or cacert=/FILE");
    return {};
}

Result<StatefulSetAddress> parseStatefulSet(const std::string& text)
{
    StatefulSetAddress address;
    std::istringstream parts(text);
    std::getline(parts, address.name, '?');
    const std::size_t slash = address.name.find('/');
    if (slash != std::string::npos) {
        address.nameSpace = address.name.substr(0, slash);
        address.name.erase(0, slash + 1);
    }
    if (!isDnsLabel(address.name) || address.name.size() > kStatefulSetNameMax
        || (slash != std::string::npos && !isDnsLabel(address.nameSpace)))
        return invalidProvisioner(
            "invalid StatefulSet: use kubernetes:[NAMESPACE/]NAME, with a name of up to 37 "
            "lower-case letters, digits and hyphens");
    for (std::string option; std::getline(parts, option, '&');)
        FS_TRY_STATUS(readStatefulSetOption(option, address));
    if (address.server.find('@') != std::string::npos)
        return invalidProvisioner("the server address contains a login: use token=/FILE");
    if (address.server.starts_with("http:") && !address.tokenFile.empty())
        return invalidProvisioner("the token would be sent unencrypted: use an https:// server");
    if (!address.server.empty() && address.nameSpace.empty()) address.nameSpace = "default";
    return address;
}

}  // namespace

Result<ProvisionerSpec> parseProvisioner(const std::string& text)
{
    ProvisionerSpec spec;
    const std::string rest = text.substr(text.find(':') + 1);
    if (text.starts_with("exec:") && !rest.empty()) {
        spec.kind = ProvisionerKind::kExec;
        spec.command = rest;
    } else if (text.starts_with("kubernetes:")) {
        spec.kind = ProvisionerKind::kKubernetes;
        FS_TRY(spec.statefulSet, parseStatefulSet(rest));
        spec.namePrefix = spec.statefulSet.name + '-';
    } else if (text != "local") {
        return invalidProvisioner(
            "invalid value: use local, exec:COMMAND or kubernetes:STATEFULSET");
    }
    return spec;
}

std::optional<std::uint32_t> ordinalOf(const ProvisionerSpec& spec, const std::string& name)
{
    if (!name.starts_with(spec.namePrefix)) return std::nullopt;
    const std::string digits = name.substr(spec.namePrefix.size());
    std::uint32_t ordinal = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), ordinal);
    if (std::to_string(ordinal) != digits || ordinal > kOrdinalMax) return std::nullopt;
    return ordinal;
}

}  // namespace foreshard
