// Clients on three simulated machines change the catalog, while machines crash or are cut off.
#include "engine/cluster/jobs/job_set.h"
#include "engine/common/base/mutant.h"
#include "tests/engine/cluster/coordinator/coordinator_rig.h"
#include "tests/support/thorough.h"

#include <QTest>

#include <random>

using namespace foreshard;

namespace {

class JobWorkers final : public PartitionWorkers {
public:
    JobWorkers(Strand& strand, char machine) : strand_(strand), machine_(1, machine) {}

    void start(std::uint32_t partition, Epoch epoch) override
    {
        running.insert(partition);
        if (epoch == Epoch{}) guests.insert(partition);
    }
    void stop(std::uint32_t partition) override { kill(partition); }
    void kill(std::uint32_t partition) override
    {
        guests.erase(partition);
        if (running.erase(partition) > 0)
            strand_.post([this, partition] { agent->workerEnded(partition, {}); });
    }
    void assign(const PartitionAssignment& row) override
    {
        if (row.owner == machine_) guests.erase(row.partition);
    }
    void deliver(Routed /*routed*/) override {}
    void relay(std::uint32_t /*partition*/, const std::string& /*client*/,
               SharedBytes /*command*/) override
    {
    }
    void sendTimes(std::uint32_t /*partition*/, const std::vector<TableTime>& /*times*/) override {}

    Agent* agent = nullptr;
    std::set<std::uint32_t> running;
    std::set<std::uint32_t> guests;  // of those: they await a move, and own nothing
    bool isStopping = false;

private:
    Strand& strand_;
    std::string machine_;
};

struct History {
    std::map<std::uint64_t, Bytes> versions;
    std::set<std::uint64_t> acknowledged;
    std::uint64_t changes = 0;
    bool isQuiet = false;
    std::string violation;
};

// What HostedJobs and a connection do on one machine.
class CatalogHost {
public:
    CatalogHost(char name, History& history)
        : name_(name),
          history_(history),
          set_({std::string(1, name),
                [&history](LogLevel, std::string_view text) {
                    if (text.starts_with("machine: read")) history.violation = text;
                },
                std::bind_front(&CatalogHost::take, this), [](auto&&...) {}})
    {
    }

    JobSet& set() { return set_; }
    const std::map<std::uint64_t, JobWorkers>& workers() const { return workers_; }
    SharedJobCatalog catalog() const { return catalog_; }

    void start(PartitionMachine& machine, bool hasClient)
    {
        strand_ = &machine.env().strand;
        set_.start(machine);
        tick(hasClient);
    }

    void removeJobs()
    {
        for (const auto& [id, own] : workers_)
            set_.remove(generation);
    }

private:
    void take(const SharedJobCatalog& catalog)
    {
        const Bytes encoded = encodeCatalog(*catalog);
        if (history_.versions.try_emplace(catalog->version, encoded).first->second != encoded)
            history_.violation = "two catalogs have version " + std::to_string(catalog->version);
        catalog_ = catalog;
    }

    void tick(bool hasClient)
    {
        strand_->postAfter(100ms, [this, hasClient] { tick(hasClient); });
        if (!catalog_) return;
        followCatalog();
        if (change_ == 0 && hasClient && !history_.isQuiet) change_ = ++history_.changes;
        if (change_ == 0) return;
        const Bytes draft =
            draftOfChange(*catalog_, change_, std::bind_front(edit, change_)).value();
        if (!draft.empty()) return set_.order({.draft = draft});
        history_.acknowledged.insert(std::exchange(change_, 0));
    }

    // Adds a view, whose name is refused a second time, and drops the oldest of five. The first
    // object lists all changes, and makes the catalog longer than one blob.
    static Status edit(std::uint64_t change, JobCatalog& catalog)
    {
        const auto id = static_cast<ObjectId>(change) + 1;
        if (catalog.objects.empty())
            FS_TRY_STATUS(catalog.add({1, ObjectKind::kView, kPublicSchemaId, "log",
                                       Bytes(BlobWritten::kValueBytesMax, ' ')}));
        catalog.objects[0].definition.insert(0, '<' + std::to_string(change) + '>');
        if (catalog.objects.size() > 5) FS_TRY_STATUS(catalog.drop(catalog.objects[1].id, false));
        catalog.dropped.clear();
        CatalogObject view{id, ObjectKind::kMaterializedView, kPublicSchemaId, std::to_string(id)};
        view.job = {.id = change, .partitions = 1 + static_cast<std::uint32_t>(change % 2)};
        return catalog.add(std::move(view));
    }

    void followCatalog()
    {
        for (const CatalogObject& object : catalog_->objects) {
            if (object.job.id == 0 || workers_.contains(object.job.id)) continue;
            JobWorkers& own = workers_.try_emplace(object.job.id, *strand_, name_).first->second;
            JobMachine& job = set_.add(object.job, own, [](LogLevel, std::string_view) {});
            own.agent = &job.agent();
            FS_CHECK(job.start().ok());
        }
        ClusterSnapshot engine;
        engine.state = EngineState::kRunning;
        engine.shards.emplace_back().state = ShardState::kLive;
        for (auto& [id, own] : workers_) {
            for (const std::uint32_t partition : own.running)
                own.agent->workerReported(partition, summarizeWorker(engine));
            if (catalog_->ownerOfJob(generation) != nullptr || std::exchange(own.isStopping, true))
                continue;
            own.agent->shutDown([this, id = generation] {
                strand_->post([this, id] {
                    set_.remove(id);
                    workers_.erase(id);
                });
            });
        }
    }

