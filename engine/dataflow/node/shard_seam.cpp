#include "engine/dataflow/node/shard_seam.h"

#include "engine/storage/checkpoint/state_files.h"
#include "engine/query/state/state_spill.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kAnnounceAgain = 100ms;
constexpr Nanos kRepositoryAgain = 500ms;
constexpr std::size_t kBytesAnEntry = 32;  // about

std::shared_ptr<SpillStore> spillStoreOf(const CheckpointStore& store)
{
    return store.stateFiles() == nullptr ? nullptr : store.stateFiles()->store();
}

}  // namespace

ShardSeam::ShardSeam(Context context, const Assign& assign)
    : context_(std::move(context)),
      seam_(assign.seam),
      before_(assign.chain.empty() ? Epoch{} : assign.chain.back().slotsSince),
      open_(before_ < seam_.since),
      unborn_(!assign.chain.empty() && assign.chain.back().id == CheckpointId{}
              && !assign.replaysAncestors)
{
    std::erase_if(seam_.births, [this](const ShardAssignment& child) {
        const bool earlier = child.parent.since < seam_.since;
        if (earlier && child.parent.since > before_) earlier_.push_back(child);
        return earlier;
    });
}

bool ShardSeam::passEarlier(KeyedState& state, Epoch epoch)
{
    const auto cut = [&](const ShardAssignment& child) {
        if (child.parent.since > epoch) return false;
        static_cast<void>(cutOut(state, inSlots(child.slots)));
        return true;
    };
    return !earlier_.empty() && std::erase_if(earlier_, cut) > 0;
}

void ShardSeam::onSubscribed(const Subscribed& subscribed)
{
    if (!subscribed_) end_ = subscribed.appended;
    subscribed_ = true;
}

std::optional<ShardSeam::Taken> ShardSeam::loadTaken()
{
    if (fetched_ || fetching_) return std::exchange(fetched_, std::nullopt);
    Env& env = context_.env;
    auto load = [&disk = env.disk, data = context_.dataDirectory, chain = seam_.taken,
                 spill = spillStoreOf(context_.store)] {
        CheckpointId bad;
        auto parts = CheckpointStore::load(disk, data, chain, &bad, spill.get());
        return Taken{std::move(parts), bad};
    };
    if (env.disk.repository() == nullptr) return load();
    fetching_ = true;
    auto back = lifetime_.guard([this](const Taken& taken) {
        if (taken.parts.ok() || taken.parts.error().code != Errc::kUnavailable) {
            fetched_ = taken;
            fetching_ = false;
            return;
        }
        context_.env.strand.postAfter(kRepositoryAgain,
                                      lifetime_.guard([this] { fetching_ = false; }));
    });
    env.disk.workLater(
        [load = std::move(load), back]() mutable -> Disk::Then {
            return [taken = load(), back]() mutable { back(taken); };
        },
        env.strand);
    return std::nullopt;
}

Result<bool> ShardSeam::takeOver(KeyedState& state, CheckpointId& bad)
{
    // Of a key that both shards have had, each knows a part.
    const KeyFilter shared = inSlots(seam_.shared);
    if (const KeyedState* const last =
            context_.kin.lastStateOf({seam_.takesFrom, seam_.takesSince})) {
        state.unite(*last, shared);
        return true;
    }
    if (seam_.taken.empty()) return false;
    const std::optional<Taken> taken = loadTaken();
    if (!taken) return false;
    bad = taken->bad;
    if (!taken->parts.ok()) return taken->parts.error();
    KeyedState parts(state.keyed());
    StateSpill::attach(parts, spillStoreOf(context_.store), context_.env.disk);
    for (const CheckpointStore::Part& part : *taken->parts) {
        bad = part.id;
        FS_TRY_STATUS(parts.load(part.state));
    }
    state.unite(parts, shared);
    return true;
}

