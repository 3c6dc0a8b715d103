#pragma once
// RepairDriver answers the repair requests of all workers from this machine's local copies, also
// for partitions that have moved away, and stores the known log ends. It connects to the broker
// only for a repair. Call it on the machine's strand; it must outlive the blocking strand's work.
#include "engine/cluster/partition/coordinator/loss_board.h"
#include "engine/common/base/log.h"
#include "engine/common/env/broker_log.h"
#include "engine/common/env/repository.h"

namespace foreshard {

std::string logEndsFile(const DataDirectory& machine);
// The logEndOf() that a partition's log has reached, according to a machine's files. Only reads.
std::uint64_t knownLogEnd(Disk& disk, const std::string& endsFile, const DataDirectory& folder,
                          std::uint32_t partition);

class RepairDriver {
public:
    struct Options {
        std::uint32_t partitions = 0;
        std::string endsFile;
        std::function<std::string(std::uint32_t partition)> folderOf;
        std::function<Result<std::shared_ptr<BrokerLogs>>()> openLogs;
        std::function<Result<std::shared_ptr<Repository>>(std::uint32_t partition)> openRepository;
        LogSink log;
    };

    // `blocking` has a strand for this object alone. `board` lives on `machine`.
    RepairDriver(Strand& machine, Env blocking, LossBoard& board, Options options)
        : machine_(machine), env_(blocking), board_(board), options_(std::move(options))
    {
    }

    // Call each before the agent hears of the same event, so that no successor starts without
    // knowing how far this machine's copies reach.
    void start();
    void workerEnded(std::uint32_t partition);
    // Stores the known ends without waiting for the next tick. `done` runs on the blocking strand.
    void flush(Strand::Task done);

private:
    struct Attempts {
        std::uint32_t count = 0;
        Instant next;
        Instant heard;
        bool isDone = false;
    };
    struct Upload;

    void tick();
    // The rest runs on the blocking strand.
    void storeEnds(const LogEnds& ends);
    void serve(std::set<RepairRequest> requests, const LogEnds& ends);
    Result<std::uint64_t> repairMessages(const std::vector<RepairRequest>& requests,
                                         const LogEnds& ends);
    void repairObjects(const RepairRequest& request);
    void uploadNext(const std::shared_ptr<Upload>& upload);
    void report(std::uint32_t partition, const char* what, const Result<std::uint64_t>& count);

    Strand& machine_;
    Env env_;
    LossBoard& board_;
    Options options_;
    bool isBusy_ = false;  // on the machine's strand, unlike the following
    LogEnds storedEnds_;
    std::map<RepairRequest, Attempts> attempts_;
    std::set<RepairRequest> rowChecks_;
    std::map<std::uint32_t, std::shared_ptr<Repository>> uploading_;  // by partition
    Lifetime lifetime_;
};

}  // namespace foreshard
