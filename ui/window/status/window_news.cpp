#include "ui/window/status/window_news.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/work_aside.h"
#include "ui/forecast/forecast_view.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/window/main_window.h"
#include "ui/window/status/standing.h"
#include "ui/window/status/status_message_bar.h"
#include "ui/window/time_strip.h"

#include <utility>

namespace foreshard::ui {

WindowNews::WindowNews(const WindowParts& parts)
    : QObject(&parts.window), parts_(parts), bridge_(parts.bridge)
{
    connect(&bridge_, &EngineBridge::replyArrived, this, &WindowNews::handleReply);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &WindowNews::refreshStanding);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, [this] {
        if (bridge_.history().cluster().size() > 1) return;  // only the job is new
        const QString text = tr("Another cluster is now at this address: its data directory is %1.")
                                 .arg(plainText(bridge_.newest()->dataDirectory));
        parts_.messages->forget();
        parts_.messages->showError(text, text);
    });
}

void WindowNews::refresh()
{
    const bool lost = bridge_.linkState() == LinkState::kLost;
    // Messages about one state of the link do not apply to the next.
    if (std::exchange(lost_, lost) != lost) parts_.messages->forgetMessages();
    refreshStanding();
    parts_.messages->refresh();
    checkStored();
}

void WindowNews::refreshStanding()
{
    StatusMessageBar::Standing standing = standingOf(bridge_, parts_.time->marks());
    standing.act = [this] {
        if (bridge_.paused()) return bridge_.setPaused(false);
        if (bridge_.sight() == EngineSight::kLive) {
            parts_.window.findChild<ForecastView*>()->showProposals();
            return parts_.window.jump({.page = QStringLiteral("forecast")});
        }
        Q_EMIT parts_.window.connectRequested(bridge_.liveEndpoint());
    };
    parts_.messages->setStanding(std::move(standing));
}

// No engine checks the files of a stopped job, so damage would otherwise surface much later.
void WindowNews::checkStored()
{
    // Larger directories are verified on request, on the Correlation page.
    constexpr std::uint64_t kCheckedBytesMax = 4ULL << 30U;
    const EngineSight sight = bridge_.newestSight();
    const bool still = sight == EngineSight::kEnded || sight == EngineSight::kKilled;
    if (checked_ || !still || !bridge_.newest() || !bridge_.insight().verify) return;
    checked_ = true;
    if (bridge_.newest()->boxBytes > kCheckedBytesMax) return;
    workAside(this, bridge_.insight().verify(), [this](const Result<std::string>& answer) {
        if (answer.ok()) return;
        const QString why = errorText(answer.error());
        parts_.messages->showError(tr("The stored data is damaged: %1").arg(why), why);
    });
}

void WindowNews::handleReply(const CommandReply& reply)
{
    const QString asked = bridge_.commands().text(reply.id);
    if (bridge_.commands().isPreview(reply.id)) return;  // for whoever asked
    const SentCommand* command = bridge_.commands().find(reply.id);
    // The Correlation page shows the outcome of a search. Here an error would outlast the next one.
    if (command != nullptr && command->asks) return;
    const auto named = [now = bridge_.newest()](const QString& text) {
        return now ? withClusterNames(*now, text) : text;
    };
    const QString outcome = command == nullptr ? QString() : named(outcomeText(*command));
    // A late answer replaces "outcome unknown".
    if (command != nullptr && command->wasUnknown)
        parts_.messages->withdraw(tr("%1: %2").arg(asked, unknownOutcomeText()));
    if (!reply.ok) {
        const QString details = QStringLiteral("%1\n%2\n%3command: %4\ntime: %5\n")
                                    .arg(asked, outcome, errorDetails(reply.error()))
                                    .arg(reply.id)
                                    .arg(formatDateTime(command == nullptr ? 0 : command->wallMs));
        parts_.messages->showError(tr("%1: %2").arg(asked, outcome), details);
        return;
    }
    if (asked.isEmpty()) return;
    // The log index is in the audit list.
    const QString answer = reply.message.empty() ? tr("done") : named(engineText(reply.message));
    parts_.messages->showNews(replyNewsText(asked, answer));
}

}  // namespace foreshard::ui
