// `foreshard produce`: pushes the lines of a file into an engine that runs with --source
// zmq:ENDPOINT.
#include "app/cli/commands.h"
#include "engine/server/host/producer.h"
#include "app/settings/add_option.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/format/decompressor.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/format/text_check.h"
#include "engine/connectors/source/pacer.h"

#include <atomic>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <memory>
#include <system_error>

namespace foreshard {
namespace {

using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;

constexpr std::size_t kReadBytes = std::size_t{1} << 20U;
constexpr milliseconds kStep{100};
constexpr milliseconds kSayAfter{2000};

struct ProduceFlags {
    WireSecurity security;
    std::string to;
    std::string file;
    std::string chunks;
    double rate = 0;
    double patience = 30;
};

// Calls a step of the producer again and again until it is done, the engine was silent for too long
// or a signal came.
class Patience {
public:
    Patience(const Producer& producer, const ProduceFlags& flags, ProgressLine& progress)
        : producer_(producer), flags_(flags), progress_(progress)
    {
    }

    template <class Step>
    Status wait(const Step& step)
    {
        Clock::time_point since = Clock::now();
        std::uint64_t durable = producer_.recordsDurable();
        for (;;) {
            const Status status = step(kStep);
            if (status.ok() || status.error().code != Errc::kTimeout) return status;
            if (const int signal = waitForSignal(0); signal != 0)
                return Error{Errc::kUnavailable, "stopped by a signal: " + status.error().message};
            if (const std::uint64_t now = producer_.recordsDurable(); now != durable) {
                durable = now;
                since = Clock::now();
            }
            const auto silent = std::chrono::duration_cast<milliseconds>(Clock::now() - since);
            if (silent >= kSayAfter && !said_) {
                said_ = true;
                progress_.clear();
                say("no acknowledgement from " + flags_.to
                        + " yet: check that an engine is running with this --source; retrying",
                    Tone::kWarning);
            }
            const bool over = flags_.patience > 0 && toSeconds(silent) >= flags_.patience;
            if (over) return status;
        }
    }

