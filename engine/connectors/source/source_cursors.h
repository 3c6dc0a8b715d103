#pragma once
// The positions of several sources in one cursor; see FORMAT.md. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

namespace foreshard {

inline constexpr BytesView kInterleavedMagic = "FSINTL1\xff";
// The cursor of a source with transactions begins with one of these.
inline constexpr BytesView kAtCommitMagic = "FSTXN-C\xff";
inline constexpr BytesView kInTransactionMagic = "FSTXN-O\xff";

struct SourceCursor {
    SourcePosition position = {};
    bool insideLongLine = false;
};

bool isInterleaved(BytesView cursor);
// In the interleaved form if `cursor` begins with its magic.
void appendSourceCursor(Bytes& cursor, const SourceCursor& source);
// Of the first `count` sources, in either form. kCorrupt.
Result<std::vector<SourceCursor>> readSourceCursors(BytesView cursor, std::size_t count);
// Whether any of the job's `count` sources has transactions, and whether one is incomplete.
bool hasTransactions(BytesView cursor, std::size_t count = 1);
bool isInTransaction(BytesView cursor, std::size_t count = 1);

// RowOrigin::number for a file of one of several sources. A single file has mark 1.
constexpr std::uint64_t originNumber(std::size_t source, std::uint64_t mark)
{
    return (mark - 1) << 8U | source;
}
constexpr std::size_t sourceOfOrigin(std::uint64_t number) { return number & UINT8_MAX; }
constexpr std::uint64_t markOfOrigin(std::uint64_t number) { return (number >> 8U) + 1; }

// The path of source.prefix or source.skipped for one of several sources.
inline std::string pathForSource(const std::string& path, std::size_t source)
{
    return source == 0 ? path : path + '.' + std::to_string(source);
}

}  // namespace foreshard
