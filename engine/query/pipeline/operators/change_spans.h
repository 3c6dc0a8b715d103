#pragma once
// The order of Debezium's changes, and ChangeSpans, which remembers when the rows of a table
// without a key existed. docs/internals/changelogs.md explains the rules. Pure.
#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/change_rows.h"

#include <algorithm>
#include <array>

namespace foreshard::sql {

// Two measures must agree, because a restored database reuses LSNs and a clock can step back.
inline bool happenedBefore(const ChangePosition& a, const ChangePosition& b)
{
    // A row of an incremental snapshot has no LSN, and its commit time is that of the connector.
    if ((a.lsn == 0) != (b.lsn == 0) && a.emittedUs != 0 && b.emittedUs != 0)
        return a.emittedUs < b.emittedUs;
    if (a.committedUs > b.committedUs) return false;
    if (a.lsn != 0 && b.lsn != 0) return a.lsn < b.lsn;
    if (a.emittedUs != 0 && b.emittedUs != 0 && a.emittedUs != b.emittedUs)
        return a.emittedUs < b.emittedUs;
    return a.committedUs != 0 && a.committedUs < b.committedUs;
}

// A transaction that was open during the snapshot has lower LSNs too, but is emitted later.
inline bool isReplacedBySnapshot(const ChangePosition& change, const ChangePosition& snapshot)
{
    return (change.lsn != 0 ? change.lsn < snapshot.lsn : change.emittedUs != 0)
           && change.emittedUs < snapshot.emittedUs;
}

// The connector's time, or else the commit time.
inline std::int64_t microsOfChange(const ChangePosition& at)
{
    return at.emittedUs != 0 ? at.emittedUs : at.committedUs;
}

// From the earliest to the latest of some changes.
struct ChangeSpan {
    auto numbers()
    {
        return std::array{&firstLsn, &firstUs, &last.lsn, &last.committedUs, &last.emittedUs};
    }
    std::int64_t start() const { return firstLsn != 0 ? firstLsn : firstUs; }
    std::int64_t end() const { return last.lsn != 0 ? last.lsn : microsOfChange(last); }

    void include(const ChangeSpan& other)
    {
        firstLsn = std::min(firstLsn, other.firstLsn);
        firstUs = std::min(firstUs, other.firstUs);
        if (!happenedBefore(other.last, last)) last = other.last;
    }
    bool crossesTruncation(const ChangePosition& at) const
    {
        return happenedBefore(at, last)
               && (firstLsn != 0 && at.lsn != 0 ? firstLsn < at.lsn
                                                : firstUs <= microsOfChange(at));
    }
    bool crossesSnapshot(const ChangePosition& at) const
    {
        if (isReplacedBySnapshot(last, at)) return false;
        return (firstLsn < at.lsn && last.lsn > at.lsn)
               || isReplacedBySnapshot({.lsn = firstLsn, .emittedUs = firstUs}, at);
    }

    std::int64_t firstLsn = 0;
    std::int64_t firstUs = 0;
    ChangePosition last = {};
};

// Covers every added span. Beyond kSpansMax, it also covers the time between the oldest ones.
class ChangeSpans {
public:
    static constexpr std::size_t kSpansMax = 32;

    void add(const ChangeSpan& span)
    {
        auto at = std::ranges::upper_bound(spans_, span.start(), {}, &ChangeSpan::start);
        if (at != spans_.begin() && span.start() <= std::prev(at)->end())
            (--at)->include(span);
        else
            at = spans_.insert(at, span);
        const auto index = static_cast<std::size_t>(at - spans_.begin());
        while (index + 1 < spans_.size() && spans_[index + 1].start() <= spans_[index].end())
            joinWithNext(index);
        if (spans_.size() > kSpansMax) joinWithNext(0);
    }
    void dropUpTo(const ChangePosition& at)
    {
        std::erase_if(spans_, [&](const ChangeSpan& one) { return !happenedBefore(at, one.last); });
    }
    const std::vector<ChangeSpan>& all() const { return spans_; }

    void appendTo(Bytes& out) const
    {
        for (ChangeSpan span : spans_)
            for (const std::int64_t* const number : span.numbers())
                appendNumber(out, *number);
    }
    static ChangeSpans decode(BytesView bytes)
    {
        ChangeSpans decoded;
        for (NumberReader in(bytes); in.ok() && !in.rest().empty();)
            for (std::int64_t* const number : decoded.spans_.emplace_back().numbers())
                *number = in.take<std::int64_t>();
        return decoded;
    }

private:
    void joinWithNext(std::size_t index)
    {
        spans_[index].include(spans_[index + 1]);
        spans_.erase(spans_.begin() + static_cast<std::ptrdiff_t>(index) + 1);
    }

    std::vector<ChangeSpan> spans_;  // disjoint, and sorted
};

}  // namespace foreshard::sql
