// `local` in a cluster: every provisioned machine is a child process of the leader.
#include "engine/server/provision/child_process.h"
#include "engine/server/provision/provisioner.h"

#include <filesystem>

namespace foreshard {
namespace {

// A released machine is already drained, and only has to remove itself from the cluster.
constexpr Nanos kLocalStopTimeout = 5s;

class LocalProvisioner final : public Provisioner {
public:
    explicit LocalProvisioner(ProvisionerOptions options) : options_(std::move(options)) {}

    Status scale(std::uint32_t count) override
    {
        stopFrom(count);
        children_.resize(count);
        for (Child& child : children_)
            if (!child.process && !child.startAt) child.startAt = Clock::now() + options_.delay;
        return maintain();
    }

    Status maintain() override
    {
        for (std::size_t ordinal = 0; ordinal < children_.size(); ++ordinal) {
            Child& child = children_[ordinal];
            if (child.startAt && *child.startAt <= Clock::now()) {
                child.startAt.reset();
                FS_TRY(child.process, start(ordinal));
            }
            if (!child.process || !child.process->wait(Nanos{0})) continue;
            const std::string text = std::exchange(child.process, nullptr)->exitText();
            return Error{Errc::kUnavailable, "machine " + machineName(ordinal) + ' ' + text
                                                 + ": see " + pathOf(ordinal) + ".log"};
        }
        return {};
    }

private:
    using Clock = std::chrono::steady_clock;
    struct Child {
        std::optional<Clock::time_point> startAt;
        std::unique_ptr<ChildProcess> process;
    };

    std::string machineName(std::size_t ordinal) const
    {
        return options_.spec.namePrefix + std::to_string(ordinal);
    }
    std::string pathOf(std::size_t ordinal) const
    {
        return options_.folder + '/' + std::to_string(ordinal);
    }

    Result<std::unique_ptr<ChildProcess>> start(std::size_t ordinal) const
    {
        FS_TRY(const std::string token, options_.tokenFile());
        std::vector<std::string> arguments = {
            options_.program,    "serve",
            "--exit-with-stdin", "--data=" + pathOf(ordinal),
            "--join=" + token,   "--name=" + machineName(ordinal)};
        if (!options_.place.host.empty()) arguments.push_back("--host=" + options_.place.host);
        if (!options_.place.zone.empty()) arguments.push_back("--zone=" + options_.place.zone);
        return ChildProcess::start(std::move(arguments), {}, pathOf(ordinal) + ".log");
    }

    void stopFrom(std::size_t first)
    {
        for (std::size_t ordinal = first; ordinal < children_.size(); ++ordinal)
            if (const auto& process = children_[ordinal].process) process->terminate();
        const Clock::time_point deadline = Clock::now() + kLocalStopTimeout;
        for (std::size_t ordinal = first; ordinal < children_.size(); ++ordinal) {
            if (const auto process = std::move(children_[ordinal].process))
                process->wait(deadline - Clock::now());
            std::error_code ignored;  // the next machine with this ordinal reuses the directory
            std::filesystem::remove_all(pathOf(ordinal), ignored);
        }
    }

    ProvisionerOptions options_;
    std::vector<Child> children_;  // by ordinal
};

}  // namespace

std::unique_ptr<Provisioner> makeLocalProvisioner(ProvisionerOptions options)
{
    return std::make_unique<LocalProvisioner>(std::move(options));
}

}  // namespace foreshard
