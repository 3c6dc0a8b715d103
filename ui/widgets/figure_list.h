#pragma once
// A titled panel of names and figures; the figures change in place.
#include "ui/theme/theme.h"

#include <QFrame>
#include <QStringList>

class QLabel;

namespace foreshard::ui {

class FigureList final : public QFrame {
    Q_OBJECT
public:
    FigureList(const Theme& theme, const QString& title, const QStringList& names, QWidget* parent);

    // As many as there are names. An empty figure hides its row.
    void setFigures(const QStringList& figures);
    QString figure(const QString& name) const;

private:
    QStringList names_;
    QList<QLabel*> captions_;
    QList<QLabel*> values_;
};

}  // namespace foreshard::ui
