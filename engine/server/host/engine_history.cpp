#include "engine/server/host/engine_history.h"

#include "engine/common/base/report_rest.h"
#include "engine/common/model/data_directory.h"
#include "engine/server/host/history_file.h"

namespace foreshard {
namespace {

void repeatEverySecond(Strand& strand, const std::function<void()>& task)
{
    strand.postAfter(1s, [&strand, task] {
        task();
        repeatEverySecond(strand, task);
    });
}

}  // namespace

std::unique_ptr<EngineHistory> EngineHistory::open(Options options,
                                                   const std::unique_ptr<EngineParts>& parts,
                                                   Network& network, ControlOptions& control)
{
    const std::string path = DataDirectory(control.dataDirectory).history();
    if (options.bytesMax == 0 || !createHistoryFile(path, control.log)) return nullptr;
    std::unique_ptr<EngineHistory> made(new EngineHistory(parts));
    EngineHistory& self = *made;
    const auto announcer = [&self](EventSeverity severity, EventCode code) {
        return [&self, severity, code](const std::string& text) {
            self.announce(severity, code, text, std::make_shared<std::atomic_flag>());
        };
    };
    HistoryDriver::Options history;
    history.dataDirectory = control.dataDirectory;
    history.bytesMax = options.bytesMax;
    history.trouble = announcer(EventSeverity::kWarning, EventCode::kHistoryProblem);
    history.restarted = announcer(EventSeverity::kInfo, EventCode::kEngineRestarted);
    history.inCluster = options.inCluster;
    self.reader_ = std::make_unique<HistoryService>(network, path);
    if (const Status status = self.reader_->start(self.readStrand_); !status.ok() && control.log)
        control.log(LogLevel::kError, "history: not served: " + status.error().message);
    self.writer_ = std::make_unique<HistoryDriver>(self.writeStrand_, std::move(history));
    control.onHistory = [&self, other = std::move(control.onHistory)](HistoryEntry entry) {
        if (other) other(entry);
        self.writer_->record(std::move(entry));
    };
    return made;
}

void EngineHistory::start()
{
    writeStrand_.post([this] { writer_->start(); });
    sampleSoon();
}

void EngineHistory::stop()
{
    readStrand_.stop();
    writeStrand_.stop();
}

void EngineHistory::sampleStages()
{
    ControlDriver* const control = writer_ ? parts_->control() : nullptr;
    ClusterSnapshot last = control == nullptr ? ClusterSnapshot{} : control->snapshot();
    if (!last.stages.empty()) writer_->sampleLast(std::move(last));
}

void EngineHistory::close()
{
    writer_.reset();
    reader_.reset();
}

void EngineHistory::sampleSoon()
{
    const auto nextAt = std::make_shared<std::atomic<Instant>>();
    const auto takeSample = [this, nextAt](ControlDriver& control) {
        const Instant began = writeStrand_.now();
        if (began < nextAt->load()) return;
        const auto sample = std::make_shared<ClusterSnapshot>(control.snapshot());
        const Instant now = writeStrand_.now();
        *nextAt = now + restAfterReport(sample->shards.size(), now - began);
        writer_->sample(sample);
    };
    repeatEverySecond(writeStrand_,
                      [this, takeSample] { parts_->controlSeats()->post(takeSample); });
}

// Repeats until a control takes the event: before the first election there is none.
void EngineHistory::announce(EventSeverity severity, EventCode code, const std::string& text,
                             const std::shared_ptr<std::atomic_flag>& noted)
{
    if (noted->test()) return;
    parts_->controlSeats()->post([=](ControlDriver& control) {
        if (!noted->test_and_set()) control.note(severity, code, text);
    });
    writeStrand_.postAfter(250ms, [=, this] { announce(severity, code, text, noted); });
}

}  // namespace foreshard
