#include "engine/storage/spill/state_manifest.h"

#include "engine/common/base/hex.h"
#include "engine/common/model/rows/key_hash.h"

#include <algorithm>
#include <iterator>

namespace foreshard {
namespace {

// A manifest is a packed entry without a key, like the counts of a shard.
constexpr std::uint32_t kNoKeyMark = 1U << 31U;
constexpr std::uint8_t kManifestKind = 0xFB;
constexpr std::uint8_t kManifestVersion = 1;

void appendCount(Bytes& out, std::size_t count)
{
    appendNumber(out, static_cast<std::uint32_t>(count));
}

StateFileRef takeFileRef(NumberReader& reader)
{
    StateFileRef ref;
    ref.name = reader.takeBytes(reader.take<std::uint32_t>());
    ref.object = reader.takeBytes(reader.take<std::uint32_t>());
    ref.bytes = reader.take<std::uint64_t>();
    ref.timersFrom.first = reader.take<std::int64_t>();
    ref.timersFrom.second = reader.take<std::uint64_t>();
    for (auto left = reader.take<std::uint32_t>(); left > 0 && reader.ok(); --left)
        ref.slots.push_back({reader.take<std::uint32_t>(), reader.take<std::uint32_t>()});
    return ref;
}

bool isValidRef(const StateFileRef* ref)
{
    const auto isRange = [](SlotRange r) { return r.first < r.last && r.last <= kSlotCount; };
    const auto overlaps = [](SlotRange a, SlotRange b) { return a.last > b.first; };
    return !fromHex(ref->name).empty() && ref->object.find_first_of("/.") == std::string::npos
           && !ref->slots.empty() && std::ranges::all_of(ref->slots, isRange)
           && std::ranges::adjacent_find(ref->slots, overlaps) == ref->slots.end();
}

}  // namespace

bool hasSlot(const SlotRanges& slots, std::uint32_t slot)
{
    const auto range = std::ranges::upper_bound(slots, slot, {}, &SlotRange::last);
    return range != slots.end() && range->first <= slot;
}

std::vector<SlotRanges> groupSlots(std::size_t parts,
                                   const std::function<std::size_t(std::uint32_t)>& partOf)
{
    std::vector<SlotRanges> groups(parts);
    for (std::uint32_t slot = 0; slot < kSlotCount; ++slot) {
        SlotRanges& group = groups[partOf(slot)];
        if (group.empty() || group.back().last != slot) group.push_back({slot, slot});
        ++group.back().last;
    }
    return groups;
}

std::uint64_t fileBytesOf(const SortedRun& run)
{
    std::uint64_t bytes = 0;
    for (const StateFileRef& ref : run)
        bytes += ref.bytes;
    return bytes;
}

std::uint64_t fileBytesOf(const SortedRuns& runs)
{
    std::uint64_t bytes = 0;
    for (const SortedRun& run : runs)
        bytes += fileBytesOf(run);
    return bytes;
}

SortedRuns restrictRuns(const SortedRuns& runs, const SlotRanges& slots)
{
    SortedRuns kept;
    for (SortedRun run : runs) {
        for (StateFileRef& ref : run) {
            for (const SlotRange& own : std::exchange(ref.slots, {})) {
                auto it = std::ranges::upper_bound(slots, own.first, {}, &SlotRange::last);
                for (; it != slots.end() && it->first < own.last; ++it)
                    ref.slots.push_back(
                        {std::max(own.first, it->first), std::min(own.last, it->last)});
            }
        }
        std::erase_if(run, [](const StateFileRef& ref) { return ref.slots.empty(); });
        if (!run.empty()) kept.push_back(std::move(run));
    }
    return kept;
}

SortedRuns joinRuns(const SortedRuns& ours, const SortedRuns& theirs)
{
    const auto overlap = [](const StateFileRef& before, const StateFileRef& after) {
        FS_CHECK(before.file != nullptr && !after.slots.empty());
        return slotOfHash(before.file->summary().lastHash) >= after.slots.front().first;
    };
    SortedRuns joined;
    for (std::size_t i = 0; i < std::max(ours.size(), theirs.size()); ++i) {
        SortedRun low = i < ours.size() ? ours[i] : SortedRun{};
        SortedRun high = i < theirs.size() ? theirs[i] : SortedRun{};
        if (!low.empty() && !high.empty()) {
            if (overlap(low.back(), high.front())) low.swap(high);
            if (overlap(low.back(), high.front())) joined.push_back(std::exchange(low, {}));
        }
        std::ranges::move(high, std::back_inserter(low));
        joined.push_back(std::move(low));
    }
    return joined;
}

bool StateManifest::isOne(BytesView part)
{
    NumberReader reader(part);
    return reader.take<std::uint32_t>() == kNoKeyMark && reader.take<std::uint32_t>() > 0
           && reader.take<std::uint8_t>() == kManifestKind;
}

Result<StateManifest> StateManifest::decode(BytesView part)
{
    NumberReader reader(part);
    reader.takeBytes(StoredEntry::kHeadBytes + sizeof kManifestKind);
    if (reader.take<std::uint8_t>() != kManifestVersion)
        return Error{Errc::kUnsupported,
                     "a checkpoint's list of state files has an unknown version: a newer release "
                     "wrote it: use that release"};
    StateManifest manifest;
    for (auto left = reader.take<std::uint32_t>(); left > 0 && reader.ok(); --left)
        manifest.totals.push_back(reader.take<std::uint64_t>());
    for (auto runs = reader.take<std::uint32_t>(); runs > 0 && reader.ok(); --runs) {
        SortedRun& run = manifest.runs.emplace_back();
        for (auto left = reader.take<std::uint32_t>(); left > 0 && reader.ok(); --left)
            run.push_back(takeFileRef(reader));
    }
    if (!reader.ok() || !reader.rest().empty() || !isOne(part)
        || loadNumber<std::uint32_t>(part.data() + sizeof kNoKeyMark)
               != part.size() - StoredEntry::kHeadBytes
        || !std::ranges::all_of(manifest.files(), isValidRef))
        return Error{Errc::kCorrupt, "serialized state has an invalid list of state files"};
    return manifest;
}

Bytes StateManifest::encode() const
{
    Bytes body;
    appendNumber(body, kManifestKind);
    appendNumber(body, kManifestVersion);
    appendCount(body, totals.size());
    for (const std::uint64_t total : totals)
        appendNumber(body, total);
    appendCount(body, runs.size());
    for (const SortedRun& run : runs) {
        appendCount(body, run.size());
        for (const StateFileRef& ref : run) {
            for (const std::string* text : {&ref.name, &ref.object}) {
                appendCount(body, text->size());
                body += *text;
            }
            appendNumber(body, ref.bytes);
            appendNumber(body, ref.timersFrom.first);
            appendNumber(body, ref.timersFrom.second);
            appendCount(body, ref.slots.size());
            for (const SlotRange& range : ref.slots) {
                appendNumber(body, range.first);
                appendNumber(body, range.last);
            }
        }
    }
    Bytes head;
    appendNumber(head, kNoKeyMark);
    appendCount(head, body.size());
    return head + body;
}

std::vector<StateFileRef*> StateManifest::files()
{
    std::vector<StateFileRef*> all;
    for (SortedRun& run : runs)
        for (StateFileRef& ref : run)
            all.push_back(&ref);
    return all;
}

}  // namespace foreshard
