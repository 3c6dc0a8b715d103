#include "ui/workbench/workbench.h"

#include "ui/start/job_texts.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/change_dialog.h"
#include "ui/widgets/handbook.h"
#include "ui/workbench/catalog_panel.h"
#include "ui/workbench/editor_panel.h"
#include "ui/workbench/flag_panel.h"
#include "ui/workbench/output_panel.h"
#include "ui/workbench/settings_panel.h"
#include "ui/workbench/slow_work.h"
#include "ui/workbench/sql_editor.h"
#include "ui/workbench/sql_statements.h"

#include <QBoxLayout>
#include <QCheckBox>
#include <QClipboard>
#include <QComboBox>
#include <QFileDialog>
#include <QGuiApplication>
#include <QMenu>
#include <QMessageBox>
#include <QSplitter>

namespace foreshard::ui {
namespace {

constexpr int kLocalPlaces = 2;  // before the clusters in "Run on"

bool isFlagJob(const JobDraft& job) { return !job.usesSql() && !job.sources.empty(); }

bool isLocalEntry(const SavedCluster& entry)
{
    return entry.kind == ClusterKind::kJob || entry.kind == ClusterKind::kOpen
           || entry.kind == ClusterKind::kStream || entry.kind == ClusterKind::kDemo;
}

std::optional<Access> accessTo(const std::optional<SavedCluster>& cluster, bool isReadOnly)
{
    if (!cluster) return std::nullopt;
    return Access{isReadOnly || cluster->mode == ClusterMode::kReadOnly,
                  cluster->mode == ClusterMode::kGuarded};
}

Result<QString> readSqlFile(const QString& path, const QDir& base)
{
    constexpr qint64 kBytesMax = 256 << 10;
    QFile file(path);
    if (QFileInfo(path).isFile() && file.size() <= kBytesMax
        && file.open(QIODevice::ReadOnly | QIODevice::Text))
        return withAbsolutePaths(QString::fromUtf8(file.readAll()), base);
    return Error{Errc::kIo,
                 QObject::tr("%1 is unreadable or larger than 256 KiB. Choose another file.")
                     .arg(path)
                     .toStdString()};
}

// After the first output, or else the first table.
QString suggestedJobName(const QString& sql, const std::vector<JobStatus>& others)
{
    std::vector<EditorStatement> named = statementsOf(sql);
    std::erase_if(named, [](const EditorStatement& one) { return one.name.isEmpty(); });
    std::stable_partition(named.begin(), named.end(), std::mem_fn(&EditorStatement::isOutput));
    const QString stem = named.empty() ? QObject::tr("New job") : unquotedName(named.front().name);
    QString name = stem;
    const auto hasIt = [&name](const JobStatus& job) { return job.entry.name == name; };
    for (int n = 2; std::ranges::any_of(others, hasIt); ++n)
        name = stem + u' ' + QString::number(n);
    return name;
}

bool askToDiscard(QWidget* parent, const QString& question)
{
    QMessageBox box(QMessageBox::Warning, QObject::tr("Unsaved changes"), question, {}, parent);
    box.setTextFormat(Qt::PlainText);
    const QPushButton* discard =
        box.addButton(QObject::tr("Discard"), QMessageBox::DestructiveRole);
    box.setDefaultButton(box.addButton(QObject::tr("Keep editing"), QMessageBox::RejectRole));
    box.exec();
    return box.clickedButton() == discard;
}

QString discardQuestion(const JobDraft& job)
{
    return QObject::tr("Discard the unsaved changes to %1?").arg(plainText(job.name, 80));
}

QString lateRowsWarning()
{
    return QObject::tr("Rows in the preview are late, and will be missing from the results.");
}

QString newerVersionText(std::uint32_t opened, std::uint32_t now)
{
    if (now <= opened) return {};
    return QObject::tr(
               "The cluster has since changed to version %1. Choose Edit on its Overview "
               "to open that SQL.")
        .arg(now);
}

QString changedJobText(JobService& jobs, const JobDraft& opened)
{
    if (opened.file.isEmpty()) return {};
    const Result<JobDraft> now = jobs.load({ClusterKind::kJob, opened.file});
    if (!now.ok() || now->text == opened.text) return {};
    return QObject::tr(
        "The job has since changed. Choose Edit in its menu to open the current version.");
}

void openSqlReference(const Theme& theme, QWidget* owner)
{
    auto* handbook = owner->findChild<Handbook*>();
    if (handbook == nullptr) handbook = new Handbook(theme, owner);
    handbook->show();
    handbook->activateWindow();
    handbook->openSqlReference();
}

QSplitter* splitBetween(Qt::Orientation way, QWidget* first, QWidget* second, int firstPercent)
{
    auto* splitter = new QSplitter(way, first->parentWidget());
    splitter->addWidget(first);
    splitter->addWidget(second);
    splitter->setChildrenCollapsible(false);
    // Sizes beyond the available room are shares of it.
    splitter->setSizes({100 * firstPercent, 100 * (100 - firstPercent)});
    return splitter;
}

}  // namespace

Workbench::Workbench(const Theme& theme, JobService& jobs, WorkbenchHost host, QWidget* parent)
    : QWidget(parent), theme_(theme), jobs_(jobs), host_(std::move(host))
{
    setAccessibleName(tr("SQL workbench"));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addLayout(buildHeader());
    auto* rule = new QFrame(this);
    rule->setProperty("role", QStringLiteral("rule"));
    column->addWidget(rule);
    catalog_ = new CatalogPanel(host_.sql, this);
    flags_ = new FlagPanel(host_.sql, this);
    settings_ = new SettingsPanel(
        [this](const std::string& uri) { return jobs_.testSink(draft(), uri); }, this);
    output_ = new OutputPanel(theme, this);
    const auto access = [this] { return accessTo(cluster(), host_.readOnly); };
    editor_ = new EditorPanel({theme, host_.sql, flags_, settings_, *output_,
                               [this] { return draft(); }, [this] { return runningJob(); }, access},
                              this);
    column->addWidget(splitBetween(Qt::Horizontal, catalog_,
                                   splitBetween(Qt::Vertical, editor_, output_, 56), 21),
                      1);
    setFocusProxy(&editor_->job());
    connect(catalog_, &CatalogPanel::tableWanted, editor_, &EditorPanel::declare);
    connect(catalog_, &CatalogPanel::viewWanted, editor_, &EditorPanel::showView);
    connect(catalog_, &CatalogPanel::entryAdded, editor_, &EditorPanel::refresh);
    connect(editor_, &EditorPanel::checkChanged, this, &Workbench::followChange);
    connect(settings_, &SettingsPanel::changed, this, &Workbench::followChange);
    for (const SqlEditor* text : {&editor_->job(), &editor_->scratch()})
        connect(text, &SqlEditor::referenceRequested, this,
                [this] { openSqlReference(theme_, this); });
    planning_.setSingleShot(true);
    listing_.setSingleShot(true);
    connect(&planning_, &QTimer::timeout, this, [this] { checkPlan({}); });
    connect(&listing_, &QTimer::timeout, this, &Workbench::listViews);
    connect(&watching_, &QTimer::timeout, this, [this] {
        if (isVisible()) followWorld();
    });
    watching_.start(1000);
    editor_->load(QString());
    showSettings({});
}

// A field that loses the focus during the destruction would report a change.
Workbench::~Workbench()
{
    for (QObject* panel : QObjectList{flags_, settings_, editor_})
        panel->blockSignals(true);
}

QLayout* Workbench::buildHeader()
{
    auto* row = new QHBoxLayout;
    row->addWidget(new QLabel(tr("Name"), this));
    row->addWidget(header_.name = makeField(tr("Job name"), this), 1);
    row->addWidget(new QLabel(tr("Run on"), this));
    header_.place = makeOptions(
        tr("Run on"), {tr("This computer, in the background"), tr("This computer, in the console")},
        this);
    row->addWidget(header_.place, 1);
    row->addWidget(buildMenu());
    row->addWidget(header_.save = makeFormButton(tr("Save"), this));
    row->addWidget(header_.primary = makeFormButton({}, this));
    header_.primary->setProperty("role", QStringLiteral("primary"));
    auto* below = new QHBoxLayout;
    below->addWidget(header_.verdict = makeNote(tr("Effect of saving"), this), 1);
    below->addWidget(header_.reprocess = new QCheckBox(tr("Reprocess anyway"), this));
    header_.reprocess->setToolTip(
        tr("Rebuilds the results from the stored rows, including late ones"));
    connect(header_.name, &QLineEdit::textChanged, this, &Workbench::followChange);
    connect(header_.reprocess, &QCheckBox::toggled, this, &Workbench::followChange);
    connect(header_.place, &QComboBox::currentIndexChanged, this, [this] {
        listing_.start(0);
        // An ad hoc query may be reading the views of the previous place.
        editor_->showsJob() ? followChange() : editor_->refresh();
    });
    connect(header_.save, &QPushButton::clicked, this, [this] { submit(false); });
    connect(header_.primary, &QPushButton::clicked, this, [this] { submit(true); });
    auto* both = new QVBoxLayout;
    both->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, space::kInCard);
    both->setSpacing(space::kInCard);
    both->addLayout(row);
    both->addWidget(header_.outdated = makeNote(tr("Newer version"), this));
    both->addLayout(below);
    return both;
}

