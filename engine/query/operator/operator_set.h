#pragma once
// OperatorSet is all operators of a stream as one, for the engine: their states lie side by side in
// that of a key, and their rows go to one sink. Its columns are the sink's: `operator` when there
// are several; `row` (see RowKind) when one goes by event time; those of all members, each name
// once; and `late_record` behind a `row`.
#include "engine/common/model/job/job.h"
#include "engine/query/state/keyed_operator.h"

#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class OperatorSet final : public KeyedOperator {
public:
    // An operator for each of the job's.
    OperatorSet(Job job, std::vector<std::unique_ptr<KeyedOperator>> operators);

    const Job& job() const { return job_; }
    const KeyedOperator& member(std::size_t i) const { return *members_[i].keyed; }
    KeyStateView stateOf(const KeyStateView& all, std::size_t member) const;

    const std::vector<std::string>& columns() const override { return columns_; }
    BytesView initial() const override { return initial_; }
    void apply(const KeyState& state, const RecordView& record, Emitter* out) const override;
    bool takesFrames() const override;
    void applyFrame(KeyedFrame& frame, Emitter* out) const override;
    std::int64_t wakeAt(const KeyStateView& state) const override;
    void onTime(const KeyState& state, std::int64_t ms, Emitter* out) const override;
    bool isSpent(const KeyStateView& state) const override;
    void merge(const KeyState& state, const KeyStateView& other) const override;
    std::size_t members() const override { return members_.size(); }
    void measure(const KeyStateView& state, bool adds,
                 std::span<OperatorFigures> figures) const override;
    const KeyedOperator* soleTimedMember() const override
    {
        return timed_ && members_.size() == 1 ? &member(0) : nullptr;
    }
    Status check(const KeyStateView& state) const override;

private:
    struct Member {
        std::unique_ptr<KeyedOperator> keyed;
        std::size_t at = 0;  // of its fixed part
        std::size_t bytes = 0;
        std::vector<std::size_t> places = {};  // of its columns among all
        bool inPlace = false;                  // its rest may be long, and is changed where it lies
    };
    class MemberEmitter;

    template <class Change>
    void change(const KeyState& all, std::size_t member, Change&& change) const;

    Job job_;
    bool timed_;
    std::vector<Member> members_;
    std::vector<std::string> columns_;
    Bytes initial_;
};

// For a job made of flags. kInvalid: see jobOf(); or a script or plug-in cannot be used.
Result<std::unique_ptr<KeyedOperator>> makeOperator(const StreamSchema& schema);

}  // namespace foreshard
