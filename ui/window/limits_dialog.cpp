#include "ui/window/limits_dialog.h"

#include <QDialogButtonBox>
#include <QFormLayout>
#include <QPushButton>
#include <QSpinBox>
#include <QVBoxLayout>

namespace foreshard::ui {
namespace {

constexpr Ppm kPercent = kOneNode / 100;

}  // namespace

LimitsDialog::LimitsDialog(const HealthLimits& limits, QWidget* parent) : QDialog(parent)
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Alert thresholds"));
    auto* column = new QVBoxLayout(this);
    auto* form = new QFormLayout;
    const auto field = [this, form](const QString& name, int most, const QString& unit) {
        auto* made = new QSpinBox(this);
        made->setRange(0, most);
        made->setSuffix(u' ' + unit);
        made->setAccessibleName(name);
        form->addRow(name, made);
        return made;
    };
    load_ = field(tr("The highest load exceeds"), 1000, tr("%"));
    latency_ = field(tr("p99 latency exceeds"), 3'600'000, tr("ms"));
    disk_ = field(tr("Free disk space is below"), 1'000'000'000, tr("MB"));
    recovery_ = field(tr("Worst-case recovery exceeds"), 3'600'000, tr("ms"));
    recovery_->setSpecialValueText(tr("no limit"));
    column->addLayout(form);
    auto* buttons = new QDialogButtonBox(
        QDialogButtonBox::Save | QDialogButtonBox::Cancel | QDialogButtonBox::RestoreDefaults,
        this);
    column->addWidget(buttons);
    connect(buttons, &QDialogButtonBox::accepted, this, [this] {
        Q_EMIT chosen(this->limits());
        accept();
    });
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    connect(buttons->button(QDialogButtonBox::RestoreDefaults), &QPushButton::clicked, this,
            [this] { fill({}); });
    fill(limits);
}

void LimitsDialog::fill(const HealthLimits& limits)
{
    load_->setValue(limits.nodeLoad / kPercent);
    latency_->setValue(static_cast<int>(limits.p99Ms));
    disk_->setValue(static_cast<int>(limits.diskFreeMb));
    recovery_->setValue(static_cast<int>(limits.recoveryMs));
}

HealthLimits LimitsDialog::limits() const
{
    return {load_->value() * kPercent, latency_->value(),
            static_cast<std::uint64_t>(disk_->value()), recovery_->value()};
}

}  // namespace foreshard::ui
