#pragma once
// KeyedState is the state of one shard, whatever its operator: what the operator knows of each key,
// and its final rows. It remembers what a frame has changed, to take it back, and which
// keys changed since the last pack, so that a checkpoint can hold those only. Packed form:
// engine/dataflow/node/FORMAT.md. Used on one thread.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/query/state/final_rows.h"
#include "engine/query/state/key_table.h"
#include "engine/query/state/key_totals.h"
#include "engine/query/state/keyed_operator.h"
#include "engine/query/state/row_taker.h"
#include "engine/query/state/timer_queue.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace foreshard {

class RecordColumns;
class SpillReshard;
class StateSpill;

// Which keys are wanted.
using KeyFilter = std::function<bool(BytesView key)>;
// Selects keys by their slot; usable as a KeyFilter.
struct SlotFilter {
    std::function<bool(std::uint32_t slot)> has;
    bool operator()(BytesView key) const { return has(slotOfHash(keyHash(key))); }
};
// Whose a slot is from now on: the number of a part, or one of these.
using SlotShare = std::function<std::size_t(std::uint32_t slot)>;
inline constexpr std::size_t kStays = SIZE_MAX;
inline constexpr std::size_t kForgotten = SIZE_MAX - 1;
SlotFilter inSlots(std::vector<SlotRange> slots);
// Those that a shard with `slots` has no more behind a split in which it `shared` these.
SlotFilter leaving(std::vector<SlotRange> slots, std::vector<SlotRange> shared);

class KeyedState {
public:
    // Beyond these a checkpoint or a message could not hold it: apply() throws, so the record is
    // given up. The second one counts with a sink only.
    static constexpr std::size_t kKeyBytesMax = 24U << 20U;
    static constexpr std::size_t kRowBytesMax = 24U << 20U;  // of one frame

    // Borrows the operator.
    explicit KeyedState(const KeyedOperator& keyed);
    KeyedState(const KeyedState&) = delete;
    KeyedState& operator=(const KeyedState&) = delete;

    // From here on everything applied can be taken back, until the next beginFrame(), passTime(),
    // pack or load.
    void beginFrame();
    void takeBack();
    // `rows` may be null; `hash` is keyHash() of the record's key.
    void apply(const RecordView& record, std::uint64_t hash, RowTaker* rows);
    void apply(const RecordView& record, RowTaker* rows)
    {
        apply(record, keyHash(record.key), rows);
    }
    // Memory for applyFrame(), which may serve many states.
    struct FrameScratch {
        struct Touched {
            KeyEntry* entry = nullptr;
            std::uint64_t hash = 0;
            bool added = false;
            std::int64_t wakeMs = 0;  // before the frame
        };
        std::vector<std::uint32_t> rows;  // afterwards: the data records
        std::vector<std::uint64_t> hashes;
        std::vector<KeyEntry*> entries;
        std::vector<Touched> touched;
    };
    // As apply() for each data record. A plain aggregate keeps no undo here, so its frame cannot be
    // taken back. False: the frame comes near the limits above and was taken back; apply() then
    // finds the record that passes them, if any. REQUIRES: keyed().takesFrames(), and nothing was
    // applied since beginFrame().
    bool applyFrame(const RecordColumns& records, FrameScratch& scratch, RowTaker* rows);
    // Where apply() will look for the key; asked ahead of need, memory is fetched meanwhile.
    const KeyTable& table() const { return table_; }
    // The stream time has come to `timeMs`: calls the keys that wait for it in the order of
    // timers(), `most` of them, and fewer when the frame has many rows. Gives how many. Their rows
    // belong to the record at `offset`.
    std::size_t passTime(std::int64_t timeMs, Offset offset, RowTaker* rows,
                         std::size_t most = SIZE_MAX);
    TimerQueue& timers() { return timers_; }

    const FinalRows& finalRows() const { return final_; }
    FinalRows& finalRows() { return final_; }
    // By operator.
    std::vector<OperatorFigures> figures() const;
    const KeyedOperator& keyed() const { return operator_; }
    std::size_t keys() const { return table_.size() + evicted_.keys; }
    // Null without a memory limit. With one, table() and forEach() have the resident keys only.
    StateSpill* spill() const { return spill_.get(); }
    std::size_t changedKeys() const { return changed_.size(); }
    // All keys, or those changed since the last pack of either kind; both forget the changes.
    enum class Pack : std::uint8_t {
        kFull,
        kChanges
    };
    Bytes packFull();
    Bytes packChanges();
    // The same in pieces, while records are applied: it holds what the state was at beginPack().
    // packMore() adds about so many bytes, and is true when nothing is left. Then takePacked()
    // gives packs of about kPartBytes at most. REQUIRES, of all but apply() and passTime(): no such
    // pack is under way.
    static constexpr std::size_t kPartBytes = 1U << 20U;
    void beginPack(Pack what);
    bool packMore(std::size_t bytes);
    Pieces takePacked();
    // Loads a pack over what is there: a full one first, then its deltas in order. Of the keys that
    // `wanted` names only, unless it is empty: so the packs of one shard make two shards, and those
    // of two make one. kCorrupt on damage.
    Status load(BytesView packed, const KeyFilter& wanted = {});
    // As if the records of all keys of `other`, which has the same operator, had been applied, too.
    // Of keys that `merged` does not name, if it is given, what `other` has counts alone.
    void unite(const KeyedState& other, const KeyFilter& merged = {});
    // Takes keys out for others, in steps while records are applied, and while a pack is under way:
    // that holds them still. No record of such a key may come any more. cutMore() looks at so many
    // entries, and is true when nothing is left. Then takeCut() gives what each part has.
    struct Part {
        Pieces state;  // full packs, like takePacked()
        std::size_t keys = 0;
    };
    void beginCut(const SlotShare& ofSlot, std::size_t parts);
    bool cutMore(std::size_t entries);
    std::vector<Part> takeCut();
    void reserve(std::size_t keys) { table_.reserve(keys); }

