#pragma once
// ViewReplicas keeps an indexed copy of each view that is being read, and updates it from the
// ViewFeed of every partition. Only its strand changes a copy, so it reads one without the mutex.
#include "engine/common/env/real/strand_thread.h"
#include "engine/server/views/view_messages.h"
#include "engine/server/views/view_store.h"

#include <atomic>

namespace foreshard {

class ViewReplicas final : public ViewStore {
public:
    struct Options {
        std::uint32_t partitions = 1;
        std::uint64_t bytesMax = 0;  // of one view
        // Must not block. Messages may be lost or repeated.
        std::function<void(std::uint32_t partition, SharedBytes)> send = {};
    };

    explicit ViewReplicas(Options options) : options_(std::move(options)) {}

    // Call start() once replies can arrive. Any thread.
    void start();
    void receive(std::uint32_t partition, const SharedBytes& bytes);
    // Forgets the views and their copies.
    void replaceJob(std::uint32_t partitions);

    Result<ViewList> views(const MayWait& mayWait) override;
    sql::SqlDialect dialect() const override { return dialect_; }
    Result<sql::RowPages> read(const sql::Output& view, const sql::WantedKeys& keys,
                               const MayWait& mayWait) override;
    Result<ViewSnapshot> snapshot(const sql::Output& view, const MayWait& mayWait) override;
    Result<ViewChanges> subscribe(const sql::Output& view, std::size_t lagBytesMax,
                                  const MayWait& mayWait) override;
    Result<std::vector<ClusterSnapshot>> status(const MayWait& mayWait) override;
    OmittedRows omittedRows(const sql::Output& view) override;
    // Returns when the copy has all results that the job had computed before the call.
    Status sync(const sql::Output& view, const MayWait& mayWait);
    Diagnosis clusterDiagnosis() override
    {
        const Lock lock(mutex_);
        return diagnosis_;
    }
    void showDiagnosis(Diagnosis diagnosis)
    {
        const Lock lock(mutex_);
        diagnosis_ = std::move(diagnosis);
    }

private:
    struct Replica;
    struct Subscriber;
    using Lock = std::unique_lock<std::mutex>;

    Status await(Lock& lock, const MayWait& mayWait, const std::function<bool()>& isReady);
    Result<std::shared_ptr<Replica>> open(Lock& lock, const sql::Output& view,
                                          const MayWait& mayWait);
    void tick();
    void askForRows(Replica& replica, std::uint32_t partition) const;
    void askForStatus() const;
    void take(std::uint32_t partition, ViewMessage message);
    void commit(Replica& replica, std::uint32_t partition);
    void fail(Replica& replica, const Error& error);

    Options options_;
    std::mutex mutex_;
    std::condition_variable changed_;
    ViewList views_;
    Bytes encodedViews_;
    std::atomic<sql::SqlDialect> dialect_{sql::SqlDialect::kFlink};
    std::map<Bytes, std::shared_ptr<Replica>> replicas_;  // by encodeView()
    std::uint64_t statusWanted_ = 0;                      // the number of the newest request
    std::vector<ViewMessage> statuses_ = std::vector<ViewMessage>(options_.partitions);
    Diagnosis diagnosis_;
    StrandThread strand_{"fs-replicas"};
};

}  // namespace foreshard
