#pragma once
// ProducerCore is a producer's half of pushing records into an engine: it gathers them in numbered
// chunks of whole lines, and sends those again until the engine says that they are durable. No more
// is under way than the engine gives credit for, or one chunk. Pure: time arrives with each call.
#include "engine/common/base/bytes.h"
#include "engine/common/base/time.h"
#include "engine/dataflow/delivery/send_window.h"
#include "engine/common/model/message.h"

#include <cstdint>
#include <deque>
#include <optional>

namespace foreshard {

class ProducerCore {
public:
    static constexpr std::size_t kChunkBytes = 64U << 10U;
    static constexpr std::uint64_t kWindowBytes = 8U << 20U;  // whatever the credit is
    static constexpr std::uint64_t kWaitingBytesMax = 16U << 20U;
    static constexpr SendWindow::Patience kPatience{250ms, 1s};

    // `id`: drawn at random, so that no two producers of an engine have the same.
    explicit ProducerCore(std::uint64_t id) : id_(id), window_(kWindowBytes, kPatience) {}

    // Adds one record. A line end is added where it has none. True: a chunk is full by it.
    bool add(BytesView record);
    // The records added so far need not wait for more.
    void flush();
    // Nothing more should be added for now.
    bool full() const { return bytes_ >= kWaitingBytesMax; }

    // What is to be sent now; call it again until it has nothing.
    std::optional<Produce> next(Instant now);
    // The last message: nothing is sent behind it, so the engine need not remember this producer.
    Produce farewell();
    // False: the answer is to somebody else.
    bool heard(const Produced& produced, Instant now);

    // Why the engine takes nothing more; it is final.
    const std::optional<Error>& refusal() const { return refusal_; }
    // Every record added is durable there.
    bool allDurable() const { return chunks_.empty() && open_.empty(); }
    std::uint64_t recordsAdded() const { return added_; }
    std::uint64_t recordsDurable() const { return durable_; }

private:
    struct Chunk {
        Bytes lines;
        std::uint64_t records = 0;
    };

    std::uint64_t id_;
    SendWindow window_;
    std::deque<Chunk> chunks_;  // not acknowledged; the first has number window_.confirmed() + 1
    Bytes open_;
    std::uint64_t openRecords_ = 0;
    std::uint64_t bytes_ = 0;  // of chunks_ and open_
    std::uint64_t added_ = 0;
    std::uint64_t durable_ = 0;
    std::uint64_t credit_ = 0;
    bool left_ = false;
    std::optional<Error> refusal_;
};

}  // namespace foreshard
