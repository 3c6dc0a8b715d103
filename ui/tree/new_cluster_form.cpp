#include "ui/tree/new_cluster_form.h"

#include "ui/start/form_parts.h"

#include <QFormLayout>
#include <QRadioButton>
#include <QRegularExpressionValidator>
#include <QSpinBox>

namespace foreshard::ui {

NewClusterForm::NewClusterForm(const QString& name, QWidget* parent)
    : QWidget(parent),
      form_(new QFormLayout(this)),
      several_(new QRadioButton(tr("On several computers"), this)),
      machines_(new QSpinBox(this)),
      note_(makeNote({}, this))
{
    constexpr int kNewMachinesMax = 32;
    auto* here = new QRadioButton(tr("On this computer"), this);
    here->setChecked(true);
    form_->setContentsMargins(0, 0, 0, 0);
    form_->addRow(here);
    form_->addRow(several_);
    name_ = addField(tr("Cluster name"), {});
    name_->setValidator(new QRegularExpressionValidator(
        QRegularExpression(QLatin1String(kClusterNamePattern)), name_));
    name_->setText(name);
    name_->selectAll();
    setFocusProxy(name_);
    machines_->setAccessibleName(tr("Machines"));
    machines_->setRange(1, kNewMachinesMax);
    machines_->setValue(NewCluster().machines);
    machines_->setButtonSymbols(QAbstractSpinBox::NoButtons);
    form_->addRow(tr("Machines"), machines_);
    setTabOrder(name_, machines_);
    address_ = addField(tr("Address of this computer"), QStringLiteral("10.0.0.1:7400"));
    broker_ = addField(tr("Broker"), tr("nats://a:4222,nats://b:4222 or kafka:a:9092"));
    checkpoints_ =
        addField(tr("Checkpoint storage"), tr("Needed with Kafka: s3:URL or dir:/shared/path"));
    form_->addRow(note_);
    connect(several_, &QRadioButton::toggled, this, &NewClusterForm::followPlace);
    followPlace();
}

QLineEdit* NewClusterForm::addField(const QString& label, const QString& example)
{
    QLineEdit* field = makeField(label, this);
    field->setPlaceholderText(example);
    form_->addRow(label, field);
    return field;
}

void NewClusterForm::followPlace()
{
    const bool several = several_->isChecked();
    for (QLineEdit* field : {address_, broker_, checkpoints_})
        form_->setRowVisible(field, several);
    showNote(*note_, several
                         ? tr("The first machine runs on this computer. You then get a command for "
                              "each of the others. All of them must reach this address and the "
                              "broker, which stores the partition logs.")
                         : tr("Each machine is a process, and keeps running after you quit the "
                              "console. Three machines survive the loss of one."));
}

NewCluster NewClusterForm::cluster() const
{
    NewCluster wanted;
    wanted.name = name_->text();
    wanted.machines = machines_->value();
    if (!several_->isChecked()) return wanted;
    wanted.address = address_->text().trimmed().toStdString();
    wanted.broker = broker_->text().trimmed().toStdString();
    if (wanted.broker.starts_with("nats://")) wanted.broker.insert(0, "jetstream:");
    wanted.checkpoints = checkpoints_->text().trimmed().toStdString();
    return wanted;
}

QString NewClusterForm::obstacle() const
{
    const NewCluster wanted = cluster();
    if (wanted.name.isEmpty()) return tr("Enter a name for the cluster.");
    if (several_->isChecked() && (wanted.address.empty() || wanted.broker.empty()))
        return tr("Enter the address of this computer and that of the broker.");
    return {};
}

}  // namespace foreshard::ui
