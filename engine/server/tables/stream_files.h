#pragma once
// StreamFiles syncs the files in which the private broker keeps one stream. nats-server writes a
// message before it acknowledges it. Its own setting would sync each message of every stream, and
// version 2.9 has none. One thread at a time.
#include "engine/common/base/result.h"

#include <filesystem>

namespace foreshard {

// The private broker's folder, if this is a machine of a local cluster that has one. Else empty.
std::string privateBrokerStore(const std::string& machineFolder);

class StreamFiles {
public:
    // Without a `store`, sync() does nothing.
    StreamFiles(std::string store, const std::string& stream);

    // Covers every message that the broker has acknowledged.
    Status sync();

private:
    Status syncDefinition() const;

    std::string store_;
    std::string folder_;
    std::filesystem::file_time_type definedAt_;
    std::uint64_t newestBlock_ = 0;  // at the last sync; earlier blocks take no more messages
};

}  // namespace foreshard
