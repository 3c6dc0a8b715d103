// Clients on three simulated machines change the catalog and the generations of two of its jobs,
// while machines crash or are cut off.
#include "engine/cluster/jobs/job_set.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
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
        epochs_[row.partition] = row.epoch;
    }
    void deliver(Routed routed) override
    {
        const auto ask = SavepointAsk::decode(routed.message);
        const std::uint32_t partition = routed.to.partition;
        if (routed.service != kSavepointService || !ask || !running.contains(partition)) return;
        const SavepointReport report{ask->round, epochs_[partition], 1, true};
        router->route(partition, {kSavepointService, {}, routed.from, report.encode()});
    }
    void relay(std::uint32_t /*partition*/, const std::string& /*client*/,
               SharedBytes /*command*/) override
    {
    }
    void sendTimes(std::uint32_t /*partition*/, const std::vector<TableTime>& /*times*/) override {}

    Agent* agent = nullptr;
    ServiceRouter* router = nullptr;
    std::set<std::uint32_t> running;
    std::set<std::uint32_t> guests;  // of those: they await a move, and own nothing
    std::uint64_t generation = 0;
    bool isStopping = false;

private:
    Strand& strand_;
    std::string machine_;
    std::map<std::uint32_t, Epoch> epochs_;
};

constexpr std::array<std::uint64_t, 2> kLastingJobs = {1'000'001, 1'000'002};

struct History {
    std::map<std::uint64_t, Bytes> versions;
    std::set<std::uint64_t> acknowledged;
    std::uint64_t changes = 0;
    // Generations: all that a catalog has had, and what their clients were told.
    std::set<std::uint64_t> used, switched, abandoned;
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
                std::bind_front(&CatalogHost::take, this), [](auto&&...) {},
                [](const CatalogObject&) -> std::vector<MakeCoordinatorService> {
                    return {[](const CoordinatorPort& port) {
                        return std::make_unique<GenerationCoordinator>(port);
                    }};
                }})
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
            set_.remove(id);
    }

