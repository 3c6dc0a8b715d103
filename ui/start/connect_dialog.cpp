#include "ui/start/connect_dialog.h"

#include <QComboBox>
#include <QDialogButtonBox>
#include <QFormLayout>
#include <QLineEdit>
#include <QPushButton>

namespace foreshard::ui {

ConnectDialog::ConnectDialog(const SavedCluster& cluster, QWidget* parent)
    : QDialog(parent),
      where_(new QLineEdit(cluster.where, this)),
      name_(new QLineEdit(cluster.name, this)),
      mode_(new QComboBox(this)),
      colour_(new QComboBox(this))
{
    setWindowTitle(tr("Connect"));
    setMinimumWidth(560);
    auto* form = new QFormLayout(this);
    where_->setPlaceholderText(tr("ipc:///tmp/orders.sock or tcp://127.0.0.1:7000"));
    where_->setToolTip(
        tr("For a cluster, a comma-separated list: tcp://a@10.0.0.1:7400,tcp://b@10.0.0.2:7400"));
    name_->setPlaceholderText(tr("display name"));
    mode_->addItems({tr("Direct: a dropped card moves immediately"),
                     tr("Guarded: every change needs confirmation"), tr("Read-only")});
    colour_->addItems({tr("None"), tr("Production"), tr("Staging"), tr("Test")});
    form->addRow(tr("Engine address"), where_);
    form->addRow(tr("Name"), name_);
    form->addRow(tr("Changes"), mode_);
    form->addRow(tr("Environment"), colour_);
    mode_->setCurrentIndex(static_cast<int>(cluster.mode));
    colour_->setCurrentIndex(static_cast<int>(cluster.colour));
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel, this);
    QPushButton* agree = buttons->addButton(tr("Connect"), QDialogButtonBox::AcceptRole);
    agree->setEnabled(!cluster.where.isEmpty());
    agree->setDefault(true);
    form->addRow(buttons);
    connect(where_, &QLineEdit::textChanged, agree,
            [agree](const QString& text) { agree->setEnabled(!text.trimmed().isEmpty()); });
    connect(buttons, &QDialogButtonBox::accepted, this, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
}

SavedCluster ConnectDialog::cluster() const
{
    return {ClusterKind::kConnect, where_->text().trimmed(), name_->text().trimmed(),
            static_cast<ClusterMode>(mode_->currentIndex()),
            static_cast<ClusterColour>(colour_->currentIndex())};
}

}  // namespace foreshard::ui
