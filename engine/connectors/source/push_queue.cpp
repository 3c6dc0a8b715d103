#include "engine/connectors/source/push_queue.h"

#include "engine/connectors/source/source_cursors.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <tuple>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kCreditSpan = 500ms;

std::string nameOfProducer(std::uint64_t id)
{
    std::array<char, 16> digits{};
    char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), id, 16).ptr;
    return "producer " + std::string(digits.data(), end);
}

std::string nameOfChunks(std::uint64_t producer, std::uint64_t behind, std::uint32_t bytesThere,
                         std::uint64_t last)
{
    return "chunks " + std::to_string(behind + 1)
           + (bytesThere > 0 ? " (from its byte " + std::to_string(bytesThere) + " on)" : "")
           + " to " + std::to_string(last) + " of " + nameOfProducer(producer);
}

}  // namespace

Status PushQueue::beginAt(const SourcePosition& position)
{
    end_ = position.byte;
    progress_ = {{Instant{}, end_}};
    NumberReader cursor(position.cursor);
    while (cursor.ok() && !cursor.rest().empty()) {
        Producer& producer = producers_[cursor.take<std::uint64_t>()];
        producer.taken = producer.read = producer.durable = cursor.take<std::uint64_t>();
        producer.readOfNext = cursor.take<std::uint32_t>();
        producer.heard = ++offers_;
    }
    if (cursor.ok()) return {};
    return Error{Errc::kCorrupt,
                 "the producers' sequence numbers in the buffer boxes cannot be read: a different "
                 "kind of source wrote them: use that source, or another --data"};
}

PushQueue::Verdict PushQueue::offer(const std::string& from, Produce chunk)
{
    Bytes& lines = chunk.lines;
    if (!lines.ends_with('\n')) return Verdict::kRefused;
    if (!producers_.contains(chunk.producer) && (chunk.n != chunk.oldest || !makeRoom()))
        return Verdict::kLater;
    Producer& producer = producers_[chunk.producer];
    producer.at = from;
    producer.heard = ++offers_;
    if (chunk.n <= producer.taken) return Verdict::kKnown;
    // What lies in front of a producer's oldest chunk will never come.
    const bool next = chunk.n == producer.taken + 1 || chunk.n == chunk.oldest;
    const bool room =
        chunks_.empty()
        || (waiting_ + lines.size() <= limits_.bytesMax && chunks_.size() < limits_.chunksMax);
    if (!next || !room || producer.heldBytes >= limits_.creditMax) return Verdict::kLater;
    const std::uint32_t skipped = chunk.n == producer.read + 1 ? producer.readOfNext : 0;
    if (skipped >= lines.size() || (skipped > 0 && lines[skipped - 1] != '\n'))
        return Verdict::kChanged;
    lines.erase(0, skipped);
    producer.taken = chunk.n;
    producer.heldBytes += lines.size();
    producer.left = false;
    unread_.push_back({end_, end_ + lines.size(), skipped, chunk.producer, chunk.n});
    end_ += lines.size();
    waiting_ += lines.size();
    chunks_.push_back(std::move(lines));
    return Verdict::kTaken;
}

std::string PushQueue::lostBefore(const Produce& chunk) const
{
    const auto found = producers_.find(chunk.producer);
    const bool known = found != producers_.end();
    const Producer producer = known ? found->second : Producer{};
    if (chunk.oldest <= producer.taken + 1) return {};
    const bool cut = producer.read == producer.taken && producer.readOfNext > 0;
    return nameOfChunks(chunk.producer, producer.taken, cut ? producer.readOfNext : 0,
                        chunk.oldest - 1)
           + " were acknowledged but are not in the stream"
           + (known ? "" : ", unless the producer was evicted because there were too many")
           + ": they were lost with the previous leader: resend their records";
}

std::string PushQueue::chunksBetween(BytesView earlier, BytesView later)
{
    if (isInterleaved(later)) return {};
    PushQueue kept;
    PushQueue all;
    if (!kept.beginAt({.cursor = Bytes(earlier)}).ok()
        || !all.beginAt({.cursor = Bytes(later)}).ok())
        return {};
    std::string text;
    for (const auto& [id, producer] : all.producers_) {
        const Producer& before = kept.producers_[id];
        if (producer.read <= before.read) continue;
        text += (text.empty() ? "" : ", ")
                + nameOfChunks(id, before.read, before.readOfNext, producer.read);
    }
    return text;
}

bool PushQueue::makeRoom()
{
    if (producers_.size() < limits_.producersMax) return true;
    const auto spare = std::ranges::min_element(producers_, {}, [](const auto& one) {
        return std::tuple(one.second.heldBytes > 0, !one.second.left, one.second.heard);
    });
    if (spare->second.heldBytes > 0) return false;
    producers_.erase(spare);
    return true;
}

