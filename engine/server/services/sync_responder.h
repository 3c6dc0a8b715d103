#pragma once
// Syncs the files of a private broker's streams for clients on any machine; see
// jetstream::syncStream(). One thread at a time.
#include "engine/common/base/result.h"
#include "engine/connectors/broker/nats/nats_client.h"
#include "engine/server/tables/stream_files.h"

#include <map>

namespace foreshard {

class SyncResponder {
public:
    SyncResponder(BrokerAddress address, std::string store);

    // Returns when the broker routes requests here. Does nothing while it does.
    Status connect();
    // Answers the requests that are waiting, or the first to arrive within `wait`.
    Status answer(std::chrono::milliseconds wait);

private:
    Status syncFilesOf(const std::string& stream);

    BrokerAddress address_;
    std::string store_;
    NatsClient client_;
    NatsSubscription requests_;
    std::map<std::string, StreamFiles> streams_;
};

}  // namespace foreshard
