#include "ui/models/event_table_model.h"

#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QColor>

namespace foreshard::ui {

QString severityText(EventSeverity severity)
{
    switch (severity) {
        case EventSeverity::kInfo:
            return QObject::tr("\u25CB info");
        case EventSeverity::kWarning:
            return QObject::tr("\u25B2 warning");
        case EventSeverity::kError:
            return QObject::tr("\u2716 error");
    }
    return {};
}

EventTableModel::EventTableModel(const Theme& theme, QObject* parent)
    : EventFeedModel(
        {{tr("Time (UTC)"), false, true}, {tr("Severity")}, {tr("Kind")}, {tr("Message")}},
        kRowsMax, parent),
      theme_(theme)
{
}

void EventTableModel::observe(const SnapshotHistory& history)
{
    takeNewer(history.events(), history.eventsDropped(), history.generation(),
              [](const EventSnapshot& event) { return event; });
}

QString EventTableModel::cell(const EventSnapshot& row, int column) const
{
    constexpr int kWholeMessage = 4000;
    switch (column) {
        case kTime:
            return utcCell(row.wallMs);
        case kSeverity:
            return severityText(row.severity);
        case kKind:
            return engineText(nameOf(row.kind));
        case kText:
            return eventText(row, kWholeMessage);
        default:
            return {};
    }
}

QVariant EventTableModel::special(const EventSnapshot& row, int column, int role) const
{
    if (role == kSeverityRole) return static_cast<int>(row.severity);
    if (role == kTimeRole) return static_cast<qlonglong>(row.wallMs);
    if (role != Qt::ForegroundRole) return {};
    if (column == kSeverity) {
        switch (row.severity) {
            case EventSeverity::kInfo:
                return theme_.tokens().textSoft;
            case EventSeverity::kWarning:
                return theme_.tokens().text;
            case EventSeverity::kError:
                return theme_.tokens().failed;
        }
    }
    if (column == kKind) return theme_.tokens().textSoft;
    return {};
}

}  // namespace foreshard::ui
