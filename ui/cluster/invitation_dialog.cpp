#include "ui/cluster/invitation_dialog.h"

#include "ui/cluster/cluster_panel.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"

#include <QClipboard>
#include <QComboBox>
#include <QFormLayout>
#include <QGuiApplication>
#include <QLineEdit>
#include <QListWidget>
#include <QPointer>
#include <QRegularExpressionValidator>

namespace foreshard::ui {

InvitationDialog::InvitationDialog(EngineBridge& bridge, QWidget* parent)
    : QDialog(parent),
      bridge_(bridge),
      name_(new QLineEdit(this)),
      role_(new QComboBox(this)),
      create_(new QPushButton(tr("Create invitation"), this)),
      note_(new QLabel(tr("An invitation connects a console to all machines of this cluster."),
                       this)),
      copy_(new QPushButton(tr("Copy invitation"), this)),
      list_(new QListWidget(this)),
      revoke_(new QPushButton(tr("Revoke"), this))
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Invitations"));
    buildLayout();
    connect(create_, &QPushButton::clicked, this, [this] {
        send({name_->text().toStdString(), role_->currentIndex() == 1, false});
    });
    connect(revoke_, &QPushButton::clicked, this, [this] {
        send({listed_.at(static_cast<std::size_t>(list_->currentRow())).name, false, true});
    });
    connect(copy_, &QPushButton::clicked, this,
            [this] { QGuiApplication::clipboard()->setText(invitation_); });
    connect(name_, &QLineEdit::textChanged, this, &InvitationDialog::refresh);
    connect(list_, &QListWidget::currentRowChanged, this, &InvitationDialog::refresh);
    connect(&bridge_, &EngineBridge::replyArrived, this, &InvitationDialog::takeReply);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &InvitationDialog::refresh);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, &QDialog::close);
    resize(560, 400);
    refresh();
}

void InvitationDialog::buildLayout()
{
    name_->setAccessibleName(tr("Invited person"));
    name_->setPlaceholderText(tr("The name in the audit log"));
    name_->setValidator(
        new QRegularExpressionValidator(QRegularExpression(QStringLiteral("[\\w.-]{1,40}")), this));
    role_->setAccessibleName(tr("Role"));
    role_->addItems({tr("Viewer: sees metrics, records and results"),
                     tr("Operator: also makes changes, reads logs and invites")});
    create_->setDefault(true);
    create_->setProperty("role", QStringLiteral("primary"));
    note_->setTextFormat(Qt::PlainText);
    note_->setWordWrap(true);
    list_->setAccessibleName(tr("Valid invitations"));
    auto* leave = new QPushButton(tr("Close"), this);
    connect(leave, &QPushButton::clicked, this, &QDialog::reject);
    auto* form = new QFormLayout(this);
    const auto addButtons = [form](QWidget* first, QWidget* second) {
        auto* row = new QHBoxLayout;
        row->addStretch(1);
        row->addWidget(first);
        row->addWidget(second);
        form->addRow(row);
    };
    form->addRow(name_->accessibleName(), name_);
    form->addRow(role_->accessibleName(), role_);
    form->addRow(note_);
    addButtons(create_, copy_);
    form->addRow(new QLabel(list_->accessibleName(), this));
    form->addRow(list_);
    addButtons(revoke_, leave);
}

void InvitationDialog::send(const InvitationCommand& command)
{
    note_->setText(tr("Confirm the change in the main window."));
    Sending how;
    how.onSent = [self = QPointer(this)](std::uint64_t id) {
        if (!self) return;
        self->request_ = id;
        self->note_->clear();
    };
    bridge_.send(command, {}, how);
}

void InvitationDialog::takeReply(const CommandReply& reply)
{
    if (request_ == 0 || reply.id != request_) return;
    invitation_ = plainText(reply.joinToken, 4000);
    QString text = replyText(reply);
    if (!invitation_.isEmpty())
        text =
            tr("Copy the invitation now: it is not stored. It is a secret, and is valid until "
               "you revoke it.");
    if (invitation_.contains(u"@127."))
        text +=
            u' ' + tr("The machines have loopback addresses, so it works only on their computer.");
    note_->setText(text);
    refresh();
}

void InvitationDialog::refresh()
{
    if (const SnapshotPtr& now = bridge_.newest(); now && now->invitations != listed_) {
        listed_ = now->invitations;
        list_->clear();
        for (const ClientInvitation& one : listed_)
            list_->addItem((one.isOperator ? tr("%1 (operator)") : tr("%1 (viewer)"))
                               .arg(plainText(one.name)));
    }
    const bool allowed = changeObstacle(bridge_).isEmpty();
    create_->setEnabled(allowed && name_->hasAcceptableInput());
    revoke_->setEnabled(allowed && list_->currentRow() >= 0);
    copy_->setEnabled(!invitation_.isEmpty());
}

}  // namespace foreshard::ui