QPushButton* Workbench::buildMenu()
{
    QPushButton* button = makeFormButton(tr("More"), this);
    auto* menu = new QMenu(button);
    button->setMenu(menu);
    menu->addAction(tr("SQL reference"), this, [this] { openSqlReference(theme_, this); });
    QAction* open = menu->addAction(tr("Import SQL\u2026"), this, &Workbench::importSql);
    QAction* copy = menu->addAction(tr("Copy to a SQL job"), this, &Workbench::copyToSql);
    menu->addAction(tr("Copy as command"), this, [this] {
        const Result<QString> command = jobs_.command(draft());
        if (!command.ok()) return showNote(*header_.verdict, jobMessage(command.error()), true);
        QGuiApplication::clipboard()->setText(*command);
        showNote(*header_.verdict, tr("The command is on the clipboard."));
    });
    connect(menu, &QMenu::aboutToShow, this, [this, open, copy] {
        open->setVisible(!isFlagJob(opened_.job));
        copy->setVisible(isFlagJob(opened_.job));
    });
    return button;
}

bool Workbench::edit(const JobDraft& draft, const std::optional<SavedCluster>& origin)
{
    // A cluster without a job has no text of its own, so it becomes the target of the unsaved one.
    if (origin && !isLocalEntry(*origin) && !draft.usesSql() && draft.sources.empty()
        && !opened_.origin && isModified()) {
        opened_.origin = origin;
        followWorld();
        header_.place->setCurrentIndex(header_.place->findData(origin->where));
        return true;
    }
    if (isModified() && !askToDiscard(this, discardQuestion(this->draft()))) return false;
    load(draft, origin);
    return true;
}

