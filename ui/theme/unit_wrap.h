#pragma once
// Prepares text for word wrapping. For display only: exports and searches use ordinary spaces.
#include <QRegularExpression>
#include <QString>

namespace foreshard::ui {

// Joins each number to its unit with a no-break space.
inline QString keepUnits(QString text)
{
    static const QRegularExpression kBeforeUnit(
        QStringLiteral("(?<=\\d) (?=%|(?:[mn\u00B5]?s|min|h|d|[kMGT]?B|rec/s|UTC|nodes|node-hours|"
                       "Knoten|[rR]ecords)(?!\\p{L}))"));
    return text.replace(kBeforeUnit, QStringLiteral("\u00A0"));
}

}  // namespace foreshard::ui
