#include "engine/connectors/source/source_cursors.h"

#include "engine/common/wire/little_endian.h"
#include "engine/connectors/source/row_origins.h"

#include <algorithm>

namespace foreshard {
namespace {

bool anyCursorHas(BytesView magic, BytesView cursor, std::size_t count)
{
    if (!isInterleaved(cursor)) return withoutRowOrigins(cursor).starts_with(magic);
    const auto sources = readSourceCursors(cursor, count);
    return sources.ok() && std::ranges::any_of(*sources, [magic](const SourceCursor& source) {
               return source.position.cursor.starts_with(magic);
           });
}

}  // namespace

bool isInterleaved(BytesView cursor)
{
    return withoutRowOrigins(cursor).starts_with(kInterleavedMagic);
}

void appendSourceCursor(Bytes& cursor, const SourceCursor& source)
{
    const SourcePosition& at = source.position;
    for (const std::uint64_t number : {at.byte, at.line, at.hash})
        appendNumber(cursor, number);
    appendNumber(cursor, at.latestMs);
    appendNumber(cursor, std::uint8_t{source.insideLongLine});
    if (!isInterleaved(cursor)) return;
    appendNumber(cursor, at.nextOffset);
    appendNumber(cursor, at.streamTimeMs);
    appendNumber(cursor, static_cast<std::uint32_t>(at.cursor.size()));
    cursor += at.cursor;
}

Result<std::vector<SourceCursor>> readSourceCursors(BytesView cursor, std::size_t count)
{
    const bool interleaved = isInterleaved(cursor);
    NumberReader in(withoutRowOrigins(cursor).substr(interleaved ? kInterleavedMagic.size() : 0));
    std::vector<SourceCursor> sources(count);
    for (SourceCursor& source : sources) {
        SourcePosition& at = source.position;
        for (std::uint64_t* number : {&at.byte, &at.line, &at.hash})
            *number = in.take<std::uint64_t>();
        at.streamTimeMs = at.latestMs = in.take<std::int64_t>();
        source.insideLongLine = in.take<std::uint8_t>() != 0;
        if (!interleaved) continue;
        at.nextOffset = in.take<Offset>();
        at.streamTimeMs = in.take<std::int64_t>();
        at.cursor = in.takeBytes(in.take<std::uint32_t>());
    }
    if (in.ok()) return sources;
    return Error{Errc::kCorrupt,
                 "the buffer boxes contain no position for each source: they belong to "
                 "another stream: restore the data directory from a backup"};
}

bool hasTransactions(BytesView cursor, std::size_t count)
{
    return anyCursorHas(kAtCommitMagic, cursor, count) || isInTransaction(cursor, count);
}

bool isInTransaction(BytesView cursor, std::size_t count)
{
    return anyCursorHas(kInTransactionMagic, cursor, count);
}

}  // namespace foreshard
