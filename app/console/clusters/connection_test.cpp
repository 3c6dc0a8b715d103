#include "app/console/clusters/connection_test.h"

#include "app/console/clusters/connections.h"
#include "app/console/jobs/quit_signals.h"
#include "engine/common/env/zmq/endpoint_probe.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/endpoint_list.h"
#include "engine/server/machine/cluster_client.h"

#include <QObject>

#include <future>
#include <set>

namespace foreshard {
namespace {

std::set<Listener> listenersOf(const std::string& list)
{
    std::vector<std::future<Listener>> probes;
    for (const std::string& endpoint : endpointsOf(list))
        probes.push_back(std::async(listenerAt, endpoint));
    std::set<Listener> found;
    for (std::future<Listener>& probe : probes)
        found.insert(probe.get());
    found.erase(Listener::kNobody);
    return found;
}

QString whySilent(const ui::SavedCluster& resolved, const std::set<Listener>& listeners)
{
    if (!listeners.contains(Listener::kPeer))
        return QObject::tr(
            "Something listens at this address, but it is frozen or is not "
            "Foreshard. Check the port and the process.");
    if (!resolved.where.startsWith(u"tcp:"))
        return QObject::tr(
            "The engine accepts the connection, but has no leader or is busy. In a "
            "cluster, start a majority of the control machines.");
    if (holdsInvitation(resolved.keys))
        return QObject::tr(
            "The machines are reachable, but do not respond: the invitation was "
            "revoked, or the cluster has no leader. Ask an operator.");
    const QString cause =
        resolved.keys.isEmpty()
            ? QObject::tr(
                "This address needs a key. For an engine's --listen address, choose a "
                "key folder.")
            : QObject::tr(
                "The engine does not accept this key, or has another key than the key "
                "folder expects.");
    return cause + u' '
           + QObject::tr(
               "A machine's address from \"foreshard cluster status\" needs an "
               "invitation: create one with \"foreshard cluster invite\".");
}

}  // namespace

Result<ClusterSnapshot> testConnection(const ui::SavedCluster& resolved, Nanos patience)
{
    const QuitSignalsBlocked blocked;
    const std::string where = resolved.where.toStdString();
    FS_TRY_STATUS(checkEndpointList("connect to", where));
    const std::set<Listener> listeners = listenersOf(where);
    if (listeners.empty())
        return Error{
            Errc::kUnavailable,
            QObject::tr("Nothing listens at this address. Check the address, the firewall, "
                        "and that the engine is running.")
                .toStdString()};
    const bool lacksKeys = resolved.keys.isEmpty() && where.starts_with("tcp:")
                           && !isLoopbackTcp(endpointsOf(where).front());
    if (!lacksKeys) {
        Result<ClusterSnapshot> status = askStatusAt(where, resolved.keys.toStdString(), patience);
        if (status.ok() || status.error().code != Errc::kTimeout) return status;
    }
    return Error{Errc::kTimeout, whySilent(resolved, listeners).toStdString()};
}

}  // namespace foreshard
