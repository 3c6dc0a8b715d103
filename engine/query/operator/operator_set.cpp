#include "engine/query/operator/operator_set.h"

#include "engine/common/model/rows/more_values.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/operator/aggregate_operator.h"
#include "engine/query/operator/item_operator.h"
#include "engine/query/state/keyed_frame.h"
#include "engine/query/operator/operator_layout.h"
#include "engine/query/operator/sections.h"
#include "engine/query/operator/user_operator.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard {
namespace {

Result<std::unique_ptr<KeyedOperator>> makeMember(const OperatorPlan& plan, const Job& job)
{
    switch (plan.kind) {
        case OperatorKind::kWindow:
            return makeWindows(plan);
        case OperatorKind::kSession:
            return makeSessions(plan);
        case OperatorKind::kTopRecords:
            return makeTopRecords(plan);
        case OperatorKind::kDedup:
            return makeDedup(plan);
        case OperatorKind::kJoin:
            return makeJoin(plan, job.sources);
        case OperatorKind::kLua:
        case OperatorKind::kPlugin:
            return makeUserOperator(plan);
        case OperatorKind::kPipeline:
            return Error{Errc::kUnsupported, "this command does not support SQL pipelines"};
        case OperatorKind::kAggregate:
            break;
    }
    return {std::make_unique<AggregateOperator>(plan.aggregates)};
}

Status checkColumns(const OperatorPlan& plan, const KeyedOperator& keyed, const Job& job)
{
    std::set<std::string> names;
    for (const std::string& field : job.keyFields)
        if (job.keyFields.size() > 1) names.insert(nameInSink(field));
    for (const std::string& column : keyed.columns()) {
        if (names.insert(nameInSink(column)).second) continue;
        return Error{Errc::kInvalid, "--operator " + printable(plan.text)
                                         + ": two of its columns are named " + printable(column)
                                         + ": remove one, or rename it with --let"};
    }
    return {};
}

}  // namespace

// Says whose a row is, and puts its cells into their columns.
class OperatorSet::MemberEmitter final : public Emitter {
public:
    MemberEmitter(const OperatorSet& set, std::size_t member, Emitter* out,
                  const RecordView* record, const KeyedFrame* frame = nullptr)
        : set_(set), member_(member), out_(out), record_(record), frame_(frame)
    {
    }
    void emit(const std::vector<Cell>& row) override { put({}, row); }
    void put(const RowMark& mark, const std::vector<Cell>& row) override
    {
        if (out_ == nullptr) return;
        out_->put({mark.kind, mark.keptUntilMs, static_cast<std::uint8_t>(member_)}, row);
        if (!out_->listens() || mark.kind == RowKind::kDropped) return;
        std::vector<Cell> wide(set_.columns_.size());
        const bool several = set_.members_.size() > 1;
        if (several) wide.front() = BytesView(set_.job_.operators[member_].name);
        if (set_.timed_) wide[several ? 1 : 0] = BytesView(nameOf(mark.kind));
        if (mark.kind == RowKind::kLate)
            wide.back() = frame_ != nullptr ? frame_->records.line(frame_->rows[frame_->current])
                                            : lineOf(*record_);
        for (std::size_t i = 0; i < row.size(); ++i)
            wide[set_.members_[member_].places.at(i)] = row[i];
        out_->emit(wide);
    }
    bool listens() const override { return out_ != nullptr && out_->listens(); }
    Emitter* orNull() { return set_.job_.operators[member_].timed() || listens() ? this : nullptr; }

private:
    const OperatorSet& set_;
    std::size_t member_;
    Emitter* out_;
    const RecordView* record_;
    const KeyedFrame* frame_;  // in place of record_
};

OperatorSet::OperatorSet(Job job, std::vector<std::unique_ptr<KeyedOperator>> operators)
    : job_(std::move(job)), timed_(job_.reachMs() > 0)
{
    if (operators.size() > 1) columns_.emplace_back("operator");
    if (timed_) columns_.emplace_back("row");
    for (std::unique_ptr<KeyedOperator>& keyed : operators) {
        const BytesView own = keyed->initial();
        Member member{std::move(keyed), initial_.size(), own.size()};
        member.inPlace = dynamic_cast<const ItemOperator*>(member.keyed.get()) != nullptr;
        initial_ += own;
        for (const std::string& column : member.keyed->columns())
            member.places.push_back(placeField(columns_, nameInSink(column)));
        members_.push_back(std::move(member));
    }
    if (timed_) columns_.emplace_back("late_record");
}

KeyStateView OperatorSet::stateOf(const KeyStateView& all, std::size_t member) const
{
    if (members_.size() == 1) return all;
    return {all.fixed + members_[member].at, sectionOf(all.rest, member)};
}