    template <class F>
    void forEach(F visit) const
    {
        table_.forEach([&](const Entry& entry) { visit(entry.key(), entry.state()); });
    }

private:
    friend class EntryStore;
    friend class SpillReshard;
    friend class StateSpill;
    friend Pieces& packedPartsOf(KeyedState& state);
    friend std::uint64_t residentBytesOf(const KeyedState& state);
    using Entry = KeyEntry;
    // Its fixed part and its rest are in undo_.bytes, in the same order.
    struct Undo {
        Entry* entry = nullptr;
        std::size_t restBytes = 0;
        bool added = false;
        bool marked = false;  // as changed
    };
    struct Packing {
        // Must hold the entry, and does not yet.
        bool lacks(const Entry& entry) const
        {
            if (complete) return false;
            return what == Pack::kFull ? entry.side != side : entry.changedIn == number;
        }

        Pack what = Pack::kFull;
        std::uint32_t side = 0;
        Pieces parts;
        Bytes out;
        std::uint32_t number = 0;
        KeyTable::Place from, end;    // full: those that were there, without those behind us
        std::vector<Entry*> changed;  // changes: those, and the next of them
        std::size_t next = 0;
        bool complete = false;
    };
    struct Cutting {
        std::function<std::size_t(BytesView key)> share;
        KeyTable::Place from, end;
        std::vector<Part> parts;
        std::vector<Bytes> out;  // of each, its last piece
        std::shared_ptr<SpillReshard> spilled;
    };
    struct Packed {
        BytesView key, fixed, rest;
        std::uint64_t hash = 0;
    };
    class KeyEmitter;
    class Changes;
    class WholeFrame;

    Entry& add(BytesView key, std::uint64_t hash, std::size_t inlineBytes = 0);
    void erase(Entry& entry);
    // `fixed`: room for an aligned copy.
    Status loadOne(const Packed& packed, char* fixed);

    const KeyedOperator& operator_;
    const KeyedOperator* const sole_;  // see soleTimedMember(); saves a virtual call for each key
    const std::size_t fixedBytes_;
    KeyTable table_;
    std::vector<Entry*> changed_;
    std::uint32_t packNumber_ = 1;  // of the next pack; never 0
    std::uint32_t side_ = 0;
    std::unique_ptr<Packing> packing_;
    std::unique_ptr<Cutting> cutting_;
    struct {
        std::vector<Undo> entries;  // as long as the frame
        Bytes bytes;
    } undo_;
    TimerQueue timers_;
    std::map<std::uint8_t, std::vector<std::uint32_t>> taggedSlots_;  // EntryStore::slotsWithTag()
    FinalRows final_;
    std::vector<OperatorFigures> open_;  // of the keys, by member of an OperatorSet
    std::size_t keyBytes_ = 0;           // of all keys and their rests
    std::size_t rowBytes_ = 0;           // that this frame has put out, about
    // The keys that were forgotten since the last pack, packed. Nothing before the first one.
    std::optional<std::vector<Bytes>> spent_;
    std::shared_ptr<StateSpill> spill_;
    bool spilled_ = false;  // see StateSpill::isActive()
    KeyTotals evicted_;     // open_ and keyBytes_ count the resident keys
};

// The complete parts of the pack in progress. takePacked() omits those that the caller removes.
Pieces& packedPartsOf(KeyedState& state);

// Whether KeyedState::load() would accept the pack, without building the state. kCorrupt.
Status checkPack(const KeyedOperator& keyed, BytesView packed);

// Takes these keys out at once; gives them like takeCut().
Pieces cutOut(KeyedState& state, const SlotFilter& keys);

// The keys of several shards as one result: the same key merged, sorted in byte order.
class MergedKeys {
public:
    // Borrows all of them.
    MergedKeys(const KeyedOperator& keyed, const std::vector<const KeyedState*>& shards);
    MergedKeys(MergedKeys&&) = default;
    MergedKeys& operator=(MergedKeys&&) = default;

    struct Row {
        BytesView key;
        KeyStateView state;
    };
    const std::vector<Row>& rows() const { return rows_; }

private:
    // Of a key that several shards have.
    struct Sum {
        std::unique_ptr<char[]> fixed;
        std::unique_ptr<Bytes> rest;
    };

    std::vector<Row> rows_;
    std::vector<Sum> sums_;
};

}  // namespace foreshard
