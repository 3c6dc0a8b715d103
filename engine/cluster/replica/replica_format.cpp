#include "engine/cluster/replica/replica_format.h"

#include "engine/storage/box/box_segments.h"
#include "engine/connectors/source/files/source_file.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/lz4_block.h"

#include <algorithm>

namespace foreshard::replica {
namespace {

constexpr std::uint32_t kMarkMagic = 0x4D525346;   // "FSRM"
constexpr std::uint32_t kPieceMagic = 0x50525346;  // "FSRP"
constexpr std::uint32_t kTermsMagic = 0x54525346;  // "FSRT"

constexpr std::uint32_t kCompressedPieceMagic = 0x5A525346;  // "FSRZ"

Error senseless(const std::string& what) { return {Errc::kCorrupt, what + " is invalid"}; }

// The rest of `in`; empty when that is no table of terms.
Terms takeTerms(NumberReader& in)
{
    Terms terms;
    for (TermStart before; in.ok() && !in.rest().empty(); before = terms.back()) {
        terms.push_back({in.take<std::uint64_t>(), in.take<std::uint64_t>()});
        if (terms.back().term <= before.term || terms.back().batch <= before.batch) return {};
    }
    return in.ok() ? terms : Terms{};
}

}  // namespace

std::uint64_t termOf(const Terms& terms, std::uint64_t batch)
{
    const auto next = std::ranges::upper_bound(terms, batch, {}, &TermStart::batch);
    return next == terms.begin() ? 0 : std::prev(next)->term;
}

std::uint64_t agreeUpTo(const Terms& one, const Terms& other)
{
    const auto [a, b] = std::mismatch(one.begin(), one.end(), other.begin(), other.end());
    return std::min(a == one.end() ? UINT64_MAX : a->batch - 1,
                    b == other.end() ? UINT64_MAX : b->batch - 1);
}

Result<Mark> decodeMark(BytesView bytes)
{
    const std::string what = "the commit mark in JetStream";
    FS_TRY(const BytesView body, openSourceFile(kMarkMagic, bytes, what));
    NumberReader in(body);
    Mark mark;
    for (std::uint64_t* number : {&mark.owner, &mark.batch, &mark.nextOffset,
                                  &mark.retention.keepFrom, &mark.retention.wholeFrom, &mark.aids})
        *number = in.take<std::uint64_t>();
    mark.pushed = in.take<std::uint64_t>() != 0;
    for (std::uint64_t& end : mark.ends)
        end = in.take<std::uint64_t>();
    mark.terms = takeTerms(in);
    if (mark.terms.empty() || mark.retention.keepFrom == 0 || mark.batch > INT64_MAX
        || mark.retention.keepFrom > mark.retention.wholeFrom)
        return senseless(what);
    return mark;
}

Result<Piece> decodePiece(BytesView bytes)
{
    const bool compressed = NumberReader(bytes).take<std::uint32_t>() == kCompressedPieceMagic;
    FS_TRY(const BytesView body,
           openSourceFile(compressed ? kCompressedPieceMagic : kPieceMagic, bytes, "a piece"));
    NumberReader in(body);
    Piece piece;
    piece.term = in.take<std::uint64_t>();
    piece.batch = in.take<std::uint64_t>();
    for (std::uint32_t* number :
         {&piece.part, &piece.parts, &piece.box.value, &piece.offset, &piece.length})
        *number = in.take<std::uint32_t>();
    piece.bytes = in.rest();
    if (compressed) {
        piece.expanded = std::make_shared<const Bytes>(expandLz4(in.rest()).value_or(Bytes{}));
        piece.bytes = *piece.expanded;
    }
    if (!in.ok() || piece.bytes.empty() || piece.part >= piece.parts
        || piece.box.value >= BoxSegments::kBoxesMax
        || piece.offset + piece.bytes.size() > piece.length)
        return senseless("a piece");
    return piece;
}

void Assembly::add(const Piece& piece)
{
    if (parts_.empty()) wanted_ = piece.parts;
    if (piece.parts != wanted_) return;
    Part& part =
        parts_.try_emplace(piece.part, Part{piece.box, piece.length, {}, {}}).first->second;
    if (piece.length != part.length || part.bytes.size() == part.length) return;
    Bytes& known = part.early[piece.offset];
    if (piece.bytes.size() > known.size()) known = piece.bytes;
    while (!part.early.empty() && part.early.begin()->first <= part.bytes.size()) {
        auto next = part.early.extract(part.early.begin());
        const std::size_t there = part.bytes.size() - next.key();
        if (part.bytes.empty())
            part.bytes = std::move(next.mapped());
        else if (there < next.mapped().size())
            part.bytes.append(next.mapped(), there);
    }
    if (part.bytes.size() == part.length) ++whole_;
}

std::optional<WholeBatch> Assembly::takeBatch(std::uint64_t batch)
{
    WholeBatch whole;
    for (auto& [number, part] : parts_) {
        const Result<EnvelopeHead> head = peekEnvelope(part.bytes);
        if (!head.ok() || head->payloadLength + kEnvelopeHeadBytes != part.bytes.size())
            return std::nullopt;
        const Result<FrameHeader> header = decodeFrameHeader(part.bytes);
        if (!header.ok() || header->batch != batch || header->part != whole.size()
            || header->parts != wanted_)
            return std::nullopt;
        whole.emplace_back(std::move(part.bytes));
    }
    return whole;
}

Result<std::vector<SourceAid>> decodeAids(BytesView bytes)
{
    std::vector<SourceAid> aids;
    for (NumberReader in(bytes); !in.rest().empty();) {
        const std::string name(in.takeBytes(in.take<std::uint32_t>()));
        aids.push_back({name, Bytes(in.takeBytes(in.take<std::uint32_t>()))});
        // The name becomes a path.
        if (!in.ok() || !SourceAid::isOne(name))
            return senseless("the bundle of the source's files");
    }
    return aids;
}

Result<LocalTerms> decodeLocalTerms(BytesView bytes)
{
    const std::string what = "the list of terms";
    FS_TRY(const BytesView body, openSourceFile(kTermsMagic, bytes, what));
    NumberReader in(body);
    LocalTerms local{in.take<std::uint64_t>(), takeTerms(in)};
    if (local.terms.empty()) return senseless(what);
    return local;
}

}  // namespace foreshard::replica
