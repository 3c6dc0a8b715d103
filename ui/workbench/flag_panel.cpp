#include "ui/workbench/flag_panel.h"

#include "ui/workbench/connector_list.h"

#include <QFormLayout>
#include <QPlainTextEdit>

namespace foreshard::ui {
namespace {

// In the order of FlagPanel::lines_.
QList<std::string*> lineFlagsOf(JobDraft& job)
{
    return {&job.job.where,      &job.job.key, &job.job.time,
            &job.job.aggregates, &job.value,   &job.pattern};
}

void showFlagList(QPlainTextEdit& field, const std::vector<std::string>& values)
{
    QStringList lines;
    for (const std::string& value : values)
        lines << QString::fromStdString(value);
    field.setPlainText(lines.join(u'\n'));
    field.document()->setModified(false);
}

QStringList linesOfField(const QPlainTextEdit& field)
{
    return field.document()->toRawText().split(QChar::ParagraphSeparator, Qt::SkipEmptyParts);
}

void takeFlagList(const QPlainTextEdit& field, std::vector<std::string>& values)
{
    if (!field.document()->isModified()) return;
    values.clear();
    for (const QString& line : linesOfField(field))
        values.push_back(line.toStdString());
}

Work<bool> sourceTest(const std::shared_ptr<const SqlService>& sql, const std::string& uri)
{
    return [sql, uri](const WorkWatch&) -> Result<bool> {
        FS_TRY_STATUS(sql->testSource(uri));
        return true;
    };
}

}  // namespace

FlagPanel::FlagPanel(const std::shared_ptr<const SqlService>& sql, QWidget* parent)
    : QScrollArea(parent),
      sources_(new ConnectorList(ConnectorRole::kSource, std::bind_front(sourceTest, sql), this))
{
    setFrameShape(QFrame::NoFrame);
    setWidgetResizable(true);
    auto* grid = new QGridLayout(new QWidget(this));
    auto* left = new QFormLayout;
    auto* right = new QFormLayout;
    grid->addWidget(sources_, 0, 0, 1, 2);
    grid->addLayout(left, 1, 0);
    grid->addLayout(right, 1, 1);
    grid->setRowStretch(2, 1);
    connect(sources_, &ConnectorList::changed, this, &FlagPanel::changed);
    for (const QString& name : {tr("Filter"), tr("Group by"), tr("Event time"), tr("Aggregates"),
                                tr("Value"), tr("Pattern")}) {
        left->addRow(name, lines_.emplace_back(makeField(name, this)));
        connect(lines_.back(), &QLineEdit::textChanged, this, &FlagPanel::changed);
    }
    const auto addList = [this, right](const QString& name, const char* example) {
        auto* field = new QPlainTextEdit(this);
        field->setAccessibleName(name);
        field->setPlaceholderText(tr("One per line, such as %1").arg(QLatin1String(example)));
        field->setTabChangesFocus(true);
        field->setFixedHeight(2 * lines_.front()->sizeHint().height());
        right->addRow(name, field);
        connect(field, &QPlainTextEdit::textChanged, this, &FlagPanel::changed);
        return field;
    };
    operators_ = addList(tr("Operators"), "window:tumbling?size=1h");
    lets_ = addList(tr("Computed fields"), "net=total / 1.19");
    dialect_ = addList(tr("Format options"), "delimiter=;");
    setWidget(grid->parentWidget());
}

void FlagPanel::load(JobDraft job)
{
    sources_->setUris(job.sources);
    for (qsizetype i = 0; i < lines_.size(); ++i)
        lines_[i]->setText(QString::fromStdString(*lineFlagsOf(job).at(i)));
    showFlagList(*operators_, {job.job.operation});
    showFlagList(*lets_, job.job.lets);
    showFlagList(*dialect_, job.dialect);
}

void FlagPanel::applyTo(JobDraft& job) const
{
    job.sources = sources_->uris();
    for (qsizetype i = 0; i < lines_.size(); ++i)
        *lineFlagsOf(job).at(i) = lines_[i]->text().toStdString();
    job.job.operation = linesOfField(*operators_).join(u'\n').toStdString();
    takeFlagList(*lets_, job.job.lets);
    takeFlagList(*dialect_, job.dialect);
}

void FlagPanel::setOperatorOption(const QString& name, const QString& value)
{
    QStringList operators = linesOfField(*operators_);
    if (operators.isEmpty()) return;
    QStringList options = operators.front().section(u'?', 1).split(u'&', Qt::SkipEmptyParts);
    options.removeIf([&name](const QString& option) { return option.section(u'=', 0, 0) == name; });
    options << name + u'=' + value;
    operators.front() = operators.front().section(u'?', 0, 0) + u'?' + options.join(u'&');
    operators_->setPlainText(operators.join(u'\n'));
}

}  // namespace foreshard::ui
