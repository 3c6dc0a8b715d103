// A symmetric hash join: each row meets the stored rows of the other side, and is then stored
// itself.
#include "engine/query/pipeline/operators/join_pairs.h"
#include "engine/query/pipeline/operators/join_rows.h"
#include "engine/query/pipeline/operators/key_groups.h"
#include "engine/query/pipeline/operators/operator_kinds.h"

#include <algorithm>
#include <array>

namespace foreshard::sql {
namespace {

constexpr std::size_t kPairsAtOnce = 2048;

struct JoinSide {
    StageInput input;
    ColumnList columns;
    std::size_t firstOutput = 0;
    bool preserved = false;  // rows are also emitted alone, depending on their matches
    bool distinct = false;   // further copies of a row change nothing
    bool hashed = false;
    // A partner's time minus the row's own.
    std::int64_t lowerMs = kNoTime;
    std::int64_t upperMs = -kNoTime;
    std::optional<std::int64_t> lifeMs;

    // The watermark at which a row is forgotten.
    std::int64_t expiry(std::int64_t timeMs) const { return lifeMs ? timeMs + *lifeMs : kNeverMs; }
};

struct JoinSettings {
    std::array<JoinSide, 2> sides;
    std::optional<Evaluator> condition;
    JoinKind kind = JoinKind::kInner;
    bool timed = false;
    bool hasTtl = false;
    bool waits = false;  // an unmatched row is emitted when it expires

    bool emitsPairs() const { return kind < JoinKind::kSemi; }
    // Whether a preserved row with so many matches is in the output by itself.
    bool showsAlone(std::int64_t matches) const
    {
        return kind == JoinKind::kSemi ? matches > 0 : matches == 0 && !waits;
    }
};

struct RowCause {
    std::uint64_t origin = 0;
    std::uint32_t slot = 0;
};

void emitAlone(const JoinSide& side, JoinRow row, bool retraction, RowCause cause, StageWork& work)
{
    const BytesView kept = work.values.keep(row.packed());
    const std::span columns(work.out.columns);
    for (std::uint32_t copy = 0; copy < row.copies(); ++copy) {
        BytesView packed = kept;
        unpackRow(packed, columns.subspan(side.firstOutput, side.columns.size()));
        for (std::size_t i = 0; i < columns.size(); ++i)
            if (i - side.firstOutput >= side.columns.size()) columns[i].appendNull();
        work.out.endRow(retraction, cause.origin, cause.slot);
    }
}

// Joins rows of one side. The other side's stored rows stay in place meanwhile.
class JoinRun {
public:
    JoinRun(const JoinSettings& join, std::uint8_t side, const RowBatch& input, StageWork& work)
        : join_(join),
          own_(join.sides[side]),
          other_(join.sides[1 - side]),
          input_(input),
          work_(work),
          groups_(input, own_.input.key, side),
          pairs_(input, side, other_.input.columns, work)
    {
    }

    void applyAll()
    {
        for (std::size_t group = 0; group < groups_.size(); ++group) {
            groups_.prefetchAfter(group, work_.state.table());
            applyGroup(group, groups_.rows(group));
        }
        flush();
    }

    void applyOne(std::uint32_t row)
    {
        applyGroup(groups_.groupOfRow()[row], {&row, 1});
        flush();
        pairs_.clear();
    }

    // Whether the order of the sides can decide which partners a row still finds.
    bool dependsOnOrder() const
    {
        for (std::size_t row = 0; join_.timed && row < input_.size(); ++row)
            if (join_.hasTtl || timeOf(row) < work_.watermarkAt(input_, row)) return true;
        return false;
    }

private:
    struct Partner {
        static constexpr std::uint32_t kPacked = UINT32_MAX;
        JoinRow row;
        KeyEntry* entry = nullptr;
        std::uint32_t number = kPacked;  // in pairs_
    };

    std::int64_t timeOf(std::size_t row) const
    {
        return join_.timed ? input_.columns[*own_.input.timeColumn].millisAt(row) : 0;
    }
    RowCause causeOf(std::size_t row) const { return {input_.origins[row], input_.slots[row]}; }