    char name_;
    History& history_;
    Strand* strand_ = nullptr;
    std::map<std::uint64_t, JobWorkers> workers_;
    JobSet set_;
    SharedJobCatalog catalog_;
    std::uint64_t change_ = 0;
};

class CatalogRun {
public:
    explicit CatalogRun(std::uint64_t seed) : rig_("", seed), random_(seed)
    {
        rig_.adjustOptions = [this](char name, PartitionMachine::Options& options) {
            hosts_.try_emplace(name, name, history_).first->second.set().addTo(options);
        };
    }
    ~CatalogRun()
    {
        while (!hosts_.empty())
            crash(hosts_.begin()->first);
    }
    CatalogRun(const CatalogRun&) = delete;
    CatalogRun& operator=(const CatalogRun&) = delete;

    // Empty if nothing went wrong.
    std::string play()
    {
        for (const char name : {'a', 'b', 'c', 'd'})
            boot(name);
        for (int fault = 0; fault < 8; ++fault) {
            rig_.world.runFor(2s + 1ms * (random_() % 1000));
            const char leader = rig_.leader();
            const char victim = leader != '?' && random_() % 3 > 0
                                    ? leader
                                    : static_cast<char>('a' + random_() % 4);
            const bool crashes = random_() % 3 > 0;
            crashes ? crash(victim) : void(rig_.isolated = {victim});
            rig_.world.runFor(1ms * (random_() % 3000));
            crashes ? boot(victim) : rig_.isolated.clear();
        }
        history_.isQuiet = true;
        rig_.world.runFor(20s);
        return history_.violation.empty() ? checkEnd() : history_.violation;
    }

private:
    void boot(char name)
    {
        rig_.boot(name);
        hosts_.at(name).start(rig_.machines.at(name).machine, name != 'd');
    }

    void crash(char name)
    {
        rig_.world.crash(rig_.machines.at(name).process);
        hosts_.at(name).removeJobs();
        rig_.machines.erase(name);
        hosts_.erase(name);
    }

    std::string checkEnd()
    {
        const JobCatalog last = decodeCatalog(history_.versions.rbegin()->second).value();
        if (history_.acknowledged.size() < 20) return "the clients made no progress";
        for (const std::uint64_t change : history_.acknowledged) {
            const std::string& log = last.objects.at(0).definition;
            const std::string mark = '<' + std::to_string(change) + '>';
            if (log.find(mark) == std::string::npos || log.find(mark) != log.rfind(mark))
                return "change " + mark + " is not applied once";
        }
        std::multiset<std::pair<std::uint64_t, std::uint32_t>> wanted;
        for (const CatalogObject& object : last.objects)
            for (std::uint32_t partition = 0; partition < object.job.partitions; ++partition)
                wanted.emplace(object.job.id, partition);
        decltype(wanted) running;
        for (const auto& [name, host] : hosts_) {
            if (host.catalog()->version != last.version) return "a machine has an old catalog";
            for (const auto& [id, own] : host.workers())
                for (const std::uint32_t partition : own.running)
                    if (!own.guests.contains(partition)) running.emplace(generation, partition);
        }
        std::vector<std::pair<std::uint64_t, std::uint32_t>> odd;
        std::ranges::set_symmetric_difference(running, wanted, std::back_inserter(odd));
        if (!odd.empty())
            return "job " + std::to_string(odd[0].first) + " has "
                   + std::to_string(running.count(odd[0])) + " owners of a partition, not "
                   + std::to_string(wanted.count(odd[0]));
        const auto isOfJob = [](const auto& blob) {
            return blob.first.starts_with(kJobBlobPrefix);
        };
        for (const auto& blob : rig_.machines.at(rig_.leader()).log->state().blobs)
            if (isOfJob(blob)
                && last.ownerOfJob(std::stoull(blob.first.substr(kJobBlobPrefix.size())))
                       == nullptr)
                return "the control log keeps " + blob.first;
        return {};
    }

    History history_;
    std::map<char, CatalogHost> hosts_;
    test::CoordinatorRig rig_;
    std::mt19937_64 random_;
};

// Empty if all pass.
std::string firstViolation(std::uint64_t seeds)
{
    for (std::uint64_t seed = 1; seed <= seeds; ++seed)
        if (const std::string violation = CatalogRun(seed).play(); !violation.empty())
            return "seed " + std::to_string(seed) + ": " + violation;
    return {};
}

}  // namespace

class CatalogChangesTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void changes_applyOnce_andTheirJobsRun()
    {
        QCOMPARE(QByteArray::fromStdString(firstViolation(test::isThorough() ? 100 : 10)), "");
    }

    void plantedBug_isFound()
    {
        if (!kMutantsBuilt) QSKIP("no planted bugs in this build: ./dev mutants has them");
        selectMutant(Mutant::kCatalogInPlace);
        const std::string violation = firstViolation(100);
        selectMutant(Mutant::kNone);
        qInfo("%s", violation.c_str());
        QVERIFY(!violation.empty());
    }
};

QTEST_APPLESS_MAIN(CatalogChangesTest)
#include "tst_catalog_changes.moc"
