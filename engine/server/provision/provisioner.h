#pragma once
// A provisioner starts and stops the node machines of a cluster. Used by one thread; calls block.
#include "engine/common/base/time.h"
#include "engine/common/model/status/machine_snapshot.h"
#include "engine/server/provision/provisioner_spec.h"

#include <functional>
#include <memory>

namespace foreshard {

class Provisioner {
public:
    virtual ~Provisioner() = default;

    // Requests that exactly the ordinals below `count` run. Idempotent.
    virtual Status scale(std::uint32_t count) = 0;
    // Called frequently between requests. An error means that the last one must be repeated.
    virtual Status maintain() { return {}; }
};

struct ProvisionerOptions {
    ProvisionerSpec spec;
    std::string folder;   // for logs and the directories of local machines
    std::string program;  // foreshard
    NodePlace place;      // of this host
    Nanos delay{0};
    Nanos timeout{0};
    // Creates `folder`, and returns the path of a file with a valid join token.
    std::function<Result<std::string>()> tokenFile;
};

std::unique_ptr<Provisioner> makeLocalProvisioner(ProvisionerOptions options);
std::unique_ptr<Provisioner> makeExecProvisioner(ProvisionerOptions options);
std::unique_ptr<Provisioner> makeKubernetesProvisioner(ProvisionerOptions options);

}  // namespace foreshard
