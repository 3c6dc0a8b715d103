#pragma once
// Committer is the leader's hand in JetStream: it publishes batches, and then commits them with a
// mark by compare-and-swap. Errors as Streams: the same call is then to be made again. kStale is
// final: a later leader has put its mark there. One thread at a time; the context outlives it.
#include "engine/cluster/replica/replica_streams.h"

#include <map>
#include <span>

namespace foreshard::replica {

class Committer {
public:
    static constexpr std::uint64_t kRoundBytes = 8U << 20U;  // a round ends behind them

    // `mark` is in JetStream. `aids`: the source's files as the newest batch here needs them.
    Committer(Context& context, Streams streams, Mark mark, std::vector<SourceAid> aids,
              Streams::Servers servers);

    // The next batches, kRoundBatches at most, or none: then it only writes what has changed or was
    // lost, and finds out whether it is fenced. `wished` gives retention and `pushed`.
    Status commit(std::span<const ReplicaBatch> round, const Mark& wished);
    // Learns the mark's sequence, so that the next commit() need not wait for that.
    Status look();

    const Mark& mark() const { return mark_; }
    const Streams::Servers& servers() const { return servers_; }

private:
    Status tryCommit(std::span<const ReplicaBatch> round, const Mark& wished);
    Status checkStreams();
    Status prepare(std::span<const ReplicaBatch> round);
    void takeAid(const SourceAid& aid);
    Status addAids(std::uint64_t number);

    Context& context_;
    Streams streams_;
    Streams::Servers servers_;
    Mark mark_;  // known to be committed
    Mark next_;  // as it will be when `unsent_` is sent
    std::vector<Outgoing> unsent_;
    std::optional<StoredMark> seen_;  // read since the last swap
    std::vector<SourceAid> aids_;     // oldest first
    std::map<std::uint64_t, std::size_t> ledgersTaken_;  // by source
    bool aidsChanged_ = false;
    Clock::time_point checkAt_;
};

// kStale when `found` is of another leader in this term or a later one.
Status checkNotFenced(const Mark& found, std::uint64_t term, std::uint64_t owner);

}  // namespace foreshard::replica
