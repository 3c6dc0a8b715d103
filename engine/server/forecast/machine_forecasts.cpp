#include "engine/server/forecast/machine_forecasts.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/common/model/job/event_time.h"
#include "engine/server/host/clock_option.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/machine/elastic_machine.h"

namespace foreshard {
namespace {

// A leader that is elected again resumes within this time.
constexpr Nanos kDeposedAfter = 3s;

Nanos spanOr(const std::string& text, Nanos usual)
{
    const std::optional<std::int64_t> ms = parseSpanMs(text);
    return ms ? Nanos{std::chrono::milliseconds(*ms)} : usual;
}

PredictorHub::Settings hubSettings(const RunWords& words)
{
    PredictorHub::Settings hub;
    if (words.predictor != "off") hub.endpoint = words.predictor;
    if (!words.model.empty()) hub.modelFlags.push_back("--model=" + words.model);
    if (!words.capacityModel.empty())
        hub.modelFlags.push_back("--capacity-model=" + words.capacityModel);
    for (const std::string& key : words.modelKeys)
        hub.modelFlags.push_back("--model-key=" + key);
    return hub;
}

}  // namespace

MachineForecasts::MachineForecasts(const MachineOptions& options, Machine self, Strand& strand)
    : options_(options), self_(std::move(self)), strand_(strand)
{
    if (self_.is(MachineRole::kControl) || self_.is(MachineRole::kPredictor))
        hub_ = std::make_unique<PredictorHub>(options.folder.path, options.folder.keys().path,
                                              options.log);
    host_.machine = self_.name;
    host_.ordinal = std::bind_front(&MachineForecasts::ordinal, this);
    host_.scale = std::bind_front(&MachineForecasts::scale, this);
    host_.outcome = [this] { return provisioner_ ? provisioner_->outcome() : std::nullopt; };
    host_.onTick = [this] { ledAt_ = strand_.now(); };
}

void MachineForecasts::configure(const Bytes& settings)
{
    if (!hub_) return;
    if (const Status status = read(settings); !status.ok())
        options_.log(LogLevel::kWarning,
                     "machine: the predictor and autoscaling keep their previous settings: "
                         + status.error().message);
}

Status MachineForecasts::read(const Bytes& settings)
{
    using Predictor = CapacitySettings::Predictor;
    FS_TRY(const RunWords words, decodeSettings(settings));
    FS_TRY(const ProvisionerSpec spec, parseProvisioner(words.provisioner));
    CapacitySettings next;
    if (!words.predictor.empty())
        next.predictor = words.predictor == "off" ? Predictor::kOff : Predictor::kExternal;
    FS_TRY(next.autoscale, autoscaleSettings(words.autoscale));
    FS_TRY(next.clock, parseCapacityClock(words.capacityClock));
    next.provisioner = nameOf(spec.kind);  // a command may contain a secret
    next.provisionDelay = spanOr(words.provisionDelay, next.provisionDelay);
    next.provisionTimeout = spanOr(words.provisionTimeout, next.provisionTimeout);
    hub_->configure(hubSettings(words));
    strand_.post([this, next, text = words.provisioner, spec] { adopt(next, text, spec); });
    return {};
}

void MachineForecasts::adopt(const CapacitySettings& settings, const std::string& provisioner,
                             const ProvisionerSpec& spec)
{
    const bool isSame = provisioner == provisionerText_
                        && settings.provisionDelay == host_.settings.provisionDelay
                        && settings.provisionTimeout == host_.settings.provisionTimeout;
    const std::uint64_t generation = host_.settings.generation + (isSame ? 0 : 1);
    host_.settings = settings;
    host_.settings.generation = generation;
    provisionerText_ = provisioner;
    spec_ = spec;
    if (isSame || !provisioner_) return;
    // The destructor waits for a request that is in progress.
    const auto old = std::make_shared<std::unique_ptr<ProvisionerThread>>(std::move(provisioner_));
    startHelperThread("fs-retire", [old] { old->reset(); }).detach();
}

void MachineForecasts::addTo(PartitionMachine::Options& machine)
{
    machine.services.emplace_back([this](const CoordinatorPort& port) {
        host_.onTick();
        return makeCapacityService(host_, port);
    });
    machine.isProvisioned = [this](const Machine& one) { return ordinal(one).has_value(); };
    machine.onLeaderHeard = [this, before = std::move(machine.onLeaderHeard)] {
        if (before) before();
        leaderHeard();
    };
}

void MachineForecasts::listen(ServiceNetwork& services)
{
    if (hub_) hub_->listen(services);
}

MakeCoordinatorService MachineForecasts::jobService()
{
    return [this](const CoordinatorPort& port) {
        return std::make_unique<DemandService>(host_.demand, port, false);
    };
}

void MachineForecasts::ask(std::uint64_t generation, const ServicePeer& from,
                           const SharedBytes& request, PredictorHub::Reply reply)
{
    if (hub_ && from.partition != kNoPartition)
        hub_->ask(std::to_string(generation), from, request, std::move(reply));
}

std::optional<std::uint32_t> MachineForecasts::ordinal(const Machine& machine) const
{
    if (machine.roles != bitOf(MachineRole::kNode)) return std::nullopt;
    return ordinalOf(spec_, machine.name);
}

void MachineForecasts::scale(std::uint32_t count)
{
    if (!provisioner_) {
        provisioner_ = std::make_unique<ProvisionerThread>(ProvisionerOptions{
            spec_, options_.folder.provisioner(), commandLineProgram(), self_.place,
            host_.settings.provisionDelay, host_.settings.provisionTimeout,
            [folder = options_.folder] { return provisionerTokenFile(folder); }});
    }
    provisioner_->scale(count);
}

// Local machines are children of the leader, and its successor needs their names for its own.
void MachineForecasts::leaderHeard()
{
    if (!ledAt_ || strand_.now() - *ledAt_ < kDeposedAfter) return;
    ledAt_.reset();
    if (provisioner_ && spec_.kind == ProvisionerKind::kLocal) provisioner_->scale(0);
}

}  // namespace foreshard
