#pragma once
// PushQueue holds what producers have pushed and no source has read yet, and knows who is to hear
// that it is durable, and how much each may send. Chunks of whole lines follow each other in the
// order they came; those of one producer in the order of its numbers, each once, however often it
// was sent. What was read of each producer is the source's cursor (FORMAT.md), so that holds over a
// kill, too. Pure: time arrives with each call.
#include "engine/common/base/bytes.h"
#include "engine/common/base/time.h"
#include "engine/common/model/message.h"
#include "engine/common/model/status/source_snapshot.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class PushQueue {
public:
    struct Limits {
        std::uint64_t bytesMax = 64U << 20U;  // that wait for the source; the rest is sent again
        // That are known at a time. For one more, one that has left is forgotten, or else the one
        // that was silent longest: what that one sends again after all is taken again.
        std::size_t producersMax = 1024;
        std::uint64_t creditMin = 64U << 10U;
        std::uint64_t creditMax = 8U << 20U;  // no more is held of one that ignores its credit
        std::size_t chunksMax = 1U << 18U;    // that wait, however short they are
    };
    enum class Verdict : std::uint8_t {
        kTaken,
        kKnown,    // taken before
        kLater,    // one before it is missing, or there is no room: the producer sends it again
        kRefused,  // not whole lines
        kChanged   // its beginning was read before this start, and it was another chunk then
    };
    struct Receipt {
        std::string to;
        Produced produced;
    };

    explicit PushQueue(Limits limits) : limits_(limits), credit_(limits.creditMin) {}
    PushQueue() : PushQueue(Limits{}) {}

    // The stream goes on here. Before anything is offered. kCorrupt: the cursor.
    Status beginAt(const SourcePosition& position);
    // `from`: whom to tell. A producer may come back under another name. REQUIRES: chunk.n > 0.
    Verdict offer(const std::string& from, Produce chunk);
    // In words, which of its chunks the producer takes for acknowledged though they never came here
    // nor are in the cursor; empty: none. Before `chunk` is offered; it counts when that is taken.
    std::string lostBefore(const Produce& chunk) const;
    // In words, the chunks that cursor `later` has and `earlier` has not; empty: none.
    static std::string chunksBetween(BytesView earlier, BytesView later);
    // It will send nothing again, so no cursor need name it.
    void leave(std::uint64_t producer);
    // The newest number of the producer that is durable; 0: none, or the producer is not known.
    std::uint64_t durableOf(std::uint64_t producer) const;
    // To a chunk that was kKnown. It gives no credit where a receipt is to follow.
    Produced answerToRepeat(std::uint64_t producer) const;

    // The next chunks, about `bytesMax` bytes; empty: there are none.
    Bytes take(std::size_t bytesMax);
    // A batch ends at this byte of the stream, behind a line end: its cursor.
    Bytes readUpTo(std::uint64_t byte);
    // With several sources, durable() counts the bytes of all of them. Call this at the start and
    // after each batch of the producers.
    void mapByte(std::uint64_t ofAll, std::uint64_t own) { mapped_.emplace_back(ofAll, own); }
    // Behind a shuffle, the bytes of the stream say nothing about the source. From this call on,
    // durable() ignores its byte, and takes the newest one of sourceIsDurable().
    void followSource() { sourceDurable_ = 0; }
    void sourceIsDurable(std::uint64_t own)
    {
        if (sourceDurable_) sourceDurable_ = own;
    }
    // The stream is durable up to here, where a batch ends: who is to hear it.
    std::vector<Receipt> durable(std::uint64_t byte, Instant now);
    SourceSight sight() const;

private:
    struct Producer {
        std::string at;
        std::uint64_t taken = 0;  // these three are numbers of chunks
        std::uint64_t read = 0;
        std::uint64_t durable = 0;
        std::uint32_t readOfNext = 0;  // bytes of the chunk behind `read`
        std::uint64_t heldBytes = 0;   // of its chunks that are not durable
        std::uint64_t heard = 0;       // a count of all offers
        bool left = false;
    };
    struct Border {
        std::uint64_t begin = 0;  // of the chunk in the stream
        std::uint64_t end = 0;
        std::uint32_t skipped = 0;  // its first bytes, which were read before this start
        std::uint64_t producer = 0;
        std::uint64_t n = 0;
    };

    // For one more producer. False: something of each of them waits.
    bool makeRoom();
    Bytes cursor() const;
    void renewCredit(std::uint64_t byte, Instant now);

    Limits limits_;
    std::deque<Bytes> chunks_;
    std::uint64_t waiting_ = 0;  // bytes of chunks_
    std::uint64_t end_ = 0;      // of the newest chunk in the stream
    std::deque<Border> unread_;  // of the chunks that are not wholly in a batch
    std::deque<Border> read_;    // of those that are, and not durable
    std::map<std::uint64_t, Producer> producers_;
    std::uint64_t offers_ = 0;
    std::uint64_t credit_;  // of each producer
    // How far the stream was durable at which time, lately.
    std::deque<std::pair<Instant, std::uint64_t>> progress_;
    std::deque<std::pair<std::uint64_t, std::uint64_t>> mapped_;
    std::optional<std::uint64_t> sourceDurable_;
};

}  // namespace foreshard
