#include "ui/cluster/join_dialog.h"

#include "ui/theme/formatting.h"

#include <QClipboard>
#include <QComboBox>
#include <QDialogButtonBox>
#include <QFormLayout>
#include <QGuiApplication>
#include <QLabel>
#include <QLineEdit>
#include <QPlainTextEdit>
#include <QPointer>
#include <QPushButton>
#include <QRegularExpressionValidator>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr QSize kJoinDialogSize{720, 440};
constexpr int kTokenLengthMax = 4000;

QString shellQuoted(QString word)
{
    return u'\'' + word.replace(u'\'', QStringLiteral("'\\''")) + u'\'';
}

QLineEdit* makeWordEdit(const QString& pattern, QWidget* parent)
{
    auto* edit = new QLineEdit(parent);
    edit->setValidator(new QRegularExpressionValidator(QRegularExpression(pattern), edit));
    return edit;
}

bool hasMachine(const ClusterSnapshot& snapshot, const QString& name)
{
    return std::ranges::count(snapshot.machines, name.toStdString(), &MachineSnapshot::name) > 0;
}

QString freeMachineName(const ClusterSnapshot& snapshot)
{
    for (std::size_t number = snapshot.machines.size() + 1;; ++number) {
        QString name = QStringLiteral("machine%1").arg(number);
        if (!hasMachine(snapshot, name)) return name;
    }
}

}  // namespace

JoinDialog::JoinDialog(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QDialog(parent),
      bridge_(bridge),
      roles_(new QComboBox(this)),
      name_(makeWordEdit(QStringLiteral("\\w[\\w.-]{0,39}"), this)),
      zone_(makeWordEdit(QStringLiteral("\\w[\\w.-]{0,63}"), this)),
      address_(makeWordEdit(QStringLiteral("[\\w.:\\[\\]-]+:\\d{1,5}"), this)),
      note_(new QLabel(this)),
      commands_(new QPlainTextEdit(this))
{
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Add a machine"));
    name_->setText(freeMachineName(*bridge_.newest()));
    note_->setTextFormat(Qt::PlainText);
    note_->setWordWrap(true);
    commands_->setReadOnly(true);
    commands_->setFont(theme.mono());
    commands_->setWordWrapMode(QTextOption::WrapAnywhere);
    commands_->setAccessibleName(tr("Join command"));
    auto* column = new QVBoxLayout(this);
    column->setSpacing(space::kBetweenCards);
    column->addLayout(buildForm());
    column->addWidget(note_);
    column->addWidget(commands_, 1);
    column->addWidget(buildButtons());
    connect(&bridge_, &EngineBridge::replyArrived, this, [this](const CommandReply& reply) {
        if (request_ == 0 || reply.id != request_) return;
        token_ = plainText(reply.joinToken, kTokenLengthMax);
        refresh();
    });
    connect(&bridge_, &EngineBridge::figuresChanged, this, &JoinDialog::refresh);
    connect(&bridge_, &EngineBridge::clusterReplaced, this, &QDialog::close);
    resize(kJoinDialogSize);
    refresh();
}

QLayout* JoinDialog::buildForm()
{
    roles_->addItem(tr("Node: processes shards"));
    roles_->addItem(tr("Control and node: also votes"), QStringLiteral("control,node"));
    roles_->addItem(tr("Edge, control and node: can also lead"), QStringLiteral("edge,node"));
    roles_->setAccessibleName(tr("Roles"));
    zone_->setPlaceholderText(tr("Rack or availability zone (optional)"));
    auto* form = new QFormLayout;
    form->addRow(tr("Roles"), roles_);
    connect(roles_, &QComboBox::currentIndexChanged, this, [this, form](int index) {
        form->setRowVisible(address_, index > 0);
        refresh();
    });
    for (const auto& [label, edit] :
         {std::pair{tr("Name"), name_}, {tr("Zone"), zone_}, {tr("Address"), address_}}) {
        edit->setAccessibleName(label);
        form->addRow(label, edit);
        connect(edit, &QLineEdit::textChanged, this, &JoinDialog::refresh);
    }
    form->setRowVisible(address_, false);
    return form;
}

QWidget* JoinDialog::buildButtons()
{
    auto* buttons = new QDialogButtonBox(this);
    create_ = buttons->addButton(tr("Create a join token"), QDialogButtonBox::ActionRole);
    create_->setProperty("role", QStringLiteral("primary"));
    copy_ = buttons->addButton(tr("Copy command"), QDialogButtonBox::ActionRole);
    buttons->addButton(tr("Close"), QDialogButtonBox::RejectRole);
    connect(create_, &QPushButton::clicked, this, &JoinDialog::requestToken);
    connect(copy_, &QPushButton::clicked, this,
            [this] { QGuiApplication::clipboard()->setText(commands()); });
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    return buttons;
}

void JoinDialog::requestToken()
{
    Sending how;
    how.onSent = [self = QPointer<JoinDialog>(this)](std::uint64_t id) {
        if (self) self->request_ = id;
    };
    bridge_.send(InviteMachineCommand{}, {}, how);
}

QString JoinDialog::obstacle() const
{
    if (!name_->hasAcceptableInput()) return tr("Enter a name for the machine.");
    if (hasMachine(*bridge_.newest(), name_->text()))
        return tr("%1 has joined the cluster. Enter another name to add another machine.")
            .arg(name_->text());
    if (roles_->currentIndex() == 0)
        return token_.isEmpty() ? tr("Create a join token to see the command.") : QString();
    if (address_->hasAcceptableInput()) return {};
    return tr(
        "Enter the host and port at which the other machines reach this one, such as "
        "10.0.0.4:7400.");
}

// The token is no argument, which other users could read. `serve --join` is not offered, because
// such a machine rejoins after its removal.
QString JoinDialog::commands() const
{
    const QString name = name_->text();
    QString identity = QStringLiteral("--data %1.data --name %1").arg(name);
    if (!zone_->text().isEmpty()) identity += QStringLiteral(" --zone ") + zone_->text();
    if (roles_->currentIndex() == 0) {
        return QStringLiteral(
                   "echo %1 |\n  foreshard cluster join --token - %3 &&\nforeshard serve --data "
                   "%2.data")
            .arg(shellQuoted(token_), name, identity);
    }
    return QStringLiteral(
               "# %1\n(umask 077; foreshard cluster token --data DIR --roles %2 > %3.token)\n\n# "
               "%4\n"
               "foreshard cluster join --token %3.token %5 --roles %2 --address %6 &&\nforeshard "
               "serve --data %3.data")
        .arg(tr("On a control machine, with DIR as its data directory:"),
             roles_->currentData().toString(), name,
             tr("Copy the token file to the new machine, and run there:"), identity,
             shellQuoted(address_->text()));
}

void JoinDialog::refresh()
{
    const bool node = roles_->currentIndex() == 0;
    const QString missing = obstacle();
    const QString advice =
        node ? tr("Run this on the new machine. The token is a secret and is valid for 24 hours.")
             : tr("Only a control machine can create a token for these roles.");
    note_->setText(missing.isEmpty() ? advice : missing);
    const QString text = missing.isEmpty() ? commands() : QString();
    if (commands_->toPlainText() != text) commands_->setPlainText(text);
    copy_->setEnabled(missing.isEmpty());
    create_->setVisible(node && token_.isEmpty());
}

}  // namespace foreshard::ui
