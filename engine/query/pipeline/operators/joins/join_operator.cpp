// A symmetric hash join: each row meets the stored rows of the other side, and is then stored
// itself.
#include "engine/common/model/rows/key_hashes.h"
#include "engine/query/pipeline/operators/aggregation/key_groups.h"
#include "engine/query/pipeline/operators/joins/join_pairs.h"
#include "engine/query/pipeline/operators/joins/join_rows.h"
#include "engine/query/pipeline/operators/operator_kinds.h"

#include <algorithm>
#include <array>

namespace foreshard::sql {
namespace {

struct JoinSide {
    StageInput input;
    ColumnList columns;  // that are stored
    PartnerColumns asPartner;
    JoinLayout layout;
    std::size_t firstOutput = 0;
    bool preserved = false;  // rows are also emitted alone, depending on their matches
    bool distinct = false;   // further copies of a row change nothing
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
        work.budget.bytes += kept.size() + columns.size();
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
          side_(side),
          groups_(input, own_.input.key, side),
          packed_(input, own_.columns, own_.layout.headBytes),
          pairs_(input, side, other_.asPartner, work)
    {
        for (std::size_t group = 0; group < groups_.size(); ++group) {
            const BytesView key = groups_.key(group);
            char* const other = otherKeyBytes_.allocate(key.size());
            otherKeys_.emplace_back(other, copyShort(other, key));
            other[kSlotPrefixBytes] ^= 1;
        }
        otherHashes_ = keyHashes(otherKeys_);
    }

