#include "ui/start/job_dialog.h"

#include "engine/common/model/data_directory.h"
#include "ui/bridge/work_aside.h"
#include "ui/start/job_preview.h"
#include "ui/start/job_texts.h"
#include "ui/start/sql_panel.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/change_dialog.h"

#include <QBoxLayout>
#include <QCheckBox>
#include <QClipboard>
#include <QComboBox>
#include <QFileDialog>
#include <QFormLayout>
#include <QGuiApplication>
#include <QPointer>
#include <QScrollArea>
#include <QTabBar>

namespace foreshard::ui {
namespace {

constexpr int kPlanDelayMs = 700;
enum AtEnd : std::uint8_t {
    kWaits,
    kFollows,
    kFinishes
};

std::vector<std::string> urisIn(const QWidget& list)
{
    std::vector<std::string> uris;
    for (const auto* row : list.findChildren<ConnectorRow*>())
        if (!row->uri().empty()) uris.push_back(row->uri());
    return uris;
}

std::string rowFormatOf(const ConnectorRow& row)
{
    if (row.isOnDisk()) return row.address().format.toStdString();
    for (const char* format : {"csv", "lines"})
        if (row.uri().find(std::string("format=") + format) != std::string::npos) return format;
    return "jsonl";
}

AtEnd atEndOf(const JobDraft& job)
{
    return job.untilEnd ? kFinishes : job.follow ? kFollows : kWaits;
}

// Parts of the form are rebuilt for each source, which would put them last.
void collectTabStops(const QLayout& layout, QWidgetList& stops)
{
    for (int i = 0; i < layout.count(); ++i) {
        QWidget* widget = layout.itemAt(i)->widget();
        if (const auto* panel = qobject_cast<SqlPanel*>(widget)) {
            for (const QWidget* section : panel->sections())
                collectTabStops(*section->layout(), stops);
        }
        if (const auto* area = qobject_cast<QScrollArea*>(widget)) widget = area->widget();
        const QLayout* inner = widget != nullptr ? widget->layout() : layout.itemAt(i)->layout();
        if (widget != nullptr && (widget->focusPolicy() & Qt::TabFocus) != 0)
            stops << widget;
        else if (inner != nullptr)
            collectTabStops(*inner, stops);
    }
}

void orderTabStops(const QWidget& form)
{
    QWidgetList stops;
    collectTabStops(*form.layout(), stops);
    for (qsizetype i = 1; i < stops.size(); ++i)
        QWidget::setTabOrder(stops[i - 1], stops[i]);
}

}  // namespace

JobDialog::JobDialog(const Theme& theme, JobService& jobs, JobDraft draft, bool guarded,
                     QWidget* parent)
    : QDialog(parent),
      jobs_(jobs),
      given_(std::move(draft)),
      guarded_(guarded),
      active_(!given_.file.isEmpty() && jobs.status({ClusterKind::kJob, given_.file}).active())
{
    setWindowTitle(given_.file.isEmpty() ? tr("New job")
                                         : tr("Edit the job %1").arg(plainText(given_.name, 80)));
    setFont(theme.body());
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kBetweenCards);
    column->setSpacing(space::kInCard);
    auto* above = new QFormLayout;
    column->addLayout(above);
    above->addRow(tr("Name"), buildIdentity());
    above->addRow(tr("Source"), sources_ = buildConnectors(ConnectorRole::kSource, given_.sources));
    column->addWidget(preview_ = new JobPreview(theme, given_, this), 1);
    auto* below = new QFormLayout;
    column->addLayout(below);
    below->addRow(tr("Sink"), sinks_ = buildConnectors(ConnectorRole::kSink, given_.sinks));
    below->addRow(tr("Runs"), buildRunning());
    column->addLayout(buildButtons());
    planning_.setSingleShot(true);
    connect(&planning_, &QTimer::timeout, this, [this] { checkPlan({}); });
    connect(preview_, &JobPreview::changed, this, &JobDialog::followChange);
    connect(preview_, &JobPreview::tried, this, [this] {
        allowSaving();
        orderTabStops(*this);
    });
    resize(1220, 750);
    followSource(firstSource(), {{}, given_.pattern, given_.dialect});
    if (!firstSource().isOnDisk()) testSource(firstSource());
    if (given_.sources.empty()) firstSource().focusAddress();
    connect(language_, &QTabBar::currentChanged, this,
            [this, &theme, above] { followLanguage(theme, *above); });
    if (given_.usesSql()) language_->setCurrentIndex(1);
}

bool JobDialog::usesSql() const { return sql_ != nullptr && language_->currentIndex() == 1; }

