#include "ui/start/connect_dialog.h"

#include "ui/bridge/work_aside.h"
#include "ui/start/form_parts.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QComboBox>
#include <QFileDialog>
#include <QFormLayout>

namespace foreshard::ui {

ConnectDialog::ConnectDialog(ConnectHost host, const SavedCluster& cluster, QWidget* parent)
    : QDialog(parent),
      host_(std::move(host)),
      invitation_(makeField(tr("Invitation"), this)),
      where_(makeField(tr("Engine address"), this)),
      keys_(makeField(tr("Key folder"), this)),
      browse_(makeFormButton(tr("Browse\u2026"), this)),
      name_(makeField(tr("Name"), this)),
      mode_(new QComboBox(this)),
      colour_(new QComboBox(this)),
      outcome_(makeNote(tr("Message"), this)),
      test_(makeFormButton(tr("Test"), this)),
      connect_(makeFormButton(tr("Connect"), this))
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Connect"));
    QPushButton* cancel = makeFormButton(tr("Cancel"), this);
    auto* buttons = new QHBoxLayout;
    buttons->addWidget(test_);
    buttons->addStretch(1);
    buttons->addWidget(connect_);
    buttons->addWidget(cancel);
    auto* column = new QVBoxLayout(this);
    column->setSizeConstraint(QLayout::SetFixedSize);
    column->addStrut(600);
    column->addLayout(buildForm());
    column->addWidget(outcome_);
    column->addLayout(buttons);
    connect_->setDefault(true);
    connect_->setProperty("role", QStringLiteral("primary"));
    where_->setText(cluster.where);
    keys_->setText(cluster.keys);
    name_->setText(cluster.name);
    mode_->setCurrentIndex(static_cast<int>(cluster.mode));
    colour_->setCurrentIndex(static_cast<int>(cluster.colour));
    for (QLineEdit* field : {invitation_, where_, keys_})
        connect(field, &QLineEdit::textChanged, this, &ConnectDialog::followInput);
    connect(browse_, &QPushButton::clicked, this, [this] {
        const QString folder = QFileDialog::getExistingDirectory(this, tr("Key folder"));
        if (!folder.isEmpty()) keys_->setText(folder);
    });
    connect(test_, &QPushButton::clicked, this, &ConnectDialog::test);
    connect(cancel, &QPushButton::clicked, this, &QDialog::reject);
    connect(connect_, &QPushButton::clicked, this, [this] {
        const Status opened = host_.open(request());
        opened.ok() ? accept() : showNote(*outcome_, errorText(opened.error()), true);
    });
    followInput();
}

QLayout* ConnectDialog::buildForm()
{
    invitation_->setEchoMode(QLineEdit::Password);
    invitation_->setPlaceholderText(tr("Paste an invitation, or enter an address below"));
    where_->setPlaceholderText(tr("ipc:///tmp/orders.sock or tcp://127.0.0.1:7000"));
    keys_->setPlaceholderText(tr("For tcp: a folder from foreshard keys new"));
    name_->setPlaceholderText(tr("display name"));
    mode_->addItems({tr("Direct: a dropped card moves immediately"),
                     tr("Guarded: every change needs confirmation"), tr("Read-only")});
    colour_->addItems({tr("None"), tr("Production"), tr("Staging"), tr("Test")});
    auto* keys = new QHBoxLayout;
    keys->addWidget(keys_);
    keys->addWidget(browse_);
    auto* form = new QFormLayout;
    form->addRow(tr("Invitation"), invitation_);
    form->addRow(tr("Engine address"), where_);
    form->addRow(tr("Key folder"), keys);
    form->addRow(tr("Name"), name_);
    form->addRow(tr("Changes"), mode_);
    form->addRow(tr("Environment"), colour_);
    return form;
}

ConnectRequest ConnectDialog::request() const
{
    QString where = where_->text().trimmed();
    if (!where.isEmpty() && !where.contains(u"://"))
        where.prepend(where.contains(u'/') ? QStringLiteral("ipc://") : QStringLiteral("tcp://"));
    return {{ClusterKind::kConnect, where, name_->text().trimmed(),
             static_cast<ClusterMode>(mode_->currentIndex()),
             static_cast<ClusterColour>(colour_->currentIndex()),
             absolutePathOf(keys_->text().trimmed())},
            invitation_->text().simplified().remove(u' ').toStdString()};
}

void ConnectDialog::followInput()
{
    // A secret in the wrong field must not be saved, or quoted in an error.
    if (const QString typed = where_->text().trimmed();
        typed.startsWith(u"fsi1,") || typed.startsWith(u"fs1,")) {
        where_->clear();
        invitation_->setText(typed);
        invitation_->setFocus();
    }
    ++edits_;
    const ConnectRequest now = request();
    for (QWidget* manual : QWidgetList{where_, keys_, browse_})
        manual->setEnabled(now.invitation.empty());
    for (QPushButton* button : {test_, connect_})
        button->setEnabled(!now.invitation.empty() || !now.cluster.where.isEmpty());
    showNote(*outcome_, {});
}

void ConnectDialog::test()
{
    showNote(*outcome_, tr("Connecting\u2026"));
    test_->setEnabled(false);
    workAside(this, host_.test(request()), [this, asked = edits_](const Result<QString>& found) {
        if (asked != edits_) return;
        test_->setEnabled(true);
        showNote(*outcome_, found.ok() ? *found : errorText(found.error(), 1000), !found.ok());
    });
}

}  // namespace foreshard::ui
