#pragma once
// OwnRows passes the parcels that a partition addresses to itself in memory, instead of through the
// broker. Their outputs count as stored once a batch has the rows. See docs/internals/shuffle.md.
// Pure.
#include "engine/dataflow/edge/stages/exchange_core.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

#include <deque>

namespace foreshard {

class OwnRows {
public:
    explicit OwnRows(std::uint32_t partition) : partition_(partition) {}

    void add(Bytes payload, bool hasRows);
    bool isEmpty() const { return waiting_.empty(); }
    std::uint64_t bytes() const { return bytes_; }
    // receive() ignores the ShufflePace, so only a few parcels may wait, however small they are.
    bool hasRoom(std::uint64_t bytesMax) const
    {
        return waiting_.size() < kWaitingMax && bytes_ < bytesMax;
    }

    // `closed`: RoundCore::closedAfter().
    bool canReceive(std::uint64_t closed, const ShuffleProgress& progress) const;
    // As receiveOutputs(), for all parcels up to the first one of a later round.
    Status receive(std::uint64_t closed, ShuffleProgress& progress,
                   std::vector<StageOutput>& outputs);
    std::uint64_t received() const { return received_; }
    // The batch that is being built has the rows of so many parcels.
    void noteLogged(std::uint64_t parcels) { logged_ = parcels; }

    // The other partitions' topics have these outputs.
    void noteSent(std::vector<StageOutput> outputs);
    // Returns those of them whose own rows are logged, in order.
    std::vector<StageOutput> takeStored();
    bool isDrained() const { return sent_.empty() && lastWithRows_ <= logged_; }

private:
    static constexpr std::size_t kWaitingMax = 4;

    struct Sent {
        std::uint64_t parcels = 0;  // that have to be logged
        std::vector<StageOutput> outputs;
    };

    std::uint32_t partition_;
    std::deque<Parcel> waiting_;
    std::uint64_t bytes_ = 0;
    std::uint64_t received_ = 0;  // these three count parcels since the start
    std::uint64_t logged_ = 0;
    std::uint64_t lastWithRows_ = 0;
    std::deque<Sent> sent_;
};

}  // namespace foreshard