void JobDialog::followLanguage(const Theme& theme, QFormLayout& above)
{
    if (sql_ == nullptr) {
        sql_ = new SqlPanel(theme, jobs_, given_, this);
        static_cast<QVBoxLayout*>(layout())->insertWidget(layout()->indexOf(preview_), sql_, 1);
        connect(sql_, &SqlPanel::changed, this, &JobDialog::followChange);
        connect(sql_, &SqlPanel::tried, this, [this] {
            if (!sql_->firstOutput().isEmpty()) name_->setPlaceholderText(sql_->firstOutput());
            followChange();
        });
        if (firstSource().isOnDisk() && !firstSource().uri().empty())
            sql_->addTable(firstSource().address().place);
    }
    above.setRowVisible(sources_, !usesSql());
    preview_->setVisible(!usesSql());
    sql_->setVisible(usesSql());
    orderTabStops(*this);
    if (usesSql() && !language_->hasFocus()) sql_->setFocus();
    followChange();
}

QLayout* JobDialog::buildIdentity()
{
    name_ = makeField(tr("Job name"), this);
    name_->setText(QString::fromStdString(given_.name));
    data_ = makeField(tr("Data directory"), this);
    data_->setText(QString::fromStdString(given_.data));
    data_->setToolTip(tr("Holds the job's stored rows, checkpoints and results"));
    data_->setReadOnly(active_);
    QPushButton* browse = makeFormButton(tr("Browse\u2026"), this);
    browse->setEnabled(!active_);
    connect(browse, &QPushButton::clicked, this, [this] {
        const QString path = QFileDialog::getExistingDirectory(this, tr("Data directory"));
        if (!path.isEmpty()) data_->setText(path);
        followChange();
    });
    connect(name_, &QLineEdit::textChanged, this, &JobDialog::followChange);
    connect(data_, &QLineEdit::editingFinished, this, &JobDialog::followChange);
    auto* row = new QHBoxLayout;
    row->addWidget(name_, 1);
    row->addWidget(new QLabel(tr("Data directory"), this));
    row->addWidget(data_, 2);
    row->addWidget(browse);
    row->addSpacing(space::kAroundPanel);
    row->addWidget(language_ = new QTabBar(this));
    language_->setAccessibleName(tr("How the job is defined"));
    language_->setDrawBase(false);
    language_->setUsesScrollButtons(false);
    language_->addTab(tr("Form"));
    language_->addTab(QStringLiteral("SQL"));
    return row;
}

QLayout* JobDialog::buildRunning()
{
    place_ = makeOptions(
        tr("Runs"),
        {tr("In the background, also after you quit"), tr("In the console, until you quit")}, this);
    place_->setCurrentIndex(given_.background ? 0 : 1);
    end_ = makeOptions(tr("At the end"),
                       {tr("Wait for more records"), tr("Wait, and follow log rotation"),
                        tr("Close all windows and finish")},
                       this);
    end_->setCurrentIndex(atEndOf(given_));
    rate_ = makeOptions(tr("Read rate"), {}, this);
    const QString given = QString::fromStdString(given_.rate);
    rate_->addItem(tr("Unlimited"), given == u"max" ? given : QString());
    for (const QString& rate :
         {QStringLiteral("100"), QStringLiteral("1000"), QStringLiteral("10000"), given})
        if (!rate.isEmpty() && rate_->findData(rate) < 0)
            rate_->addItem(formatRate(rate.section(u'/', 0, 0).toDouble()), rate);
    rate_->setCurrentIndex(std::max(0, rate_->findData(given)));
    guard_ = new QCheckBox(tr("Guarded"), this);
    guard_->setToolTip(tr("Guarded: every change needs confirmation"));
    guard_->setChecked(given_.guarded);
    auto* row = new QHBoxLayout;
    for (QComboBox* box : {place_, end_, rate_}) {
        if (box != place_) row->addWidget(new QLabel(box->accessibleName(), this));
        row->addWidget(box);
        row->addSpacing(space::kInCard);
        connect(box, &QComboBox::currentIndexChanged, this, &JobDialog::followChange);
    }
    row->addWidget(guard_, 1);
    return row;
}

