#pragma once
// The console's own icons: SVGs drawn with a 1.5 px stroke on a 16 px grid, in the palette's
// colours at any size and screen scale.
#include "ui/theme/theme.h"

#include <QColor>
#include <QIcon>
#include <QString>

namespace foreshard::ui {

// `name` is a file of resources/icons without ".svg"; soft ink for rest, accent when checked.
QIcon icon(const QString& name, const Theme& theme);
// The same in one colour.
QIcon icon(const QString& name, const QColor& colour);
// Of the window and the desktop; in full colour.
QIcon applicationIcon();

// Sets the icon of an action or a button, and sets it again whenever the theme changes.
template <class Holder>
void setThemedIcon(Holder* holder, const QString& name, const Theme& theme)
{
    const auto set = [holder, name, &theme] { holder->setIcon(icon(name, theme)); };
    Holder::connect(&theme, &Theme::changed, holder, set);
    set();
}

}  // namespace foreshard::ui
