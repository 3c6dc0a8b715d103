#pragma once
// A Repository keeps checkpoints where every machine of a cluster can read them. An object is
// written once under a name that nothing else ever has, and is there wholly or not at all. Names
// are letters, digits and "._-", in parts with "/" between them. Any thread may call.
//
// Errors: kNotFound (it was never there, or removed), kCorrupt (it is not what was written),
// kUnavailable (no answer in time, or no room: that says nothing of the object; try again).
#include "engine/env/env.h"

#include <string>
#include <vector>

namespace foreshard {

class Repository {
public:
    virtual ~Repository() = default;
    // Posts done(status) to `strand` once the object is durable. What is unavailable is tried
    // again, so that comes late, or never when the repository goes first.
    virtual void put(const std::string& name, Pieces data, Strand& strand, File::Done done) = 0;
    // These wait, for a few seconds at most.
    virtual Result<Bytes> get(const std::string& name) = 0;
    virtual Result<std::vector<std::string>> list() = 0;
    virtual Status remove(const std::string& name) = 0;  // absent is not an error
    // Why puts wait at the moment, as a sentence; empty: they do not.
    virtual std::string trouble() const = 0;
};

}  // namespace foreshard