    void applyGroup(std::size_t group, RowList rows)
    {
        const bool nullKey = std::ranges::any_of(own_.input.key, [&](std::size_t i) {
            return input_.columns[i].isNullAt(rows.front());
        });
        JoinRows stored(work_.state, groups_.key(group), groups_.hash(group), own_.hashed);
        otherKey_.assign(groups_.key(group))[kSlotPrefixBytes] ^= 1;
        listed_ = false;
        for (const std::uint32_t row : rows) {
            packed_.clear();
            JoinRow::begin(packed_, timeOf(row), 0);
            packRow(input_, row, own_.columns, packed_);
            JoinRow::finish(packed_, 0);
            if (nullKey || timeOf(row) == kNullCell) {
                if (own_.preserved && join_.kind != JoinKind::kSemi) emitOwn(row);
            } else if (own_.hashed) {
                applyHashed(stored, row);
            } else {
                add(stored.newest(), row);
            }
        }
    }

    void emitOwn(std::uint32_t row)
    {
        emitAlone(own_, JoinRow(packed_.data()), input_.retracts[row] != 0, causeOf(row), work_);
    }

    void add(KeyEntry& entry, std::uint32_t row)
    {
        const std::int64_t matches = meet(row);
        if (own_.preserved && join_.showsAlone(matches)) emitOwn(row);
        JoinRow(packed_.data()).setMatches(matches);
        EntryStore::bytesToWrite(entry) += packed_;
        const std::int64_t expiry = own_.expiry(timeOf(row));
        if (expiry < EntryStore::timer(entry)) work_.state.setTimer(entry, expiry);
        // Every partner that the row could have had is forgotten.
        if (other_.expiry(timeOf(row) + own_.upperMs) <= work_.watermarkAt(input_, row))
            ++work_.late;
    }

    void applyHashed(JoinRows& stored, std::uint32_t row)
    {
        const BytesView packed = JoinRow(packed_.data()).packed();
        const bool retraction = input_.retracts[row] != 0;
        KeyEntry& entry = stored.entryFor(packed);
        Bytes& rows = EntryStore::bytesToWrite(entry);
        std::optional<JoinRow> found;
        JoinRow::forEach(rows, [&](JoinRow one) {
            if (one.packed() == packed) found = one;
        });
        if (!found && !retraction) return add(entry, row);
        if (!found) {
            ++work_.unmatched;
            return stored.dropIfEmpty(entry);
        }
        const std::uint32_t copies =
            retraction ? found->copies() - 1
                       : found->copies() + (own_.distinct && !own_.input.retracts ? 0 : 1);
        found->setCopies(copies);
        if (!own_.distinct || copies == 0) meet(row);
        if (own_.preserved && join_.showsAlone(found->matches())) emitOwn(row);
        if (copies > 0) return;
        rows.erase(static_cast<std::size_t>(found->all().data() - rows.data()),
                   found->all().size());
        stored.dropIfEmpty(entry);
    }

    void listPartners()
    {
        listed_ = true;
        partners_.clear();
        JoinRows(work_.state, otherKey_, keyHash(otherKey_), other_.hashed).listEntries(entries_);
        for (KeyEntry* const entry : entries_)
            JoinRow::forEach(EntryStore::bytes(*entry), [&](JoinRow row) {
                partners_.push_back({row, entry});
            });
        const auto earlier = [](const Partner& a, const Partner& b) {
            return a.row.timeMs() < b.row.timeMs();
        };
        if (join_.timed && !std::is_sorted(partners_.begin(), partners_.end(), earlier))
            std::stable_sort(partners_.begin(), partners_.end(), earlier);
    }

