#include "engine/cluster/replica/batch_reader.h"

#include <algorithm>

namespace foreshard::replica {
namespace {

constexpr std::uint64_t kReadAhead = 64;  // messages of a stream
constexpr std::uint64_t kProbesMax = 64;  // for one step of a search

// Of a leader that was deposed before it had committed that batch.
bool isVoid(const Piece& piece, const Mark& mark)
{
    return piece.term <= mark.term() && piece.term != termOf(mark.terms, piece.batch);
}

}  // namespace

Result<std::uint64_t> BatchReader::seek(std::size_t stream, std::uint64_t batch, const Mark& mark)
{
    FS_TRY(const Streams::Bounds bounds, streams_.bounds(stream));
    std::uint64_t low = bounds.first;
    std::uint64_t high = batch > kRoundBatches ? bounds.last + 1 : low;
    while (low < high) {
        const std::uint64_t middle = low + (high - low) / 2;
        std::uint64_t found = UINT64_MAX;
        std::uint64_t at = middle;
        for (; found == UINT64_MAX && at < std::min(high, middle + kProbesMax); ++at) {
            FS_TRY(const std::optional<Stored> stored, streams_.read(stream, at));
            const Result<Piece> piece =
                decodePiece(stored ? BytesView(stored->bytes) : BytesView());
            if (piece.ok() && !isVoid(*piece, mark)) found = piece->batch;
        }
        if (found <= batch - kRoundBatches)
            low = at;
        else
            high = middle;
    }
    return low;
}

Status BatchReader::seekAll(std::uint64_t batch, const Mark& mark)
{
    next_ = 0;
    open_.clear();
    for (std::size_t stream = 0; stream < kStreams; ++stream) {
        FS_TRY(const std::uint64_t sequence, seek(stream, batch, mark));
        places_[stream] = {sequence, 0};
    }
    next_ = batch;
    return {};
}

Result<bool> BatchReader::readOn(std::size_t stream, const Mark& mark,
                                 std::optional<Streams::Bounds> leader)
{
    Place& place = places_[stream];
    std::vector<Stored> messages;
    if (leader) {
        place.next = std::max(place.next, leader->first);
        if (place.next > leader->last) return false;
        FS_TRY(std::optional<Stored> stored, streams_.read(stream, place.next));
        if (stored) messages.push_back(std::move(*stored));
        ++place.next;
    } else {
        if (place.next > mark.ends[stream]) return false;
        const std::uint64_t count = std::min(kReadAhead, mark.ends[stream] - place.next + 1);
        FS_TRY(messages, streams_.readAny(stream, place.next, count));
        if (messages.empty()) return false;
        place.next += messages.size();
    }
    for (const Stored& stored : messages) {
        const Result<Piece> piece = decodePiece(stored.bytes);
        if (!piece.ok() || isVoid(*piece, mark)) continue;
        place.batch = piece->batch;
        if (piece->batch >= next_) open_[{piece->batch, piece->term}].add(*piece);
    }
    return true;
}

Result<std::optional<WholeBatch>> BatchReader::gather(Key key, const Mark& mark, bool fromLeaders)
{
    std::array<std::optional<Streams::Bounds>, kStreams> bounds;
    std::array<bool, kStreams> ended{};
    while (!open_[key].complete()) {
        // The one that is furthest behind, so that little waits in memory.
        std::size_t stream = kStreams;
        for (std::size_t i = 0; i < kStreams; ++i) {
            if (ended[i] || places_[i].batch >= key.first + kRoundBatches) continue;
            if (stream == kStreams || places_[i].batch < places_[stream].batch) stream = i;
        }
        if (stream == kStreams) return std::optional<WholeBatch>();
        if (fromLeaders && !bounds[stream]) {
            FS_TRY(bounds[stream], streams_.bounds(stream));
        }
        FS_TRY(const bool more, readOn(stream, mark, bounds[stream]));
        ended[stream] = !more;
    }
    return open_.extract(key).mapped().takeBatch(key.first);
}

Result<std::optional<WholeBatch>> BatchReader::read(std::uint64_t batch, const Mark& mark)
{
    const Key key{batch, termOf(mark.terms, batch)};
    const bool fresh = next_ == 0 || batch < next_ || batch > next_ + kRoundBatches;
    if (fresh) FS_TRY_STATUS(seekAll(batch, mark));
    next_ = batch;
    open_.erase(open_.begin(), open_.lower_bound({batch, 0}));
    FS_TRY(std::optional<WholeBatch> whole, gather(key, mark, false));
    if (!whole) {
        FS_TRY(whole, gather(key, mark, true));
    }
    if (!whole) {
        FS_TRY(whole, readRefill(batch, mark));
    }
    // The sequences that were read may have been those of a replica that differs, or of a stream
    // that was made anew since.
    if (!whole) {
        FS_TRY_STATUS(seekAll(batch, mark));
        FS_TRY(whole, gather(key, mark, true));
    }
    if (whole) next_ = batch + 1;
    return whole;
}

Result<Assembly> BatchReader::collect(std::size_t stream, std::uint64_t topic, std::uint64_t term)
{
    Assembly assembly;
    for (std::uint64_t from = 1; !assembly.complete();) {
        FS_TRY(const std::optional<Stored> stored, streams_.nextOf(stream, topic, from));
        if (!stored) break;
        from = stored->sequence + 1;
        const Result<Piece> piece = decodePiece(stored->bytes);
        if (piece.ok() && piece->batch == topic && piece->term == term) assembly.add(*piece);
    }
    return assembly;
}

Result<std::optional<WholeBatch>> BatchReader::readRefill(std::uint64_t batch, const Mark& mark)
{
    FS_TRY(Assembly assembly, collect(kRefillStream, batch, termOf(mark.terms, batch)));
    return assembly.complete() ? assembly.takeBatch(batch) : std::nullopt;
}

Result<std::optional<std::vector<SourceAid>>> BatchReader::readAids(const Mark& mark)
{
    using Aids = std::optional<std::vector<SourceAid>>;
    FS_TRY(Assembly assembly, collect(kAidStream, mark.aids, 0));
    if (!assembly.complete()) return Aids();
    Result<std::vector<SourceAid>> aids = decodeAids(assembly.takeBundle());
    return aids.ok() ? Aids(std::move(*aids)) : Aids();
}

}  // namespace foreshard::replica
