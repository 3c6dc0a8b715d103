#include "engine/cluster/partition/capacity/capacity_service.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/wire/codec.h"
#include "engine/control/memory/load_archive.h"
#include "engine/control/scaling/capacity_keeper.h"

namespace foreshard {
namespace {

constexpr Nanos kRemovalTimeout = 2s;
// Without autoscaling, a shorter history is not worth the start of the predictor.
constexpr std::size_t kMinutesWorthAdvice = 60;
// Guests take over operators only, so more machines than partitions need this share of the load.
constexpr double kOperatorShareForGuests = 0.5;
constexpr Nanos kGuestsStayUseful = 60s;

// What depends on the settings.
struct Sizing {
    Sizing(const CapacityHost& host, const CoordinatorPort& port)
        : settings(host.settings),
          archive(port.log.state(),
                  {settings.clock, [&strand = port.env.strand] { return strand.wallNow(); },
                   host.onLoadHistory}),
          keeper(archive, {settings.autoscale, settings.provisionDelay, CapacityCore::kNodesMax,
                           port.env.random.next() >> 1U}),
          sizer(port.view, host.ordinal, settings.provisionTimeout + settings.provisionDelay)
    {
    }

    CapacitySettings settings;
    LoadArchive archive;
    CapacityKeeper keeper;
    MachineSizer sizer;
    Lifetime lifetime;
};

class CapacityService final : public CoordinatorService {
public:
    CapacityService(CapacityHost& host, CoordinatorPort port)
        : host_(host),
          port_(std::move(port)),
          sizing_(std::make_unique<Sizing>(host_, port_)),
          failovers_(port_.view.table().failovers)
    {
        listener_ = port_.services.listen(kAdviceService, port_.env.strand,
                                          std::bind_front(&CapacityService::onAdvice, this));
        host_.demand.outlook = std::bind_front(&CapacityService::outlook, this);
        host_.demand.addCapacity = [this](ClusterSnapshot& status) {
            status.capacity = sizing_->keeper.snapshot();
            status.capacity.provisioner = sizing_->settings.provisioner;
            status.capacity.problem = sizing_->sizer.status().problem;
        };
    }

    ~CapacityService() override
    {
        host_.demand.outlook = {};
        host_.demand.addCapacity = {};
    }
    CapacityService(const CapacityService&) = delete;
    CapacityService& operator=(const CapacityService&) = delete;

    void tick() override
    {
        host_.onTick();
        if (sizing_->settings != host_.settings) sizing_ = std::make_unique<Sizing>(host_, port_);
        const Instant now = port_.env.strand.now();
        const JobDemand::Totals totals = host_.demand.totals();
        Effects effects;
        choosePredictor();
        watchFailovers();
        sizing_->archive.record(now, totals.sample, {});
        if (LoadSeries backfill = deployed_.demand().takeBackfill(); !backfill.minutes.empty())
            sizing_->archive.seedBackfill(std::move(backfill), effects);
        resize(now, totals, effects);
        sizing_->keeper.tick(now,
                             {totals.load, totals.knownWork, sizing_->sizer.status(), takeCounts()},
                             false, effects);
        sizing_->archive.flush(false, effects);
        askForAdvice(now);
        perform(std::move(effects));
    }

    Result<bool> take(const std::string& client, const Command& command) override
    {
        const CommandBody& body = command.body;
        if (!CapacityKeeper::handles(command) && !std::holds_alternative<SeedLoadCommand>(body)
            && !std::holds_alternative<LoadHistoryCommand>(body))
            return false;
        if (command.partition != kNoPartition) {
            if (!std::holds_alternative<AutoscaleCommand>(body)) return false;
            return Error{Errc::kInvalid,
                         "autoscale: the setting applies to the whole cluster: remove --partition"};
        }
        if (command.expectVersion != 0 && command.expectVersion != port_.view.table().version)
            return errorOf(ErrorReason::kPartitionTableChanged);
        Command unversioned = command;
        unversioned.expectVersion = 0;
        Effects effects;
        if (!sizing_->archive.take({.ready = true}, client, unversioned, effects))
            sizing_->keeper.take(client, unversioned, effects);
        perform(std::move(effects));
        return true;
    }

    void complete(ClusterSnapshot& status) override { deployed_.complete(status); }

private:
    const CapacityState& state() const { return sizing_->keeper.core().state(); }

    LateCounter::Counts takeCounts()
    {
        LateCounter::Counts all;
        for (DemandService* const job : host_.demand.jobs) {
            const LateCounter::Counts counts = job->demand().takeCounts();
            all.records += counts.records;
            all.late += counts.late;
        }
        return all;
    }

    std::uint32_t partitionCount() const
    {
        std::size_t count = 0;
        for (const DemandService* const job : host_.demand.jobs)
            if (job != &deployed_ || !port_.keeper.roster().awaitsJob)
                count += job->port().view.partitions().size();
        return static_cast<std::uint32_t>(std::max<std::size_t>(count, 1));
    }

    void choosePredictor()
    {
        std::string chosen;
        if (host_.settings.predictor != CapacitySettings::Predictor::kOff) chosen = host_.machine;
        const bool isShared = host_.settings.predictor == CapacitySettings::Predictor::kShared;
        for (const auto& [name, one] : port_.view.hosts()) {
            if (!isShared || !one.machine.is(MachineRole::kPredictor) || one.state != NodeState::kUp
                || one.report.leaving)
                continue;
            chosen = name;
            break;
        }
        if (std::exchange(predictor_, chosen) == chosen || !isShared) return;
        port_.note({EventSeverity::kInfo, EventCode::kForecasterChanged,
                    "the predictor is on machine " + chosen});
    }

