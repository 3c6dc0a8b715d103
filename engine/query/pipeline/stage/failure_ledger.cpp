#include "engine/query/pipeline/stage/failure_ledger.h"

#include "engine/common/base/mutant.h"
#include "engine/common/wire/varint.h"
#include "engine/query/pipeline/operators/sorted_map.h"
#include "engine/query/pipeline/stage/stage_tags.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

// The failures of one slot, by their id. A value is the number of rows, the state and the text.
class FailureMap {
public:
    FailureMap(EntryStore& state, std::uint32_t slot, std::uint8_t tag)
        : root_(rootOf(slot, tag)), map_(state, root_, keyHash(root_))
    {
    }

    // Originals come before copies.
    static Bytes keyOf(const Failure& failure)
    {
        return static_cast<char>(failure.isCopy) + failure.id;
    }

    SortedMap& items() { return map_; }

    // `description` is used if the key is new.
    void add(BytesView key, std::uint64_t rows, BytesView description)
    {
        const std::optional<BytesView> stored = map_.find(key);
        Bytes value;
        appendNumber(value, rows + (stored ? rowsOf(*stored) : 0));
        value += stored ? stored->substr(sizeof rows) : description;
        map_.put(key, value);
    }

    // Removes one row. False: the map lacks it.
    bool remove(const Failure& failure)
    {
        Bytes key = keyOf(failure);
        if (failure.id.front() == Failure::kRangeId) {
            const BytesView table = BytesView(key).substr(0, key.size() - sizeof(std::uint64_t));
            const BytesView offset = BytesView(key).substr(table.size());
            Bytes range;
            // The id of a range is that of its first row, followed by the offset of its last.
            map_.scanBack(key + Bytes(offset.size() + 1, '\xff'), [&](BytesView before, BytesView) {
                if (before.starts_with(table) && before.size() > key.size()
                    && before.substr(key.size()) >= offset)
                    range = before;
                return false;
            });
            if (!range.empty()) key = std::move(range);
        }
        const std::optional<BytesView> stored = map_.find(key);
        if (!stored) return false;
        Bytes value(*stored);
        storeNumber(value.data(), rowsOf(value) - 1);
        rowsOf(value) == 0 ? map_.erase(key) : map_.put(key, value);
        return true;
    }

    static std::uint64_t rowsOf(BytesView value) { return loadNumber<std::uint64_t>(value.data()); }

private:
    static Bytes rootOf(std::uint32_t slot, std::uint8_t tag)
    {
        Bytes key;
        beginKey(key, slot, tag);
        return key;
    }

    Bytes root_;
    SortedMap map_;
};

}  // namespace

struct FailureLedger::Head {
    std::uint64_t open = 0;  // rows, with copies
    std::uint64_t openOriginals = 0;
    bool hasChanged = false;  // since the last publish()
    OutputHealth health = {};
};

FailureLedger::FailureLedger(EntryStore& state)
    : state_(state), slots_(state.slotsWithTag(kFailureHeadTag))
{
}

FailureLedger::Head FailureLedger::headOf(std::uint32_t slot) const
{
    Bytes key;
    beginKey(key, slot, kFailureHeadTag);
    Head head;
    const KeyEntry* const entry = state_.find(key, keyHash(key));
    if (entry == nullptr) return head;
    head.health.skippedRows = static_cast<std::uint64_t>(EntryStore::word(*entry));
    if (EntryStore::bytes(*entry).empty()) return head;
    NumberReader in(EntryStore::bytes(*entry));
    head.open = takeVarint(in);
    head.openOriginals = takeVarint(in);
    head.hasChanged = takeVarint(in) != 0;
    head.health.failedRows = takeVarint(in);
    head.health.state = SqlState{in.take<std::uint8_t>()};
    head.health.failure = in.rest();
    return head;
}