    // A slow input would go on for hours before there is no room, and a step has to wait.
    bool isOver(std::uint64_t pushed)
    {
        const Clock::time_point now = Clock::now();
        if (flags_.patience == 0 || now - looked_ < kStep) return false;
        looked_ = now;
        const std::uint64_t durable = producer_.recordsDurable();
        if (std::exchange(durable_, durable) != durable || durable == pushed) heard_ = now;
        return toSeconds(now - heard_) >= flags_.patience;
    }

private:
    const Producer& producer_;
    const ProduceFlags& flags_;
    ProgressLine& progress_;
    bool said_ = false;
    Clock::time_point looked_;
    Clock::time_point heard_;
    std::uint64_t durable_ = 0;
};

// Hands each line to `take`; the last one may have no end.
Status forEachLine(Input& input, const std::function<Status(BytesView)>& take)
{
    Bytes held;
    std::uint64_t position = 0;
    for (bool end = false; !end;) {
        FS_TRY(const Input::Chunk chunk, input.read(position, kReadBytes));
        const BytesView head = BytesView(chunk.data).substr(0, position == 0 ? kTextHeadBytes : 0);
        if (!head.empty() && (Decompressor::of(head) || !wideEncodingOf(head).empty()))
            return Error{Errc::kInvalid,
                         "the input is compressed, UTF-16 or UTF-32: lines are sent unchanged: "
                         "pipe it through gzip -d, zstd -d or iconv"};
        position += chunk.data.size();
        end = chunk.end;
        held += chunk.data;
        std::size_t begin = 0;
        for (std::size_t at = held.find('\n'); at != Bytes::npos; at = held.find('\n', begin)) {
            FS_TRY_STATUS(take(BytesView(held).substr(begin, at + 1 - begin)));
            begin = at + 1;
        }
        held.erase(0, begin);
        if (held.size() > Producer::kRecordBytesMax) break;  // take() says what is wrong
        if (chunk.data.empty() && !end && waitForSignal(1) != 0)
            return Error{Errc::kUnavailable, "stopped by a signal"};
    }
    return held.empty() ? Status{} : take(held);
}

// 0: nobody knows.
std::uint64_t lengthOf(const std::string& path)
{
    std::error_code unknown;
    const std::uintmax_t bytes = std::filesystem::file_size(path, unknown);
    return unknown ? 0 : bytes;
}

Status pushAll(Input& input, Producer& producer, const ProduceFlags& flags, std::uint64_t& pushed)
{
    ProgressLine progress("produce", "bytes", errorScreen());
    Patience patience(producer, flags, progress);
    Pacer pacer(flags.rate);
    const std::uint64_t length = lengthOf(flags.file);
    std::uint64_t bytes = 0;
    const auto now = [] { return Instant{Clock::now().time_since_epoch().count()}; };
    const auto push = [&](BytesView line) -> Status {
        // What an absent engine held up is not made up for: the rate is a limit.
        if (flags.rate > 0 && static_cast<double>(pacer.allowed(now())) > flags.rate)
            pacer = Pacer(flags.rate);
        while (pacer.allowed(now()) == 0) {
            if (waitForSignal(1) != 0) return Error{Errc::kUnavailable, "stopped by a signal"};
        }
        pacer.take(1);
        if (patience.isOver(pushed)) FS_TRY_STATUS(producer.waitUntilDurable(kStep));
        FS_TRY_STATUS(patience.wait([&](milliseconds step) { return producer.send(line, step); }));
        ++pushed;
        bytes += line.size();
        progress.at(bytes, length);
        return {};
    };
    FS_TRY_STATUS(forEachLine(input, push));
    return patience.wait([&](milliseconds step) { return producer.waitUntilDurable(step); });
}

// Which lines each chunk has, for whom an engine tells of lost ones.
class ChunkList {
public:
    Result<Producer::Noted> open(const std::string& path)
    {
        if (path.empty()) return Producer::Noted();
        file_.open(path, std::ios::app);
        if (!file_)
            return Error{Errc::kInvalid,
                         "--chunks " + path + ": cannot write the file: use another path"};
        return Producer::Noted([this](const Producer::Chunk& chunk) {
            file_ << std::hex << chunk.producer << std::dec << ' ' << chunk.number << ' '
                  << chunk.firstRecord << ' ' << chunk.lastRecord << '\n';
            if (!file_.flush()) failed_ = true;
        });
    }
    Status outcome() const
    {
        if (!failed_) return {};
        return Error{
            Errc::kIo,
            "--chunks: the list is incomplete: its disk may be full: write it to another disk"};
    }

private:
    std::ofstream file_;
    std::atomic<bool> failed_ = false;
};

int produce(const ProduceFlags& flags)
{
    blockSignals();
    if (!std::isfinite(flags.rate) || !std::isfinite(flags.patience)) {
        return reportError(Error{
            Errc::kInvalid, "--rate or --patience: invalid number: use a positive number or 0"});
    }
    const Result<SourceUri> to = parseSourceUri(flags.to);
    if (!to.ok() || to->kind != SourceKind::kPushed) {
        return reportError(
            Error{Errc::kInvalid, "--to " + flags.to
                                      + ": invalid destination: use the engine's --source, such as "
                                        "zmq:tcp://127.0.0.1:7071"});
    }
    PosixDisk disk;
    const Result<std::unique_ptr<Input>> input = disk.openInput(flags.file);
    if (!input.ok()) return reportError(input.error());
    ChunkList chunks;
    const Result<Producer::Noted> noted = chunks.open(flags.chunks);
    if (!noted.ok()) return reportError(noted.error());
    ZmqNetwork network(flags.security);
    const Result<std::unique_ptr<Producer>> producer = Producer::dial(network, to->path, *noted);
    if (!producer.ok()) return reportError(producer.error());
    std::uint64_t pushed = 0;
    Status status = pushAll(**input, **producer, flags, pushed);
    if (status.ok()) status = chunks.outcome();
    (*producer)->leave();
    const std::uint64_t durable = (*producer)->recordsDurable();
    say(std::to_string(durable) + " of " + std::to_string(pushed)
        + " sent records are durable; `foreshard ctl status` shows how many were rejected");
    if (durable < pushed)
        say("some of the others may also have been ingested: check the status before you resend "
            "them");
    if (durable < pushed && to->path.starts_with("tcp:"))
        say("an engine also does not respond unless it allows your --keys with the role producer");
    return status.ok() ? 0 : reportError(status.error());
}

}  // namespace

void addProduceCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<ProduceFlags>();
    CLI::App* command =
        app.add_subcommand("produce", "send the lines of a file to `run --source zmq:ENDPOINT`");
    addOption(*command, "--to zmq:ENDPOINT", flags->to,
              "the engine's --source; for a cluster, a comma-separated list")
        ->required();
    addDialOptions(*command, flags->security);
    command
        ->add_option("--rate", flags->rate,
                     "lines per second; 0: as fast as the engine accepts them")
        ->check(CLI::Range(0.0, 1e12));
    addOption(*command, "--patience SECONDS", flags->patience,
              "seconds to wait for an acknowledgement before giving up (default: 30); 0: wait "
              "indefinitely")
        ->check(CLI::Range(0.0, 1e9));
    addOption(*command, "--chunks FILE", flags->chunks,
              "append PRODUCER CHUNK FIRST-LINE LAST-LINE for each chunk");
    addOption(*command, "FILE FILE", flags->file,
              "JSON lines, or any lines if the engine uses zmq:ENDPOINT?format=lines; - is "
              "standard input")
        ->required();
    command->footer(
        "Each record is ingested exactly once, even if the engine is killed and restarted.");
    command->callback([flags, &exitCode] { exitCode = produce(*flags); });
}

}  // namespace foreshard
