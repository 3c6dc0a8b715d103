#pragma once
// EtcdStore is the control log of one cluster as it lies in etcd (FORMAT.md): it reads it, and
// makes the transactions that change it. It decides nothing. Calls wait for etcd; kUnavailable is
// worth another try, any other error names a key that is damaged. Used by one thread, which is no
// strand.
#include "engine/cluster/etcd/etcd_client.h"
#include "engine/cluster/etcd/etcd_layout.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// An append or a snapshot on its way into etcd.
struct EtcdUpload {
    bool isSnapshot = false;
    LogIndex first = 0;
    LogIndex last = 0;
    SharedBytes bytes;
    std::uint64_t written = 0;  // parts

    std::uint64_t parts() const { return (bytes.size() + kEtcdPartBytes - 1) / kEtcdPartBytes; }
};

class EtcdStore {
public:
    // A change, which is only made while the log is as it was last seen here.
    struct Write {
        EtcdTransaction transaction;
        std::optional<EtcdHead> head;  // that it leads to
        std::optional<EtcdSpans> spans;
        std::optional<EtcdLeader> leader;
    };
    struct Heard {
        EtcdReport report;
        EtcdRevision at = 0;
    };
    // Gets whole appends, or a whole snapshot, up to entry `last`. An error ends the reading.
    using Take = std::function<Status(Bytes bytes, LogIndex last)>;

    EtcdStore(EtcdClient& client, std::string prefix) : client_(client), prefix_(std::move(prefix))
    {
    }
    static std::string prefixOf(std::uint64_t cluster);
    // The keys that change when there is something new to look() at.
    EtcdRange watched() const;

    // Brings the next four up to date.
    Status look();
    const EtcdHead& head() const { return head_; }
    const EtcdSpans& spans() const { return spans_; }
    const std::optional<EtcdLeader>& leader() const { return leader_; }
    EtcdRevision revision() const { return revision_; }

    // Both as things were at the last look(). REQUIRES: head().removed <= behind.
    Status readEntries(LogIndex behind, const Take& take);
    Status readSnapshot(const Take& take);
    // Says how far this member is, removes what the members `gone` have said, and reads the rest.
    Result<std::vector<Heard>> report(const EtcdReport& own,
                                      const std::vector<std::uint64_t>& gone);

    Write election(const EtcdLeader& leader, std::uint64_t term) const;
    // The last part commits the whole. REQUIRES: leader() is this member.
    Write nextPart(const EtcdUpload& upload) const;
    // Of a snapshot whose last part replaces the whole log. Fails while there is a leader.
    // REQUIRES: upload.last > head().index.
    Write nextSeedPart(const EtcdUpload& upload, const EtcdSpans& spans) const;
    // False: it was not made, or another leader has come since. May be repeated after an error:
    // it is made once, and true then also when the call before has made it.
    Result<bool> write(const Write& write);

private:
    std::string keyOf(const char* folder, LogIndex last) const;
    EtcdTransaction::Put putOfPart(const EtcdUpload& upload) const;
    Error damage(const std::string& key, const Error& why) const;
    Status readParts(const char* folder, LogIndex behind, LogIndex last, const Take& take);
    Status readSpans(const EtcdHead& head, EtcdRevision at);

    EtcdClient& client_;
    const std::string prefix_;
    EtcdHead head_;
    EtcdRevision headModified_ = 0;
    EtcdSpans spans_;
    std::optional<EtcdLeader> leader_;
    EtcdRevision revision_ = 0;
};

}  // namespace foreshard
