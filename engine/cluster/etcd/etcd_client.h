#pragma once
// EtcdClient speaks etcd's v3 JSON gateway. It knows nothing of what the keys mean. Every call
// waits and asks one server once. Every error is kUnavailable, also for an answer that makes no
// sense; what was asked may have been done then, and the next call goes to the next server. Used by
// one thread at a time, which is not a strand. If etcd asks for a login, the call logs in and
// repeats its request.
#include "engine/common/env/env.h"
#include "engine/cluster/etcd/etcd_login.h"
#include "engine/common/http/http_client.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace foreshard {

// What the clients of one member share: a server that fails one of them is left by all.
struct EtcdServers {
    const EtcdUri uri;
    const Strand& clock;                  // asked for now() by any thread
    std::atomic<std::size_t> current{0};  // of uri.endpoints
    std::atomic<bool> stopping{false};    // every call ends within 100 ms
    EtcdLogin login = {};
};

using EtcdRevision = std::uint64_t;
using EtcdLeaseId = std::uint64_t;  // below 2^63; 0: none

struct EtcdPair {
    std::string key;
    Bytes value;
    EtcdRevision modified = 0;
};

// From `key` on and in front of `end`; `key` alone when `end` is empty.
struct EtcdRange {
    std::string key;
    std::string end = {};
    std::uint64_t limit = 0;  // of pairs that are read; 0: none
    EtcdRevision at = 0;      // at which they are read; 0: the newest
};

// All of it is done at one moment. It may not remove a key that it puts.
struct EtcdTransaction {
    struct Put {
        std::string key;
        Bytes value;
        EtcdLeaseId lease = 0;
    };
    // Guards: these keys have that `modified` (0: they are absent), and these that `value`.
    std::vector<EtcdPair> ifModified;
    std::vector<EtcdPair> ifValue;
    std::vector<Put> puts;  // when the guards hold
    std::vector<EtcdRange> removes;
    std::vector<EtcdRange> reads;  // whether they hold or not; behind the changes
};

struct EtcdOutcome {
    bool held = false;  // the guards
    EtcdRevision revision = 0;
    std::vector<std::vector<EtcdPair>> read;  // for each of `reads`, by key
};

class EtcdClient {
public:
    // `patience` with a server that says nothing; it grows while none answers in time.
    EtcdClient(EtcdServers& servers, Nanos patience)
        : servers_(servers), patience_(patience)
    {
    }

    Result<EtcdOutcome> run(const EtcdTransaction& transaction);
    // Both give how long the lease lasts at least, counted from the call; 0: it has ended.
    Result<Nanos> grant(EtcdLeaseId lease, Nanos wanted);
    Result<Nanos> renew(EtcdLeaseId lease);
    // Also succeeds when it has ended already.
    Status revoke(EtcdLeaseId lease);
    // Calls `changed` with the revision at which the watch begins, and with that of every later
    // change in `range`. Comes back when the server ends it (it may have been compacted away),
    // fails or is left, and after `patience`, since one that hangs looks like one without news.
    void watch(const EtcdRange& range, const std::function<void(EtcdRevision)>& changed);

private:
    template <class T, class Read>
    Result<T> call(const char* path, const std::string& body, const Read& read);
    Result<HttpResponse> postLoggedIn(const std::string& endpoint, const char* path,
                                      const std::string& body);
    Result<std::string> authenticate(const std::string& endpoint);
    Result<HttpResponse> post(const std::string& url, const std::string& body, Nanos patience);
    HttpRequest requestOf(const std::string& url, const std::string& body) const;

    EtcdServers& servers_;
    HttpClient http_;
    std::string token_;  // for the next requests
    Nanos patience_;
    std::size_t timeouts_ = 0;  // since the last answer
};

}  // namespace foreshard
