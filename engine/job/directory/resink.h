#pragma once
// Writes the sink of a data directory anew, so that an engine can go on with it. It holds the
// directory's lock; what it leaves unfinished, an engine refuses.
#include "engine/common/base/log.h"
#include "engine/common/base/result.h"
#include "engine/common/base/work_count.h"
#include "engine/common/env/env.h"
#include "engine/connectors/sink/sink_uri.h"

#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class Store;

// In the data directory, while its sink is being written.
inline constexpr const char* kResinkMarker = "stream.resink";

struct ResinkOptions {
    std::string data;
    std::string sink;  // the directory keeps to it from now on, unless it has zmq:; empty: its own
    bool force = false;  // also over what is not known to be this directory's
    bool fromCheckpoints = false;
    LogSink log = {};      // any thread
    WorkWatch watch = {};  // in bytes
    bool dryRun = false;   // only checks, and logs what would be deleted
};

struct ResinkReport {
    std::string sink;  // without secrets
    std::uint64_t rows = 0;
};

// Blocks; a server that is away is kUnavailable. kBusy: an engine runs. kGap: records are gone, and
// the sink was not touched.
Result<ResinkReport> resink(const ResinkOptions& options);

struct SinkFilling {
    enum class Content : std::uint8_t {
        kOutputs,  // all of them
        kResults,  // of the newest checkpoints
        kNothing   // the sink starts at the newest checkpoints
    };
    enum class Step : std::uint8_t {
        kCheck,  // that the content is available and the sink can take it
        kClear,
        kFill
    };

    std::uint64_t stream = 0;
    std::uint64_t owner = 0;  // the stream whose rows may be replaced
    Content content = Content::kOutputs;
    bool inUse = false;    // the next engine would write to the sink, whether this ends or not
    bool resumes = false;  // a broker keeps what it has of the stream
    Step lastStep = Step::kFill;
    bool announces = true;  // logs what is about to be deleted
    // A database is rewritten in one transaction. If this is set, the caller ends the transaction,
    // and several calls can share it.
    std::unique_ptr<Store>* rewrite = nullptr;
};

// The part of resink() that writes; returns the number of rows. REQUIRES: the directory is locked.
Result<std::uint64_t> fillSink(Disk& disk, const ResinkOptions& options, const SinkUri& uri,
                               const SinkFilling& filling);

// Whether the buffer boxes can regenerate every output up to the newest checkpoints. With `sinks`,
// only the stages that write to them count.
Result<bool> hasAllOutputs(Disk& disk, const std::string& dataDirectory,
                           const std::vector<SinkUri>& sinks = {});
// The error for a sink that has some outputs and cannot get the rest.
Error lacksDeletedOutputs();

struct SinkCatchUp {
    SinkFilling::Content content = SinkFilling::Content::kOutputs;
    std::uint64_t rows = 0;
};

// Writes what the sink lacks up to the newest checkpoints, and deletes nothing, so it may be
// repeated after any failure. Blocks. kBusy, kUnavailable: try again. REQUIRES: no engine runs.
Result<SinkCatchUp> catchUpSink(Disk& disk, const ResinkOptions& options, const SinkUri& uri,
                                std::uint64_t stream);

}  // namespace foreshard
