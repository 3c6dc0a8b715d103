// `exec:COMMAND`: a shell command sets the number of machines. See
// docs/appendix/tuning/provisioners.md.
#include "engine/server/provision/child_process.h"
#include "engine/server/provision/provisioner.h"

namespace foreshard {
namespace {

class ExecProvisioner final : public Provisioner {
public:
    explicit ExecProvisioner(ProvisionerOptions options) : options_(std::move(options)) {}

    Status scale(std::uint32_t count) override
    {
        FS_TRY(const std::string token, options_.tokenFile());
        const std::string log = options_.folder + "/command.log";
        const std::vector<std::string> arguments = {"/bin/sh", "-c", options_.spec.command};
        const std::vector<std::string> variables = {
            "FORESHARD_NODE_COUNT=" + std::to_string(count),
            "FORESHARD_NODE_PREFIX=" + options_.spec.namePrefix, "FORESHARD_TOKEN_FILE=" + token};
        FS_TRY(const auto shell, ChildProcess::start(arguments, variables, log));
        shell->closeInput();
        if (!shell->wait(options_.timeout))
            return Error{Errc::kTimeout,
                         "the command exceeded --provision-timeout and was killed: see " + log};
        if (shell->succeeded()) return {};
        return Error{Errc::kUnavailable, "the command " + shell->exitText() + ": see " + log};
    }

private:
    ProvisionerOptions options_;
};

}  // namespace

std::unique_ptr<Provisioner> makeExecProvisioner(ProvisionerOptions options)
{
    return std::make_unique<ExecProvisioner>(std::move(options));
}

}  // namespace foreshard