    // Emits the row's pairs, and returns their number unless the join is an inner one.
    std::int64_t meet(std::uint32_t row)
    {
        if (!listed_) listPartners();
        if (partners_.empty()) return 0;
        const std::int64_t watermarkMs = work_.watermarkAt(input_, row);
        const std::int64_t timeMs = timeOf(row);
        auto partner =
            std::partition_point(partners_.begin(), partners_.end(), [&](const Partner& one) {
                return one.row.timeMs() < timeMs + own_.lowerMs
                       || other_.expiry(one.row.timeMs()) <= watermarkMs;
            });
        for (; partner != partners_.end() && partner->row.timeMs() <= timeMs + own_.upperMs;
             ++partner) {
            if (partner->number == Partner::kPacked) {
                partner->number = pairs_.addPartner(partner->row.packed());
                byNumber_.resize(partner->number);
                byNumber_.push_back(&*partner);
            }
            for (std::uint32_t copies = other_.distinct ? 1 : partner->row.copies(); copies > 0;
                 --copies)
                pairs_.add(row, partner->number);
        }
        if (join_.kind != JoinKind::kInner) return settle(row);
        if (pairs_.size() >= kPairsAtOnce) flush();
        return 0;
    }

    // A pair and its partner alone are never in the output at the same time.
    std::int64_t settle(std::uint32_t row)
    {
        if (join_.condition) pairs_.keepMatching(*join_.condition);
        matched_.assign(pairs_.partners().begin(), pairs_.partners().end());
        const std::int64_t matches = std::ssize(matched_);
        const bool retraction = input_.retracts[row] != 0;
        if (!retraction) countMatches(1, row);
        join_.emitsPairs() ? pairs_.emit() : pairs_.discard();
        if (retraction) countMatches(-1, row);
        return matches;
    }

    void countMatches(std::int64_t change, std::uint32_t row)
    {
        for (std::size_t i = 0; other_.preserved && i < matched_.size(); ++i) {
            if (i > 0 && matched_[i] == matched_[i - 1]) continue;
            const Partner& partner = *byNumber_[matched_[i]];
            const bool shown = join_.showsAlone(partner.row.matches());
            work_.state.open(*partner.entry);
            partner.row.setMatches(std::max<std::int64_t>(0, partner.row.matches() + change));
            if (shown != join_.showsAlone(partner.row.matches()))
                emitAlone(other_, partner.row, shown, causeOf(row), work_);
        }
    }

    void flush()
    {
        if (join_.condition) pairs_.keepMatching(*join_.condition);
        pairs_.emit();
    }

    const JoinSettings& join_;
    const JoinSide& own_;
    const JoinSide& other_;
    const RowBatch& input_;
    StageWork& work_;
    const KeyGroups groups_;
    JoinPairs pairs_;
    // Of the current key.
    Bytes otherKey_;
    bool listed_ = false;
    std::vector<KeyEntry*> entries_;
    std::vector<Partner> partners_;  // by time
    std::vector<const Partner*> byNumber_;
    // Of the current row.
    Bytes packed_;
    std::vector<std::uint32_t> matched_;
};

class HashJoin final : public StageOperator {
public:
    explicit HashJoin(JoinSettings settings) : join_(std::move(settings)) {}

    void apply(std::span<RowBatch> sides, StageWork& work) const override
    {
        FS_CHECK(sides.size() == 2);
        JoinRun left(join_, 0, sides[0], work);
        JoinRun right(join_, 1, sides[1], work);
        if (!left.dependsOnOrder() && !right.dependsOnOrder()) {
            // The preserved side comes last, so that fewer of its rows are emitted alone first.
            const bool leftLast = join_.sides[0].preserved;
            (leftLast ? right : left).applyAll();
            return (leftLast ? left : right).applyAll();
        }
        std::array<std::uint32_t, 2> next{};
        const auto originOf = [&](std::size_t side) {
            return next[side] < sides[side].size() ? sides[side].origins[next[side]] : UINT64_MAX;
        };
        while (next[0] + next[1] < sides[0].size() + sides[1].size())
            next[0] < sides[0].size() && originOf(0) <= originOf(1) ? left.applyOne(next[0]++)
                                                                    : right.applyOne(next[1]++);
    }

