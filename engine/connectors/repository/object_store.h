#pragma once
// One connection to the place where a repository's objects lie. It connects when it is needed, and
// again after a failure. Every call is one try. Any error but kNotFound and kCorrupt of get() says
// nothing of the object. For one thread at a time; internal to this folder.
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class ObjectStore {
public:
    virtual ~ObjectStore() = default;
    // The object may be there already, from a try whose answer was lost. kUnsupported: no retry
    // can succeed. kBusy: the server refuses for now, so retries should be less frequent.
    virtual Status put(const std::string& name, const Pieces& data) = 0;
    virtual Result<Bytes> get(const std::string& name) = 0;
    // In any order; a name may come twice.
    virtual Result<std::vector<std::string>> list() = 0;
    virtual Status remove(const std::string& name) = 0;
};

// Any thread. `ending` outlives the store; once it is set, calls give up as soon as they can.
using MakeStore = std::function<std::unique_ptr<ObjectStore>(const std::atomic<bool>& ending)>;

inline Error noSuchObject(const std::string& name)
{
    return {Errc::kNotFound,
            "there is no object " + name
                + ": it was deleted, or the repository has lost it: restore it from a backup"};
}

}  // namespace foreshard
