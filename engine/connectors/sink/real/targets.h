#pragma once
// From the words of `--sink` to what takes the rows. No error from here holds a password.
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"
#include "engine/connectors/sink/sink_target.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/connectors/sink/store.h"

#include <memory>

namespace foreshard {

// parseSinkUri(), and every value is checked; nothing is opened. `uri` then says which target it
// is, and no more: it is fit to be shown and stored. `target` and `parameters` may hold secrets.
Result<SinkUri> resolveSinkUri(const std::string& text);

// Its `target` is a path.
bool isOnDisk(const SinkUri& uri);
// It has tables with what counts now, not every output.
bool holdsResults(const SinkUri& uri);

// REQUIRES: `uri` is resolved, and of a database or a broker.
Result<std::unique_ptr<Store>> makeStore(const SinkUri& uri, const OutputLayout& layout);

struct TargetOptions {
    SinkUri uri;                                   // resolved; neither null: nor zmq:
    std::optional<StreamDescription> description;  // nothing: an engine will send it
    LogSink log;                                   // any thread; may be empty
    Nanos endPatience = 5s;                        // for closed files that are being compressed
};

// On the strand of `env`, which outlives the target.
Result<std::unique_ptr<SinkTarget>> openTarget(const TargetOptions& options, Env& env,
                                               SinkTarget::Events events);
// The same for several sinks, as one target. REQUIRES: at least one.
Result<std::unique_ptr<SinkTarget>> openTargets(const std::vector<SinkUri>& uris,
                                                const std::vector<StreamDescription>& descriptions,
                                                const LogSink& log, Env& env,
                                                const SinkTarget::Events& events);

}  // namespace foreshard