private:
    void take(const SharedJobCatalog& catalog)
    {
        const Bytes encoded = encodeCatalog(*catalog);
        if (history_.versions.try_emplace(catalog->version, encoded).first->second != encoded)
            history_.violation = "two catalogs have version " + std::to_string(catalog->version);
        for (const CatalogObject& object : catalog->objects)
            history_.used.insert(object.job.generation());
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
        if (catalog.objects.empty()) {
            FS_TRY_STATUS(catalog.add({1, ObjectKind::kView, kPublicSchemaId, "log",
                                       Bytes(BlobWritten::kValueBytesMax, ' ')}));
            for (const std::uint64_t job : kLastingJobs)
                FS_TRY_STATUS(catalog.add({.id = static_cast<ObjectId>(job),
                                           .kind = ObjectKind::kJob,
                                           .name = "job" + std::to_string(job),
                                           .job = {.id = job, .partitions = 1}}));
        }
        catalog.objects[0].definition.insert(0, '<' + std::to_string(change) + '>');
        if (catalog.objects.size() > 7) FS_TRY_STATUS(catalog.drop(catalog.objects[3].id, false));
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
            own.router = &job.router();
            own.generation = object.job.generation();
            FS_CHECK(job.start().ok());
        }
        ClusterSnapshot engine;
        engine.state = EngineState::kRunning;
        engine.shards.emplace_back().state = ShardState::kLive;
        for (auto& [id, own] : workers_) {
            for (const std::uint32_t partition : own.running)
                own.agent->workerReported(partition, summarizeWorker(engine));
            const CatalogObject* const owner = catalog_->ownerOfJob(id);
            if ((owner != nullptr && owner->job.generation() == own.generation)
                || std::exchange(own.isStopping, true))
                continue;
            own.agent->shutDown([this, id] {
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

// Changes the generation of one job again and again. It may die at any step, and its requests may
// arrive after it has given up.
class GenerationClient {
public:
    GenerationClient(std::uint64_t job, History& history, std::mt19937_64& random)
        : job_(job), history_(history), random_(random)
    {
    }

    RosterAsked next()
    {
        if (step_.change.generation == 0 || random_() % 200 == 0) begin();
        if (late_ && random_() % 4 == 0)
            return {.wish = *std::exchange(late_, std::nullopt), .job = job_};
        return {.id = requests_, .wish = step_, .job = job_};
    }

    void hear(const RosterAnswered& answer)
    {
        if (answer.id != requests_) return;
        GenerationChange& change = step_.change;
        if (!answer.failure) current_ = answer.roster.generation;
        if (change.step == GenerationStep::kPreparing && !answer.failure)
            return ask(random_() % 3 > 0 ? GenerationStep::kSwitched : GenerationStep::kAbandoned);
        if (answer.failure && answer.failure->code == Errc::kBusy) return;
        if (answer.failure) return ask(GenerationStep::kAbandoned);
        const bool isUsed = current_ == change.generation;
        (isUsed ? history_.switched : history_.abandoned).insert(change.generation);
        late_ = step_;
        late_->change.step = GenerationStep::kSwitched;
        step_ = {};
    }

private:
    void begin()
    {
        step_ = {current_, {{}, random_() | 1U, 1 + static_cast<std::uint32_t>(random_() % 3), 1}};
        ask(GenerationStep::kPreparing);
    }
    void ask(GenerationStep step)
    {
        step_.change.step = step;
        ++requests_;
    }

    std::uint64_t job_;
    History& history_;
    std::mt19937_64& random_;
    std::uint64_t current_ = job_;
    std::uint64_t requests_ = 1;
    GenerationAsked step_;
    std::optional<GenerationAsked> late_;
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
            changeGenerationsFor(2s + 1ms * (random_() % 1000));
            const char leader = rig_.leader();
            const char victim = leader != '?' && random_() % 3 > 0
                                    ? leader
                                    : static_cast<char>('a' + random_() % 4);
            const bool crashes = random_() % 3 > 0;
            crashes ? crash(victim) : void(rig_.isolated = {victim});
            changeGenerationsFor(1ms * (random_() % 3000));
            crashes ? boot(victim) : rig_.isolated.clear();
        }
        history_.isQuiet = true;
        rig_.world.runFor(20s);
        return history_.violation.empty() ? checkEnd() : history_.violation;
    }

private:
    void changeGenerationsFor(Nanos time)
    {
        for (; time > 0s; time -= 20ms) {
            for (GenerationClient& client : clients_) {
                const RosterAsked asked = client.next();
                for (auto& [name, host] : hosts_)
                    host.set().askJob(
                        rig_.machines.at(name).machine.door().roster().machines[0].key, asked,
                        std::bind_front(&GenerationClient::hear, &client));
            }
            rig_.world.runFor(20ms);
        }
    }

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
        for (const std::uint64_t generation : history_.switched)
            if (!history_.used.contains(generation)) return "a confirmed switch is lost";
        for (const std::uint64_t generation : history_.abandoned)
            if (history_.used.contains(generation)) return "an abandoned generation is used";
        for (const std::uint64_t job : kLastingJobs) {
            const JobChanges& changes = last.ownerOfJob(job)->job.changes;
            if (changes.revision == 0) return "a job was never changed";
            if (changes.change.step != GenerationStep::kNone) return "a change has not ended";
        }
        std::multiset<std::pair<std::uint64_t, std::uint32_t>> wanted;
        for (const CatalogObject& object : last.objects)
            for (std::uint32_t partition = 0; partition < object.job.partitions; ++partition)
                wanted.emplace(object.job.generation(), partition);
        decltype(wanted) running;
        for (const auto& [name, host] : hosts_) {
            if (host.catalog()->version != last.version) return "a machine has an old catalog";
            for (const auto& [id, own] : host.workers())
                for (const std::uint32_t partition : own.running)
                    if (!own.guests.contains(partition)) running.emplace(own.generation, partition);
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
    std::array<GenerationClient, 2> clients_{
        {{kLastingJobs[0], history_, random_}, {kLastingJobs[1], history_, random_}}};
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
        for (const Mutant bug : {Mutant::kCatalogInPlace, Mutant::kSwitchAfterAbandon}) {
            selectMutant(bug);
            const std::string violation = firstViolation(100);
            selectMutant(Mutant::kNone);
            qInfo("%s", violation.c_str());
            QVERIFY(!violation.empty());
        }
    }
};

QTEST_APPLESS_MAIN(CatalogChangesTest)
#include "tst_catalog_changes.moc"
