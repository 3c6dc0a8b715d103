#pragma once
// What the coordinator, the workers and a client exchange for a savepoint of the whole job
// (FORMAT.md). Pure.
#include "engine/common/model/command.h"
#include "engine/dataflow/edge/source_pause.h"

namespace foreshard {

inline constexpr char kSavepointService[] = "savepoint";
// Without a renewal, a savepoint is released after this time.
inline constexpr Nanos kSavepointLease = 60s;
// Without a further request, a paused source resumes after this time.
inline constexpr Nanos kPauseLease = 2s;
// A savepoint with this prefix leaves the sources stopped.
inline constexpr std::string_view kStoppingSavepoint = "stop-";

enum class SavepointStep : std::uint8_t {
    kRetain = 0,   // delete nothing, and read on
    kPause = 1,    // delete nothing, and pause the source briefly
    kStop = 2,     // delete nothing, and pause the source until kResume, also after a restart
    kRelease = 3,  // ends kRetain and kPause
    kResume = 4    // ends all three
};

struct SavepointAsk {
    std::uint64_t round = 0;  // rises, also across leaders
    SavepointStep step = SavepointStep::kRetain;
    Nanos pauseLease = kPauseLease;

    Bytes encode() const;
    static std::optional<SavepointAsk> decode(BytesView bytes);
};

struct SavepointReport {
    std::uint64_t round = 0;
    Epoch epoch = {};
    std::uint64_t claim = 0;  // of the worker
    bool obeys = false;       // the partition's log has committed the step
    EdgeRest edge = {};

    Bytes encode() const;
    static std::optional<SavepointReport> decode(BytesView bytes);
};

// The last batch of each partition.
using SavepointCut = std::vector<std::uint64_t>;
Bytes encodeSavepointCut(const SavepointCut& cut);
std::optional<SavepointCut> decodeSavepointCut(BytesView bytes);

// kCreate is answered with the cut, in CommandReply::history; as a dry run it renews the
// lease, and is answered there with the progress, if any. kRestore resumes the sources after
// kStoppingSavepoint.
Command jobSavepointCommand(SavepointAction action, std::string name);

}  // namespace foreshard
