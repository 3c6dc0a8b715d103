#pragma once
// The console's only way to an engine, embedded or remote: commands in, snapshots and replies out.
// A widget cannot tell which it is. Implemented in app/, faked in tests.
#include "engine/common/model/command.h"
#include "engine/common/model/status/engine_sight.h"
#include "engine/common/model/status/history_period.h"
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard::ui {

enum class LinkState : std::uint8_t {
    kConnecting,
    kConnected,
    kLost
};

// Sends a command that only reads or has passed the gate, and waits for the reply; a refusal is an
// error. Not for the Qt thread. May outlive its link.
using AskEngine = std::function<Result<CommandReply>(Command, std::chrono::milliseconds patience)>;

class EngineLink {
public:
    virtual ~EngineLink() = default;

    // All calls are safe from any thread and never block.

    // `wake` is called (from any thread) after a new snapshot, reply or state; pass {} to stop.
    virtual void setListener(std::function<void()> wake) = 0;
    // The newest snapshot; null until the first one. Older ones are dropped, never queued.
    virtual std::shared_ptr<const ClusterSnapshot> latest() const = 0;
    // What a machine that hears no leader has last said of its cluster; null while connected.
    virtual std::shared_ptr<const ClusterSnapshot> survivor() const { return nullptr; }
    // Sends a command; its `id` is set here and returned. 0 when the queue is full: say so.
    virtual std::uint64_t send(Command command) = 0;
    // Replies that came since the last call, oldest first.
    virtual std::vector<CommandReply> takeReplies() = 0;
    // Empty: the link has no running engine.
    virtual AskEngine asker() { return {}; }
    virtual LinkState state() const = 0;
    // "embedded engine", or the endpoint; and why the link is lost.
    virtual std::string description() const = 0;
    virtual bool readOnly() const = 0;
    // What the snapshots are pictures of.
    virtual EngineSight sight() const { return EngineSight::kLive; }
    // Where the engine of a directory can be watched, when one runs on it and listens; else empty.
    virtual std::string liveEndpoint() const { return {}; }
    // Starts to read a period of the engine's history, and abandons the previous request. Returns
    // false if the link has no stored history.
    virtual bool requestHistory(const HistoryCommand& /*request*/) { return false; }
    // The answer to the last request, once.
    virtual std::optional<Result<HistoryPeriod>> takeHistory() { return std::nullopt; }
    // The snapshots of a recording before latest(), oldest first, once.
    virtual std::vector<std::shared_ptr<const ClusterSnapshot>> takePast() { return {}; }
    // The data directory of an engine that speaks, if it is on this machine; empty: not, or not
    // known yet.
    virtual std::string directoryHere() const { return {}; }
};

}  // namespace foreshard::ui
