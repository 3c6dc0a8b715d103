#pragma once
// NodePort is the Network of a node that outlives its engines. Each life of the node has its own
// mailbox, so nothing that an earlier engine or incarnation was sent can reach the next.
#include "engine/common/env/env.h"
#include "engine/common/model/cluster.h"

#include <atomic>

namespace foreshard {

// Where a node sends a sentence on why it cannot use the repository.
inline constexpr char kTroubleDoor[] = "trouble";

inline std::string mailboxOf(NodeLife life)
{
    return "life/" + std::to_string(life.term) + '/' + std::to_string(life.incarnation);
}

// The way between a node and its engine. All of it outlives the node, and any thread may use it.
struct NodeDoor {
    Network* mailboxes = nullptr;
    std::function<void(Carried)> send = {};
    const std::atomic<std::int64_t>* edgeAhead = nullptr;  // see NodeOptions
};

class NodePort final : public Network {
public:
    NodePort(NodeDoor door, NodeLife life) : door_(std::move(door)), life_(life) {}

    NodeLife life() const { return life_; }
    // Closes the mailbox of the previous life.
    void enter(NodeLife life)
    {
        close({});
        life_ = life;
    }
    Status open(const std::string& /*name*/, Strand& strand, Handler handler) override
    {
        return door_.mailboxes->open(mailboxOf(life_), strand, std::move(handler));
    }
    void close(const std::string& /*name*/) override { door_.mailboxes->close(mailboxOf(life_)); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        door_.send({from, to, life_, std::move(message)});
    }

private:
    NodeDoor door_;
    NodeLife life_;
};

}  // namespace foreshard
