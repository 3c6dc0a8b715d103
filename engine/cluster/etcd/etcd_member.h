#pragma once
// EtcdMember is one of several members of a control log that lies in etcd (FORMAT.md). What the one
// that leads proposes is committed there, and then written to the journal of each, so every member
// could go on as control at any moment. Lives on the strand of its Env, which is a real one: it has
// three threads of its own, and only resign() and the destructor wait for them.
#include "engine/common/base/log.h"
#include "engine/storage/control_log/replicated_log.h"
#include "engine/common/env/env.h"
#include "engine/common/model/raft.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace foreshard {

class EtcdWorker;
struct EtcdDelivery;

// "http://a:2379,http://b:2379", or "https://a:2379,...[?cacert=F&cert=F&key=F]". Syntax only;
// kInvalid.
Status checkEtcdUri(const std::string& uri);

class EtcdMember final : public ReplicatedLog {
public:
    struct Options {
        DataDirectory dataDirectory;  // of this member alone: its `control` and `etcd.mark`
        std::string uri;
        std::uint64_t cluster = 0;  // names the keys; clusters may share an etcd
        MemberId id;
        bool stands = true;  // false: keeps a copy, never leads
        std::uint32_t keepCheckpoints = 0;
        // It leads and has everything that was ever committed; or no longer. Called on the strand,
        // also from within other calls: whoever answers posts a task.
        std::function<void(bool leads)> onLead = {};
        // It cannot go on, and has given up the lead: its disk fails, the log in etcd is damaged
        // (kCorrupt) or lacks what the copy has (kGap). Once, called as onLead is. An etcd that
        // does not answer is no failure: it is tried for ever, and `log` says so.
        std::function<void(const Error&)> onFailure = {};
        LogSink log = {};
        // How long the others wait for a leader that has died. etcd grants whole seconds, and two
        // at least; a leader with less than three rarely outlasts an election within etcd.
        Nanos lease = 3s;
        // Of entries between two snapshots, in etcd and in the journal.
        std::uint64_t snapshotBytesMin = SingleControlLog::kSnapshotBytesMin;
    };

    // Needs no server to be up; no callback comes before it returns. Errors: the syntax of `uri`,
    // and what is wrong with the files.
    static Result<std::unique_ptr<EtcdMember>> open(Env& env, Options options);
    // Without resign() the others wait for the end of its lease.
    ~EtcdMember() override;
    EtcdMember(const EtcdMember&) = delete;
    EtcdMember& operator=(const EtcdMember&) = delete;

    // Gives the lead up at once (onLead is told) and revokes its lease, so that another member need
    // not wait for its end; returns within a second. It follows from then on and never leads again.
    void resign();
    // Gives the leadership up, but stays a candidate for later elections.
    void giveWay();

    void propose(ControlChange change, LogIndex expectVersion, Done done) override
    {
        journal_->propose(std::move(change), expectVersion, std::move(done));
    }
    const ControlState& state() const override { return journal_->state(); }
    void watch(std::function<void(const ControlEntry&)> watcher) override
    {
        journal_->watch(std::move(watcher));
    }
    // The other members as they have told etcd, which each does twice a second.
    RaftSnapshot view() const override;

    SingleControlLog& journal() override { return *journal_; }
    std::uint64_t term() const override;
    Status transferLeadership(std::uint32_t) override
    {
        return Error{Errc::kUnsupported, "etcd elects the leader"};
    }

private:
    EtcdMember(Env& env, Options options);
    Status start();
    Status replicate(const SharedBytes& entries);
    void take(const EtcdDelivery& delivery);
    void taken(const EtcdDelivery& delivery, const Status& status);
    void elected(std::uint64_t lease, std::uint64_t term);
    void watchLease(std::uint64_t lease);
    void stepDown();
    void fail(const Error& error);
    void say(LogLevel level, std::string_view text) const;

    Env& env_;
    Options options_;
    std::unique_ptr<SingleControlLog> journal_;
    Bytes mark_;               // as it is on disk
    std::uint64_t lease_ = 0;  // by which it leads; 0: it does not
    std::uint64_t term_ = 0;   // in which it leads
    bool failed_ = false;
    Lifetime lifetime_;
    std::unique_ptr<EtcdWorker> worker_;
};

}  // namespace foreshard
