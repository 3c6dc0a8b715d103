#include "engine/cluster/etcd/etcd_probe.h"

#include "engine/cluster/etcd/etcd_store.h"
#include "engine/common/env/real/secret_source.h"
#include "engine/common/env/real/strand_thread.h"

namespace foreshard {
namespace {

constexpr Nanos kProbeTimeout = 5s;

Status checkNamedFiles(const EtcdUri& uri)
{
    if (!uri.credentials.empty())
        FS_TRY_STATUS(readSecretFile(uri.credentials, "the file of credentials="));
    // Certificates may be installed later, but a name like "ca.pem;password=x" is a typing error.
    for (const std::string& path : {uri.cacert, uri.cert, uri.key}) {
        if (path.find_first_of("=:@?,; ") != std::string::npos)
            FS_TRY_STATUS(readSecretFile(path, "the file of cacert=, cert= or key="));
    }
    return {};
}

}  // namespace

Status probeEtcd(const std::string& address, std::uint64_t cluster)
{
    FS_TRY(const EtcdUri uri, parseEtcdUri(address));
    if (const Status files = checkNamedFiles(uri); !files.ok())
        return Error{Errc::kInvalid, "the address of etcd: " + files.error().message};
    const StrandThread clock("fs-clock");
    EtcdServers servers{uri, clock};
    EtcdClient client(servers, kProbeTimeout);
    // The guard fails, because the key does not exist. etcd checks the right to write regardless.
    const std::string key = EtcdStore::prefixOf(cluster) + "probe";
    EtcdTransaction transaction;
    transaction.ifModified = {{key, {}, 1}};
    transaction.puts = {{key, {}, 0}};
    std::string failures;
    for (std::size_t i = 0; i < uri.endpoints.size(); ++i) {
        const Result<EtcdOutcome> outcome = client.run(transaction);
        if (outcome.ok()) return {};
        failures.append(i == 0 ? "" : "; ").append(outcome.error().message);
    }
    return Error{Errc::kUnavailable, failures};
}

}  // namespace foreshard
