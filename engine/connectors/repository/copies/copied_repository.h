#pragma once
// CopiedRepository is a worker's view of a repository that may lose acknowledged objects. It keeps
// a local file of each object that the worker stores, and asks for a repair when an object is
// missing. Any thread may call.
#include "engine/common/env/repository.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/scaling/loss_report.h"

#include <list>
#include <map>
#include <mutex>
#include <set>

namespace foreshard {

DataDirectory objectCopies(const DataDirectory& data);
// A row file is never deleted, and only its writer knows that it should exist.
bool isRowObject(const std::string& name);

class CopiedRepository final : public Repository {
public:
    // For this long, a missing object is reported as unavailable.
    static constexpr Nanos kRepairTimeout = 15s;

    struct Options {
        std::string dataDirectory;
        std::uint32_t partition = 0;
        std::uint64_t id = 0;  // random
        std::uint64_t bytesMax = 1U << 30U;
    };

    // Borrows the first three. Must outlive the work that it passes to `inner`.
    CopiedRepository(Repository& inner, Disk& disk, const Strand& clock, Options options)
        : inner_(inner), disk_(disk), clock_(clock), options_(std::move(options))
    {
    }

    // Whether a reader may try the first name while it searches for the second.
    using IsAlias = std::function<bool(const std::string&, const std::string&)>;
    // `expected`: objects that must exist. A guest calls this again when it becomes the owner,
    // because the previous owner has deleted some of the objects that the guest stored.
    Status start(std::set<std::string> expected, IsAlias isAlias = std::equal_to<>());
    void addRequest(LossReport& report) const;

    void put(const std::string& name, Pieces data, Strand& strand, File::Done done) override;
    Result<Bytes> get(const std::string& name) override;
    Result<std::vector<std::string>> list() override;
    Status remove(const std::string& name) override;
    void workLater(std::function<Disk::Then(Repository&)> work, Strand& strand) override;
    std::string trouble() const override { return inner_.trouble(); }

    // The object in a local file. kCorrupt.
    static Result<Bytes> readCopy(Disk& disk, const std::string& path);

private:
    void stored(const std::string& name, std::uint64_t bytes);
    std::string pathOf(const std::string& name) const;
    // These three require the mutex.
    bool awaitsRepair(const std::string& name);
    void requestRepair();
    void dropCopy(const std::string& name);

    Repository& inner_;
    Disk& disk_;
    const Strand& clock_;
    Options options_;
    IsAlias isAlias_;
    mutable std::mutex mutex_;
    std::set<std::string> expected_;
    std::map<std::string, Instant> missingSince_;
    using Copies = std::list<std::pair<std::string, std::uint64_t>>;
    Copies copies_;  // names and sizes, oldest first
    std::map<std::string, Copies::iterator> copyNamed_;
    std::uint64_t bytes_ = 0;
    std::uint64_t losses_ = 0;
    bool hasListed_ = false;
    Instant lastLoss_;
};

}  // namespace foreshard
