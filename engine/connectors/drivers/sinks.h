#pragma once
// Checks, redacts, tests and opens a sink through its connector's driver. No error contains a
// secret.
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"
#include "engine/connectors/sink/sink_target.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/connectors/sink/store_session.h"

#include <memory>

namespace foreshard {

// Parses a value of --sink and checks every option. Opens nothing. The result's `uri` identifies
// the sink and may be shown and stored; its `target` and `parameters` may contain secrets.
Result<SinkUri> resolveSinkUri(const std::string& text);

// Whether `target` is a path.
bool isOnDisk(const SinkUri& uri);
// Whether the sink is a database, a broker or a folder.
bool hasStore(const SinkUri& uri);
// Whether the sink has tables of current results instead of every output.
bool holdsResults(const SinkUri& uri);

// The connection test. Blocks for seconds, and creates and changes nothing. Returns the number of
// the stream whose outputs the sink holds, or 0. Only a store needs `layout`.
// REQUIRES: `uri` is resolved.
Result<std::uint64_t> testSink(Disk& disk, const SinkUri& uri, const OutputLayout& layout);

// Checks that the sink can be emptied and filled under that claim, and changes nothing. Returns
// "rewriting sink S deletes ...", or an empty string. Does not check whose rows a file has.
Result<std::string> previewSink(Disk& disk, const SinkUri& uri, const OutputLayout& layout,
                                const StoreClaim& claim);

// REQUIRES: `uri` is resolved, and hasStore(uri).
Result<std::unique_ptr<Store>> makeStore(const SinkUri& uri, const OutputLayout& layout);

// The same as a part of the rewrite in `rewrite`, which is started if it is null.
// REQUIRES: a database, and partition 0 comes first.
Result<std::unique_ptr<Store>> makeRewritingStore(const SinkUri& uri, const OutputLayout& layout,
                                                  std::unique_ptr<Store>& rewrite);

// Makes the rows visible that a sink has committed but holds back to fill its files. Blocks.
Status publishSink(const SinkUri& uri, const OutputLayout& layout);
// Whether `source` would read the files in the sink's folder.
bool feedsSource(const SinkUri& uri, const std::string& source);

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
