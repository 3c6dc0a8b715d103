#pragma once
// Tells from a stored record alone whether an operator of the job counted it as late. Pure.
#include "engine/query/operator/window_grid.h"

#include <optional>
#include <vector>

namespace foreshard {

// An empty key, or one with an empty part, is NULL and equals no other.
inline bool isNullKey(const OperatorPlan& plan, BytesView key)
{
    if (!plan.followsSql()) return false;
    if (plan.nullKeys == NullKeys::kEmpty) return key.empty();
    if (key.starts_with(',') || key.ends_with(',')) return true;
    return key.find(",,") != BytesView::npos && std::ranges::count(splitList(key), "") > 0;
}

class LatenessTest {
public:
    explicit LatenessTest(const Job& job)
    {
        for (const OperatorPlan& plan : job.operators) {
            if (!plan.timed()) continue;
            timed_.push_back({plan, std::nullopt});
            if (plan.kind == OperatorKind::kWindow) timed_.back().grid.emplace(plan);
        }
    }

    bool operator()(const RecordView& record) const
    {
        if (record.kind != RecordKind::kData) return false;
        return std::ranges::any_of(timed_, [&record](const Timed& one) {
            const std::int64_t watermark = one.plan.watermarkAt(record.streamTimeMs);
            if (record.eventTimeMs >= watermark) return false;
            if (one.grid) return one.grid->placeOf(record.eventTimeMs).firstEnd <= watermark;
            return one.plan.kind == OperatorKind::kSession || !isNullKey(one.plan, record.key);
        });
    }

private:
    struct Timed {
        OperatorPlan plan;
        std::optional<WindowGrid> grid;
    };
    std::vector<Timed> timed_;
};

}  // namespace foreshard