    void applyAll()
    {
        for (std::size_t group = 0; group < groups_.size(); ++group) {
            groups_.prefetchAfter(group, work_.state.table());
            prefetchEntries(std::span(otherHashes_).subspan(group), work_.state.table());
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

    struct Meeting {
        bool isComplete = false;   // otherwise the budget is spent, and the row is deferred
        std::int64_t matches = 0;  // not counted in an inner join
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
        std::optional<JoinRows> stored;
        group_ = group;
        listed_ = false;
        for (const std::uint32_t row : rows) {
            if (!work_.budget.deferred.empty() || work_.budget.isSpent()) {
                work_.budget.deferred.push_back({side_, row});
                continue;
            }
            if (!stored)
                stored.emplace(work_.state, groups_.key(group), groups_.hash(group), own_.layout);
            const JoinRow own =
                JoinRow::begin(packed_.headOf(row), packed_[row].size(), timeOf(row), own_.layout);
            if (nullKey || timeOf(row) == kNullCell) {
                if (own_.preserved && join_.kind != JoinKind::kSemi)
                    emitOwn(own, row);
                else
                    ++work_.fates.skipped;
            } else if (own_.layout.hashed) {
                applyHashed(*stored, own, row);
            } else if (meetAsNew(own, row)) {
                noteStored(stored->append(own.all()), row);
            }
        }
    }

    void emitOwn(JoinRow own, std::uint32_t row)
    {
        emitAlone(own_, own, input_.retracts[row] != 0, causeOf(row), work_);
    }

    // False: the row is deferred.
    bool meetAsNew(JoinRow own, std::uint32_t row)
    {
        const auto [isComplete, matches] = meet(row);
        if (!isComplete) return false;
        if (own_.preserved && join_.showsAlone(matches)) emitOwn(own, row);
        own.setMatches(matches);
        return true;
    }

    void noteStored(KeyEntry& entry, std::uint32_t row)
    {
        if (!join_.timed) return;
        if (own_.lifeMs) ++work_.fates.held;
        const std::int64_t expiry = own_.expiry(timeOf(row));
        if (expiry < EntryStore::timer(entry)) work_.state.setTimer(entry, expiry);
        // Every partner that the row could have had is forgotten.
        if (other_.expiry(timeOf(row) + own_.upperMs) <= work_.watermarkAt(input_, row))
            ++work_.late;
    }

    void applyHashed(JoinRows& stored, JoinRow own, std::uint32_t row)
    {
        const bool retraction = input_.retracts[row] != 0;
        KeyEntry& entry = stored.entryFor(own.packed());
        Bytes& rows = EntryStore::bytesToWrite(entry);
        std::optional<JoinRow> found;
        JoinRow::forEach(rows, own_.layout, [&](JoinRow one) {
            if (one.packed() == own.packed()) found = one;
        });
        if (!found) {
            if (retraction) ++work_.unmatched;
            if (retraction || !meetAsNew(own, row)) return stored.dropIfEmpty(entry);
            rows += own.all();
            return noteStored(entry, row);
        }
        const std::uint32_t copies =
            retraction ? found->copies() - 1
                       : found->copies() + (own_.distinct && !own_.input.retracts ? 0 : 1);
        if ((!own_.distinct || copies == 0) && !meet(row).isComplete) return;
        found->setCopies(copies);
        if (own_.lifeMs) ++(retraction ? work_.fates.released : work_.fates.held);
        if (own_.preserved && join_.showsAlone(found->matches())) emitOwn(own, row);
        if (copies > 0) return;
        rows.erase(static_cast<std::size_t>(found->all().data() - rows.data()),
                   found->all().size());
        stored.dropIfEmpty(entry);
    }

    void listPartners()
    {
        listed_ = true;
        partners_.clear();
        JoinRows(work_.state, otherKeys_[group_], otherHashes_[group_], other_.layout)
            .listEntries(entries_);
        for (std::size_t i = 0, fetched = 0; i < entries_.size(); ++i) {
            constexpr std::size_t kPagesAhead = 4;
            while (fetched < std::min(i + kPagesAhead, entries_.size() - 1))
                entries_[fetched++]->prefetchRest();
            JoinRow::forEach(EntryStore::bytes(*entries_[i]), other_.layout, [&](JoinRow row) {
                partners_.push_back({row, entries_[i]});
            });
        }
        const auto earlier = [](const Partner& a, const Partner& b) {
            return a.row.timeMs() < b.row.timeMs();
        };
        if (join_.timed && !std::is_sorted(partners_.begin(), partners_.end(), earlier))
            std::stable_sort(partners_.begin(), partners_.end(), earlier);
    }

    // Emits the row's pairs.
    Meeting meet(std::uint32_t row)
    {
        WorkBudget& budget = work_.budget;
        RowProgress progress = std::exchange(budget.progress, {});
        if (!listed_) listPartners();
        if (partners_.empty()) return {true, progress.matches};
        const std::span<Partner> partners = partnersOf(row);
        const bool isInner = join_.kind == JoinKind::kInner;
        const std::size_t ownBytes = packed_[row].size() + groups_.key(group_).size();
        while (progress.position < partners.size()) {
            if (budget.isSpent()) break;
            addPairs(row, partners[progress.position++], ownBytes);
            // Earlier plans emit all pairs of an outer join's row together.
            if (!pairs_.isFull() || (!isInner && !budget.isLimited())) continue;
            isInner ? flush() : void(progress.matches += settle(row));
        }
        if (!isInner) progress.matches += settle(row);
        if (progress.position >= partners.size()) return {true, progress.matches};
        budget.progress = progress;
        budget.deferred.push_back({side_, row});
        return {};
    }

    // Those within the time bounds that have not expired.
    std::span<Partner> partnersOf(std::uint32_t row)
    {
        if (!join_.timed) return partners_;
        const std::int64_t watermarkMs = work_.watermarkAt(input_, row);
        const std::int64_t timeMs = timeOf(row);
        const auto first = std::ranges::partition_point(partners_, [&](const Partner& one) {
            return one.row.timeMs() < timeMs + own_.lowerMs
                   || other_.expiry(one.row.timeMs()) <= watermarkMs;
        });
        return {first, std::partition_point(first, partners_.end(), [&](const Partner& one) {
                    return one.row.timeMs() <= timeMs + own_.upperMs;
                })};
    }

    void addPairs(std::uint32_t row, Partner& partner, std::size_t ownBytes)
    {
        if (partner.number == Partner::kPacked) {
            partner.number = pairs_.addPartner(partner.row.packed());
            if (other_.preserved) {
                byNumber_.resize(partner.number);
                byNumber_.push_back(&partner);
            }
        }
        const std::uint32_t copies = other_.distinct ? 1 : partner.row.copies();
        for (std::uint32_t copy = 0; copy < copies; ++copy)
            pairs_.add(row, partner.number, ownBytes + partner.row.all().size());
        work_.budget.steps += copies;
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
    std::uint8_t side_;
    const KeyGroups groups_;
    PackedRows packed_;
    JoinPairs pairs_;
    // The other side's key of each group.
    ByteArena otherKeyBytes_;
    std::vector<BytesView> otherKeys_;
    std::vector<std::uint64_t> otherHashes_;
    // Of the current key.
    std::size_t group_ = 0;
    bool listed_ = false;
    std::vector<KeyEntry*> entries_;
    std::vector<Partner> partners_;  // by time
    std::vector<const Partner*> byNumber_;
    std::vector<std::uint32_t> matched_;  // of the current row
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
        const BytesView rows = EntryStore::bytes(entry);
        std::size_t kept = 0;
        std::int64_t nextMs = emits ? kNeverMs : kNoTime;
        JoinRow::forEach(rows, side.layout, [&](JoinRow row) {
            const std::int64_t expiry = side.expiry(row.timeMs());
            if (expiry <= std::max(timerMs, work.watermarkMs)) {
                if (emits && row.matches() == 0) emitAlone(side, row, false, cause, work);
                work.fates.released += row.copies();
                return;
            }
            nextMs = emits ? std::min(nextMs, expiry) : std::max(nextMs, expiry);
            const BytesView all = row.all();
            std::memmove(entry.resetRest(rows.size()) + kept, all.data(), all.size());
            kept += all.size();
        });
        // Most keys of a join with time bounds have one entry, without pages.
        if (kept == 0 && tagOfKey(entry.key()) < JoinRows::kPageTag && EntryStore::word(entry) == 0)
            return work.state.erase(entry);
        if (kept < rows.size()) EntryStore::bytesToWrite(entry).resize(kept);
        if (kept > 0) return work.state.setTimer(entry, nextMs);
        const Bytes headKey = JoinRows::headKeyOf(entry);
        JoinRows(work.state, headKey, keyHash(headKey), side.layout).dropIfEmpty(entry);
    }

    void forget(BytesView key, StageWork& work) const override
    {
        Bytes headKey(key);
        std::vector<KeyEntry*> entries;
        for (const JoinSide& side : join_.sides) {
            JoinRows(work.state, headKey, keyHash(headKey), side.layout).listEntries(entries);
            for (KeyEntry* const entry : entries) {
                if (side.lifeMs)
                    JoinRow::forEach(EntryStore::bytes(*entry), side.layout,
                                     [&work](JoinRow row) { work.fates.released += row.copies(); });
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

// A compact side stores only the fields that it uses, and no key that a partner can supply.
void chooseLayout(JoinSide& side, const StageInput& other, bool timed, bool isCompact)
{
    const bool hashed = side.input.retracts || side.distinct;
    side.layout = isCompact ? JoinLayout::of(hashed, timed, side.preserved)
                            : JoinLayout::of(true, true, true);
    side.layout.hashed = hashed;
    side.layout.growsPages = isCompact;
    const ColumnList& key = side.input.key;
    for (std::size_t i = 0; i < side.input.columns.size(); ++i) {
        const Field& field = side.input.columns[i];
        const auto part = static_cast<std::size_t>(std::ranges::find(key, i) - key.begin());
        if (isCompact && !side.preserved && part < key.size()
            && other.columns[other.key[part]].type == field.type) {
            side.asPartner.sources.push_back({false, other.key[part]});
            continue;
        }
        side.asPartner.sources.push_back({true, side.columns.size()});
        side.asPartner.stored.push_back(field);
        side.columns.push_back(i);
    }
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
        const bool retracts = side.input.retracts || input.retracts;
        side.input = input;
        side.input.retracts = retracts;
    }
    auto& [left, right] = join.sides;
    left.preserved = join.kind != JoinKind::kInner && join.kind != JoinKind::kRight;
    right.preserved = join.kind == JoinKind::kRight || join.kind == JoinKind::kFull;
    right.firstOutput = left.input.columns.size();
    right.distinct = !join.emitsPairs() && !join.timed;
    chooseLayout(left, right.input, join.timed, stage.isRevised);
    chooseLayout(right, left.input, join.timed, stage.isRevised);
    return std::unique_ptr<StageOperator>(std::make_unique<HashJoin>(std::move(join)));
}

}  // namespace foreshard::sql
