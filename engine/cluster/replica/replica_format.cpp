#include "engine/cluster/replica/replica_format.h"

#include "engine/storage/box/box_segments.h"
#include "engine/connectors/source/source_file.h"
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

void appendTerms(Bytes& out, const Terms& terms)
{
    for (const TermStart& start : terms) {
        appendNumber(out, start.term);
        appendNumber(out, start.batch);
    }
}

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

Terms withStart(Terms terms, TermStart start)
{
    std::erase_if(terms, [&start](const TermStart& one) { return one.batch >= start.batch; });
    terms.push_back(start);
    return terms;
}

Bytes encodeMark(const Mark& mark)
{
    Bytes body;
    for (const std::uint64_t number :
         {mark.owner, mark.batch, mark.nextOffset, mark.retention.keepFrom,
          mark.retention.wholeFrom, mark.aids, std::uint64_t{mark.pushed}})
        appendNumber(body, number);
    for (const std::uint64_t end : mark.ends)
        appendNumber(body, end);
    appendTerms(body, mark.terms);
    return sealSourceFile(kMarkMagic, body);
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

std::vector<Bytes> encodePieces(Piece whole, std::size_t bytesMax)
{
    // Column frames exist only once every machine reads format 3, which includes compressed pieces.
    const Result<EnvelopeHead> head = peekEnvelope(whole.bytes);
    const bool compress = head.ok() && static_cast<WireType>(head->type) == WireType::kColumnFrame;
    std::vector<Bytes> messages;
    for (std::size_t at = 0; at < whole.bytes.size(); at += bytesMax) {
        Bytes body;
        appendNumber(body, whole.term);
        appendNumber(body, whole.batch);
        for (const std::size_t number : {std::size_t{whole.part}, std::size_t{whole.parts},
                                         std::size_t{whole.box.value}, at, whole.bytes.size()})
            appendNumber(body, static_cast<std::uint32_t>(number));
        const BytesView plain = whole.bytes.substr(at, bytesMax);
        const Bytes compressed = compress ? compressLz4(plain) : Bytes{};
        const bool smaller = compress && compressed.size() < plain.size();
        body += smaller ? BytesView(compressed) : plain;
        messages.push_back(sealSourceFile(smaller ? kCompressedPieceMagic : kPieceMagic, body));
    }
    return messages;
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

bool WholeBatch::add(std::uint64_t batch, std::size_t parts, BoxId box, SharedBytes sealed)
{
    const Result<EnvelopeHead> head = peekEnvelope(sealed);
    if (!head.ok() || head->payloadLength + kEnvelopeHeadBytes != sealed.size()) return false;
    Result<FrameHeader> header = decodeFrameHeader(sealed);
    if (!header.ok() || header->batch != batch || header->part != frames.size()
        || header->parts != parts)
        return false;
    frames.push_back({box, header->shard, std::move(sealed)});
    numbers.push_back(header->n);
    firstOffset = std::min(
        firstOffset, header->records > 0 ? header->firstOffset : header->sourceAfter.nextOffset);
    if (after.cursor.empty()) after = std::move(header->sourceAfter);
    return true;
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
    for (auto& [number, part] : parts_)
        if (!whole.add(batch, wanted_, part.box, std::move(part.bytes))) return std::nullopt;
    return whole;
}

Bytes encodeAids(const std::vector<SourceAid>& aids)
{
    Bytes out;
    for (const SourceAid& aid : aids) {
        for (const BytesView field : {BytesView(aid.name), BytesView(aid.bytes)}) {
            appendNumber(out, static_cast<std::uint32_t>(field.size()));
            out += field;
        }
    }
    return out;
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

Bytes encodeLocalTerms(const LocalTerms& local)
{
    Bytes body;
    appendNumber(body, local.cluster);
    appendTerms(body, local.terms);
    return sealSourceFile(kTermsMagic, body);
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