    void watchFailovers()
    {
        const CoordinatorView& view = port_.view;
        if (std::exchange(failovers_, view.table().failovers) != view.table().failovers
            && !failedAt_)
            failedAt_ = view.now() - CoordinatorView::kLostAfter;
        const auto starts = [&view](const PartitionAssignment& row) {
            return view.workerState(row.partition) == PartitionState::kStarting;
        };
        if (!failedAt_ || std::ranges::any_of(view.table().rows, starts)) return;
        sizing_->keeper.recovered((view.now() - *failedAt_) / 1ms, 0);
        failedAt_.reset();
    }

    MachineSizer::Wish wish(const JobDemand::Totals& totals)
    {
        const Nanos now = port_.view.now();
        if (totals.operators > kOperatorShareForGuests * totals.load)
            guestsUsefulUntil_ = now + kGuestsStayUseful;
        const std::uint32_t most = std::max(partitionCount(), state().settings.minNodes);
        if (state().requested <= most || now < guestsUsefulUntil_) return {state().requested};
        return {most,
                "more machines are wanted than there are partitions, and most of the work is "
                "reading and writing: use more partitions"};
    }

    void resize(Instant now, const JobDemand::Totals& totals, Effects& effects)
    {
        // A leader that is cut off takes the other machines for lost.
        if (!port_.view.hearsQuorum()) return;
        const MachineSizer::Steps steps =
            sizing_->sizer.tick(now, wish(totals), host_.outcome(), effects);
        for (const DemandService* const job : host_.demand.jobs) {
            job->port().lendMachines(state().settings.mode == AutoscaleMode::kAuto);
            std::ranges::for_each(steps.drain, job->port().drain);
        }
        if (steps.scale) host_.scale(*steps.scale);
        for (const std::string& name : steps.remove)
            port_.keeper.request(LeaveAsked{name}, kRemovalTimeout, [](const Status&) {});
    }

    void askForAdvice(Instant now)
    {
        const bool isNeeded = state().settings.mode != AutoscaleMode::kOff
                              || sizing_->archive.series().minutes.size() >= kMinutesWorthAdvice;
        if (predictor_.empty() || !isNeeded) return;
        if (std::optional<CapacityRequest> request = sizing_->keeper.request(now))
            port_.services.send({predictor_}, kPredictService, encode(*std::move(request)));
    }

    void onAdvice(const ServicePeer& from, const SharedBytes& bytes)
    {
        if (from.machine != predictor_ || from.partition != kNoPartition) return;
        const Result<Message> message = decode(bytes);
        if (const auto* reply = message.ok() ? std::get_if<CapacityReply>(&*message) : nullptr)
            sizing_->keeper.heard(*reply);
    }

    // Only the deployed job's partitions have the endpoint of an external predictor. The others
    // reach it through the leader.
    OutlookMessage outlook(bool isDeployed) const
    {
        const bool isShared = host_.settings.predictor == CapacitySettings::Predictor::kShared;
        const CapacityCore& core = sizing_->keeper.core();
        JobOutlook outlook{sizing_->archive.nowMs(), core.terms().leadMs, core.terms().lateAfterMs};
        if (informsIntervals(core.advice().gate)) outlook.advice = core.advice();
        outlook.advice.rates = {};
        outlook.expectations = state().expectations;
        return {isShared || !isDeployed ? predictor_ : "", std::move(outlook)};
    }

    void perform(Effects effects)
    {
        for (Effect& effect : effects.take()) {
            if (const auto* event = std::get_if<Say>(&effect)) port_.note(*event);
            if (auto* const blob = std::get_if<WriteBlob>(&effect)) write(std::move(*blob));
            auto* const send = std::get_if<Send>(&effect);
            if (send == nullptr) continue;
            if (auto* const reply = std::get_if<CommandReply>(&send->message))
                reply->version = port_.view.table().version;
            port_.clients.send(send->to, send->message);
        }
    }

    void write(WriteBlob blob)
    {
        auto done = [this, ticket = blob.ticket.number](const Result<ControlLog::Applied>& stored) {
            Effects effects;
            sizing_->archive.blobs().written(
                ticket, stored.ok() ? Status() : Status(stored.error()), effects);
            perform(std::move(effects));
        };
        port_.log.propose(BlobWritten{std::move(blob.key), std::move(blob.value)}, 0,
                          sizing_->lifetime.guard(done));
    }

    CapacityHost& host_;
    CoordinatorPort port_;
    std::unique_ptr<Sizing> sizing_;
    DemandService deployed_{host_.demand, port_, true};
    std::string predictor_;  // the machine that is asked for advice; empty: none
    std::uint64_t failovers_;
    std::optional<Nanos> failedAt_;
    Nanos guestsUsefulUntil_{0};
    std::shared_ptr<void> listener_;
};

}  // namespace

std::unique_ptr<CoordinatorService> makeCapacityService(CapacityHost& host,
                                                        const CoordinatorPort& port)
{
    return std::make_unique<CapacityService>(host, port);
}

}  // namespace foreshard
