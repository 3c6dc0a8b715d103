#pragma once
// FinalRows is what the operators of a shard are done with: closed windows, joined pairs, and the
// counts of all that they put out. Rows never change, so they lie beside the keys, packed as a
// checkpoint holds them (engine/dataflow/node/FORMAT.md): a full checkpoint shares their bytes, a
// delta takes the new ones, and a key with a long past costs its records nothing. Used on one
// thread.
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/model/rows/cell.h"
#include "engine/common/model/status/operator_figures.h"
#include "engine/common/model/status/stage_snapshot.h"
#include "engine/query/state/spilled_rows.h"

#include <functional>
#include <span>
#include <vector>

namespace foreshard {

class FinalRows {
public:
    // In the key length of a packed entry: it is one of these, and no key's state.
    static constexpr std::uint32_t kMark = 1U << 31U;

    struct Row {
        BytesView key;
        std::uint8_t member = 0;
        std::int64_t keptUntilMs = 0;
        BytesView cells;   // see packCells()
        BytesView packed;  // all of it
    };

    explicit FinalRows(std::size_t members) : figures_(members), before_(members), logs_(members) {}

    // What follows can be taken back, until the next call of anything but put().
    void beginFrame();
    void takeBack();
    // A row that is kept until kNoTime is only counted.
    void put(BytesView key, const RowMark& mark, const std::vector<Cell>& cells);
    // Keeps rows of a pipeline's view forever. Row::cells returns these bytes.
    void putPacked(BytesView key, BytesView rows);
    // Rows leave by the chunk: readers look at keptUntilMs themselves.
    void expire(std::int64_t streamTimeMs);

    // Moves rows that never expire out of memory, in files of just over `fileBytes`. The files
    // depend only on the sequence of rows, not on when this is called. `store` returns the file's
    // name, in hexadecimal digits.
    void spill(std::size_t fileBytes, const std::function<std::string(Bytes)>& store);
    // Older than the rows of forEach().
    const SpilledList& spilled() const { return spilled_; }
    // For a split: packs the references for some slots, and keeps those for others.
    using Slots = std::function<bool(std::uint32_t)>;
    Bytes packSpilledOf(const Slots& slots) const;
    void keepSpilledOf(const Slots& slots) { spilled_ = restrictToSlots(spilled_, slots); }
    // Whether a packed entry concerns spilled rows, and therefore any key.
    static bool isSpillEntry(BytesView rest);

    // The counts, and all rows or those that are new since the last pack.
    Pieces pack(bool all);
    // Of one packed entry. kCorrupt.
    Status load(BytesView key, BytesView rest);
    void unite(const FinalRows& other);
    // Takes the rows out for which `leaves` says so; the counts stay.
    void removeIf(const std::function<bool(const Row&)>& leaves);

    void forEach(const std::function<void(const Row&)>& visit) const;
    // By member; without `open`.
    std::vector<OperatorFigures> figures() const;
    // The counts of a pipeline's shard. They are never taken back.
    StageFigures& stageCounts() { return stageCounts_; }
    const StageFigures& stageCounts() const { return stageCounts_; }

private:
    struct Chunk {
        SharedBytes rows;
        std::int64_t keptUntilMs = kNoTime;  // the latest of them
    };
    // Of one member, as each keeps its rows for another time.
    struct Log {
        std::vector<Chunk> chunks;
        std::size_t chunkBytes = 0;
        Bytes newest;  // behind the chunks
        std::int64_t keptUntilMs = kNoTime;
        std::size_t ofFrame = 0;   // bytes at the end
        std::size_t unpacked = 0;  // likewise, in front of those
        bool hasSpilled = false;   // since the last pack
    };

    static void seal(Log& log);
    Bytes packSpills(bool all);
    void append(const Row& row);

    std::vector<OperatorFigures> figures_;
    std::vector<OperatorFigures> before_;  // the frame
    std::vector<Log> logs_;
    StageFigures stageCounts_;
    SpilledList spilled_;
    std::size_t spilledPacked_ = 0;
};

}  // namespace foreshard
