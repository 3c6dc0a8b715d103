#include "app/partition/detail_service.h"

#include "engine/cluster/overview/partition_details.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/varint.h"
#include "engine/control/control_driver.h"

namespace foreshard {
namespace {

class DetailService final : public WorkerService {
public:
    explicit DetailService(const WorkerPort& port) : port_(port) {}

    void started(EngineHost& engine) override
    {
        listener_ =
            port_.services.listen(kDetailService, port_.strand,
                                  std::bind_front(&DetailService::answer, this, std::ref(engine)));
    }

private:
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
};

}  // namespace

std::unique_ptr<WorkerService> makeDetailService(const WorkerPort& port)
{
    return std::make_unique<DetailService>(port);
}

}  // namespace foreshard
