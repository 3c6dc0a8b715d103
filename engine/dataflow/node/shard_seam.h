#pragma once
// ShardSeam does what is due where a shard's slots change (Seam in model/message.h): it takes over
// the state of a shard that ends there, and cuts out that of shards that begin. The first states of
// those are stored as their own checkpoints, twice, because nothing else could make them again once
// this shard has gone on; until both copies are listed, the shard itself takes no checkpoint, so
// whoever restores it comes here again. Lives on the node's strand, inside its ShardRunner.
#include "engine/common/base/time.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/common/env/env.h"
#include "engine/common/model/message.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class KeyedState;

// What a shard at a seam has to do with others on its node.
struct NodeKin {
    // A new shard that lives on this node begins there at once, with the state that was cut out for
    // it; `first` describes that.
    std::function<void(const ShardAssignment&, const CheckpointInfo& first, const Pieces&)> begin;
    // What a shard that ends has behind its last record, from that epoch on; null: it is not here,
    // or not so far. Valid during the call that asks.
    std::function<const KeyedState*(const Tenure& ends)> lastStateOf;
};

class ShardSeam {
public:
    struct Context {
        Env& env;
        const std::string& dataDirectory;
        NodeId node;
        CheckpointStore& store;
        const std::function<void(const char* to, const Message&)>& send;
        const std::function<void(const Error&)>& fail;
        const NodeKin& kin;
        std::size_t piecesOfBytes = 0;  // see NodeOptions
    };

    ShardSeam(Context context, const Assign& assign);

    // Frames from this epoch on have to wait until pass() has succeeded.
    bool isBefore(Epoch epoch) const { return open_ && epoch >= seam_.since; }
    // The shard has applied `applied`, and may have nothing in front of the seam any more.
    bool reachedBy(FrameNo applied) const { return open_ && subscribed_ && applied >= end_; }
    // Which slots the state is of.
    Epoch stateSince() const { return open_ ? before_ : seam_.since; }
    bool mayCheckpoint() const { return births_.empty() && !unborn_ && !cuts_; }
    // Keys that the shard has no more are still in its state.
    bool cuts() const { return cuts_; }
    // The state has no keys but those of the slots in front of the seam.
    void noteClean() { clean_ = true; }
    // It has to take over another state there.
    bool takes() const { return seam_.takesFrom != kNoShard; }
    // It has begun beside its parent, and its first state is not listed yet, as far as it knows.
    bool isUnborn() const { return unborn_; }

    void onSubscribed(const Subscribed& subscribed);
    // Said again: its first state is listed, or there is a state to take over now.
    void onAssign(const Assign& assign)
    {
        unborn_ = false;
        if (!assign.seam.taken.empty()) seam_.taken = assign.seam.taken;
    }
    // False: it is about no first state that was stored here.
    bool onAnswer(const CheckpointAnswer& answer);
    void tick(Instant now);

    // Before a frame of `epoch`: `state` loses the keys of those of `births` that were born at an
    // earlier seam, in front of that frame. Else their windows would be closed here once more.
    // True: it has been worked on.
    bool passEarlier(KeyedState& state, Epoch epoch);
    // `state` loses what others have from there on bit by bit, and must outlive the seam.
    // False: what is to be taken over is not there yet. An error names a damaged checkpoint, which
    // then is `bad`. REQUIRES: everything in front of the seam is applied, `offset` is behind that.
    Result<bool> pass(KeyedState& state, Offset offset, CheckpointId& bad);

private:
    struct Birth {
        CheckpointInfo info;  // of epoch 0: nobody owns the shard yet
        Pieces state;
        std::size_t listed = 0;  // copies
        CheckpointId newest;     // of them
        bool stored = false;     // and to be announced until it is answered
        Instant lastAnnounce;
    };

    // What the checkpoints of the shard that ends hold.
    struct Taken {
        Result<std::vector<CheckpointStore::Part>> parts;
        CheckpointId bad;
    };

    // Nothing: they are being fetched.
    std::optional<Taken> loadTaken();
    // False: the state of the shard that ends is not stored or not here yet.
    Result<bool> takeOver(KeyedState& state, CheckpointId& bad);
    void cutSome(KeyedState& state, std::size_t entries);
    void store(ShardId shard);
    void stored(ShardId shard, const Result<CheckpointInfo>& info);
    void announce(Birth& birth, Instant now);
    Birth* birthOf(ShardId shard);

    Context context_;
    Lifetime lifetime_;
    Seam seam_;
    Epoch before_;  // which slots the restored state is of
    bool open_;
    bool unborn_;
    bool cuts_ = false;
    bool clean_ = false;
    bool subscribed_ = false;
    FrameNo end_ = 0;  // the seam lies in front of the frame behind it, or earlier
    std::vector<Birth> births_;
    std::vector<ShardAssignment> earlier_;  // taken out of `seam_.births`
    bool fetching_ = false;
    std::optional<Taken> fetched_;
};

}  // namespace foreshard
