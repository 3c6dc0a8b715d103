#include "engine/storage/spill/cold_tier.h"

#include "engine/common/model/rows/key_hash.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kLargePageBytes = 16U << 10U;

bool firesLater(const StateFileRef* a, const StateFileRef* b)
{
    return a->timersFrom > b->timersFrom;
}

}  // namespace

Compaction::Compaction(std::shared_ptr<SpillStore> store, const SortedRuns& runs, std::size_t first)
    : store_(std::move(store)),
      first_(first),
      end_(runs.size()),
      scan_(SortedRuns(runs.begin() + static_cast<std::ptrdiff_t>(first), runs.end())),
      writer_(*store_, runs.front().front().file->summary().fixedBytes, store_->options().fileBytes)
{
}

Status Compaction::step()
{
    if (next_ == nullptr) next_ = scan_.next();
    for (; next_ != nullptr && !writer_.endsFileBefore(*next_); next_ = scan_.next())
        if (!next_->deleted || first_ > 0) FS_TRY_STATUS(writer_.add(*next_));
    if (!scan_.status().ok()) return scan_.status().error();
    FS_TRY_STATUS(writer_.endFile());
    done_ = next_ == nullptr;
    return {};
}

void ColdTier::append(SortedRun run)
{
    runs_.push_back(std::move(run));
    reindex();
}

void ColdTier::replace(SortedRuns runs)
{
    runs_ = std::move(runs);
    compactions_.clear();
    entryReaders_.clear();
    timerReaders_.clear();
    reindex();
}

void ColdTier::reindex()
{
    std::erase_if(runs_, [](const SortedRun& run) { return run.empty(); });
    byTimer_.clear();
    lastHashes_.clear();
    for (SortedRun& run : runs_) {
        lastHashes_.emplace_back();
        for (StateFileRef& ref : run) {
            FS_CHECK(ref.file != nullptr && !ref.slots.empty());
            lastHashes_.back().push_back(ref.file->summary().lastHash);
            if (ref.timersFrom < kNoTimer) byTimer_.push_back(&ref);
        }
    }
    std::ranges::make_heap(byTimer_, firesLater);
}

Result<BytesView> ColdTier::find(BytesView key, std::uint64_t hash)
{
    if (holdsLargePage_ != nullptr) entryReaders_.erase(std::exchange(holdsLargePage_, nullptr));
    candidates_.clear();
    for (std::size_t run = runs_.size(); run-- > 0;) {
        const std::vector<std::uint64_t>& ends = lastHashes_[run];
        const auto end = std::ranges::lower_bound(ends, hash);
        if (end == ends.end()) continue;
        candidates_.push_back(&runs_[run][static_cast<std::size_t>(end - ends.begin())]);
        candidates_.back()->file->prefetchFilter(hash);
    }
    for (const StateFileRef* ref : candidates_) {
        const StateFile* const file = ref->file.get();
        if (!file->mayHold(hash) || !hasSlot(ref->slots, slotOfHash(hash))) continue;
        PageReader& reader = entryReaders_.try_emplace(file, ref->file).first->second;
        FS_TRY(BytesView page, reader.entries(hash));
        const bool large = page.size() > kLargePageBytes;
        while (!page.empty()) {
            const StoredEntry entry = StoredEntry::take(page, file->summary().fixedBytes);
            if (entry.key() != key) continue;
            if (large) holdsLargePage_ = file;
            return entry.deleted ? BytesView{} : entry.packed;
        }
        if (large) entryReaders_.erase(file);
    }
    return BytesView{};
}

Status ColdTier::popTimers(const std::function<void(BytesView key)>& visit)
{
    StateFileRef& ref = *byTimer_.front();
    const TimerPosition due = ref.timersFrom;
    PageReader& reader = timerReaders_.try_emplace(ref.file.get(), ref.file).first->second;
    FS_TRY(const BytesView page, reader.timers(due));
    // Unless the page has a later timer, the search continues just after this one.
    TimerPosition next{due.first + (due.second == UINT64_MAX ? 1 : 0), due.second + 1};
    for (NumberReader timers(page); timers.ok() && !timers.rest().empty();) {
        const TimerPosition timer{timers.take<std::int64_t>(), timers.take<std::uint64_t>()};
        const BytesView key = timers.takeBytes(timers.take<std::uint32_t>());
        if (timer < due) continue;
        const bool own = hasSlot(ref.slots, slotOfHash(timer.second));
        if (timer > due) next = timer;
        if (own && timer > due) break;
        if (own) visit(key);
    }
    std::ranges::pop_heap(byTimer_, firesLater);
    ref.timersFrom = page.empty() ? kNoTimer : next;
    std::ranges::push_heap(byTimer_, firesLater);
    return {};
}

void ColdTier::install(Compaction& done)
{
    FS_CHECK(done.first_ < done.end_ && done.end_ <= runs_.size());
    TimerPosition consumed = kNoTimer;
    for (std::size_t run = done.first_; run < done.end_; ++run) {
        for (const StateFileRef& ref : std::exchange(runs_[run], {})) {
            consumed = std::min(consumed, ref.timersFrom);
            entryReaders_.erase(ref.file.get());
            timerReaders_.erase(ref.file.get());
        }
    }
    runs_[done.first_] = std::move(done.writer_.run());
    for (StateFileRef& ref : runs_[done.first_])
        ref.timersFrom = std::max(ref.timersFrom, consumed);
    reindex();
}

std::size_t ColdTier::planCompaction(std::uint64_t keys) const
{
    // A run is merged once the newer ones are this many times as large, and at least as many.
    constexpr std::size_t kGrowth = 5;
    const std::size_t lowest = compactions_.empty() ? 0 : compactions_.back()->end_;
    std::size_t first = runs_.size();
    std::uint64_t newerBytes = 0;
    std::uint64_t entries = 0;
    for (std::size_t run = runs_.size(); run-- > lowest;) {
        const std::uint64_t bytes = fileBytesOf(runs_[run]);
        if (run + kGrowth < runs_.size() && bytes * kGrowth <= newerBytes) first = run;
        newerBytes += bytes;
        for (const StateFileRef& ref : runs_[run])
            entries += ref.file->summary().entries;
    }
    const bool mostlyOutdated = lowest == 0 && runs_.size() > 1 && entries > 2 * keys;
    return mostlyOutdated ? 0 : first;
}

std::shared_ptr<Compaction> ColdTier::nextCompaction(const std::shared_ptr<SpillStore>& store,
                                                     std::uint64_t keys)
{
    if (!compactions_.empty() && compactions_.back()->done_) {
        install(*compactions_.back());
        compactions_.pop_back();
    }
    if (const std::size_t first = planCompaction(keys); first < runs_.size())
        compactions_.push_back(std::make_shared<Compaction>(store, runs_, first));
    return compactions_.empty() ? nullptr : compactions_.back();
}

}  // namespace foreshard
