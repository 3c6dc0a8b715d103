#pragma once
// ReplicaKeeper keeps the buffer boxes of a data directory and their second copy in NATS JetStream
// alike: it follows the copy while another machine leads, and takes it over for an edge. FORMAT.md
// says how. One thread at a time may call it.
#include "engine/common/base/log.h"
#include "engine/common/base/result.h"
#include "engine/storage/box/box_store.h"
#include "engine/dataflow/edge/box_replica.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace foreshard {

struct ReplicaOptions {
    // "jetstream:nats://a:4222,nats://b:4222", with logins and ?settings as of a source nats:.
    std::string uri;
    std::uint64_t cluster = 0;
    std::string dataDirectory;
    BoxStore::Options boxes;  // `directory` is set by the keeper; more boxes are made as needed
    LogSink log;              // called on the keeper's threads; may be empty
    // How long a take-over waits for another machine to refill what JetStream lacks.
    Nanos gapPatience = 10s;
    // Between two rounds of reading a copy back.
    Nanos checkPause = 10s;
};

// Syntax only. kInvalid; the error quotes nothing of the URI.
Status checkReplicaUri(const std::string& uri);

// What the control log knows of the stream. Nothing is fenced by a machine that falls short of it.
struct ReplicaKnown {
    Offset checkpointed = 0;   // the highest offset of any checkpoint
    bool neverShared = false;  // no other machine has ever had a vote
};

class ReplicaKeeper {
public:
    // On threads of its own; needs no server to be up. Nobody else may write to the boxes until
    // takeOver() has succeeded. `disk` outlives the keeper and what takeOver() returns. kInvalid,
    // kNotFound: the URI or its settings, or the directory is of another cluster.
    static Result<std::unique_ptr<ReplicaKeeper>> follow(Disk& disk, ReplicaOptions options);
    ~ReplicaKeeper();
    ReplicaKeeper(const ReplicaKeeper&) = delete;
    ReplicaKeeper& operator=(const ReplicaKeeper&) = delete;

    // Blocks until older terms are fenced, and the boxes hold exactly the committed batches and are
    // closed. Then an engine is started on the directory as after a crash, with the result in
    // EdgeOptions::replica; that may outlive the keeper. Once: whatever comes of it, the keeper
    // follows no more.
    //
    // kUnavailable: `goOn`, which is asked every few seconds at least, said no. kStale: this term
    // or a later one is there. kGap names what no copy has. kInvalid: the login, or boxes of
    // another stream. kBusy: another machine has more of the stream. kCorrupt: this directory is
    // an old copy. Others: the disk. REQUIRES: term > 0.
    Result<std::shared_ptr<BoxReplica>> takeOver(std::uint64_t term,
                                                 const std::function<bool()>& goOn,
                                                 ReplicaKnown known = {});
    // After takeOver(): JetStream had lost whole terms, and so perhaps all else that it kept.
    bool foundLoss() const;
    // Its boxes have all that was ever committed, whatever JetStream has lost: no later leader is
    // known here. `first`: the answer where no leader is known at all.
    bool ledLast(bool first) const;

private:
    struct Parts;
    explicit ReplicaKeeper(std::unique_ptr<Parts> parts);

    std::unique_ptr<Parts> parts_;
};

}  // namespace foreshard
