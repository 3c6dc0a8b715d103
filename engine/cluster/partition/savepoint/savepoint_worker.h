#pragma once
// SavepointWorker is a partition's part in a savepoint of the whole job: it keeps the partition
// from deleting anything, pauses its source, and reports to the coordinator. Lives on the
// partition's control strand.
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/cluster/partition/savepoint/savepoint_messages.h"
#include "engine/storage/control_log/replicated_log.h"

namespace foreshard {

class SavepointWorker {
public:
    // Borrows the first three. `pause` is for EdgeOptions::pause; the edge starts later.
    SavepointWorker(Strand& strand, ServiceNetwork& services, ReplicatedLog& log,
                    std::shared_ptr<SourcePause> pause, std::uint64_t claim);

private:
    void heard(const ServicePeer& from, const SharedBytes& message);
    BytesView committed() const;
    // True once the log has this value.
    bool store(BytesView value);
    void expireLater();

    Strand& strand_;
    ServiceNetwork& services_;
    ReplicatedLog& log_;
    std::shared_ptr<SourcePause> pause_;
    std::uint64_t claim_;
    std::uint64_t round_ = 0;
    Instant heardAt_;
    bool storing_ = false;
    bool expiring_ = false;
    std::shared_ptr<void> listener_;
    Lifetime lifetime_;
};

}  // namespace foreshard
