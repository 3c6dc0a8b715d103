#include "ui/workbench/settings_panel.h"

#include "ui/theme/formatting.h"

#include <QCheckBox>
#include <QComboBox>
#include <QFileDialog>
#include <QFormLayout>

namespace foreshard::ui {
namespace {

enum EndChoice : std::uint8_t {
    kWaitAtEnd,
    kFollowAtEnd,
    kFinishAtEnd
};

EndChoice endChoiceOf(const JobDraft& job)
{
    return job.untilEnd ? kFinishAtEnd : job.follow ? kFollowAtEnd : kWaitAtEnd;
}

}  // namespace

SettingsPanel::SettingsPanel(ConnectorList::Test testSink, QWidget* parent) : QScrollArea(parent)
{
    setFrameShape(QFrame::NoFrame);
    setWidgetResizable(true);
    auto* form = new QFormLayout(new QWidget(this));
    form->addRow(note_ = makeNote(tr("Scope of the settings"), this));
    auto* folder = new QHBoxLayout;
    folder->addWidget(data_ = makeField(tr("Data directory"), this));
    folder->addWidget(browse_ = makeFormButton(tr("Browse\u2026"), this));
    data_->setToolTip(tr("Holds the job's stored rows, checkpoints and results"));
    form->addRow(data_->accessibleName(), folder);
    connect(data_, &QLineEdit::editingFinished, this, &SettingsPanel::changed);
    connect(browse_, &QPushButton::clicked, this, [this] {
        const QString path = QFileDialog::getExistingDirectory(this, tr("Data directory"));
        if (!path.isEmpty()) data_->setText(path);
        Q_EMIT changed();
    });
    end_ = makeOptions(tr("At the end"),
                       {tr("Wait for more records"), tr("Wait, and follow log rotation"),
                        tr("Close all windows and finish")},
                       this);
    rate_ = makeOptions(tr("Read rate"), {}, this);
    for (QComboBox* box : {end_, rate_}) {
        form->addRow(box->accessibleName(), box);
        connect(box, &QComboBox::currentIndexChanged, this, &SettingsPanel::changed);
    }
    form->addRow(guard_ = new QCheckBox(tr("Guarded: every change needs confirmation"), this));
    connect(guard_, &QCheckBox::toggled, this, &SettingsPanel::changed);
    form->addRow(new QLabel(tr("Sinks, besides those of INSERT INTO"), this));
    form->addRow(sinks_ = new ConnectorList(ConnectorRole::kSink, std::move(testSink), this));
    connect(sinks_, &ConnectorList::changed, this, &SettingsPanel::changed);
    setWidget(form->parentWidget());
}

void SettingsPanel::load(const JobDraft& job)
{
    data_->setText(QString::fromStdString(job.data));
    end_->setCurrentIndex(endChoiceOf(job));
    const QString given = QString::fromStdString(job.rate);
    rate_->clear();
    rate_->addItem(tr("Unlimited"), given == u"max" ? given : QString());
    for (const QString& rate :
         {QStringLiteral("100"), QStringLiteral("1000"), QStringLiteral("10000"), given})
        if (!rate.isEmpty() && rate_->findData(rate) < 0)
            rate_->addItem(formatRate(rate.section(u'/', 0, 0).toDouble()), rate);
    rate_->setCurrentIndex(std::max(0, rate_->findData(given)));
    guard_->setChecked(job.guarded);
    sinks_->setUris(job.sinks);
}

void SettingsPanel::applyTo(JobDraft& job) const
{
    job.data = absolutePathOf(data_->text().trimmed()).toStdString();
    if (end_->currentIndex() != endChoiceOf(job)) {
        job.follow = end_->currentIndex() == kFollowAtEnd;
        job.untilEnd = end_->currentIndex() == kFinishAtEnd;
    }
    job.rate = rate_->currentData().toString().toStdString();
    job.guarded = guard_->isChecked();
    job.sinks = sinks_->uris();
}

void SettingsPanel::suggestData(const std::string& folder)
{
    data_->setPlaceholderText(QString::fromStdString(folder));
}

void SettingsPanel::setPlace(bool onCluster, bool active)
{
    showNote(*note_, onCluster ? tr("A cluster receives only the SQL, and keeps its own settings.")
                               : QString());
    for (QWidget* field : QWidgetList{data_, end_, rate_, guard_, sinks_})
        field->setEnabled(!onCluster);
    data_->setReadOnly(active);
    browse_->setEnabled(!onCluster && !active);
}

}  // namespace foreshard::ui
