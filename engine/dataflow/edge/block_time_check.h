#pragma once
// BlockTimeCheck applies a TimeCheck to blocks that workers have already cut, in stream order. A
// block without a jump in time passes on its summary, without work per record. Pure.
#include "engine/connectors/source/time_check.h"
#include "engine/dataflow/edge/block_cutter.h"

namespace foreshard {

class BlockTimeCheck {
public:
    BlockTimeCheck() = default;
    // `waitsForEnd`: the source is a file that is read to its end, so further rows always come.
    BlockTimeCheck(const TimeCheck& check, bool waitsForEnd)
        : check_(check), waitsForEnd_(waitsForEnd)
    {
    }

    void noteRead(bool empty) { sourceIsQuiet_ = empty; }
    // The current block cannot be decided without further rows.
    bool isWaiting() const { return begun_.has_value(); }

    // False: call again for the same block. If a row has changed, `cut` loses its sharder, so that
    // the block is cut again.
    bool check(ParsedBatch& parsed, CutBlock& cut, TimeCheck::Outlook outlook, Instant now);

private:
    struct Begun {
        Instant at;
        std::uint64_t changesBefore = 0;
        std::size_t row = 0;
    };

    TimeCheck check_;
    bool waitsForEnd_ = false;
    bool sourceIsQuiet_ = false;
    std::optional<Begun> begun_;
};

}  // namespace foreshard
