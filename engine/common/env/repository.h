#pragma once
// A Repository keeps checkpoints where every machine of a cluster can read them. An object is
// written once under a name that nothing else ever has, and is there wholly or not at all. Names
// are letters, digits and "_-". Any thread may call.
//
// Errors: kNotFound (it was never there, or removed), kCorrupt (it is not what was written),
// kUnavailable (no answer in time, or no room: that says nothing of the object; try again).
#include "engine/common/env/env.h"

#include <functional>
#include <string>
#include <vector>

namespace foreshard {

// In a data directory whose checkpoints are in a repository (app/links/FORMAT.md).
inline constexpr const char* kRepositoryNote = "stream.repository";

class Repository {
public:
    virtual ~Repository() = default;
    // Posts done(status) to `strand` once the object is durable. What is unavailable is tried
    // again, so that comes late, or never when the repository goes first. kUnavailable: too much
    // waits already, and this was not taken.
    virtual void put(const std::string& name, Pieces data, Strand& strand, File::Done done) = 0;
    // These wait, for a few seconds at most unless bytes keep coming.
    virtual Result<Bytes> get(const std::string& name) = 0;
    // Sorted. Also what a put has left half done, which get() does not find and remove() removes.
    virtual Result<std::vector<std::string>> list() = 0;
    virtual Status remove(const std::string& name) = 0;  // absent is not an error
    // For housekeeping, which nobody is to wait behind: runs `work` on a thread of the repository,
    // then what it gives on `strand`. Both may come late, or never when the repository goes; `work`
    // borrows nothing but its argument. Callers bound how much they have under way.
    virtual void workLater(std::function<Disk::Then(Repository&)> work, Strand& strand) = 0;
    // Why puts wait at the moment, or why the last reading has failed, as a sentence; else empty.
    virtual std::string trouble() const = 0;
};

}  // namespace foreshard
