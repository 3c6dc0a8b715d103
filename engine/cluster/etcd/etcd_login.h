#pragma once
// EtcdLogin holds the auth token that the clients of one member share, and limits how often they
// log in: etcd checks each password with bcrypt, which is expensive. No network. Any thread.
#include "engine/cluster/etcd/etcd_uri.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"

#include <functional>
#include <mutex>
#include <string>

namespace foreshard {

struct EtcdCredentials {
    std::string user;
    std::string password;
};

// Reads USER:PASSWORD from the file that FORESHARD_ETCD_CREDENTIALS names, or else `uri`.
Result<EtcdCredentials> readEtcdCredentials(const EtcdUri& uri);

class EtcdLogin {
public:
    using Authenticate = std::function<Result<std::string>()>;

    // Empty before the first login.
    std::string token() const;
    void discardToken();
    // Replaces the token `refused`, unless another client has done so. Shortly after a login,
    // returns the outcome of that login instead.
    Status renew(const std::string& refused, Instant now, const Authenticate& authenticate);

private:
    mutable std::mutex mutex_;
    std::string token_;
    Status outcome_;
    Instant nextLogin_{};
};

}  // namespace foreshard
