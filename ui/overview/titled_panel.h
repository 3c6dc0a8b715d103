#pragma once
// A framed panel with a title, and room for a note or a button in its corner.
#include "ui/theme/theme.h"

#include <QBoxLayout>
#include <QFrame>

namespace foreshard::ui {

class TitledPanel : public QFrame {
    Q_OBJECT

public:
    TitledPanel(const Theme& theme, const QString& title, QWidget* parent);

protected:
    QBoxLayout& corner() const { return *corner_; }
    QBoxLayout& body() const { return *body_; }

private:
    QBoxLayout* body_ = nullptr;
    QBoxLayout* corner_ = nullptr;
};

}  // namespace foreshard::ui
