#pragma once
// Lies over the views while the link is lost: the last state stays readable, plainly not live.
#include "ui/theme/theme.h"

#include <QPainter>
#include <QWidget>

namespace foreshard::ui {

class DimLayer final : public QWidget {
public:
    DimLayer(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
    {
        setAttribute(Qt::WA_TransparentForMouseEvents);
        hide();
    }

protected:
    void paintEvent(QPaintEvent*) override
    {
        QColor veil = theme_.tokens().surface0;
        veil.setAlphaF(0.3F);
        QPainter(this).fillRect(rect(), veil);
    }

private:
    const Theme& theme_;
};

}  // namespace foreshard::ui
