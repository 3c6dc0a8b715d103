#pragma once
// What a view stands on, without a window: the scripted engine, a bridge on it and a theme.
#include "tests/support/scripted_link.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/bridge/commands/shard_commands.h"
#include "ui/theme/theme.h"

#include <QCoreApplication>

namespace foreshard::ui {

// As if the user had answered the gate's question.
inline void killConfirmed(EngineBridge& bridge, NodeId node)
{
    bridge.send(DrillCommand{DrillKind::kKillNode, node}, {}, {.confirmed = true});
}

inline void moveConfirmed(EngineBridge& bridge, std::vector<ShardId> shards, NodeId to)
{
    bridge.send(MoveCommand{std::move(shards), to}, {}, {.confirmed = true});
}

struct ConsoleBench {
    ScriptedLink link;
    EngineBridge bridge{link};
    Theme theme{};

    // Each step is a tenth of a second and one snapshot that the views have seen.
    void run(int steps)
    {
        for (int i = 0; i < steps; ++i) {
            link.advance(100);
            QCoreApplication::processEvents();
        }
    }
    // A cluster that has run for a while: a move, a lost node.
    void runEventfully()
    {
        run(100);
        moveConfirmed(bridge, {ShardId{3}}, NodeId{2});
        run(20);
        killConfirmed(bridge, NodeId{1});
        run(60);
    }
};

}  // namespace foreshard::ui
