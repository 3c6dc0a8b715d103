#include "engine/query/state/keyed_state.h"

#include "engine/common/base/mutant.h"
#include "engine/query/state/key_changes.h"
#include "engine/query/state/key_emitter.h"
#include "engine/query/state/spill_reshard.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <limits>
#include <new>
#include <stdexcept>
#include <utility>

namespace foreshard {
namespace {

// Of a packed entry: two lengths.
constexpr std::size_t kHeadBytes = 2 * sizeof(std::uint32_t);
// What an entry has room for. A full pack forgets all numbers, long before one comes again.
constexpr std::uint32_t kPackNumberMax = (1U << 24U) - 1;
// A piece ends after the step that fills it.
constexpr std::size_t kPartCapacity = KeyedState::kPartBytes / 2 * 3 - 1;
constexpr std::size_t kUndoBytesKept = 1U << 20U;  // between two frames

void pack(Bytes& out, KeyEntry& entry, std::size_t fixedBytes, std::uint32_t side)
{
    appendPackedKey(out, entry.key(), {entry.fixed(), fixedBytes}, entry.state().rest);
    entry.changedIn = 0;
    entry.inPack = 1;
    entry.side = side & 1U;
}

// Each step needs the memory that the previous one has fetched.
[[gnu::always_inline]] inline void prefetchAhead(std::span<KeyEntry* const> entries)
{
    constexpr std::size_t kStep = 6;
    if (entries.size() <= 3 * kStep) return;
    __builtin_prefetch(entries[3 * kStep], 1);
    __builtin_prefetch(entries[2 * kStep]->fixed());
    __builtin_prefetch(entries[2 * kStep]->rest.get());
    entries[kStep]->prefetchRest();
}

// Ends a piece of a pack that has become long.
void cutOff(Bytes& out, Pieces& pieces)
{
    if (out.size() < KeyedState::kPartBytes) return;
    pieces.emplace_back(std::exchange(out, {}));
    out.reserve(kPartCapacity);
}

// `fixed` is empty for an entry of FinalRows. False: the pack ends within the entry.
inline bool takeEntry(NumberReader& reader, std::size_t fixedBytes, BytesView& key,
                      BytesView& fixed, BytesView& rest)
{
    const BytesView head = reader.takeBytes(kHeadBytes);
    if (!reader.ok()) return false;
    const auto keyLength = loadNumber<std::uint32_t>(head.data());
    key = reader.takeBytes(keyLength & ~FinalRows::kMark);
    fixed = reader.takeBytes((keyLength & FinalRows::kMark) != 0 ? 0 : fixedBytes);
    rest = reader.takeBytes(loadNumber<std::uint32_t>(head.data() + sizeof keyLength));
    return reader.ok();
}

Error truncatedState() { return {Errc::kCorrupt, "serialized state is truncated"}; }

Bytes packAtOnce(KeyedState& state, KeyedState::Pack what)
{
    state.beginPack(what);
    while (!state.packMore(KeyedState::kPartBytes)) {
    }
    return joined(state.takePacked());
}

}  // namespace

SlotFilter inSlots(std::vector<SlotRange> slots)
{
    return {[slots = std::move(slots)](std::uint32_t slot) {
        return std::any_of(slots.begin(), slots.end(), [slot](const SlotRange& range) {
            return slot >= range.first && slot < range.last;
        });
    }};
}

SlotFilter leaving(std::vector<SlotRange> slots, std::vector<SlotRange> shared)
{
    return {[own = inSlots(std::move(slots)), gone = inSlots(std::move(shared))](
                std::uint32_t slot) { return !own.has(slot) || gone.has(slot); }};
}

KeyedState::KeyedState(const KeyedOperator& keyed)
    : operator_(keyed),
      sole_(keyed.soleTimedMember()),
      fixedBytes_(keyed.initial().size()),
      table_(keyed.initial()),
      timers_(sole_ != nullptr ? *sole_ : keyed),
      final_(keyed.members()),
      open_(keyed.members())
{
}

KeyedState::Entry& KeyedState::add(BytesView key, std::uint64_t hash, std::size_t inlineBytes)
{
    Entry& entry = table_.add(key, hash, inlineBytes);
    entry.side = side_ & 1U;
    entry.inPack = 0;
    entry.reused = 0;
    entry.touched = 0;
    // In the memory of a forgotten key it may be among the changed ones already.
    if (entry.changedIn != packNumber_) entry.changedIn = 0;
    keyBytes_ += key.size() + entry.inlineBytes;
    Changes(*this).measure(entry.state(), true);
    return entry;
}

void KeyedState::erase(Entry& entry)
{
    keyBytes_ -= entry.keyLength + entry.state().rest.size();
    Changes(*this).measure(entry.state(), false);
    table_.erase(entry);
}

std::vector<OperatorFigures> KeyedState::figures() const
{
    const std::size_t bytes = keyBytes_ + evicted_.bytes + keys() * (kHeadBytes + fixedBytes_);
    if (open_.empty()) return {{.open = keys(), .bytes = bytes}};
    KeyTotals totals{.open = open_};
    totals.add(evicted_, true);
    std::size_t shared = bytes;
    for (const OperatorFigures& own : totals.open)
        shared -= own.bytes;
    std::vector<OperatorFigures> all = final_.figures();
    for (std::size_t i = 0; i < all.size(); ++i) {
        all[i].add(totals.open[i]);
        all[i].bytes += shared / all.size();
    }
    return all;
}

void KeyedState::beginFrame()
{
    Changes(*this).settle();
    rowBytes_ = 0;
}

void KeyedState::Changes::settle()
{
    for (const Undo& undo : all_.undo_.entries) {
        undo.entry->touched = 0;
        forgetIfSpent(*undo.entry);
    }
    all_.undo_.entries.clear();
    all_.undo_.bytes.clear();
    if (all_.undo_.bytes.capacity() > kUndoBytesKept) all_.undo_.bytes.shrink_to_fit();
    all_.final_.beginFrame();
}

void KeyedState::Changes::forgetIfSpent(Entry& entry)
{
    if (all_.open_.empty() || !timed().isSpent(entry.state())) return;
    if (all_.spilled_ && entry.inPack) all_.spill_->noteDeleted(entry.key());
    if (auto& spent = all_.spent_; spent && entry.inPack) {
        if (spent->empty() || spent->back().size() >= kPartBytes) spent->emplace_back();
        appendPackedKey(spent->back(), entry.key(), all_.operator_.initial(), {});
    }
    all_.erase(entry);
}

void KeyedState::Changes::touch(Entry& entry, bool added)
{
    if (entry.touched) return;
    entry.touched = 1;
    remember(entry, added);
}

void KeyedState::Changes::remember(Entry& entry, bool added)
{
    const bool marked = entry.changedIn != all_.packNumber_;
    if (marked) markChanged(entry);
    const BytesView rest = entry.state().rest;
    all_.undo_.entries.push_back({&entry, rest.size(), added, marked});
    all_.undo_.bytes.append(entry.fixed(), all_.fixedBytes_).append(rest);
}

void KeyedState::Changes::markChanged(Entry& entry)
{
    if (all_.packing_ && all_.packing_->lacks(entry)) {
        pack(all_.packing_->out, entry, all_.fixedBytes_, all_.side_);
        if (!all_.spilled_) cutOff(all_.packing_->out, all_.packing_->parts);
    }
    all_.changed_.push_back(&entry);
    entry.changedIn = all_.packNumber_ & kPackNumberMax;
}

KeyEntry* KeyedState::Changes::find(BytesView key, std::uint64_t hash)
{
    Entry* const entry = all_.table_.find(key, hash);
    if (!all_.spilled_) return entry;
    if (entry == nullptr) return all_.spill_->fetch(key, hash);
    entry->reused = 1;
    return entry;
}

void KeyedState::Changes::assign(Entry& entry, const KeyStateView& value, std::uint64_t hash)
{
    const auto copy = [&](const KeyState&) {
        std::memcpy(entry.fixed(), value.fixed, all_.fixedBytes_);
        const bool fits = value.rest.size() == entry.inlineBytes;
        entry.rest = fits ? nullptr : std::make_unique<Bytes>(value.rest);
        if (fits) copyShort(entry.inlined(), value.rest);
    };
    changeState(entry, copy, hash);
}

void KeyedState::Changes::markLoaded(Entry& entry)
{
    if (all_.spilled_) return markDirty(entry);
    entry.inPack = 1;
}

void KeyedState::Changes::unite(BytesView key, std::uint64_t hash, const KeyStateView& theirs,
                                const KeyFilter& merged)
{
    Entry* const found = find(key, hash);
    Entry& entry = found == nullptr ? all_.add(key, hash) : *found;
    markLoaded(entry);
    if (found == nullptr || (merged && !merged(key))) return assign(entry, theirs, hash);
    changeState(entry, [&](const KeyState& state) { all_.operator_.merge(state, theirs); });
}

void KeyedState::apply(const RecordView& record, std::uint64_t hash, RowTaker* rows)
{
    Entry* const found = Changes(*this).find(record.key, hash);
    Entry& entry = found == nullptr ? add(record.key, hash) : *found;
    Changes(*this).touch(entry, found == nullptr);
    KeyEmitter out(*this, rows, record.offset, entry.key());
    Changes(*this).changeState(entry, [&](const KeyState& state) {
        if (record.streamTimeMs != kNoTime)
            catchUp(operator_, state, record.streamTimeMs, out.orNull());
        operator_.apply(state, record, out.orNull());
    });
    if (open_.empty()) return;
    if (entry.state().rest.size() > kKeyBytesMax)
        throw std::length_error(
            "its key has more than 24 MiB of state: use a finer key, or a shorter span or "
            "lateness");
    if (rowBytes_ > kRowBytesMax)
        throw std::length_error(
            "its frame outputs more than 24 MiB: use a finer key, a shorter span or a lower "
            "--rate, or select fewer fields");
}

std::size_t KeyedState::passTime(std::int64_t timeMs, Offset offset, RowTaker* rows,
                                 std::size_t most)
{
    constexpr std::size_t kManyRowBytes = 2U << 20U;
    Changes changes(*this);
    changes.settle();
    std::size_t called = 0;
    for (; called < most && rowBytes_ < kManyRowBytes; ++called) {
        const TimerQueue::Timer* const next = timers_.next();
        if (next == nullptr || next->ms > timeMs) break;
        const TimerQueue::Timer timer = *next;
        Entry& entry = *timer.entry;
        if (entry.changedIn != packNumber_) changes.markChanged(entry);
        KeyEmitter out(*this, rows, offset, entry.key());
        const auto call = [&](const KeyState& state) {
            operator_.onTime(state, timer.ms, out.orNull());
        };
        changes.changeState(entry, call, timer.hash);
        changes.forgetIfSpent(entry);
    }
    final_.expire(timeMs);
    final_.beginFrame();
    return called;
}

void KeyedState::takeBack()
{
    for (; !undo_.entries.empty(); undo_.entries.pop_back()) {
        Undo& last = undo_.entries.back();
        Entry& entry = *last.entry;
        if (last.marked) changed_.pop_back();
        const std::size_t at = undo_.bytes.size() - fixedBytes_ - last.restBytes;
        Changes(*this).changeState(entry, [&](const KeyState&) {
            std::memcpy(entry.fixed(), undo_.bytes.data() + at, fixedBytes_);
            entry.rest = last.restBytes == 0
                             ? nullptr
                             : std::make_unique<Bytes>(undo_.bytes, at + fixedBytes_);
        });
        undo_.bytes.resize(at);
        entry.touched = 0;
        if (last.marked) entry.changedIn = 0;
        if (last.added) erase(entry);
    }
    final_.takeBack();
}

void KeyedState::beginPack(Pack what)
{
    FS_CHECK(!packing_);
    beginFrame();
    packing_ = std::make_unique<Packing>();
    Packing& packing = *packing_;
    packing.what = spilled_ ? Pack::kChanges : what;
    packing.number = packNumber_;
    packNumber_ = packNumber_ % kPackNumberMax + 1;
    packing.changed = std::exchange(changed_, {});
    const bool full = packing.what == Pack::kFull;
    if (full) side_ ^= 1U;
    packing.side = side_;
    packing.parts = final_.pack(full || spilled_);
    if (spilled_) return spill_->beginPack();
    // In front of the states: a forgotten key may have come again.
    if (!full && spent_)
        for (Bytes& keys : *spent_)
            packing.parts.emplace_back(std::move(keys));
    spent_.emplace();
    packing.end = table_.end();
    const std::size_t entries = full ? keys() : packing.changed.size();
    const std::size_t entryBytes = kHeadBytes + fixedBytes_ + keyBytes_ / (table_.size() + 1);
    packing.out.reserve(std::min(kPartCapacity, entries * entryBytes));
}

bool KeyedState::packMore(std::size_t bytes)
{
    Packing& packing = *packing_;
    if (packing.complete) return true;
    if (!spilled_) cutOff(packing.out, packing.parts);
    packing.complete = Changes(*this).packSome(bytes);
    if (spilled_) spill_->drainPack(packing.complete);
    return packing.complete;
}

bool KeyedState::Changes::packSome(std::size_t bytes)
{
    Packing& packing = *all_.packing_;
    const std::size_t until = packing.out.size() + bytes;
    while (packing.what == Pack::kFull && packing.out.size() < until) {
        Entry* const entry = all_.table_.next(packing.from, packing.end);
        if (entry == nullptr) return true;
        if (packing.lacks(*entry)) pack(packing.out, *entry, all_.fixedBytes_, all_.side_);
    }
    if (packing.what == Pack::kFull) return packing.from == packing.end;
    for (; packing.next < packing.changed.size() && packing.out.size() < until; ++packing.next) {
        prefetchAhead(std::span(packing.changed).subspan(packing.next));
        Entry& entry = *packing.changed[packing.next];
        if (!entry.gone && packing.lacks(entry))
            pack(packing.out, entry, all_.fixedBytes_, all_.side_);
    }
    return packing.next == packing.changed.size();
}

Pieces KeyedState::takePacked()
{
    const std::unique_ptr<Packing> packing = std::move(packing_);
    packing->parts.emplace_back(std::move(packing->out));
    return std::move(packing->parts);
}

Pieces& packedPartsOf(KeyedState& state) { return state.packing_->parts; }

Bytes KeyedState::packFull() { return packAtOnce(*this, Pack::kFull); }
Bytes KeyedState::packChanges() { return packAtOnce(*this, Pack::kChanges); }

Status KeyedState::load(BytesView packed, const KeyFilter& wanted)
{
    beginFrame();
    taggedSlots_.clear();
    if (spill_ && StateManifest::isOne(packed)) return spill_->adopt(packed);
    // The next pack may be a delta on this one.
    if (!spent_ && !spilled_ && !mutant(Mutant::kDeltaKeepsDeleted)) spent_.emplace();
    NumberReader reader(packed);
    // Read ahead, so that the table has time to fetch their places: with millions of keys the load
    // is waiting for memory and little else.
    std::array<Packed, 32> some;
    std::vector<double> fixed(fixedBytes_ / sizeof(double));  // aligned, as an operator expects it
    while (!reader.rest().empty()) {
        std::size_t count = 0;
        while (count < some.size() && !reader.rest().empty()) {
            Packed& one = some[count];
            if (!takeEntry(reader, fixedBytes_, one.key, one.fixed, one.rest))
                return truncatedState();
            const bool row = one.fixed.empty();
            if (wanted && !(row && FinalRows::isSpillEntry(one.rest)) && !wanted(one.key)) continue;
            if (row) {
                FS_TRY_STATUS(final_.load(one.key, one.rest));
                continue;
            }
            one.hash = keyHash(one.key);
            table_.fetchPlace(one.hash);
            ++count;
        }
        for (std::size_t i = 0; i < count; ++i)
            table_.fetchEntry(some[i].hash);
        for (std::size_t i = 0; i < count; ++i)
            FS_TRY_STATUS(loadOne(some[i], reinterpret_cast<char*>(fixed.data())));
        if (spill_) spill_->relieveAndCompact();
    }
    return spill_ ? spill_->status() : Status{};
}

Status KeyedState::loadOne(const Packed& packed, char* fixed)
{
    std::memcpy(fixed, packed.fixed.data(), fixedBytes_);
    FS_TRY_STATUS(operator_.check({fixed, packed.rest}));
    Entry* const found = Changes(*this).find(packed.key, packed.hash);
    const std::size_t inlineBytes = operator_.allowsInlineBytes() ? packed.rest.size() : 0;
    Entry& entry = found == nullptr ? add(packed.key, packed.hash, inlineBytes) : *found;
    Changes(*this).markLoaded(entry);
    Changes(*this).assign(entry, {fixed, packed.rest}, packed.hash);
    if (!operator_.isSpent(entry.state())) return {};
    if (spilled_ && entry.inPack) spill_->noteDeleted(entry.key());
    erase(entry);
    return {};
}

void KeyedState::unite(const KeyedState& other, const KeyFilter& merged)
{
    beginFrame();
    taggedSlots_.clear();
    final_.unite(other.final_);
    if (spilled_ || other.spilled_) return SpillReshard::unite(*this, other, merged);
    reserve(keys() + other.keys());
    // Some at a time, as in load(): else it waits for memory at every key.
    struct Theirs {
        BytesView key;
        KeyStateView state;
        std::uint64_t hash = 0;
    };
    std::array<Theirs, 32> some;
    std::size_t count = 0;
    const auto take = [&] {
        for (std::size_t i = 0; i < count; ++i)
            table_.fetchEntry(some[i].hash);
        for (std::size_t i = 0; i < count; ++i)
            Changes(*this).unite(some[i].key, some[i].hash, some[i].state, merged);
        count = 0;
    };
    other.forEach([&](BytesView key, const KeyStateView& theirs) {
        if (operator_.isSpent(theirs)) return;
        some[count] = {key, theirs, keyHash(key)};
        table_.fetchPlace(some[count].hash);
        if (++count == some.size()) take();
    });
    take();
}

void KeyedState::beginCut(const SlotShare& ofSlot, std::size_t parts)
{
    FS_CHECK(!cutting_);
    beginFrame();
    auto share = [ofSlot](BytesView key) { return ofSlot(slotOfHash(keyHash(key))); };
    timers_.removeIf([&](BytesView key) { return share(key) != kStays; });
    for (auto& [tag, slots] : taggedSlots_)
        std::erase_if(slots, [&](std::uint32_t slot) { return ofSlot(slot) != kStays; });
    cutting_ = std::make_unique<Cutting>();
    if (spilled_) cutting_->spilled = std::make_shared<SpillReshard>(*this, ofSlot, parts);
    cutting_->share = std::move(share);
    cutting_->end = table_.end();
    cutting_->parts.resize(parts);
    for (std::size_t part = 0; part < parts; ++part)
        cutting_->out.push_back(
            final_.packSpilledOf([&](std::uint32_t slot) { return ofSlot(slot) == part; }));
    final_.keepSpilledOf([&](std::uint32_t slot) { return ofSlot(slot) == kStays; });
    final_.removeIf([&cutting = *cutting_](const FinalRows::Row& row) {
        const std::size_t part = cutting.share(row.key);
        if (part < cutting.out.size())
            cutOff(cutting.out[part] += row.packed, cutting.parts[part].state);
        return part != kStays;
    });
}

bool KeyedState::cutMore(std::size_t entries)
{
    Cutting& cutting = *cutting_;
    beginFrame();  // the entries of the last frame are not taken back any more
    for (; entries > 0; --entries) {
        Entry* const entry = table_.next(cutting.from, cutting.end);
        if (entry == nullptr) break;
        const std::size_t part = cutting.share(entry->key());
        if (part == kStays) continue;
        if (cutting.spilled) {
            cutting.spilled->take(*entry, part);
            continue;
        }
        if (packing_ && packing_->lacks(*entry)) pack(packing_->out, *entry, fixedBytes_, side_);
        if (part != kForgotten) {
            Bytes& out = cutting.out[part];
            pack(out, *entry, fixedBytes_, side_);
            ++cutting.parts[part].keys;
            cutOff(out, cutting.parts[part].state);
        }
        erase(*entry);
    }
    if (entries == 0) return false;
    if (cutting.spilled && !cutting.spilled->finishSome(entries, cutting.parts)) return false;
    for (Entry* const entry : changed_)
        if (entry->gone) entry->changedIn = 0;
    std::erase_if(changed_, [](const Entry* entry) { return entry->gone != 0; });
    return true;
}

std::vector<KeyedState::Part> KeyedState::takeCut()
{
    const std::unique_ptr<Cutting> cutting = std::move(cutting_);
    for (std::size_t i = 0; i < cutting->parts.size(); ++i) {
        Pieces& state = cutting->parts[i].state;
        if (!cutting->out[i].empty() || state.empty())
            state.emplace_back(std::move(cutting->out[i]));
    }
    return std::move(cutting->parts);
}

Status checkPack(const KeyedOperator& keyed, BytesView packed)
{
    const std::size_t fixedBytes = keyed.initial().size();
    std::vector<double> aligned(fixedBytes / sizeof(double));
    char* const copy = reinterpret_cast<char*>(aligned.data());
    FinalRows rows(keyed.members());
    BytesView key, fixed, rest;
    for (NumberReader reader(packed); !reader.rest().empty();) {
        if (!takeEntry(reader, fixedBytes, key, fixed, rest)) return truncatedState();
        copyShort(copy, fixed);
        FS_TRY_STATUS(fixed.empty() ? rows.load(key, rest) : keyed.check({copy, rest}));
    }
    return {};
}

Pieces cutOut(KeyedState& state, const SlotFilter& keys)
{
    state.beginCut([&keys](std::uint32_t slot) { return keys.has(slot) ? 0 : kStays; }, 1);
    while (!state.cutMore(SIZE_MAX)) {
    }
    return std::move(state.takeCut().front().state);
}

}  // namespace foreshard