bool Workbench::confirmDiscard()
{
    if (isModified()) return askToDiscard(this, discardQuestion(draft()));
    const SqlEditor& scratch = editor_->scratch();
    return !scratch.document()->isModified() || scratch.sql().trimmed().isEmpty()
           || askToDiscard(this, tr("Discard the ad hoc queries?"));
}

void Workbench::load(const JobDraft& job, const std::optional<SavedCluster>& origin)
{
    ++loads_;
    submitting_ = false;
    opened_ = {job, origin};
    if (origin && host_.version) opened_.versions[origin->where] = host_.version(*origin);
    const Result<QString> text = job.sqlFile.empty()
                                     ? QString::fromStdString(job.query)
                                     : readSqlFile(QString::fromStdString(job.sqlFile), {});
    const QString shown =
        text.ok() ? *text : QStringLiteral("-- ") + plainText(text.error().message);
    editor_->load(isFlagJob(job) ? std::nullopt : std::optional(shown));
    header_.place->setCurrentIndex(job.background ? 0 : 1);
    followWorld();
    if (origin && !isLocalEntry(*origin))
        header_.place->setCurrentIndex(header_.place->findData(origin->where));
    catalog_->showViews({}, true);
    showSettings(job);
}

void Workbench::showLine(int line) { editor_->job().selectLine(line); }

