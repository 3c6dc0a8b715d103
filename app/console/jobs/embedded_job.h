#pragma once
// A job whose engine runs in this process. Its own thread starts, supervises and closes the engine,
// so the window never waits.
#include "engine/server/host/run_options.h"
#include "ui/start/job_service.h"

#include <QStringList>

#include <atomic>
#include <thread>

namespace foreshard {

// kInvalid: a setting is wrong, or needs the command-line program.
Result<RunWords> embeddedWordsOf(const std::string& jobText);

class EmbeddedJob {
public:
    // `prepare`: a command to run before the engine starts; may be empty.
    EmbeddedJob(RunWords words, QStringList prepare, QString log);
    ~EmbeddedJob();
    EmbeddedJob(const EmbeddedJob&) = delete;
    EmbeddedJob& operator=(const EmbeddedJob&) = delete;

    void stop() { stopWanted_ = true; }
    bool over() const { return over_; }

private:
    int runPreparation();
    Status runEngine();

    const RunWords words_;
    const QStringList prepare_;
    const QString log_;
    std::atomic<bool> stopWanted_{false};
    std::atomic<bool> over_{false};
    std::unique_ptr<EngineHost> engine_;  // kept after its end, because its model may still run
    std::thread thread_;
};

}  // namespace foreshard
