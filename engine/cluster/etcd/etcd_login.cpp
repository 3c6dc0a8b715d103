#include "engine/cluster/etcd/etcd_login.h"

#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/secret_source.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kLoginInterval = 1s;

}  // namespace

Result<EtcdCredentials> readEtcdCredentials(const EtcdUri& uri)
{
    std::string path(environmentValue("FORESHARD_ETCD_CREDENTIALS"));
    const std::string label =
        path.empty() ? "the file of credentials=" : "the file of FORESHARD_ETCD_CREDENTIALS";
    if (path.empty()) path = uri.credentials;
    if (path.empty()) {
        return Error{Errc::kInvalid,
                     "users and roles are enabled, but no login is configured: write USER:PASSWORD "
                     "to a file, and set FORESHARD_ETCD_CREDENTIALS to its path"};
    }
    FS_TRY(const Bytes text, readSecretFile(path, label));
    const std::string line = text.substr(0, text.find_first_of("\r\n"));
    const std::size_t colon = line.find(':');
    if (colon == 0 || colon == std::string::npos)
        return Error{Errc::kInvalid, label + " names no user: write one line, USER:PASSWORD"};
    return EtcdCredentials{line.substr(0, colon), line.substr(colon + 1)};
}

std::string EtcdLogin::token() const
{
    const std::lock_guard lock(mutex_);
    return token_;
}

void EtcdLogin::discardToken()
{
    const std::lock_guard lock(mutex_);
    token_.clear();
}

Status EtcdLogin::renew(const std::string& refused, Instant now, const Authenticate& authenticate)
{
    std::unique_lock lock(mutex_);
    if (token_ != refused) return {};
    if (now < nextLogin_) return outcome_;
    lock.unlock();  // a slow login must not delay the renewal of the lease
    Result<std::string> fresh = authenticate();
    lock.lock();
    nextLogin_ = now + kLoginInterval;
    outcome_ = fresh.ok() ? Status{} : Status{fresh.error()};
    if (fresh.ok()) token_ = std::move(*fresh);
    return outcome_;
}

}  // namespace foreshard
