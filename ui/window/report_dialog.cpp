#include "ui/window/report_dialog.h"

#include <QComboBox>
#include <QDateTimeEdit>
#include <QDialogButtonBox>
#include <QFormLayout>
#include <QLabel>
#include <QPushButton>

namespace foreshard::ui {
namespace {

constexpr int kMinuteMs = 60'000;

QDateTimeEdit* makeMoment(const QString& name, QWidget* parent)
{
    auto* edit = new QDateTimeEdit(parent);
    edit->setTimeSpec(Qt::UTC);
    edit->setDisplayFormat(QStringLiteral("yyyy-MM-dd HH:mm:ss"));
    edit->setButtonSymbols(QAbstractSpinBox::NoButtons);
    edit->setAccessibleName(name);
    return edit;
}

}  // namespace

ReportDialog::ReportDialog(WallMillis shownMs, QWidget* parent)
    : QDialog(parent),
      from_(makeMoment(tr("From (UTC)"), this)),
      to_(makeMoment(tr("To (UTC)"), this))
{
    setWindowTitle(tr("Report of a time range"));
    auto* span = new QComboBox(this);
    span->setAccessibleName(tr("Time range"));
    span->setPlaceholderText(tr("Custom"));
    span->addItem(tr("Last minute"), kMinuteMs);
    span->addItem(tr("Last 10 minutes"), 10 * kMinuteMs);
    span->addItem(tr("Last hour"), 60 * kMinuteMs);
    span->addItem(tr("Last 24 hours"), 24 * 60 * kMinuteMs);
    auto* problem = new QLabel(this);
    problem->setProperty("role", QStringLiteral("failed"));
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel, this);
    auto* save = new QPushButton(tr("Save the report\u2026"), this);
    save->setProperty("role", QStringLiteral("primary"));
    buttons->addButton(save, QDialogButtonBox::AcceptRole);
    auto* form = new QFormLayout(this);
    form->addRow(span->accessibleName(), span);
    for (QDateTimeEdit* edit : {from_, to_}) {
        form->addRow(edit->accessibleName(), edit);
        connect(edit, &QDateTimeEdit::dateTimeChanged, this, [this, span, save, problem] {
            span->setCurrentIndex(-1);
            save->setEnabled(range().fromMs <= range().toMs);
            problem->setText(save->isEnabled() ? QString() : tr("The end is before the start."));
        });
    }
    form->addRow(problem);
    form->addRow(buttons);
    const auto choose = [this, span, shownMs](int row) {
        setRange({shownMs - span->itemData(row).toInt(), shownMs});
        span->setCurrentIndex(row);
    };
    connect(span, &QComboBox::activated, this, choose);
    connect(buttons, &QDialogButtonBox::accepted, this, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    choose(1);
}

void ReportDialog::setRange(WallRange range)
{
    from_->setDateTime(QDateTime::fromSecsSinceEpoch(range.fromMs / 1000, Qt::UTC));
    to_->setDateTime(QDateTime::fromSecsSinceEpoch(range.toMs / 1000, Qt::UTC));
}

WallRange ReportDialog::range() const
{
    return {from_->dateTime().toSecsSinceEpoch() * 1000,
            to_->dateTime().toSecsSinceEpoch() * 1000 + 999};
}

}  // namespace foreshard::ui
