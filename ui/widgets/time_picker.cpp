#include "ui/widgets/time_picker.h"

#include "ui/theme/formatting.h"
#include "ui/widgets/time_axis.h"

#include <QComboBox>
#include <QDateTimeEdit>
#include <QDialog>
#include <QDialogButtonBox>
#include <QFormLayout>
#include <QLabel>
#include <QPushButton>
#include <QTextDocument>

namespace foreshard::ui {

TimePicker::TimePicker(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), choice_(new QComboBox(this)), status_(new QLabel(this))
{
    const auto add = [this](const QString& text, qint64 minutes) {
        choice_->addItem(text, minutes * TimeRange::kMinuteMs);
    };
    add(tr("Last minute"), 1);
    for (const qint64 minutes : {5, 15})
        add(tr("Last %1 minutes").arg(minutes), minutes);
    add(tr("Last hour"), 60);
    for (const qint64 hours : {6, 24})
        add(tr("Last %1 hours").arg(hours), hours * 60);
    for (const qint64 days : {7, 14, 35})
        add(tr("Last %1 days").arg(days), days * 24 * 60);
    choice_->addItem(tr("Custom range\u2026"));
    choice_->setAccessibleName(tr("Time range of all pages"));
    choice_->setToolTip(choice_->accessibleName());
    status_->setFont(theme.label());
    status_->setTextFormat(Qt::PlainText);
    status_->setProperty("role", QStringLiteral("soft"));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(choice_);
    column->addWidget(status_);
    connect(choice_, &QComboBox::activated, this, &TimePicker::choose);
    connect(&bridge_.time(), &TimeRange::changed, this, &TimePicker::refresh);
    refresh();
}

void TimePicker::refresh()
{
    const TimeRange& time = bridge_.time();
    const int preset = time.isAbsolute() ? -1 : choice_->findData(qint64{time.spanMs()});
    const int index = preset < 0 ? choice_->count() - 1 : preset;
    if (index != choice_->currentIndex()) choice_->setCurrentIndex(index);
    choice_->setEnabled(bridge_.newest() != nullptr);
    status_->setText(status());
    status_->setToolTip(time.problem().isEmpty()
                            ? QString()
                            : Qt::convertFromPlainText(time.problem(), Qt::WhiteSpaceNormal));
}

QString TimePicker::status() const
{
    const TimeRange& time = bridge_.time();
    if (!bridge_.newest()) return {};
    if (!time.problem().isEmpty()) return tr("History unavailable");
    if (time.loading()) return tr("Loading history\u2026");
    const auto& samples = bridge_.history().cluster();
    const WallRange range = time.chosen();
    if (samples.empty() || samples.front().wallMs > range.toMs)
        return tr("No history in this range");
    const WallMillis nowMs = bridge_.newest()->wallMs;
    if (samples.front().wallMs > range.fromMs)
        return tr("Data since %1").arg(momentText(samples.front().wallMs, nowMs));
    return tr("From %1 UTC").arg(momentText(range.fromMs, nowMs));
}

void TimePicker::choose(int index)
{
    const QVariant spanMs = choice_->itemData(index);
    if (spanMs.isValid()) return bridge_.time().showLast(spanMs.toLongLong());
    askForRange();
    refresh();
}

void TimePicker::askForRange()
{
    auto* dialog = new QDialog(this);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setWindowTitle(tr("Time range of all pages"));
    auto* form = new QFormLayout(dialog);
    const auto field = [&](const QString& label, WallMillis at) {
        auto* edit = new QDateTimeEdit(dialog);
        edit->setTimeSpec(Qt::UTC);
        edit->setDisplayFormat(QStringLiteral("yyyy-MM-dd HH:mm:ss"));
        edit->setButtonSymbols(QAbstractSpinBox::NoButtons);
        edit->setDateTime(QDateTime::fromSecsSinceEpoch(at / 1000, Qt::UTC));
        edit->setAccessibleName(label);
        form->addRow(label, edit);
        return edit;
    };
    const WallRange shown = bridge_.time().visible();
    QDateTimeEdit* from = field(tr("From (UTC)"), shown.fromMs);
    QDateTimeEdit* to = field(tr("To (UTC)"), shown.toMs);
    auto* hint = new QLabel(dialog);
    auto* buttons = new QDialogButtonBox(dialog);
    QPushButton* apply = buttons->addButton(tr("Show range"), QDialogButtonBox::AcceptRole);
    apply->setProperty("role", QStringLiteral("primary"));
    buttons->addButton(tr("Cancel"), QDialogButtonBox::RejectRole);
    form->addRow(hint);
    form->addRow(buttons);
    const auto entered = [from, to] {
        return WallRange{from->dateTime().toMSecsSinceEpoch(), to->dateTime().toMSecsSinceEpoch()};
    };
    const auto check = [this, entered, hint, apply] {
        const WallRange range = entered();
        const bool late = range.fromMs >= bridge_.newest()->wallMs;
        apply->setEnabled(!late && range.lengthMs() > 0);
        hint->setText(late                    ? tr("The start must be before the latest data.")
                      : range.lengthMs() <= 0 ? tr("The end must be after the start.")
                                              : tr("Length: %1").arg(formatSpan(range.lengthMs())));
    };
    for (const QDateTimeEdit* edit : {from, to})
        connect(edit, &QDateTimeEdit::dateTimeChanged, dialog, check);
    connect(buttons, &QDialogButtonBox::accepted, dialog, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, dialog, &QDialog::reject);
    connect(dialog, &QDialog::accepted, this, [this, entered] { bridge_.time().zoom(entered()); });
    check();
    dialog->setMinimumWidth(2 * space::kCardWidth);
    dialog->open();
}

}  // namespace foreshard::ui
