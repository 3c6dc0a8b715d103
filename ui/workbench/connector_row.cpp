#include "ui/workbench/connector_row.h"

#include "ui/theme/tokens.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QFileDialog>
#include <QLabel>

namespace foreshard::ui {

ConnectorRow::ConnectorRow(ConnectorRole role, const QString& uri, bool first, QWidget* parent)
    : QWidget(parent),
      role_(role),
      given_(uri),
      committed_(splitAddress(role, uri)),
      row_(new QHBoxLayout),
      kind_(new QComboBox(this))
{
    const bool source = role == ConnectorRole::kSource;
    kind_->setAccessibleName(source ? tr("Source type") : tr("Sink type"));
    for (const ConnectorKind& one : connectorKinds(role))
        kind_->addItem(one.title);
    kind_->setCurrentIndex(committed_.kind);
    row_->setSpacing(space::kInCard);
    row_->addWidget(kind_);
    name_ = addField(tr("Source name"), committed_.name, 1);
    name_->setVisible(!committed_.name.isEmpty());
    place_ = addField(source ? tr("Source address") : tr("Sink address"), committed_.place, 5);
    row_->addWidget(browse_ = makeFormButton(tr("Browse\u2026"), this));
    auto* targetLabel = new QLabel(this);
    row_->addWidget(targetLabel);
    // The table has a default name, which hides the field's placeholder.
    const auto labelTarget = [this, targetLabel] {
        targetLabel->setText(kind().targetTitle);
        targetLabel->setVisible(kind().targetTitle == tr("Table"));
    };
    connect(kind_, &QComboBox::currentIndexChanged, this, labelTarget);
    labelTarget();
    target_ = addField({}, committed_.target, 2);
    user_ = addField(tr("User"), committed_.user, 2);
    password_ = addField(tr("Password"), committed_.password, 2);
    password_->setEchoMode(QLineEdit::Password);
    password_->setToolTip(tr("Stored in a file that only you can read, not in the job file"));
    if (committed_.options.contains(u".secret")) password_->setPlaceholderText(tr("(unchanged)"));
    options_ = addField(tr("Options"), committed_.options, 3);
    row_->addWidget(test_ = makeFormButton(source ? tr("Test source") : tr("Test sink"), this));
    QPushButton* more = makeFormButton(!first   ? tr("Remove")
                                       : source ? tr("Add source")
                                                : tr("Add sink"),
                                       this);
    row_->addWidget(more);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(space::kUnit);
    column->addLayout(row_);
    column->addWidget(outcome_ = makeNote(source ? tr("Source test") : tr("Sink test"), this));
    connect(kind_, &QComboBox::currentIndexChanged, this, [this] {
        for (QLineEdit* field : {place_, target_, user_, password_, options_})
            field->clear();
        if (kind().targetTitle == tr("Table")) target_->setText(QStringLiteral("results"));
        password_->setPlaceholderText(tr("Password"));
        showKind();
        commit();
    });
    connect(browse_, &QPushButton::clicked, this, &ConnectorRow::browse);
    connect(test_, &QPushButton::clicked, this, [this] {
        commit();
        Q_EMIT testRequested();
    });
    connect(more, &QPushButton::clicked, this, &ConnectorRow::addOrRemoveRequested);
    options_->setCursorPosition(0);
    showKind();
}

QLineEdit* ConnectorRow::addField(const QString& name, const QString& text, int stretch)
{
    QLineEdit* field = makeField(name, this);
    field->setPlaceholderText(name);
    field->setToolTip(name);
    field->setText(text);
    row_->addWidget(field, stretch);
    connect(field, &QLineEdit::editingFinished, this, &ConnectorRow::commit);
    return field;
}

ConnectorKind ConnectorRow::kind() const
{
    return connectorKinds(role_).at(static_cast<std::size_t>(kind_->currentIndex()));
}

void ConnectorRow::showKind()
{
    const ConnectorKind now = kind();
    place_->setPlaceholderText(now.placeHint);
    place_->setEnabled(!now.scheme.isEmpty());
    test_->setEnabled(!now.scheme.isEmpty());
    browse_->setVisible(now.onDisk);
    target_->setVisible(!now.targetTitle.isEmpty());
    target_->setPlaceholderText(now.targetTitle);
    target_->setAccessibleName(now.targetTitle);
    target_->setToolTip(now.targetTitle);
    for (QLineEdit* field : {user_, password_})
        field->setVisible(!now.userParameter.isEmpty());
    options_->setVisible(!now.optionsHint.isEmpty());
    options_->setToolTip(tr("Optional parameters, such as %1").arg(now.optionsHint));
}

ConnectorAddress ConnectorRow::address() const
{
    const QString place = place_->text().trimmed();
    return {kind_->currentIndex(),     name_->text().trimmed(),
            committed_.format,         isOnDisk() ? absolutePathOf(place) : place,
            target_->text().trimmed(), options_->text().trimmed(),
            user_->text().trimmed(),   password_->text()};
}

std::string ConnectorRow::uri() const
{
    return (address() == splitAddress(role_, given_) ? given_ : joinAddress(role_, address()))
        .toStdString();
}

void ConnectorRow::requireName(const QString& suggestion)
{
    if (name_->text().isEmpty()) name_->setText(suggestion);
    name_->show();
}

void ConnectorRow::commit()
{
    if (address() == committed_) return;
    const QString suffix = QFileInfo(address().place).suffix().toLower();
    if (role_ == ConnectorRole::kSource && suffix != QFileInfo(committed_.place).suffix().toLower()
        && (suffix == u"csv" || suffix == u"json" || suffix == u"jsonl"))
        committed_.format = suffix;
    committed_ = address();
    place_->setText(committed_.place);
    // The line keeps its height, so that no button moves during the click that left the field.
    if (!outcome_->isHidden()) showOutcome(tr("Not tested"));
    Q_EMIT changed();
}

void ConnectorRow::browse()
{
    const QString path =
        role_ == ConnectorRole::kSource
            ? QFileDialog::getOpenFileName(this, place_->accessibleName(), place_->text())
            : QFileDialog::getSaveFileName(this, place_->accessibleName(), place_->text(), {},
                                           nullptr, QFileDialog::DontConfirmOverwrite);
    if (path.isEmpty()) return;
    place_->setText(path);
    commit();
}

}  // namespace foreshard::ui
