#include "engine/dataflow/edge/shuffle/shuffle_cursor.h"

#include "engine/common/wire/varint.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/dataflow/edge/stages/stage_progress.h"

namespace foreshard {
namespace {

constexpr BytesView kShuffleMagic = "FSSHUF1\xff";

}  // namespace

Bytes ShuffleCursor::encode() const
{
    Bytes out(kShuffleMagic);
    progress.write(out);
    appendVarint(out, sender.generation);
    sender.round.write(out);
    Bytes source(kInterleavedMagic);
    appendSourceCursor(source, sender.source);
    return out + source;
}

bool ShuffleCursor::isIn(const SourcePosition& position)
{
    return withoutRowOrigins(position.cursor).starts_with(kShuffleMagic);
}

Result<ShuffleCursor> ShuffleCursor::of(const SourcePosition& position, std::size_t partitions)
{
    if (position.nextOffset == 0) return ShuffleCursor{{std::vector<SenderProgress>(partitions)}};
    NumberReader in(withoutRowOrigins(position.cursor));
    const bool known = in.takeBytes(kShuffleMagic.size()) == kShuffleMagic;
    ShuffleCursor cursor{ShuffleProgress::read(in), {takeVarint(in), ShuffleRound::read(in)}};
    if (!known || !in.ok() || cursor.progress.senders.size() != partitions)
        return Error{Errc::kUnsupported,
                     "the partition cannot resume its shuffle: its state is from another job "
                     "or version of Foreshard: use the same on all machines"};
    FS_TRY(const auto sources, readSourceCursors(in.rest(), 1));
    cursor.sender.source = sources.front();
    return cursor;
}

Result<SourcePosition> changeShuffles(SourcePosition position, std::size_t stages,
                                      std::size_t partitions,
                                      const std::function<void(ShuffleProgress&)>& change)
{
    if (stages > 0) {
        FS_TRY(StageProgress progress, decodeProgress(position.stageProgress, stages));
        for (auto& [stage, shuffle] : progress.shuffles)
            change(shuffle);
        position.stageProgress = encodeProgress(progress);
    } else if (ShuffleCursor::isIn(position)) {
        FS_TRY(ShuffleCursor cursor, ShuffleCursor::of(position, partitions));
        change(cursor.progress);
        position.cursor.resize(position.cursor.size() - withoutRowOrigins(position.cursor).size());
        position.cursor += cursor.encode();
    }
    return position;
}

}  // namespace foreshard
