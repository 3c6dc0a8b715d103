#pragma once
// A data directory seen from outside: pictures of what its files hold, look-ups, nothing that
// changes anything. For `foreshard-console --open DIR`, also beside a running engine: then, and
// when an engine comes or goes, the files are read again every few seconds.
#include "app/links/history_fetcher.h"
#include "engine/job/archive/directory_picture.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/model/data_directory.h"
#include "ui/bridge/engine_link.h"

#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace foreshard {

class ArchiveLink final : public ui::EngineLink {
public:
    // Errors as Archive::open().
    static Result<std::unique_ptr<ArchiveLink>> open(const DataDirectory& dataDirectory);
    ~ArchiveLink() override { strand_.stop(); }

    void setListener(std::function<void()> wake) override;
    std::shared_ptr<const ClusterSnapshot> latest() const override;
    std::uint64_t send(Command command) override;
    std::vector<CommandReply> takeReplies() override;
    // Lost when the directory could not be read again, twice in a row.
    ui::LinkState state() const override;
    // The directory, who runs on it, and why it could not be read again.
    std::string description() const override;
    bool readOnly() const override { return true; }
    EngineSight sight() const override;
    std::string liveEndpoint() const override;
    bool requestHistory(const HistoryCommand& request) override;
    std::optional<Result<HistoryPeriod>> takeHistory() override { return history_.take(); }

private:
    explicit ArchiveLink(DataDirectory dataDirectory) : dataDirectory_(std::move(dataDirectory)) {}
    Status readAgain();
    Result<DirectorySight> look();
    bool busy();  // does an engine run on it?
    void wake();
    void watch();
    void answer(const Command& command);
    CommandReply refusal() const;

    DataDirectory dataDirectory_;
    PosixDisk disk_;
    std::uint64_t seq_ = 0;
    mutable std::mutex mutex_;  // guards what is below
    std::shared_ptr<const ClusterSnapshot> snapshot_;
    DirectorySight sight_;
    std::string problem_;
    int failures_ = 0;  // in a row
    std::function<void()> wake_;
    std::vector<CommandReply> replies_;
    std::uint64_t nextId_ = 1;
    StrandThread strand_{"fs-archive"};
    HistoryFetcher history_{[this] { wake(); }};
};

}  // namespace foreshard
