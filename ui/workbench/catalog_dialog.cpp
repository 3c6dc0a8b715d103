#include "ui/workbench/catalog_dialog.h"

#include "ui/start/form_parts.h"
#include "ui/start/job_texts.h"
#include "ui/workbench/connector_address.h"
#include "ui/workbench/slow_work.h"

#include <QComboBox>
#include <QFileDialog>
#include <QFormLayout>

namespace foreshard::ui {

CatalogDialog::CatalogDialog(std::shared_ptr<const SqlService> sql, bool forServer, QWidget* parent)
    : QDialog(parent), sql_(std::move(sql))
{
    setWindowTitle(forServer ? tr("Add a server") : tr("Add a file or folder"));
    setAttribute(Qt::WA_DeleteOnClose);
    auto* column = new QVBoxLayout(this);
    auto* form = new QFormLayout;
    column->addLayout(form);
    forServer ? buildServerFields(*form) : buildFileFields(*form);
    column->addWidget(note_ = makeNote(tr("Result of the test"), this), 1);
    note_->setAlignment(Qt::AlignTop);
    note_->setMinimumHeight(4 * fontMetrics().lineSpacing());
    showNote(*note_,
             forServer
                 ? tr("A password is stored in a file that only you can read, not in the SQL.")
                 : tr("A CSV, JSON, Parquet, SQLite or log file, a folder, or a pattern with *."));
    add_ = addDialogButtons(*this, tr("Test and add"), [this] { submit(); });
    setMinimumWidth(620);
}

void CatalogDialog::buildFileFields(QFormLayout& form)
{
    QLineEdit* path = makeField(tr("Path"), this);
    auto* row = new QHBoxLayout;
    row->addWidget(path, 1);
    for (const bool folder : {false, true}) {
        QPushButton* browse = makeFormButton(folder ? tr("Folder\u2026") : tr("File\u2026"), this);
        row->addWidget(browse);
        connect(browse, &QPushButton::clicked, this, [this, path, folder] {
            const QString chosen = folder ? QFileDialog::getExistingDirectory(this, windowTitle())
                                          : QFileDialog::getOpenFileName(this, windowTitle());
            if (!chosen.isEmpty()) path->setText(chosen);
        });
    }
    form.addRow(tr("Path"), row);
    address_ = [path] { return absolutePathOf(path->text().trimmed()); };
}

void CatalogDialog::buildServerFields(QFormLayout& form)
{
    const std::vector<ConnectorKind> kinds = connectorKinds(ConnectorRole::kSink);
    QComboBox* type = makeOptions(tr("Server type"), {}, this);
    for (const bool database : {false, true})
        for (std::size_t i = 0; i < kinds.size(); ++i)
            if (!kinds[i].userParameter.isEmpty() && kinds[i].hasTable == database)
                type->addItem(kinds[i].title, static_cast<int>(i));
    form.addRow(type->accessibleName(), type);
    const auto addField = [this, &form](const QString& name) {
        QLineEdit* field = makeField(name, this);
        form.addRow(name, field);
        return field;
    };
    QLineEdit* place = addField(tr("Server address"));
    QLineEdit* user = addField(tr("User"));
    QLineEdit* password = addField(tr("Password"));
    QLineEdit* options = addField(tr("Options"));
    password->setEchoMode(QLineEdit::Password);
    const auto showHints = [=] {
        const ConnectorKind& kind = kinds.at(type->currentData().toUInt());
        QStringList examples;
        for (const auto& [name, value] : kind.loginDefaults)
            examples << QStringLiteral("%1=%2").arg(QLatin1String(name), QLatin1String(value));
        examples << (kind.hasTable ? kind.optionsHint : QStringLiteral("registry=URL"));
        place->setPlaceholderText(kind.placeHint);
        options->setPlaceholderText(tr("such as %1").arg(examples.join(u'&')));
    };
    connect(type, &QComboBox::currentIndexChanged, this, showHints);
    showHints();
    place->setFocus();
    address_ = [=] {
        const ConnectorAddress address{.kind = type->currentData().toInt(),
                                       .place = place->text().trimmed(),
                                       .target = QStringLiteral("any"),
                                       .options = options->text().trimmed(),
                                       .user = user->text().trimmed(),
                                       .password = password->text()};
        return address.place.isEmpty() ? QString() : joinAddress(ConnectorRole::kSink, address);
    };
}

void CatalogDialog::submit()
{
    const std::string address = address_().toStdString();
    if (address.empty()) return showNote(*note_, tr("Enter the source first."), true);
    showNote(*note_, tr("Testing\u2026"));
    add_->setEnabled(false);
    slowWork<CatalogEntry>(
        this, [sql = sql_, address] { return sql->add(address); },
        [this](const Result<CatalogEntry>& entry) {
            add_->setEnabled(true);
            if (!entry.ok()) return showNote(*note_, jobMessage(entry.error()), true);
            accept();
            Q_EMIT added(*entry);
        });
}

}  // namespace foreshard::ui
