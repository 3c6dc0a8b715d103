#pragma once
// What lies in JetStream of the buffer boxes, as values and as bytes (FORMAT.md). Pure.
#include "engine/common/base/result.h"
#include "engine/dataflow/edge/box_replica.h"
#include "engine/common/model/rows/record.h"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace foreshard::replica {

inline constexpr std::size_t kStreams = 8;
// A leader publishes no more batches than this beyond its mark. So whatever lies in a stream in
// front of a piece of batch b is of a batch below b + kRoundBatches.
inline constexpr std::uint64_t kRoundBatches = 32;

// The batches from this one on, up to the next start, were cut in this term.
struct TermStart {
    std::uint64_t term = 0;
    std::uint64_t batch = 0;
    friend bool operator==(const TermStart&, const TermStart&) = default;
};
using Terms = std::vector<TermStart>;  // both numbers grow; in front of the first it is term 0

std::uint64_t termOf(const Terms& terms, std::uint64_t batch);
inline std::uint64_t lastTerm(const Terms& terms) { return terms.empty() ? 0 : terms.back().term; }
// Up to this batch both mean the same batches; UINT64_MAX: they always do.
std::uint64_t agreeUpTo(const Terms& one, const Terms& other);

// Only the newest one counts. Without terms: there is none.
struct Mark {
    std::uint64_t owner = 0;  // drawn by the leader
    std::uint64_t batch = 0;  // committed, with all before it
    Offset nextOffset = 0;    // behind it
    BoxReplica::Retention retention = {};
    std::uint64_t aids = 0;  // the number of the bundle of the source's files; 0: none
    bool pushed = false;     // the cursors are those of producers
    std::array<std::uint64_t, kStreams> ends{};  // sequences as acknowledged: no more than hints
    Terms terms;

    std::uint64_t term() const { return lastTerm(terms); }
    friend bool operator==(const Mark&, const Mark&) = default;
};
// These and the following: kCorrupt; kUnsupported, when it is of another version.
Result<Mark> decodeMark(BytesView bytes);

// One message: some bytes of a frame, or of a bundle.
struct Piece {
    std::uint64_t term = 0;
    std::uint64_t batch = 0;
    std::uint32_t part = 0;
    std::uint32_t parts = 0;
    BoxId box = {};
    std::uint32_t offset = 0;
    std::uint32_t length = 0;  // of the whole
    BytesView bytes = {};
    std::shared_ptr<const Bytes> expanded = {};  // owns `bytes` if the message was compressed
};
// The piece borrows from `bytes`.
Result<Piece> decodePiece(BytesView bytes);

// The sealed frames of a batch, in the order of their parts.
using WholeBatch = Pieces;

// Puts the pieces of one term and batch together; they may come in any order, and again.
class Assembly {
public:
    void add(const Piece& piece);
    bool complete() const { return !parts_.empty() && whole_ == wanted_; }
    // REQUIRES: complete(). Nothing when a frame does not hold.
    std::optional<WholeBatch> takeBatch(std::uint64_t batch);
    Bytes takeBundle() { return std::move(parts_.begin()->second.bytes); }

private:
    struct Part {
        BoxId box;
        std::uint32_t length = 0;
        Bytes bytes;
        std::map<std::uint32_t, Bytes> early;  // by offset
    };
    std::map<std::uint32_t, Part> parts_;
    std::uint32_t wanted_ = 0;
    std::uint32_t whole_ = 0;
};

Result<std::vector<SourceAid>> decodeAids(BytesView bytes);

// The file that says of which terms the batches of a data directory are.
struct LocalTerms {
    std::uint64_t cluster = 0;
    Terms terms;
};
Result<LocalTerms> decodeLocalTerms(BytesView bytes);

}  // namespace foreshard::replica