template <class Change>
void OperatorSet::change(const KeyState& all, std::size_t member, Change&& change) const
{
    if (members_.size() == 1) return change(all);
    char* const fixed = all.fixed() + members_[member].at;
    const bool inPlace = members_[member].inPlace;
    if (inPlace && all.rest().empty()) all.resizeRest(members_.size() * sizeof(std::uint32_t));
    const BytesView section = sectionOf(all.rest(), member);
    if (inPlace) {
        const auto at = static_cast<std::size_t>(section.data() - all.rest().data());
        change(KeyState(fixed, all, at - sizeof(std::uint32_t)));
    } else {
        std::unique_ptr<Bytes> rest = section.empty() ? nullptr : std::make_unique<Bytes>(section);
        change(KeyState(fixed, rest));
        if (rest && *rest != section) setSection(all.restToWrite(), members_.size(), member, *rest);
    }
    // A key that is spent has the bytes of a new one, whether the engine has forgotten it yet or
    // not.
    if (all.rest().size() == members_.size() * sizeof(std::uint32_t)) all.restToWrite().clear();
}

void OperatorSet::apply(const KeyState& state, const RecordView& record, Emitter* out) const
{
    for (std::size_t i = 0; i < members_.size(); ++i) {
        MemberEmitter rows(*this, i, out, &record);
        change(state, i, [&](const KeyState& own) { member(i).apply(own, record, rows.orNull()); });
    }
}

bool OperatorSet::takesFrames() const
{
    return std::ranges::all_of(members_,
                               [](const Member& one) { return one.keyed->takesFrames(); });
}

void OperatorSet::applyFrame(KeyedFrame& frame, Emitter* out) const
{
    if (members_.size() == 1) {
        MemberEmitter rows(*this, 0, out, nullptr, &frame);
        return member(0).applyFrame(frame, rows.orNull());
    }
    // The rows of several operators are ordered by record.
    Bytes moreValues;
    for (frame.current = 0; frame.current < frame.size(); ++frame.current) {
        const RecordView record = frame.records.row(frame.rows[frame.current], moreValues);
        const KeyState state = frame.state(frame.current);
        catchUp(*this, state, record.streamTimeMs, out);
        apply(state, record, out);
    }
}

std::int64_t OperatorSet::wakeAt(const KeyStateView& state) const
{
    std::int64_t earliest = kNever;
    for (std::size_t i = 0; timed_ && i < members_.size(); ++i)
        earliest = std::min(earliest, member(i).wakeAt(stateOf(state, i)));
    return earliest;
}

void OperatorSet::onTime(const KeyState& state, std::int64_t ms, Emitter* out) const
{
    for (std::size_t i = 0; i < members_.size(); ++i) {
        if (member(i).wakeAt(stateOf(state.view(), i)) > ms) continue;
        MemberEmitter rows(*this, i, out, nullptr);
        change(state, i, [&](const KeyState& own) { member(i).onTime(own, ms, &rows); });
    }
}

bool OperatorSet::isSpent(const KeyStateView& state) const
{
    for (std::size_t i = 0; i < members_.size(); ++i)
        if (!member(i).isSpent(stateOf(state, i))) return false;
    return true;
}

void OperatorSet::merge(const KeyState& state, const KeyStateView& other) const
{
    for (std::size_t i = 0; i < members_.size(); ++i)
        change(state, i, [&](const KeyState& own) { member(i).merge(own, stateOf(other, i)); });
}

void OperatorSet::measure(const KeyStateView& state, bool adds,
                          std::span<OperatorFigures> figures) const
{
    for (std::size_t i = 0; i < members_.size(); ++i) {
        const KeyStateView own = stateOf(state, i);
        const std::uint64_t open = member(i).openIn(own);
        const std::uint64_t bytes = members_[i].bytes + own.rest.size();
        figures[i].open += adds ? open : -open;
        figures[i].bytes += adds ? bytes : -bytes;
    }
}

Status OperatorSet::check(const KeyStateView& state) const
{
    if (members_.size() > 1 && !areSections(state.rest, members_.size()))
        return Error{Errc::kCorrupt, "serialized state has a different number of operators"};
    for (std::size_t i = 0; i < members_.size(); ++i)
        FS_TRY_STATUS(member(i).check(stateOf(state, i)));
    return {};
}

Result<std::unique_ptr<KeyedOperator>> makeOperator(const StreamSchema& schema)
{
    FS_TRY(Job job, jobOf(schema));
    if (schema.operators.empty() && job.keyFields.size() == 1)
        return makeMember(job.operators.front(), job);
    std::vector<std::unique_ptr<KeyedOperator>> members;
    for (const OperatorPlan& plan : job.operators) {
        FS_TRY(members.emplace_back(), makeMember(plan, job));
        FS_TRY_STATUS(checkColumns(plan, *members.back(), job));
    }
    return {std::make_unique<OperatorSet>(std::move(job), std::move(members))};
}

}  // namespace foreshard
