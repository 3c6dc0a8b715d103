#pragma once
// MessageGate decides whether a message is listened to: who said it (the network knows), whether he
// may, and whether it can be so at all, by what control knows. What is refused is counted and said
// to people now and then, for each key apart. A command that comes with a key is given in that
// key's name. Pure: time arrives with each call.
#include "engine/common/base/bytes.h"
#include "engine/common/base/time.h"
#include "engine/control/control_options.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"
#include "engine/common/model/message.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace foreshard {

class MessageGate {
public:
    MessageGate(const ControlOptions& options, const NodeSupervisor& supervisor,
                const ControlView& view)
        : options_(options), supervisor_(supervisor), view_(view)
    {
    }

    // The message, when it is one to be listened to. `to`: the name under which it came in.
    std::optional<Message> admit(Instant now, const std::string& from, const std::string& to,
                                 const Bytes& bytes, Effects& effects);
    // The network has not let somebody in.
    void turnedAway() { ++refused_; }
    std::uint64_t refused() const { return refused_; }

private:
    void refuse(Instant now, const std::string& from, const std::string& what, Effects& effects);
    bool authorize(Instant now, const std::string& from, Command& command, Effects& effects);
    bool isPossible(Instant now, const Message& message);
    static bool mayBe(const Command& command);
    bool mayBe(const NodeReport& report) const;
    bool mayBe(Instant now, const EdgeReport& report);
    bool mayBe(const CheckpointDone& done) const;
    bool mayBe(const Poisoned& poisoned) const;
    bool mayBe(ShardId shard, FrameNo n) const;
    // There is such a shard, or has been.
    bool isShard(ShardId shard) const;

    const ControlOptions& options_;
    const NodeSupervisor& supervisor_;
    const ControlView& view_;
    Instant edgeHeard_;           // when its first report came
    std::uint64_t edgeTick_ = 0;  // the tick of that report
    std::uint64_t refused_ = 0;
    std::map<std::string, Instant> lastSaid_;  // by key; "": of all that have none
};

}  // namespace foreshard