QLayout* JobDialog::buildButtons()
{
    auto* row = new QHBoxLayout;
    const auto add = [this, row](const QString& text, auto act) {
        QPushButton* button = makeFormButton(text, this);
        connect(button, &QPushButton::clicked, this, act);
        row->addWidget(button);
        return button;
    };
    add(tr("Copy as command"), [this] {
        const Result<QString> command = jobs_.command(draft());
        if (!command.ok()) return showNote(*verdict_, jobMessage(command.error()), true);
        QGuiApplication::clipboard()->setText(*command);
        showNote(*verdict_, tr("The command is on the clipboard."));
    });
    row->addWidget(verdict_ = makeNote(tr("Effect of saving"), this), 1);
    row->addStretch(0);
    row->addWidget(reprocess_ = new QCheckBox(tr("Reprocess anyway"), this));
    reprocess_->setToolTip(tr("Rebuilds the results from the stored rows, including late ones"));
    reprocess_->hide();
    connect(reprocess_, &QCheckBox::toggled, this, &JobDialog::followChange);
    add(tr("Cancel"), [this] { reject(); });
    if (!active_) saves_ << add(tr("Save"), [this] { submit(false); });
    saves_ << add(active_               ? tr("Save and restart")
                  : given_.data.empty() ? tr("Save and start")
                                        : tr("Save and resume"),
                  [this] { submit(true); });
    saves_.back()->setProperty("role", QStringLiteral("primary"));
    return row;
}

QWidget* JobDialog::buildConnectors(ConnectorRole role, const std::vector<std::string>& uris)
{
    auto* list = new QWidget(this);
    (new QVBoxLayout(list))->setContentsMargins(0, 0, 0, 0);
    for (const std::string& uri : uris)
        addConnector(list, role, uri);
    if (uris.empty()) addConnector(list, role, {});
    return list;
}

void JobDialog::addConnector(QWidget* list, ConnectorRole role, const std::string& uri)
{
    const bool first = list->layout()->count() == 0;
    const bool source = role == ConnectorRole::kSource;
    auto* row = new ConnectorRow(role, QString::fromStdString(uri), first, list);
    list->layout()->addWidget(row);
    connect(row, &ConnectorRow::testRequested, this,
            [this, row, source] { source ? testSource(*row) : testSink(*row); });
    connect(row, &ConnectorRow::changed, this, [this, row, source] {
        if (source) followSource(*row, row->uri().empty() ? FileForm{} : preview_->fileForm());
        followChange();
    });
    connect(row, &ConnectorRow::addOrRemoveRequested, this, [this, list, role, row, first] {
        followChange();
        if (!first) return row->deleteLater();
        if (list->layout()->count() < static_cast<int>(kSinksMax)) addConnector(list, role, {});
        orderTabStops(*this);
        if (list != sources_) return;
        char16_t letter = u'a';
        for (auto* one : list->findChildren<ConnectorRow*>())
            one->requireName(QChar(letter++));
    });
}

ConnectorRow& JobDialog::firstSource() const { return *sources_->findChild<ConnectorRow*>(); }

// A file is read at once; a server is contacted only on request.
void JobDialog::followSource(ConnectorRow& row, const FileForm& form)
{
    if (&row == &firstSource()) {
        const ConnectorAddress address = row.address();
        name_->setPlaceholderText(address.target.isEmpty() ? QFileInfo(address.place).baseName()
                                                           : address.target);
        preview_->setSample({.source = rowFormatOf(row),
                             .pattern = form.pattern,
                             .fields = {},
                             .rows = {},
                             .dialect = form.dialect},
                            row.isOnDisk());
        row.setFormat(address.format);
    }
    if (row.isOnDisk() && !row.uri().empty()) testSource(row);
}

void JobDialog::testSource(ConnectorRow& row)
{
    if (row.uri().empty()) return row.showOutcome(tr("Enter the source first."), true);
    const ConnectorAddress asked = row.address();
    const bool file = row.isOnDisk();
    const std::string source =
        file && asked.format.isEmpty() ? asked.place.toStdString() : row.uri();
    row.showOutcome(tr("Testing\u2026"));
    pending_ += file ? 1 : 0;
    allowSaving();
    workAside(this, jobs_.preview(source, preview_->fileForm()),
              [this, tested = QPointer(&row), uri = row.uri(),
               file](const Result<StreamPreview>& sample) {
                  pending_ -= file ? 1 : 0;
                  allowSaving();
                  if (!tested || tested->uri() != uri) return;
                  if (!sample.ok()) return tested->showOutcome(jobMessage(sample.error()), true);
                  if (sample->fields.empty())
                      return tested->showOutcome(
                          tr("\u2713 The source is valid, but has no rows to preview."));
                  tested->showOutcome(
                      tr("\u2713 The source is readable. Fields: %1").arg(sample->fields.size()));
                  if (file)
                      tested->setFormat(QString::fromStdString(sample->source).section(u':', 0, 0));
                  if (tested == &firstSource()) preview_->setSample(*sample, file);
              });
}

