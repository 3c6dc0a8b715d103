#pragma once
// A Store as the target of a sink. Its StoreSession works on a thread of its own, which commits
// what has come meanwhile in one transaction, tries again for as long as the store is away, and
// looks at it once a second when idle. At the end that thread is waited for one second, and then
// left behind: it owns all that it touches.
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"
#include "engine/connectors/sink/sink_target.h"
#include "engine/connectors/sink/store.h"

#include <memory>

namespace foreshard {

using MakeStore = std::function<Result<std::unique_ptr<Store>>(const OutputLayout&)>;

// With a `description` the store is opened at once, and a refusal within two seconds is the error.
// Without one, when it is described. REQUIRES: the strand outlives the target.
Result<std::unique_ptr<SinkTarget>> openStoreTarget(
    Env& env, std::string name, MakeStore make, const std::optional<StreamDescription>& description,
    SinkTarget::Events events, LogSink log);

}  // namespace foreshard