void FailureLedger::store(std::uint32_t slot, const Head& head)
{
    Bytes key;
    beginKey(key, slot, kFailureHeadTag);
    KeyEntry& entry = state_.open(key, keyHash(key));
    const bool isListed = EntryStore::word(entry) != 0 || !EntryStore::bytes(entry).empty();
    const bool hasFailures = head.open > 0 || head.health.isInError();
    if (!hasFailures && head.health.skippedRows == 0) {
        if (isListed) std::erase(slots_, slot);
        return state_.erase(entry);
    }
    if (!isListed) slots_.push_back(slot);
    EntryStore::setWord(entry, static_cast<std::int64_t>(head.health.skippedRows));
    Bytes& out = EntryStore::bytesToWrite(entry);
    out.clear();
    if (!hasFailures) return;
    for (const std::uint64_t number :
         {head.open, head.openOriginals, std::uint64_t{head.hasChanged}, head.health.failedRows})
        appendVarint(out, number);
    out.append(1, static_cast<char>(head.health.state)).append(head.health.failure);
}

void FailureLedger::apply(const Failures& failures)
{
    for (const Failure& failure : failures) {
        if (failure.kind == Failure::Kind::kSetAside) {
            for (const std::uint32_t slot : std::vector(slots_))
                if (slot >= failure.slot && slot < failure.slotsEnd) setAside(slot);
            continue;
        }
        Head head = headOf(failure.slot);
        failure.kind == Failure::Kind::kRaise ? raise(failure, head) : retract(failure, head);
        head.hasChanged = true;
        store(failure.slot, head);
    }
}

void FailureLedger::raise(const Failure& failure, Head& head)
{
    FailureMap(state_, failure.slot, kOpenFailuresTag)
        .add(FailureMap::keyOf(failure), failure.rows,
             static_cast<char>(failure.state) + failure.text);
    head.open += failure.rows;
    if (!failure.isCopy) head.openOriginals += failure.rows;
}

void FailureLedger::retract(const Failure& failure, Head& head)
{
    const std::uint64_t counted = failure.isCopy ? 0 : 1;
    if (FailureMap(state_, failure.slot, kOpenFailuresTag).remove(failure)) {
        FS_CHECK(head.open > 0 && head.openOriginals >= counted);
        --head.open;
        head.openOriginals -= counted;
    } else if (FailureMap(state_, failure.slot, kSetAsideTag).remove(failure)) {
        head.health.skippedRows -= std::min(counted, head.health.skippedRows);
    }
}

void FailureLedger::setAside(std::uint32_t slot)
{
    Head head = headOf(slot);
    if (head.open == 0) return;
    FailureMap open(state_, slot, kOpenFailuresTag);
    FailureMap aside(state_, slot, kSetAsideTag);
    open.items().scan({}, [&aside](BytesView key, BytesView value) {
        aside.add(key, FailureMap::rowsOf(value), {});
        return true;
    });
    open.items().clear();
    head.health.skippedRows += head.openOriginals;
    store(slot, {.hasChanged = true, .health = head.health});
}

bool FailureLedger::hasOpen() const
{
    return std::ranges::any_of(slots_,
                               [this](std::uint32_t slot) { return headOf(slot).open > 0; });
}

bool FailureLedger::hasUnpublished() const
{
    return std::ranges::any_of(slots_,
                               [this](std::uint32_t slot) { return headOf(slot).hasChanged; });
}

void FailureLedger::publish()
{
    for (const std::uint32_t slot : std::vector(slots_)) {
        Head head = headOf(slot);
        if (!head.hasChanged) continue;
        head.hasChanged = false;
        head.health = {.failedRows = head.openOriginals, .skippedRows = head.health.skippedRows};
        FailureMap open(state_, slot, kOpenFailuresTag);
        const std::optional<SortedMap::Item> first = open.items().first();
        FS_CHECK(first.has_value() == (head.open > 0));
        if (first && !mutant(Mutant::kHideFailure)) {
            const BytesView description = first->value.substr(sizeof(std::uint64_t));
            head.health.state = SqlState{static_cast<std::uint8_t>(description.front())};
            head.health.failure = description.substr(1);
        }
        store(slot, head);
    }
}

OutputHealth FailureLedger::health() const
{
    std::vector<std::uint32_t> slots = slots_;
    std::ranges::sort(slots);
    OutputHealth all;
    for (const std::uint32_t slot : slots)
        all.add(headOf(slot).health);
    return all;
}

}  // namespace foreshard::sql