void Workbench::showSettings(const JobDraft& job)
{
    opened_.job = job;
    opened_.sql = editor_->job().sql();
    header_.name->setText(QString::fromStdString(job.name));
    header_.reprocess->setChecked(false);
    header_.reprocess->hide();
    flags_->load(job);
    settings_->load(job);
    opened_.stored = typedDraft();
    listing_.start(0);
    followChange();
}

void Workbench::importSql()
{
    const QString path = QFileDialog::getOpenFileName(this, tr("SQL statements"));
    if (path.isEmpty()) return;
    const Result<QString> text = readSqlFile(path, QFileInfo(path).dir());
    if (!text.ok()) return showNote(*header_.verdict, plainText(text.error().message), true);
    if (editor_->job().sql() == opened_.sql || askToDiscard(this, discardQuestion(draft())))
        editor_->job().replaceText(*text);
}

void Workbench::copyToSql()
{
    slowWork<std::string>(
        this, [sql = host_.sql, job = draft()] { return sql->sqlOfFlags(job); },
        [this, loads = loads_](const Result<std::string>& text) {
            if (loads != loads_) return;
            if (!text.ok()) return showNote(*header_.verdict, jobMessage(text.error()), true);
            const JobDraft copy{.name = draft().name + " SQL", .query = *text};
            // The question's event loop must not run inside this callback, which it would delete.
            QTimer::singleShot(0, this, [this, copy] { edit(copy); });
        });
}

JobDraft Workbench::typedDraft() const
{
    JobDraft job = opened_.job;
    job.name = header_.name->text().trimmed().toStdString();
    if (!cluster()) job.background = header_.place->currentIndex() == 0;
    settings_->applyTo(job);
    if (isFlagJob(job)) {
        flags_->applyTo(job);
    } else if (editor_->job().sql() != opened_.sql) {
        job.sqlFile.clear();
        job.query = withAbsolutePaths(editor_->job().sql(), {}).toStdString();
    }
    return job;
}

JobDraft Workbench::draft() const
{
    JobDraft job = typedDraft();
    if (job.name.empty()) job.name = header_.name->placeholderText().toStdString();
    if (job.data.empty()) job.data = jobs_.unusedDataDirectory(job.name);
    if (job.file.isEmpty() || (cluster() && job.usesSql())) {
        job.sqlFile.clear();
        job.query = withAbsolutePaths(editor_->job().sql(), {}).toStdString();
    }
    // Relative paths in a cluster's own job are relative to its machines' working directories.
    const std::optional<SavedCluster> target = cluster();
    if (target && opened_.origin && opened_.origin->where == target->where
        && withAbsolutePaths(opened_.sql, {}) != opened_.sql)
        job.query = editor_->job().sql().toStdString();
    return job;
}

std::optional<SavedCluster> Workbench::cluster() const
{
    const int index = header_.place->currentIndex() - kLocalPlaces;
    return index < 0 ? std::nullopt : std::optional(clusters_.at(static_cast<std::size_t>(index)));
}

AskEngine Workbench::runningJob() const
{
    if (!host_.asker || (!cluster() && !opened_.active)) return {};
    return host_.asker(cluster() ? *cluster()
                                 : jobs_.status({ClusterKind::kJob, opened_.job.file}).entry);
}

// The chosen cluster stays in the list, so that the job never moves to another place unnoticed.
void Workbench::followWorld()
{
    std::vector<SavedCluster> known =
        host_.clusters ? host_.clusters() : std::vector<SavedCluster>();
    const std::optional<SavedCluster> chosen = cluster();
    for (const std::optional<SavedCluster>& kept : {chosen, opened_.origin})
        if (kept && !isLocalEntry(*kept)
            && std::ranges::count(known, kept->where, &SavedCluster::where) == 0)
            known.push_back(*kept);
    if (known != clusters_) {
        QComboBox& place = *header_.place;
        const QSignalBlocker quiet(place);
        clusters_ = known;
        while (place.count() > kLocalPlaces)
            place.removeItem(kLocalPlaces);
        for (const SavedCluster& one : known)
            place.addItem(plainText(titleOf(one).toStdString(), 48), one.where);
        if (chosen) place.setCurrentIndex(place.findData(chosen->where));
    }
    const QString& file = opened_.job.file;
    const JobStatus status = file.isEmpty() ? JobStatus{} : jobs_.status({ClusterKind::kJob, file});
    const bool active = status.active();
    opened_.resumes = file.isEmpty() ? !opened_.job.data.empty() : status.state != JobState::kNew;
    if (std::exchange(opened_.active, active) != active) listing_.start(0);
    QString outdated;
    if (!chosen)
        outdated = changedJobText(jobs_, opened_.job);
    else if (opened_.versions.contains(chosen->where))
        outdated = newerVersionText(opened_.versions[chosen->where], host_.version(*chosen));
    showNote(*header_.outdated, submitting_ ? QString() : outdated, true);
    showButtons();
}

