#include "engine/server/partition/detail_service.h"

#include "engine/cluster/history/history_feed.h"
#include "engine/cluster/overview/partition_details.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/varint.h"
#include "engine/control/control_driver.h"

#include <mutex>

namespace foreshard {
namespace {

class DetailService final : public WorkerService {
public:
    explicit DetailService(const WorkerPort& port) : port_(port) {}

    Status configure(EngineHostOptions& options) override
    {
        const std::uint32_t partitions = port_.here.roster.partitions;
        feed_.emplace(HistoryFeed::Options{port_.partition, partitions, port_.claim});
        options.control.onHistory = [this](HistoryEntry entry) {
            const std::lock_guard lock(feedMutex_);
            feed_->add(std::move(entry));
        };
        feedListener_ = port_.services.listen(FeedBatch::kService, port_.strand,
                                              std::bind_front(&DetailService::takeReceipt, this));
        return {};
    }

    void observe(const ClusterSnapshot& status) override
    {
        std::unique_lock lock(feedMutex_);
        std::optional<Bytes> batch = feed_ ? feed_->next(port_.strand.now(), status) : std::nullopt;
        lock.unlock();
        if (batch) port_.services.send({}, FeedBatch::kService, std::move(*batch));
    }

    void started(EngineHost& engine) override
    {
        listener_ =
            port_.services.listen(kDetailService, port_.strand,
                                  std::bind_front(&DetailService::answer, this, std::ref(engine)));
    }

private:
    void takeReceipt(const ServicePeer& from, const SharedBytes& bytes)
    {
        const std::optional<FeedReceipt> receipt = decodeHistoryValue<FeedReceipt>(bytes);
        const std::lock_guard lock(feedMutex_);
        if (receipt && from.partition == kNoPartition) feed_->heard(*receipt);
    }

    void answer(EngineHost& engine, const ServicePeer& from, const SharedBytes& request) const
    {
        NumberReader reader(request);
        const std::uint64_t number = takeVarint(reader);
        if (!reader.ok() || from.partition != kNoPartition) return;
        engine.withControl([this, from, number](ControlDriver& control) {
            ClusterSnapshot details = control.snapshot();
            if (const std::uint32_t count = port_.here.roster.partitions; count != 0)
                details = detailsOf(std::move(details), port_.partition, count);
            details.seq = number;
            port_.services.send(from, kDetailService, encode(std::move(details)));
        });
    }

    WorkerPort port_;
    std::shared_ptr<void> listener_;
    std::mutex feedMutex_;
    std::optional<HistoryFeed> feed_;
    std::shared_ptr<void> feedListener_;
};

}  // namespace

std::unique_ptr<WorkerService> makeDetailService(const WorkerPort& port)
{
    return std::make_unique<DetailService>(port);
}

}  // namespace foreshard
