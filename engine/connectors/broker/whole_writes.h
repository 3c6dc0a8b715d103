#pragma once
// A write of a pushed table is a run of messages in its stream. Readers skip every run that was not
// committed (engine/server/tables/FORMAT.md). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/mutant.h"

#include <charconv>
#include <deque>
#include <optional>

namespace foreshard {

// The first member of each message of a write. Positions count from 0.
struct WriteMark {
    static constexpr BytesView kPrefix = R"({"_write":")";
    static constexpr std::size_t kBytesMax = 96;

    std::uint64_t write = 0;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;    // the position after the last message of the write
    std::uint64_t total = 0;  // the messages of this write and of all earlier committed ones
    std::uint64_t tag = 0;    // random; 0: a write of data format 5, which its last message commits
    friend bool operator==(const WriteMark&, const WriteMark&) = default;

    std::uint64_t totalBefore() const { return total - (end - begin); }

    // All 0 for a message without a mark.
    static WriteMark of(BytesView message)
    {
        WriteMark mark;
        if (!message.starts_with(kPrefix)) return mark;
        message.remove_prefix(kPrefix.size());
        for (std::uint64_t* const field :
             {&mark.write, &mark.begin, &mark.end, &mark.total, &mark.tag}) {
            const char* const stop = std::from_chars(message.begin(), message.end(), *field).ptr;
            if (stop == message.end() || *stop != ' ') break;
            message = BytesView(stop + 1, message.end());
        }
        return mark;
    }

    // The beginning of a message, up to the end of the first member.
    Bytes text() const
    {
        return Bytes(kPrefix) + std::to_string(write) + ' ' + std::to_string(begin) + ' '
               + std::to_string(end) + ' ' + std::to_string(total)
               + (tag == 0 ? "" : ' ' + std::to_string(tag)) + '"';
    }
};

// Holds messages until it is known whether their write was committed. Both methods call
// take(message, isCommitted) for each message that is now decided, in order.
template <class Message>
class WholeWrites {
public:
    // In the order of the stream, from any position on.
    template <class Take>
    void add(std::uint64_t position, const WriteMark& mark, Message message, const Take& take)
    {
        if (position == mark.begin) decide(position, mark.totalBefore(), take);
        held_.push_back({position, mark.total, std::move(message)});
        if (mark.tag == 0 && position + 1 >= mark.end) decide(position + 1, mark.total, take);
    }

    // `total` messages before `end` are committed. REQUIRES: all messages before `end` were added.
    template <class Take>
    void decide(std::uint64_t end, std::uint64_t total, const Take& take)
    {
        for (; !held_.empty() && held_.front().position < end; held_.pop_front())
            take(std::move(held_.front().message),
                 held_.front().total == total || mutant(Mutant::kTakeUnfinishedWrite));
    }

    std::optional<std::uint64_t> firstRetained() const
    {
        return held_.empty() ? std::nullopt : std::optional(held_.front().position);
    }

private:
    struct Held {
        std::uint64_t position = 0;
        std::uint64_t total = 0;
        Message message;
    };

    std::deque<Held> held_;
};

}  // namespace foreshard