// Asking makes the job read its first view, so it is rarely repeated.
void Workbench::listViews()
{
    const AskEngine engine = isVisible() ? runningJob() : AskEngine();
    if (!engine) {
        catalog_->showViews({}, true);
        return listing_.start(500);
    }
    slowWork<std::vector<std::string>>(
        this, [sql = host_.sql, engine] { return sql->views(engine); },
        [this, loads = loads_,
         place = header_.place->currentData()](const Result<std::vector<std::string>>& views) {
            if (loads != loads_ || place != header_.place->currentData()) return;
            QStringList names;
            for (std::size_t i = 0; views.ok() && i < views->size(); ++i)
                names << QString::fromStdString(views->at(i));
            catalog_->showViews(names, true);
            listing_.start(views.ok() ? 60'000 : 3000);
        });
}

void Workbench::followChange()
{
    using Check = EditorPanel::Check;
    const Check check = editor_->check();
    const JobDraft typed = typedDraft();
    if (check != Check::kPending) {
        const QString sql = editor_->job().sql();
        QStringList names;
        for (const EditorStatement& one : readableStatements(sql))
            names << one.name;
        catalog_->showViews(names, false);
        if (typed.name.empty())
            header_.name->setPlaceholderText(suggestedJobName(sql, jobs_.jobs()));
        settings_->suggestData(jobs_.unusedDataDirectory(draft().name));
    }
    output_->setWaitsAtEnd(!typed.untilEnd || cluster());
    showButtons();
    planning_.stop();
    if (submitting_) return;
    QLabel& verdict = *header_.verdict;
    if (host_.readOnly)
        return showNote(verdict,
                        tr("The console is read-only: queries run, but no job can be saved."));
    if (cluster() && !typed.sinks.empty())
        return showNote(verdict,
                        tr("A cluster does not get the sinks in Settings. Use INSERT INTO."), true);
    if (cluster() || typed.data.empty()) return showNote(verdict, {});
    if (check == Check::kValid) planning_.start(300);
    showNote(verdict, check == Check::kValid || check == Check::kPending
                          ? tr("Checking the job\u2026")
                          : tr("Saving checks whether the job needs reprocessing."));
}

// A cluster may have files and variables that this computer lacks, so it judges the SQL itself.
void Workbench::showButtons()
{
    using Check = EditorPanel::Check;
    const std::optional<SavedCluster> target = cluster();
    const QString sql = editor_->job().sql();
    const bool ready =
        target ? target->mode != ClusterMode::kReadOnly && !sql.isEmpty() && sql != newJobText()
               : editor_->check() != Check::kInvalid;
    header_.primary->setText(target             ? tr("Deploy")
                             : opened_.active   ? tr("Save and restart")
                             : !opened_.resumes ? tr("Save and start")
                                                : tr("Save and resume"));
    header_.save->setVisible(!target && !opened_.active && !editor_->isBlank());
    header_.name->setEnabled(!target);
    if (target) header_.reprocess->hide();
    for (QPushButton* button : {header_.save, header_.primary})
        button->setEnabled(ready && editor_->check() != Check::kPending && !submitting_
                           && !host_.readOnly);
    settings_->setPlace(target.has_value(), opened_.active);
}

void Workbench::checkPlan(const std::function<void(JobPlan)>& then)
{
    planning_.stop();
    if (!then && !isVisible()) return planning_.start(1000);
    const bool forced = header_.reprocess->isChecked();
    workAside(this, jobs_.plan(draft(), forced),
              [this, then, forced, job = draft()](const Result<JobPlan>& plan) {
                  const bool outdated =
                      job != draft() || forced != header_.reprocess->isChecked() || cluster();
                  if (then) submitting_ = false;
                  then&& outdated ? followChange() : showButtons();
                  if (outdated) return;
                  if (!plan.ok()) return showNote(*header_.verdict, jobMessage(plan.error()), true);
                  showNote(*header_.verdict, jobPlanText(*plan));
                  header_.reprocess->setVisible(forced || plan->need == JobNeed::kResume
                                                || plan->need == JobNeed::kApply);
                  if (then) then(*plan);
              });
}

void Workbench::submit(bool starts)
{
    const bool losesRows = editor_->showsJob() && output_->rows().late > 0;
    if (const std::optional<SavedCluster> target = cluster()) {
        const Change change{.title = tr("Deploy with late rows"),
                            .verb = tr("Continue"),
                            .warning = losesRows ? lateRowsWarning() : QString()};
        return confirmChange(this, {}, change, [this, target] { deploy(*target); });
    }
    submitting_ = true;
    followWorld();
    showNote(*header_.verdict, tr("Checking the job\u2026"));
    checkPlan([this, starts, losesRows](JobPlan plan) {
        Change change =
            starts ? describeJobStart(draft(), plan, opened_.active)
                   : Change{tr("Save the job %1").arg(plainText(draft().name, 80)), tr("Save")};
        if (plan.need == JobNeed::kStart && losesRows) change.warning = lateRowsWarning();
        const bool guarded = opened_.job.guarded
                             || (opened_.origin && opened_.origin->mode == ClusterMode::kGuarded);
        confirmChange(this, {host_.readOnly, guarded}, change, [this, starts, plan] {
            const Status stored = store(starts ? std::optional(plan) : std::nullopt);
            if (stored.ok()) return;
            planning_.stop();
            showNote(*header_.verdict, jobMessage(stored.error()), true);
        });
    });
}

// The workbench continues as an edit of the saved job, also if the start fails.
Status Workbench::store(std::optional<JobPlan> start)
{
    FS_TRY(const SavedCluster entry, jobs_.save(draft()));
    FS_TRY(const JobDraft job, jobs_.load(entry));
    const std::optional<SavedCluster> former = std::exchange(opened_.origin, entry);
    if (former && (former->kind == ClusterKind::kOpen || former->kind == ClusterKind::kStream))
        forgetCluster(*former);
    {
        const QSignalBlocker unchanged(flags_);
        showSettings(job);
    }
    planning_.stop();
    showNote(*header_.verdict, tr("The job is saved."));
    if (start) FS_TRY_STATUS(jobs_.start(entry.where, *start));
    followWorld();
    Q_EMIT saved(entry, start.has_value());
    return {};
}

void Workbench::deploy(const SavedCluster& target)
{
    if (!host_.deploy) return;
    submitting_ = true;
    showButtons();
    showNote(*header_.verdict, tr("Deploying to %1\u2026").arg(titleOf(target)));
    const auto edited = opened_.versions.find(target.where);
    host_.deploy(target, draft(), edited == opened_.versions.end() ? 0 : edited->second, this,
                 [this, target, typed = typedDraft(), adHoc = editor_->scratch().sql(),
                  loads = loads_](const Result<bool>& done) {
                     if (loads != loads_) return;
                     submitting_ = false;
                     followChange();
                     if (!done.ok()) {
                         const TextPosition at = done.error().position;
                         if (at.line == 0)
                             return showNote(*header_.verdict, errorText(done.error(), 600), true);
                         return editor_->showProblem(
                             {done.error().withoutPosition().message, at.line, at.column},
                             &editor_->job());
                     }
                     if (!*done) return;
                     opened_.stored = typed;
                     if (host_.version) opened_.versions[target.where] = host_.version(target);
                     listing_.start(0);
                     // On another page, the keys of someone who is still typing would be commands.
                     if (isVisible() && typedDraft() == typed && editor_->scratch().sql() == adHoc)
                         Q_EMIT deployed(target);
                 });
}

}  // namespace foreshard::ui