Result<bool> ShardSeam::pass(KeyedState& state, Offset offset, CheckpointId& bad)
{
    if (seam_.takesFrom != kNoShard) {
        const Result<bool> taken = takeOver(state, bad);
        // Control names another chain once it has invalidated the damaged one.
        if (!taken.ok()) seam_.taken.clear();
        if (!taken.ok() || !*taken) return taken;
    }
    open_ = false;
    std::vector<SlotFilter> parts;
    for (const ShardAssignment& child : seam_.births) {
        Birth& birth = births_.emplace_back();
        birth.info.shard = child.shard;
        birth.info.offset = offset;
        birth.info.reason = CheckpointReason::kReshard;
        parts.push_back(inSlots(child.slots));
    }
    // Shards that were born the last time this was done have their keys.
    SlotFilter gone;
    const bool given = seam_.takesFrom == kNoShard;
    if (!seam_.slots.empty() && !clean_)
        gone = leaving(seam_.slots, given ? seam_.shared : std::vector<SlotRange>{});
    if (parts.empty() && !gone.has) return true;
    const std::size_t many = parts.size();
    state.beginCut(
        [parts = std::move(parts), gone = std::move(gone)](std::uint32_t slot) {
            for (std::size_t i = 0; i < parts.size(); ++i)
                if (parts[i].has(slot)) return i;
            return gone.has && gone.has(slot) ? kForgotten : kStays;
        },
        many);
    cuts_ = true;
    // Of a slot that both have from now on there are records here, too.
    const bool shares = given && !seam_.shared.empty();
    cutSome(state, shares ? SIZE_MAX : 1 + context_.piecesOfBytes / kBytesAnEntry);
    return true;
}

void ShardSeam::cutSome(KeyedState& state, std::size_t entries)
{
    if (!state.cutMore(entries)) {
        context_.env.strand.post(
            lifetime_.guard([this, &state, entries] { cutSome(state, entries); }));
        return;
    }
    cuts_ = false;
    std::vector<KeyedState::Part> cut = state.takeCut();
    if (state.spill() != nullptr && !state.spill()->status().ok()) return;  // the runner reports it
    for (std::size_t i = 0; i < cut.size(); ++i) {
        const ShardAssignment& child = seam_.births[i];
        births_[i].info.keys = cut[i].keys;
        births_[i].state = std::move(cut[i].state);
        if (child.node == context_.node)
            context_.kin.begin(child, births_[i].info, births_[i].state);
        store(child.shard);
    }
}

ShardSeam::Birth* ShardSeam::birthOf(ShardId shard)
{
    const auto found = std::find_if(births_.begin(), births_.end(), [shard](const Birth& birth) {
        return birth.info.shard == shard;
    });
    return found == births_.end() ? nullptr : &*found;
}

void ShardSeam::store(ShardId shard)
{
    Birth& birth = *birthOf(shard);
    birth.stored = false;
    birth.info.wallMs = context_.env.strand.wallNow();
    context_.store.store(birth.info, birth.state,
                         lifetime_.guard([this, shard](const Result<CheckpointInfo>& info) {
                             stored(shard, info);
                         }));
}

void ShardSeam::stored(ShardId shard, const Result<CheckpointInfo>& info)
{
    if (!info.ok() && info.error().code == Errc::kUnavailable) {
        const auto again = [this, shard] {
            if (birthOf(shard) != nullptr) store(shard);
        };
        return context_.env.strand.postAfter(kRepositoryAgain, lifetime_.guard(again));
    }
    if (!info.ok())
        return context_.fail(info.error().during("store the first state of " + nameOf(shard)));
    Birth* const birth = birthOf(shard);
    if (birth == nullptr) return;
    birth->info = *info;
    birth->stored = true;
    announce(*birth, context_.env.strand.now());
}

void ShardSeam::announce(Birth& birth, Instant now)
{
    birth.lastAnnounce = now;
    context_.send("control", CheckpointDone{context_.node, birth.info});
}

bool ShardSeam::onAnswer(const CheckpointAnswer& answer)
{
    Birth* const birth = birthOf(answer.shard);
    const bool listed = answer.outcome == CheckpointOutcome::kListed;
    // An answer may come again.
    if (birth == nullptr || !birth->stored || (listed && answer.id <= birth->newest)) return false;
    if (listed) {
        birth->newest = answer.id;
        ++birth->listed;
    }
    // Fenced: the shard is born already, by another owner of this one.
    const bool done = birth->listed >= kBirthCopies || answer.outcome == CheckpointOutcome::kFenced;
    if (done)
        births_.erase(births_.begin() + (birth - births_.data()));
    else
        store(answer.shard);
    return true;
}

void ShardSeam::tick(Instant now)
{
    for (Birth& birth : births_) {
        if (birth.stored && now - birth.lastAnnounce >= kAnnounceAgain) announce(birth, now);
    }
}

}  // namespace foreshard
