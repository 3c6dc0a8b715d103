#include "engine/server/partition/defined_policy.h"

#include "engine/common/model/policy_text.h"

namespace foreshard {
namespace {

constexpr char kDefinedPolicyKey[] = "defined-policy";

class DefinedPolicy final : public WorkerService {
public:
    explicit DefinedPolicy(ReplicatedLog& log) : log_(log) {}

    Status complete(Env& control, EngineOptions& options) override
    {
        control_ = &control.strand;
        policy_ = options.control.policy;
        return EngineHost::runOn(control, [this] {
            const auto stored = log_.state().blobs.find(kDefinedPolicyKey);
            isApplied_ = stored != log_.state().blobs.end() && stored->second == textOf(policy_);
            return Status{};
        });
    }

    void started(EngineHost& engine) override { engine_ = &engine; }

    void observe(const ClusterSnapshot& status) override
    {
        if (isApplied_ || status.state != EngineState::kRunning) return;
        if (status.policy != policy_)
            return engine_->command(
                {.actor = "the job's definition", .body = PolicyCommand{policy_}});
        isApplied_ = true;
        // After a failure, the next worker applies the policy again.
        control_->post([this] {
            log_.propose(BlobWritten{kDefinedPolicyKey, textOf(policy_)}, 0,
                         [](const auto& /*outcome*/) {});
        });
    }

private:
    ReplicatedLog& log_;
    Strand* control_ = nullptr;
    EngineHost* engine_ = nullptr;
    IntervalPolicySetting policy_;
    bool isApplied_ = false;
};

}  // namespace

std::unique_ptr<WorkerService> makeDefinedPolicyService(const WorkerPort& port)
{
    return std::make_unique<DefinedPolicy>(port.log);
}

}  // namespace foreshard
