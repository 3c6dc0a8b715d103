#include "engine/cluster/etcd/etcd_seed.h"

#include "engine/cluster/etcd/etcd_mark.h"
#include "engine/cluster/etcd/etcd_store.h"
#include "engine/storage/control_log/single_control_log.h"

#include <thread>

namespace foreshard {

Result<bool> seedEtcd(Env& env, const DataDirectory& data, const std::string& address,
                      std::uint64_t cluster)
{
    constexpr Nanos kTimeout = 10s;
    // The replica and the nodes may have seen terms in which no entry was written.
    constexpr std::uint64_t kTermsSkipped = 100'000;
    FS_TRY(const EtcdUri uri, parseEtcdUri(address));
    FS_TRY(const auto log, SingleControlLog::open(env, data));
    const LogIndex index = log->state().index;
    const bool founding = log->state().roster.empty();
    FS_TRY(EtcdSpan mark, readEtcdMark(env.disk, data));
    if (founding && index > 0 && mark.term == 0) {
        mark = {1, env.random.next() >> 1U | 1U, 1};
        FS_TRY_STATUS(env.disk.writeWhole(etcdMarkPath(data), encodeEtcd(EtcdSpans{mark})));
    }
    EtcdServers servers{uri, env.strand};
    EtcdClient client(servers, kTimeout);
    EtcdStore store(client, EtcdStore::prefixOf(cluster));
    // A restored etcd contains the old leader's key until its lease expires again.
    Status looked;
    for (const Instant end = env.strand.now() + 2 * kTimeout; env.strand.now() < end;) {
        looked = store.look();
        if (looked.ok() && checkCopy(index, mark, store.head(), store.spans()).ok()) return false;
        if (looked.ok() ? !store.leader() : looked.error().code != Errc::kUnavailable) break;
        std::this_thread::sleep_for(200ms);
    }
    if (!looked.ok()) return looked.error();
    const EtcdHead& head = store.head();
    if (mark.term == 0 || head.index >= index || spanOf(store.spans(), head.index).term > mark.term)
        return Error{Errc::kGap,
                     "this machine's copy of the control log does not continue the log in etcd: "
                     "the cluster has run on from another copy: remove this machine with "
                     "`foreshard cluster leave`, and join again with an empty --data"};
    FS_TRY(Bytes snapshot, log->snapshot());
    const EtcdSpan next{std::max(mark.term + (founding ? 1 : kTermsSkipped), head.term + 1),
                        env.random.next() >> 1U | 1U, index + 1};
    for (EtcdUpload upload{true, 1, index, std::move(snapshot)}; upload.written < upload.parts();
         ++upload.written) {
        FS_TRY(const bool written, store.write(store.nextSeedPart(upload, {mark, next})));
        if (!written)
            return Error{Errc::kBusy,
                         "the control log in etcd is in use: a machine is running: stop every "
                         "machine with the role control, and try again"};
    }
    return true;
}

}  // namespace foreshard
