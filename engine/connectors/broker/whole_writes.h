#pragma once
// A write of a pushed table is a run of messages in its stream. A writer that fails leaves a prefix
// of that run, which every reader must skip (engine/server/tables/FORMAT.md). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/mutant.h"

#include <algorithm>
#include <charconv>
#include <vector>

namespace foreshard {

// The first member of each message of a write. Positions count from 0.
struct WriteMark {
    static constexpr BytesView kPrefix = R"({"_write":")";
    static constexpr std::size_t kBytesMax = 96;

    std::uint64_t write = 0;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;    // the position after the last message of the whole write
    std::uint64_t total = 0;  // the messages of this write and of all earlier whole ones
    friend bool operator==(const WriteMark&, const WriteMark&) = default;

    // All 0 for a message without a mark.
    static WriteMark of(BytesView message)
    {
        WriteMark mark;
        if (!message.starts_with(kPrefix)) return mark;
        message.remove_prefix(kPrefix.size());
        for (std::uint64_t* const field : {&mark.write, &mark.begin, &mark.end, &mark.total}) {
            const char* const stop = std::from_chars(message.begin(), message.end(), *field).ptr;
            message = BytesView(stop == message.end() ? stop : stop + 1, message.end());
        }
        return mark;
    }

    // The beginning of a message, up to the end of the first member.
    Bytes text() const
    {
        return Bytes(kPrefix) + std::to_string(write) + ' ' + std::to_string(begin) + ' '
               + std::to_string(end) + ' ' + std::to_string(total) + '"';
    }
};

// Holds the messages of a write until its last one has arrived, or one of another write.
template <class Message>
class WholeWrites {
public:
    // In the order of the stream, from any position on. Calls take(message, isWhole) for each
    // message whose write is now known to be whole or abandoned.
    template <class Take>
    void add(std::uint64_t position, const WriteMark& mark, Message message, const Take& take)
    {
        if (mark != mark_) release(mutant(Mutant::kTakeUnfinishedWrite), take);
        mark_ = mark;
        held_.push_back(std::move(message));
        if (position + 1 >= mark.end) release(true, take);
    }

    const std::vector<Message>& held() const { return held_; }

private:
    template <class Take>
    void release(bool isWhole, const Take& take)
    {
        for (Message& message : held_)
            take(std::move(message), isWhole);
        held_.clear();
    }

    WriteMark mark_;
    std::vector<Message> held_;
};

}  // namespace foreshard
