#include "engine/query/state/state_spill.h"

#include "engine/common/base/mutant.h"
#include "engine/common/base/timed_work.h"
#include "engine/query/state/key_changes.h"

#include <algorithm>
#include <numeric>

namespace foreshard {
namespace {

// An ordinary checkpoint copies the state twice, so shards change to files before memory is full.
constexpr double kActivePressure = 0.6;
// Up to this pressure, one step of eviction between two frames is enough.
constexpr double kUrgentPressure = 1.1;
// With skewed keys most new ones never return, so a key that did survives about this many passes.
constexpr std::size_t kPassesOfReused = 5;

// Returns the indexes in order of hash, key and index. Hashes are spread evenly, so a bucket sort
// leaves little to compare.
std::vector<std::uint32_t> orderOfEntries(const std::vector<StoredEntry>& entries)
{
    FS_CHECK(!entries.empty());
    const auto [low, high] = std::ranges::minmax(entries, {}, &StoredEntry::hash);
    const std::uint64_t lowest = low.hash;
    const auto shift = std::bit_width((high.hash - lowest) / (entries.size() + 1));
    std::vector<std::uint32_t> ends(entries.size() + 2);
    for (const StoredEntry& entry : entries)
        ++ends[((entry.hash - lowest) >> shift) + 1];
    std::partial_sum(ends.begin(), ends.end(), ends.begin());
    std::vector<std::uint32_t> order(entries.size());
    for (std::uint32_t i = 0; i < entries.size(); ++i)
        order[ends[(entries[i].hash - lowest) >> shift]++] = i;
    const auto precedes = [&entries](std::uint32_t a, std::uint32_t b) {
        if (entries[a].hash != entries[b].hash) return entries[a].hash < entries[b].hash;
        return std::pair(entries[a].key(), a) < std::pair(entries[b].key(), b);
    };
    std::uint32_t begin = 0;
    for (const std::uint32_t end : ends) {
        if (end > begin + 1) std::sort(order.begin() + begin, order.begin() + end, precedes);
        begin = end;
    }
    return order;
}

}  // namespace

std::uint64_t residentBytesOf(const KeyedState& state)
{
    // Variable parts have spare capacity, and during a pack there are two lists of changed keys.
    return state.keyBytes_ + state.keyBytes_ / 4 + state.table_.overheadBytes()
           + state.table_.size() * 2 * sizeof(void*) + state.timers_.memoryBytes();
}

void StateSpill::attach(KeyedState& state, const std::shared_ptr<SpillStore>& store, Disk& disk)
{
    FS_CHECK(state.keys() == 0);
    if (store) state.spill_ = std::make_shared<StateSpill>(state, store, disk);
}

StateSpill::StateSpill(KeyedState& state, std::shared_ptr<SpillStore> store, Disk& disk)
    : state_(state),
      store_(std::move(store)),
      disk_(disk),
      deleted_(std::make_unique<KeyTable>(state.operator_.initial())),
      aligned_(state.fixedBytes_ / sizeof(double))
{
}

StateSpill::~StateSpill() { store_->account(residentBytes_, 0); }

void StateSpill::note(const Status& status)
{
    if (status_.ok() && !status.ok()) status_ = status;
}

void StateSpill::activate()
{
    if (isActive()) return;
    while (state_.packing_ && !state_.packMore(KeyedState::kPartBytes)) {
    }
    state_.beginFrame();
    state_.spilled_ = true;
    state_.evicted_.open.resize(state_.open_.size());
    state_.spent_.reset();
    state_.timers_.setFeeder([this] { fetchTimers(); });
    state_.table_.forEach([this](KeyEntry& entry) {
        KeyedState::Changes(state_).markDirty(entry);
        entry.inPack = 0;
    });
}

void StateSpill::account()
{
    accountedSize_ = state_.keyBytes_ + state_.table_.size() + deletedBytes_;
    const std::uint64_t bytes = residentBytesOf(state_) + 2 * deletedBytes_;
    store_->account(std::exchange(residentBytes_, bytes), bytes);
}

void StateSpill::relieve()
{
    if (accountedSize_ != state_.keyBytes_ + state_.table_.size() + deletedBytes_) account();
    const bool walksTable = state_.cutting_ && state_.cutting_->from != state_.cutting_->end;
    if (walksTable || (state_.cutting_ && !isActive())) return;
    const std::size_t fileBytes = store_->options().fileBytes;
    const auto packs = [this] { return state_.packing_ && !state_.packing_->complete; };
    if (isActive() && packs()) drainPack(false);
    if (store_->pressure() > kActivePressure && residentBytes_ > fileBytes / 4 && !packs())
        activate();
    double limit = 1;
    while (status_.ok() && store_->pressure() > limit && store_->isLarge(residentBytes_)
           && state_.table_.size() + deleted_->size() > 1) {
        const TimedWork timed(WorkKind::kSpill);
        limit = kUrgentPressure;
        if (packs()) {
            state_.packMore(packStepBytes());
            continue;
        }
        activate();
        evict();
        account();
    }
}

void StateSpill::relieveAndCompact()
{
    relieve();
    while (status_.ok()) {
        const std::shared_ptr<Compaction> compaction = cold_.nextCompaction(store_, state_.keys());
        if (!compaction) return;
        note(compaction->step());
        note(store_->persist(disk_));
    }
}

void StateSpill::release(KeyEntry& entry, Bytes& dirty)
{
    if (entry.changedIn == state_.packNumber_)
        appendPackedKey(dirty, entry.key(), {entry.fixed(), state_.fixedBytes_},
                        entry.state().rest);
    state_.evicted_.count(state_.operator_, entry.key(), entry.state(), true);
    state_.erase(entry);
}

void StateSpill::evict()
{
    FS_CHECK(isActive());
    state_.beginFrame();
    KeyTable& table = state_.table_;
    const std::size_t fileBytes = store_->options().fileBytes;
    Bytes dirty = takeTombstones();
    dirty.reserve(fileBytes + fileBytes / 8);
    // Victims wait in a ring while their places in the index are fetched.
    std::array<KeyEntry*, 16> ring{};
    std::size_t victims = 0;
    std::size_t spared = 0;
    const std::size_t victimsMax = (table.size() + 3) / 4;
    const KeyTable::Place end = table.end();
    for (std::size_t bytes = 0; victims < victimsMax && bytes < fileBytes - fileBytes / 16;) {
        KeyEntry* const entry = table.next(hand_, end);
        if (entry == nullptr) {
            hand_ = {};
        } else if (entry->reused) {
            if (++spared % kPassesOfReused == 0) entry->reused = 0;
        } else if (!entry->touched) {
            entry->touched = 1;
            table.fetchPlace(keyHash(entry->key()));
            bytes += StoredEntry::kHeadBytes + entry->keyLength + state_.fixedBytes_
                     + entry->state().rest.size();
            if (KeyEntry* const due = std::exchange(ring[victims++ % ring.size()], entry))
                release(*due, dirty);
        }
    }
    for (KeyEntry* const due : ring)
        if (due != nullptr) release(*due, dirty);
    cold_.append(writeRun(dirty));
    const bool sparse = table.erasedEntries() > 2 * victims + table.size() / 8;
    if (sparse && !state_.cutting_)
        compactTable();
    else if (state_.timers_.size() > table.size() + table.size() / 2)
        state_.timers_.rebuild(table);
}

void StateSpill::compactTable()
{
    state_.table_.compact();
    hand_ = {};
    state_.timers_.rebuild(state_.table_);
    state_.changed_ = std::vector<KeyEntry*>();
    state_.table_.forEach([this](KeyEntry& entry) {
        if (entry.changedIn == state_.packNumber_) state_.changed_.push_back(&entry);
    });
}

KeyStateView StateSpill::viewOf(const StoredEntry& entry)
{
    char* const fixed = reinterpret_cast<char*>(aligned_.data());
    const BytesView value = entry.state();
    return {fixed, value.substr(value.copy(fixed, state_.fixedBytes_))};
}

std::optional<KeyStateView> StateSpill::lookUp(BytesView key, std::uint64_t hash)
{
    if (deleted_->find(key, hash) || (flushing_ && flushing_->find(key, hash))) return {};
    const TimedWork timed(WorkKind::kSpill);
    const Result<BytesView> packed = cold_.find(key, hash);
    if (!packed.ok()) note(packed.error());
    if (!packed.ok() || packed->empty()) return {};
    return viewOf({*packed});
}

KeyEntry& StateSpill::install(BytesView key, std::uint64_t hash, const KeyStateView& value)
{
    KeyEntry& entry = state_.add(key, hash);
    entry.inPack = 1;
    entry.reused = 1;
    KeyedState::Changes(state_).assign(entry, value, hash);
    state_.evicted_.count(state_.operator_, key, value, false);
    return entry;
}

KeyEntry* StateSpill::fetch(BytesView key, std::uint64_t hash)
{
    const std::optional<KeyStateView> value = lookUp(key, hash);
    return value ? &install(key, hash, *value) : nullptr;
}

void StateSpill::fetchTimers()
{
    while (status_.ok()) {
        const TimerPosition due = cold_.nextTimer();
        const TimerQueue::Timer* const resident = state_.timers_.nextResident();
        if (due >= (resident ? TimerPosition{resident->ms, resident->hash} : kNoTimer)) return;
        note(cold_.popTimers([this, &due](BytesView key) {
            // A resident key has a later timer, or none.
            if (state_.table_.find(key, due.second) != nullptr) return;
            const std::optional<KeyStateView> value = lookUp(key, due.second);
            if (!value || state_.operator_.wakeAt(*value) != due.first) return;
            KeyEntry& entry = install(key, due.second, *value);
            KeyedState::Changes(state_).markDirty(entry);
        }));
    }
}

bool StateSpill::forEachStoredKey(const std::function<void(BytesView key)>& visit)
{
    MergedScan scan(cold_.runs());
    while (const StoredEntry* const entry = scan.next())
        visit(entry->key());
    note(scan.status());
    return status_.ok();
}

void StateSpill::noteDeleted(BytesView key)
{
    const std::uint64_t hash = keyHash(key);
    if (deleted_->find(key, hash) != nullptr) return;
    deleted_->add(key, hash);
    deletedBytes_ += StoredEntry::kHeadBytes + key.size() + state_.fixedBytes_;
}

Bytes StateSpill::takeTombstones()
{
    const BytesView initial = state_.operator_.initial();
    Bytes packed;
    packed.reserve(std::exchange(deletedBytes_, 0));
    flushing_ = std::exchange(deleted_, std::make_unique<KeyTable>(initial));
    flushing_->forEach(
        [&](const KeyEntry& entry) { appendPackedKey(packed, entry.key(), initial, {}); });
    return packed;
}

SortedRun StateSpill::writeRun(BytesView packed)
{
    flushing_.reset();
    if (packed.empty()) return {};
    std::size_t count = 0;
    for (BytesView rest = packed; !rest.empty(); ++count)
        StoredEntry::takePacked(rest, state_.fixedBytes_);
    std::vector<StoredEntry> entries(count);
    for (StoredEntry& entry : entries) {
        entry.packed = StoredEntry::takePacked(packed, state_.fixedBytes_);
        entry.hash = keyHash(entry.key());
        const KeyStateView value = viewOf(entry);
        entry.deleted = state_.operator_.isSpent(value);
        if (!entry.deleted) entry.wakeMs = state_.operator_.wakeAt(value);
    }
    const std::vector<std::uint32_t> order = orderOfEntries(entries);
    RunWriter writer(*store_, state_.fixedBytes_, store_->options().fileBytes);
    for (std::size_t i = 0; i < count && status_.ok(); ++i) {
        constexpr std::size_t kAhead = 8;
        __builtin_prefetch(&entries[order[std::min(i + 2 * kAhead, count - 1)]]);
        __builtin_prefetch(entries[order[std::min(i + kAhead, count - 1)]].packed.data());
        const StoredEntry& entry = entries[order[i]];
        if (mutant(Mutant::kLoseTombstone) && entry.deleted) continue;
        const StoredEntry* const next = i + 1 < count ? &entries[order[i + 1]] : nullptr;
        if (next == nullptr || next->hash != entry.hash || next->key() != entry.key())
            note(writer.add(entry));
    }
    if (status_.ok()) note(writer.endFile());
    if (store_->writeBacklog() > SpillStore::kWriteBacklogMax) {
        const Status written = store_->persist(disk_);
        if (!isTransientWriteError(written)) note(written);
    }
    return std::move(writer.run());
}

Bytes StateSpill::pinManifest(const KeyTotals& totals, SortedRuns runs)
{
    std::erase_if(runs, [](const SortedRun& run) { return run.empty(); });
    StateManifest manifest{{totals.keys, totals.bytes}, pinned_.emplace_back(std::move(runs))};
    for (const OperatorFigures& member : totals.open)
        manifest.totals.insert(manifest.totals.end(), {member.open, member.bytes});
    return manifest.encode();
}

Status StateSpill::adopt(BytesView manifest)
{
    FS_TRY(StateManifest decoded, StateManifest::decode(manifest));
    FS_TRY_STATUS(store_->open(disk_, decoded));
    const std::vector<std::uint64_t>& totals = decoded.totals;
    bool fits = state_.keys() == 0 && totals.size() == 2 + 2 * state_.open_.size();
    for (const StateFileRef* ref : decoded.files())
        fits = fits && ref->file->summary().fixedBytes == state_.fixedBytes_;
    if (!fits) return Error{Errc::kCorrupt, "serialized state lists the files of another job"};
    activate();
    state_.evicted_ = {totals[0], totals[1]};
    for (std::size_t i = 2; i < totals.size(); i += 2)
        state_.evicted_.open.push_back({.open = totals[i], .bytes = totals[i + 1]});
    cold_.replace(std::move(decoded.runs));
    return {};
}

void StateSpill::beginPack()
{
    FS_CHECK(state_.packing_);
    pinned_.clear();
    packRuns_ = cold_.runs();
    packTotals_ = {state_.table_.size(), state_.keyBytes_, state_.open_};
    packTotals_.add(state_.evicted_, true);
    state_.packing_->out = takeTombstones();
}

void StateSpill::drainPack(bool complete)
{
    FS_CHECK(state_.packing_);
    KeyedState::Packing& packing = *state_.packing_;
    if (!complete && packing.out.size() < packStepBytes()) return;
    const TimedWork timed(WorkKind::kSpill);
    cold_.append(packRuns_.emplace_back(writeRun(std::exchange(packing.out, {}))));
    if (complete) packing.out = pinManifest(packTotals_, std::exchange(packRuns_, {}));
}

}  // namespace foreshard