void JobDialog::testSink(ConnectorRow& row)
{
    row.showOutcome(tr("Testing\u2026"));
    workAside(&row, jobs_.testSink(draft(), row.uri()),
              [&row, uri = row.uri()](const Result<bool>& tested) {
                  if (row.uri() != uri) return;
                  if (!tested.ok()) return row.showOutcome(jobMessage(tested.error()), true);
                  row.showOutcome(tr("\u2713 The sink is reachable. Nothing was written."));
              });
}

JobDraft JobDialog::draft() const
{
    const auto textOrHint = [](const QLineEdit* field) {
        return field->text().trimmed().isEmpty() ? field->placeholderText()
                                                 : field->text().trimmed();
    };
    JobDraft job = given_;
    job.name = textOrHint(name_).toStdString();
    job.data = absolutePathOf(textOrHint(data_)).toStdString();
    job.sources = urisIn(*sources_);
    job.sinks = urisIn(*sinks_);
    job.pattern = preview_->fileForm().pattern;
    job.dialect = preview_->fileForm().dialect;
    job.job = preview_->words();
    if (!job.job.aggregates.empty()) job.value.clear();
    job.rate = rate_->currentData().toString().toStdString();
    if (end_->currentIndex() != atEndOf(given_)) {
        job.follow = end_->currentIndex() == kFollows;
        job.untilEnd = end_->currentIndex() == kFinishes;
    }
    job.background = place_->currentIndex() == 0;
    job.guarded = guard_->isChecked();
    if (usesSql()) return sql_->appliedTo(job);
    job.query.clear();
    job.sqlFile.clear();
    return job;
}

void JobDialog::followChange()
{
    if (firstSource().isOnDisk())
        firstSource().setFormat(QString::fromStdString(preview_->fileForm().format));
    data_->setPlaceholderText(QString::fromStdString(jobs_.unusedDataDirectory(draft().name)));
    allowSaving();
    planning_.stop();
    if (data_->text().isEmpty() || (usesSql() && !sql_->ready())) return showNote(*verdict_, {});
    showNote(*verdict_, tr("Checking the job\u2026"));
    planning_.start(kPlanDelayMs);
}

void JobDialog::allowSaving()
{
    for (QPushButton* button : saves_)
        button->setEnabled(pending_ == 0 && (usesSql() ? sql_->ready() : preview_->ready()));
}

void JobDialog::checkPlan(const std::function<void(JobPlan)>& then)
{
    planning_.stop();
    pending_ += then ? 1 : 0;
    allowSaving();
    const bool forced = reprocess_->isChecked();
    workAside(this, jobs_.plan(draft(), forced),
              [this, then, forced, job = draft()](const Result<JobPlan>& plan) {
                  pending_ -= then ? 1 : 0;
                  allowSaving();
                  if (job != draft() || forced != reprocess_->isChecked()) return;
                  if (!plan.ok()) return showNote(*verdict_, jobMessage(plan.error()), true);
                  showNote(*verdict_, jobPlanText(*plan));
                  reprocess_->setVisible(forced || plan->need == JobNeed::kResume
                                         || plan->need == JobNeed::kApply);
                  if (then && isVisible()) then(*plan);
              });
}

void JobDialog::submit(bool starts)
{
    showNote(*verdict_, tr("Checking the job\u2026"));
    checkPlan([this, starts](JobPlan plan) {
        Change change =
            starts ? describeJobStart(draft(), plan, active_)
                   : Change{tr("Save the job %1").arg(plainText(draft().name, 80)), tr("Save")};
        if (plan.need == JobNeed::kStart
            && (usesSql() ? sql_->hasLateRows() : preview_->hasLateRows()))
            change.warning =
                tr("Rows in the preview are late, and will be missing from the results. A longer "
                   "lateness includes them.");
        confirmChange(this, {.guarded = guarded_}, change, [this, starts, plan] {
            const Status stored = store(starts ? std::optional(plan) : std::nullopt);
            if (!stored.ok()) showNote(*verdict_, jobMessage(stored.error()), true);
        });
    });
}

Status JobDialog::store(std::optional<JobPlan> start)
{
    FS_TRY(const SavedCluster job, jobs_.save(draft()));
    // If the start fails, the form continues as an edit of the saved job.
    FS_TRY(given_, jobs_.load(job));
    data_->setText(QString::fromStdString(given_.data));
    if (start) FS_TRY_STATUS(jobs_.start(job.where, *start));
    accept();
    Q_EMIT saved(job, start.has_value());
    return {};
}

}  // namespace foreshard::ui
