#include "ui/window/navigation_bar.h"

#include "ui/theme/icons.h"

#include <QButtonGroup>
#include <QFrame>
#include <QToolButton>
#include <QVBoxLayout>

namespace foreshard::ui {

QWidget* makeNavigationBar(PageStack& stack, const Theme& theme, QWidget* parent)
{
    constexpr int kNavigationWidth = 100;
    auto* bar = new QFrame(parent);
    bar->setObjectName(QStringLiteral("navigation"));
    bar->setProperty("role", QStringLiteral("navigation"));
    bar->setFixedWidth(kNavigationWidth);
    auto* column = new QVBoxLayout(bar);
    column->setContentsMargins(space::kUnit, space::kBetweenCards, space::kUnit, 0);
    column->setSpacing(space::kUnit / 2);
    auto* buttons = new QButtonGroup(bar);
    int number = 0;
    for (const Page& page : pages()) {
        auto* button = new QToolButton(bar);
        button->setText(QStringLiteral("  ") + page.title);  // no style rule sets this gap
        button->setAccessibleName(page.title);
        button->setFont(theme.label());
        setThemedIcon(button, page.iconName(), theme);
        button->setCheckable(true);
        button->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
        button->setIconSize(QSize(16, 16));
        button->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
        button->setFixedHeight(space::kRowHeight + space::kInCard);
        buttons->addButton(button, number);
        button->setToolTip(QObject::tr("%1 (%2)").arg(
            page.title,
            keyOfPage(static_cast<std::size_t>(number++)).toString(QKeySequence::NativeText)));
        column->addWidget(button);
    }
    column->addStretch(1);
    QObject::connect(buttons, &QButtonGroup::idToggled, &stack, [&stack](int id, bool on) {
        if (on) stack.showPage(id);  // a screen reader makes no click
    });
    QObject::connect(&stack, &PageStack::pageChanged, buttons,
                     [buttons](int page) { buttons->button(page)->setChecked(true); });
    return bar;
}

}  // namespace foreshard::ui
