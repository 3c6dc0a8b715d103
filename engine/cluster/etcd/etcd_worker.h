#pragma once
// EtcdWorker does for an EtcdMember all that waits for etcd, one thing after the other on a thread
// of its own: it follows the log, stands for the lead, and as the leader writes appends and
// snapshots. A second thread watches etcd and wakes it. Its methods are called on the member's
// strand, and it answers there.
#include "engine/common/base/log.h"
#include "engine/common/base/split_mix.h"
#include "engine/cluster/etcd/etcd_lease.h"
#include "engine/cluster/etcd/etcd_store.h"

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

namespace foreshard {

// What is committed, for the member's copy.
struct EtcdDelivery {
    bool isSnapshot = false;
    SharedBytes bytes;
    LogIndex last = 0;
    EtcdSpan mark;  // must be durable first (checkCopy)
    bool snapshotWanted = false;
};

// Who is there, as etcd said last.
struct EtcdNews {
    struct Member {
        EtcdStore::Heard last;
        Instant heard;  // when it was first seen to have said that
    };
    std::uint64_t term = 0;
    std::optional<std::uint64_t> leader;
    std::map<std::uint64_t, Member> members;
};

class EtcdWorker {
public:
    // Each is posted to the strand, in the order in which it happens, and may run there after the
    // worker has gone.
    struct Calls {
        std::function<void(const EtcdDelivery&)> take;  // the worker waits for taken()
        std::function<void(EtcdLeaseId, std::uint64_t term)> elected;
        std::function<void(EtcdLeaseId)> deposed;  // the member ends that lease
        std::function<void(const Error&)> failed;  // the last one
        LogSink log;
    };
    struct Options {
        EtcdUri uri;
        std::uint64_t cluster = 0;
        EtcdReport self;
        LogIndex index = 0;  // of the copy
        EtcdSpan mark;
        Nanos lease{};
        std::uint64_t snapshotBytesMin = 0;
        std::uint64_t seed = 0;
        Calls calls;
    };

    EtcdWorker(Strand& strand, Options options);
    ~EtcdWorker();  // waits for its threads, which takes some 100 ms at most
    EtcdWorker(const EtcdWorker&) = delete;
    EtcdWorker& operator=(const EtcdWorker&) = delete;

    // The delivery is durable, and the shard map is at `version` with it.
    void taken(LogIndex version);
    // Dropped unless `lease` still leads. One append at a time: the next behind its delivery.
    void upload(EtcdLeaseId lease, EtcdUpload upload);
    // It stands no more; see EtcdLease::close().
    void retire(Nanos patience);
    // Leaves the next election to the others for a second.
    void deferElection();
    EtcdLease& lease() { return lease_; }
    EtcdNews news() const;

private:
    struct Lead {
        EtcdLeaseId lease = 0;               // 0: this member does not lead
        std::optional<EtcdUpload> append;    // under way
        std::optional<EtcdUpload> snapshot;  // the same; its parts take turns with those
        std::uint64_t snapshotAskedAt = 0;   // at that many bytes behind the last one
        Instant looked;
    };
    struct Shared {  // with the strand and the watch
        EtcdReport self;
        EtcdLeaseId uploadsOf = 0;
        bool defersElection = false;
        std::optional<EtcdUpload> append = {};
        std::optional<EtcdUpload> snapshot = {};
        EtcdRevision changed = 0;  // as the watch has said last
        bool delivering = false;
        EtcdNews news = {};
    };

    void run();
    void watch();
    bool awaitWork();
    void pause(Nanos span);
    Status step();
    Status follow();
    Status report();
    Status stand();
    Status writePart(std::optional<EtcdUpload>& upload);
    bool insist(const EtcdStore::Write& write, EtcdLeaseId lease);
    Status deliver(EtcdDelivery delivery);
    void stepDown(const std::string& why);
    void complain(const Error& error);
    void say(LogLevel level, const std::string& text);

    Strand& strand_;
    Options options_;  // `index` and `mark` go on with the copy
    EtcdServers servers_;
    EtcdClient client_;
    EtcdStore store_;
    EtcdLease lease_;
    SplitMix64 random_;
    Lead lead_;
    bool lookDue_ = true;
    Instant reportDue_;
    std::optional<Instant> complained_;
    mutable std::mutex mutex_;  // guards shared_
    std::condition_variable wake_;
    Shared shared_;
    std::thread watcher_;
    std::thread thread_;
};

}  // namespace foreshard
