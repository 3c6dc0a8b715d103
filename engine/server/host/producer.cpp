#include "engine/server/host/producer.h"

#include "engine/common/env/real/system_random.h"
#include "engine/common/model/endpoint_list.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

constexpr const char* kEngine = "engine";
constexpr const char* kProducer = "producer";
constexpr Nanos kLookAgain = 50ms;  // for an engine that has fallen silent
constexpr Nanos kFarewellPatience = 250ms;

}  // namespace

Producer::Producer(ZmqNetwork& network)
    : network_(network),
      core_(std::max<std::uint64_t>(1, SystemRandom().next())),
      strand_("fs-producer")
{
}

Result<std::unique_ptr<Producer>> Producer::dial(ZmqNetwork& network, const std::string& endpoint,
                                                 Noted noted)
{
    std::unique_ptr<Producer> producer(new Producer(network));
    Producer* const self = producer.get();
    self->noted_ = std::move(noted);
    self->severalWays_ = endpointsOf(endpoint).size() > 1;
    FS_TRY_STATUS(network.open(
        kProducer, self->strand_,
        [self](const std::string&, const Bytes& message) { self->onMessage(message); }));
    FS_TRY_STATUS(network.dial(endpoint, kEngine, kProducer));
    self->strand_.post([self] { self->tick(); });
    return producer;
}

Producer::~Producer()
{
    strand_.stop();
    network_.close(kProducer);
}

Status Producer::send(BytesView record, std::chrono::milliseconds patience)
{
    if (record.size() > kRecordBytesMax) {
        return Error{Errc::kInvalid, "push a record of " + std::to_string(record.size())
                                         + " bytes: the maximum record size is "
                                         + std::to_string(kRecordBytesMax)
                                         + ": check that the records are separated by line breaks"};
    }
    bool chunkIsFull = false;
    bool lingers = false;
    {
        std::unique_lock lock(mutex_);
        const auto ready = [this] { return core_.refusal() || !core_.full(); };
        if (!ready() && !changed_.wait_for(lock, patience, ready)) {
            return Error{Errc::kTimeout,
                         "push records: the engine accepts no more: it is stopped, slow or out of "
                         "disk space: check its status"};
        }
        if (core_.refusal()) return *core_.refusal();
        chunkIsFull = core_.add(record);
        lingers = !chunkIsFull && !std::exchange(lingers_, true);
    }
    if (chunkIsFull) strand_.post([this] { pump(); });
    if (lingers) {
        strand_.postAfter(kLinger, [this] {
            {
                const std::lock_guard lock(mutex_);
                lingers_ = false;
                core_.flush();
            }
            pump();
        });
    }
    return {};
}

void Producer::tick()
{
    pump();
    strand_.postAfter(kLookAgain, [this] { tick(); });
}

void Producer::pump()
{
    for (;;) {
        std::optional<Produce> chunk;
        bool first = false;
        {
            const std::lock_guard lock(mutex_);
            chunk = core_.next(strand_.now());
            if (!chunk) return;
            first = chunk->n > newestSent_;
            repeated_ = repeated_ || !first;
            newestSent_ = std::max(newestSent_, chunk->n);
        }
        if (first && noted_) {
            const std::uint64_t from = recordsNoted_ + 1;
            recordsNoted_ += static_cast<std::uint64_t>(std::ranges::count(chunk->lines, '\n'));
            noted_({chunk->producer, chunk->n, from, recordsNoted_});
        }
        network_.send(kProducer, kEngine, encode(*std::move(chunk)));
    }
}

void Producer::onMessage(const Bytes& message)
{
    const Result<Message> decoded = decode(message);
    const auto* const produced = decoded.ok() ? std::get_if<Produced>(&*decoded) : nullptr;
    if (produced == nullptr) return;
    {
        const std::lock_guard lock(mutex_);
        if (!core_.heard(*produced, strand_.now())) return;
        ++answers_;
    }
    changed_.notify_all();
    pump();
}

Status Producer::waitUntilDurable(std::chrono::milliseconds patience)
{
    std::unique_lock lock(mutex_);
    core_.flush();
    strand_.post([this] { pump(); });
    const auto over = [this] { return core_.refusal() || core_.allDurable(); };
    if (!changed_.wait_for(lock, patience, over)) {
        return Error{Errc::kTimeout,
                     std::to_string(core_.recordsAdded() - core_.recordsDurable())
                         + " records are not acknowledged: the engine is stopped, slow or out "
                           "of disk space: check its status"};
    }
    return core_.refusal() ? Status{*core_.refusal()} : Status{};
}

void Producer::leave()
{
    std::unique_lock lock(mutex_);
    const Produce farewell = core_.farewell();
    // A member that was left behind may still pass a copy on, and an engine that had forgotten this
    // producer would take it again.
    if (severalWays_ && repeated_) return;
    // On the strand, so that no chunk follows it.
    strand_.post([this, last = encode(farewell)] { network_.send(kProducer, kEngine, last); });
    changed_.wait_for(lock, kFarewellPatience,
                      [this, before = answers_] { return answers_ > before; });
}

std::uint64_t Producer::recordsDurable() const
{
    const std::lock_guard lock(mutex_);
    return core_.recordsDurable();
}

}  // namespace foreshard
