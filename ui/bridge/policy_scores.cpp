#include "ui/bridge/policy_scores.h"

#include <algorithm>

namespace foreshard::ui {

std::vector<PolicyScore> policyScores(const SnapshotHistory& history, WallMillis until)
{
    // For so long what a death would take is still that of the policy before.
    constexpr WallMillis kSettlesMs = 1000;
    std::vector<PolicyScore> scores;
    const ClusterSample* before = nullptr;
    WallMillis since = 0;
    for (const ClusterSample& sample : history.cluster()) {
        if (sample.wallMs > until) break;
        if (!sample.policy) continue;
        if (before == nullptr || before->policy != sample.policy) {
            since = sample.wallMs;
            const auto known = std::ranges::find(scores, *sample.policy, &PolicyScore::policy);
            if (known == scores.end())
                scores.insert(scores.begin(), {*sample.policy});
            else
                std::rotate(scores.begin(), known, known + 1);
        } else if (before->wallMs - since >= kSettlesMs) {
            PolicyScore& score = scores.front();
            score.spanMs += sample.wallMs - before->wallMs;
            score.checkpoints +=
                sample.checkpoints - std::min(sample.checkpoints, before->checkpoints);
            score.awayMs = std::max(score.awayMs, sample.awayMs);
        }
        before = &sample;
    }
    std::erase_if(scores, [](const PolicyScore& score) { return score.spanMs <= 0; });
    return scores;
}

}  // namespace foreshard::ui
