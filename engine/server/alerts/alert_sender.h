#pragma once
// Delivers one notification to a webhook or a command. docs/appendix/monitoring.md describes the
// JSON.
#include "engine/common/model/status/diagnosis.h"
#include "engine/server/alerts/alert_settings.h"

#include <atomic>

namespace foreshard {

struct Notification {
    std::string text;
    std::string json;
};

Notification notificationOf(const std::string& job, const Incident& incident);
Notification testNotificationOf(const std::string& job);

// Blocks for up to ten seconds, or until `cancelled` is set. REQUIRES: settings.notifies().
Status sendNotification(const AlertSettings& settings, const Notification& notification,
                        const std::atomic<bool>& cancelled);

}  // namespace foreshard