    void onTimer(KeyEntry& entry, std::int64_t timerMs, StageWork& work) const override
    {
        const JoinSide& side = join_.sides[tagOfKey(entry.key()) % 2];
        const bool emits = side.preserved && join_.waits && join_.kind != JoinKind::kSemi;
        const RowCause cause{work.lastOrigin, slotOfPrefix(entry.key())};
        work.state.open(entry);
        Bytes& rows = EntryStore::bytesToWrite(entry);
        std::size_t kept = 0;
        std::int64_t nextMs = emits ? kNeverMs : kNoTime;
        JoinRow::forEach(rows, [&](JoinRow row) {
            const std::int64_t expiry = side.expiry(row.timeMs());
            if (expiry <= std::max(timerMs, work.watermarkMs)) {
                if (emits && row.matches() == 0) emitAlone(side, row, false, cause, work);
                return;
            }
            nextMs = emits ? std::min(nextMs, expiry) : std::max(nextMs, expiry);
            const BytesView all = row.all();
            std::memmove(rows.data() + kept, all.data(), all.size());
            kept += all.size();
        });
        rows.resize(kept);
        if (kept > 0) return work.state.setTimer(entry, nextMs);
        const Bytes headKey = JoinRows::headKeyOf(entry);
        JoinRows(work.state, headKey, keyHash(headKey), side.hashed).dropIfEmpty(entry);
    }

    void forget(BytesView key, StageWork& work) const override
    {
        Bytes headKey(key);
        std::vector<KeyEntry*> entries;
        for (const JoinSide& side : join_.sides) {
            JoinRows(work.state, headKey, keyHash(headKey), side.hashed).listEntries(entries);
            for (KeyEntry* const entry : entries) {
                work.state.open(*entry);
                work.state.erase(*entry);
            }
            ++headKey[kSlotPrefixBytes];
        }
    }

private:
    JoinSettings join_;
};

void setTimeBounds(const JoinOperator& operation, JoinSettings& join)
{
    auto& [left, right] = join.sides;
    if (operation.upperMs) {
        left.upperMs = *operation.upperMs;
        right.lowerMs = -left.upperMs;
        left.lifeMs = left.upperMs + 1;
    }
    if (operation.lowerMs) {
        left.lowerMs = *operation.lowerMs;
        right.upperMs = -left.lowerMs;
        right.lifeMs = right.upperMs + 1;
    }
    join.waits = operation.lowerMs && operation.upperMs;
    join.hasTtl = operation.ttlMs > 0 && !join.waits;
    for (JoinSide& side : join.sides)
        if (join.hasTtl && !side.lifeMs) side.lifeMs = operation.ttlMs;
    join.timed = left.lifeMs || right.lifeMs;
}

}  // namespace

MadeOperator makeJoinOperator(const Stage& stage, const JoinOperator& operation)
{
    if (operation.isTemporal) return makeTemporalJoin(stage, operation);
    JoinSettings join;
    join.kind = operation.kind;
    setTimeBounds(operation, join);
    if (operation.condition) {
        FS_TRY(join.condition, Evaluator::compile(*operation.condition));
    }
    for (const StageInput& input : stage.inputs) {
        if (join.timed && !input.timeColumn) return missingTimeColumn(stage);
        JoinSide& side = join.sides.at(input.side);
        side.hashed = side.hashed || input.retracts;
        side.input = input;
        side.input.retracts = side.hashed;
        side.columns = allColumns(input.columns.size());
    }
    auto& [left, right] = join.sides;
    left.preserved = join.kind != JoinKind::kInner && join.kind != JoinKind::kRight;
    right.preserved = join.kind == JoinKind::kRight || join.kind == JoinKind::kFull;
    right.firstOutput = left.columns.size();
    right.distinct = !join.emitsPairs() && !join.timed;
    right.hashed = right.hashed || right.distinct;
    return std::unique_ptr<StageOperator>(std::make_unique<HashJoin>(std::move(join)));
}

}  // namespace foreshard::sql