void PushQueue::leave(std::uint64_t producer)
{
    const auto known = producers_.find(producer);
    if (known != producers_.end()) known->second.left = true;
}

Produced PushQueue::answerToRepeat(std::uint64_t producer) const
{
    const Producer& known = producers_.at(producer);
    return {producer, known.durable, {}, known.heldBytes > 0 ? 0 : credit_};
}

std::uint64_t PushQueue::durableOf(std::uint64_t producer) const
{
    const auto known = producers_.find(producer);
    return known == producers_.end() ? 0 : known->second.durable;
}

Bytes PushQueue::take(std::size_t bytesMax)
{
    if (chunks_.empty()) return {};
    Bytes out = std::move(chunks_.front());
    chunks_.pop_front();
    while (!chunks_.empty() && out.size() + chunks_.front().size() <= bytesMax) {
        out += chunks_.front();
        chunks_.pop_front();
    }
    waiting_ -= out.size();
    return out;
}

Bytes PushQueue::readUpTo(std::uint64_t byte)
{
    for (; !unread_.empty() && unread_.front().begin < byte; unread_.pop_front()) {
        const Border& chunk = unread_.front();
        Producer& producer = producers_.at(chunk.producer);  // it stays while anything is held
        if (byte < chunk.end) {
            producer.read = chunk.n - 1;
            producer.readOfNext = chunk.skipped + static_cast<std::uint32_t>(byte - chunk.begin);
            break;
        }
        producer.read = chunk.n;
        producer.readOfNext = 0;
        read_.push_back(chunk);
    }
    return cursor();
}

Bytes PushQueue::cursor() const
{
    std::vector<std::pair<std::uint64_t, const Producer*>> present;
    for (const auto& [id, producer] : producers_)
        if (!producer.left) present.emplace_back(id, &producer);
    std::ranges::sort(present, {}, [](const auto& one) { return one.second->heard; });
    Bytes out;
    for (const auto& [id, producer] : present) {
        appendNumber(out, id);
        appendNumber(out, producer->read);
        appendNumber(out, producer->readOfNext);
    }
    return out;
}

// Those who push share twice what has become durable lately: credit grows with every receipt while
// the engine keeps up, and about a second's worth waits when it does not.
void PushQueue::renewCredit(std::uint64_t byte, Instant now)
{
    while (progress_.size() > 1 && now - progress_[1].first > kCreditSpan)
        progress_.pop_front();
    progress_.emplace_back(now, byte);
    const std::uint64_t all = std::min(2 * (byte - progress_.front().second), limits_.bytesMax / 2);
    const auto pushing = static_cast<std::uint64_t>(std::ranges::count_if(
        producers_, [](const auto& one) { return one.second.heldBytes > 0; }));
    credit_ =
        std::clamp(all / std::max<std::uint64_t>(1, pushing), limits_.creditMin, limits_.creditMax);
}

std::vector<PushQueue::Receipt> PushQueue::durable(std::uint64_t byte, Instant now)
{
    while (mapped_.size() > 1 && mapped_[1].first <= byte)
        mapped_.pop_front();
    if (!mapped_.empty()) byte = mapped_.front().second;
    if (sourceDurable_) byte = std::max(*sourceDurable_, progress_.back().second);
    renewCredit(byte, now);
    std::set<std::uint64_t> advanced;
    for (; !read_.empty() && read_.front().end <= byte; read_.pop_front()) {
        const Border& chunk = read_.front();
        Producer& producer = producers_.at(chunk.producer);
        producer.durable = chunk.n;
        producer.heldBytes -= chunk.end - chunk.begin;
        advanced.insert(chunk.producer);
    }
    std::vector<Receipt> receipts;
    for (const std::uint64_t id : advanced) {
        const Producer& producer = producers_.at(id);
        receipts.push_back({producer.at, {id, producer.durable, {}, credit_}});
    }
    return receipts;
}

SourceSight PushQueue::sight() const
{
    std::map<std::uint64_t, std::uint64_t> unread;
    for (const Border& chunk : unread_)
        ++unread[chunk.producer];
    SourceSight sight;
    sight.unit = "chunks";
    for (const auto& [id, producer] : producers_) {
        const char* const rest = producer.left ? "done" : "idle";
        sight.parts.push_back({nameOfProducer(id), producer.taken - unread[id], producer.taken,
                               producer.heldBytes > 0 ? "pushing" : rest});
    }
    return sight;
}

}  // namespace foreshard
