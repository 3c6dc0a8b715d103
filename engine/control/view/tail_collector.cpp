#include "engine/control/view/tail_collector.h"

#include "engine/common/model/addresses.h"
#include "engine/common/wire/tail_rows.h"

#include <utility>

namespace foreshard {

void TailCollector::take(Instant now, const std::string& from, std::uint64_t id,
                         const NodeTable& nodes, Effects& effects)
{
    if (clients_.size() == kClientsMax) {
        CommandReply busy;
        busy.id = id;
        busy.ok = false;
        busy.code = Errc::kBusy;
        busy.message = "read the tail: too many requests are waiting: try again in a moment";
        return effects.send(from, std::move(busy));
    }
    if (clients_.empty() && (!began_ || now - *began_ >= kFreshFor)) {
        began_ = now;
        tail_ = {};
        awaited_.clear();
        for (const auto& [node, known] : nodes.all()) {
            if (known.state == NodeState::kUp) awaited_.insert(nodeAddress(node));
        }
        ++round_;
        for (const std::string& node : awaited_)
            effects.send(node, Command{.id = round_, .body = TailCommand{}});
    }
    clients_.push_back({from, id});
    tick(now, effects);
}

void TailCollector::heard(Instant now, const std::string& node, const LocateReply& answer,
                          Effects& effects)
{
    if (answer.id != round_ || awaited_.erase(node) == 0) return;
    mergeTail(tail_.input, answer.reply.tail.input);
    mergeTail(tail_.output, answer.reply.tail.output);
    tick(now, effects);
}

void TailCollector::tick(Instant now, Effects& effects)
{
    if (clients_.empty() || (!awaited_.empty() && now - *began_ < kPatience)) return;
    CommandReply reply;
    reply.tail = tail_;
    reply.message = "recent input records and output rows";
    if (!awaited_.empty())
        reply.message += "; nodes without an answer: " + std::to_string(awaited_.size());
    for (const Client& client : std::exchange(clients_, {})) {
        reply.id = client.id;
        effects.send(client.peer, reply);
    }
}

}  // namespace foreshard
