#pragma once
// BatchReader finds committed batches in the streams and checks them. It believes no sequence and
// needs no consumer: what the replicas do not give it asks of each stream's leader, then looks
// among the refills, and at last searches the streams anew. Fast for one batch after the other.
// Errors as Streams, which outlives it. One thread at a time.
#include "engine/cluster/replica/replica_streams.h"

#include <array>
#include <map>
#include <optional>
#include <utility>

namespace foreshard::replica {

class BatchReader {
public:
    explicit BatchReader(Streams& streams) : streams_(streams) {}

    // Nothing: JetStream does not have all of it. REQUIRES: batch <= mark.batch.
    Result<std::optional<WholeBatch>> read(std::uint64_t batch, const Mark& mark);
    // The source's files that the mark names; nothing when they are not found. REQUIRES: mark.aids.
    Result<std::optional<std::vector<SourceAid>>> readAids(const Mark& mark);

private:
    struct Place {
        std::uint64_t next = 1;   // sequence
        std::uint64_t batch = 0;  // of the piece that was read last
    };
    using Key = std::pair<std::uint64_t, std::uint64_t>;  // batch, term

    // Before this sequence, the stream has no part of `batch` or of a later batch.
    Result<std::uint64_t> seek(std::size_t stream, std::uint64_t batch, const Mark& mark);
    Result<std::optional<WholeBatch>> readRefill(std::uint64_t batch, const Mark& mark);
    Status seekAll(std::uint64_t batch, const Mark& mark);
    Result<std::optional<WholeBatch>> gather(Key key, const Mark& mark, bool fromLeaders);
    // False: the stream has no more.
    Result<bool> readOn(std::size_t stream, const Mark& mark,
                        std::optional<Streams::Bounds> leader);
    Result<Assembly> collect(std::size_t stream, std::uint64_t topic, std::uint64_t term);

    Streams& streams_;
    std::array<Place, kStreams> places_;
    std::map<Key, Assembly> open_;
    std::uint64_t next_ = 0;  // all that was read of this batch and later ones is in open_
};

}  // namespace foreshard::replica
