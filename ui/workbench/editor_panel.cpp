#include "ui/workbench/editor_panel.h"

#include "ui/start/form_parts.h"
#include "ui/start/job_texts.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/change_dialog.h"
#include "ui/workbench/cluster_statements.h"
#include "ui/workbench/flag_panel.h"
#include "ui/workbench/output_panel.h"
#include "ui/workbench/query_form.h"
#include "ui/workbench/query_texts.h"
#include "ui/workbench/slow_work.h"
#include "ui/workbench/sql_editor.h"
#include "ui/workbench/sql_statements.h"
#include "ui/workbench/watermark_delay.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QDateTime>
#include <QTabWidget>

namespace foreshard::ui {
namespace {

constexpr int kTypingPauseMs = 400;
constexpr int kOnCatalog = 2;  // in the choice of the input

// Resolving a path moves the later tokens of its line.
int typedColumn(const SqlProblem& problem, const QString& typed)
{
    const auto line = static_cast<qsizetype>(problem.line) - 1;
    const QString longer = withAbsolutePaths(typed, {}).section(u'\n', line, line);
    const QString shorter = typed.section(u'\n', line, line);
    const std::vector<SqlToken> moved = tokensOfSql(longer);
    const std::vector<SqlToken> own = tokensOfSql(shorter);
    auto column = static_cast<qsizetype>(problem.column);
    for (std::size_t i = 0; i < std::min(moved.size(), own.size()); ++i)
        if (own[i].text.end() - shorter.data() < column)
            column -= moved[i].text.size() - own[i].text.size();
    return static_cast<int>(std::max<qsizetype>(column, 1));
}

std::vector<std::string> declaredNames(const QString& sql)
{
    std::vector<std::string> names;
    for (const EditorStatement& one : statementsOf(sql))
        if (one.declares()) names.push_back(unquotedName(one.name).toStdString());
    return names;
}

// The lines of a problem are those of `select`; one in the declarations has none.
PreparedQuery prepareOnTables(const SqlService& sql, const std::string& job, const QString& select,
                              const ServerNames& allowed)
{
    const QString head = declarationsOf(QString::fromStdString(job)) + QStringLiteral("\n;\n");
    PreparedQuery prepared = sql.prepare(QString(head + select).toStdString(), allowed);
    if (prepared.problem)
        prepared.problem->line -=
            std::min(prepared.problem->line, static_cast<std::size_t>(head.count(u'\n')));
    return prepared;
}

Result<QueryForm::Scope> scopeOfText(const std::shared_ptr<const SqlService>& sql,
                                     const QString& text)
{
    QueryForm::Scope scope{sql, declarationsOf(text).toStdString(), {}, declaredNames(text)};
    Error problem{
        Errc::kNotFound,
        QObject::tr("First double-click a file, topic or table in the catalog.").toStdString()};
    for (const EditorStatement& one : readableStatements(text)) {
        const Result<TableColumns> table = sql->columns(scope.declarations, one.name.toStdString());
        if (table.ok())
            scope.tables.emplace_back(*table).time = one.time.toStdString();
        else
            problem = table.error().withoutPosition();
    }
    if (scope.tables.empty()) return problem;
    return scope;
}

}  // namespace

EditorPanel::EditorPanel(Parts parts, QWidget* parent)
    : QWidget(parent), parts_(std::move(parts)), tabs_(new QTabWidget(this))
{
    const auto words = [this](const QString&) {
        return parts_.sql->words(job_->sql().toStdString());
    };
    tabs_->setAccessibleName(tr("Parts of the job"));
    tabs_->addTab(job_ = new SqlEditor(parts_.theme, words, this), QStringLiteral("SQL"));
    tabs_->addTab(parts_.flags, tr("Flags"));
    tabs_->addTab(scratch_ = new SqlEditor(parts_.theme, words, this), tr("Ad hoc query"));
    tabs_->addTab(parts_.settings, tr("Settings"));
    job_->setPlaceholderText(
        tr("1. Add a file or a server on the left.\n2. Double-click a file, topic or table.\n"
           "3. Write a query, or choose \u201CBuild a query\u201D."));
    scratch_->setAccessibleName(tr("Ad hoc query"));
    scratch_->setPlaceholderText(
        tr("Write a SELECT and press Ctrl+Enter. It does not become part of the job."));
    over_ = makeOptions(tr("Input of the query"),
                        {tr("Over the editor's tables"), tr("Over the running job's views"),
                         tr("On the cluster's catalog")},
                        this);
    build_ = makeFormButton(tr("Build a query\u2026"), this);
    run_ = makeFormButton(tr("Run query"), this);
    run_->setToolTip(tr("Shows the rows of the statement at the cursor (Ctrl+Enter)"));
    setCornerWidgets(*tabs_, {over_, build_, run_});
    over_->hide();
    auto* column = new QVBoxLayout(this);
    column->addWidget(tabs_, 1);
    column->addLayout(buildNotes());
    connect(tabs_, &QTabWidget::currentChanged, this, [this] {
        showButtons();
        if (adHoc_ && tabs_->currentWidget() != scratch_) followEdit();
    });
    connect(build_, &QPushButton::clicked, this, &EditorPanel::openForm);
    connect(run_, &QPushButton::clicked, this, &EditorPanel::runStatement);
    for (const SqlEditor* editor : {job_, scratch_})
        connect(editor, &SqlEditor::runRequested, this, &EditorPanel::runStatement);
    // Highlighting counts as a change of the text too.
    connect(job_, &SqlEditor::textChanged, this, [this] {
        if (std::exchange(typed_, job_->sql()) != job_->sql()) followEdit();
    });
    connect(parts_.flags, &FlagPanel::changed, this, &EditorPanel::followEdit);
    typing_.setSingleShot(true);
    connect(&typing_, &QTimer::timeout, this, &EditorPanel::checkJob);
    connectOutput();
}

QLayout* EditorPanel::buildNotes()
{
    auto* notes = new QGridLayout;
    notes->addWidget(news_ = makeNote(tr("Note on the table"), this), 0, 0, 1, 2);
    notes->addWidget(error_ = makeNote(tr("Error in the statements"), this), 1, 0);
    notes->addWidget(goToError_ = makeFormButton(tr("Go to the error"), this), 1, 1, Qt::AlignTop);
    notes->setColumnStretch(0, 1);
    connect(goToError_, &QPushButton::clicked, this, [this] {
        SqlEditor* marked = scratch_->extraSelections().isEmpty() ? job_ : scratch_;
        tabs_->setCurrentWidget(marked);
        marked->goToError();
    });
    return notes;
}

void EditorPanel::connectOutput()
{
    connect(&parts_.output, &OutputPanel::serversAllowed, this, [this](const ServerNames& servers) {
        allowed_.insert(servers.begin(), servers.end());
        refresh();
    });
    const auto repair = [this](bool delays) {
        const QueryRows rows = parts_.output.rows();
        const std::optional<AdHoc> shown = adHoc_;
        QString text = job_->sql();
        for (std::size_t i = 0; delays && i < rows.betterDelays.size(); ++i) {
            const QueryRows::Delay& delay = rows.betterDelays[i];
            text = withDelay(text, QString::fromStdString(delay.table), delay.ms);
            parts_.flags->setOperatorOption(QStringLiteral("lateness"),
                                            QString::fromStdString(spanOption(delay.ms)));
        }
        for (std::size_t i = 0; !delays && i < rows.withoutIdle.size(); ++i) {
            text = withIdle(text, QString::fromStdString(rows.withoutIdle[i]));
            parts_.flags->setOperatorOption(QStringLiteral("idle"), QStringLiteral("10s"));
        }
        job_->replaceText(text);
        parts_.output.stop(tr("Reading\u2026"), false);
        adHoc_ = shown;
        refresh();
    };
    connect(&parts_.output, &OutputPanel::delaysWanted, this, [repair] { repair(true); });
    connect(&parts_.output, &OutputPanel::idleWanted, this, [repair] { repair(false); });
}

bool EditorPanel::usesFlags() const { return !tabs_->isTabVisible(tabs_->indexOf(job_)); }

bool EditorPanel::isBlank() const { return !usesFlags() && job_->sql() == newJobText(); }

void EditorPanel::showButtons()
{
    const bool isAdHoc = tabs_->currentWidget() == scratch_;
    over_->setVisible(isAdHoc);
    build_->setVisible(tabs_->currentWidget() == job_ && !isBlank());
    run_->setVisible(isAdHoc || !isBlank());
}

void EditorPanel::load(const std::optional<QString>& text)
{
    std::exchange(loaded_, {}).request_stop();
    declaring_.clear();
    const bool isNew = text && text->isEmpty();
    job_->setPlainText(isNew ? newJobText() : text.value_or(QString()));
    if (isNew) job_->moveCursor(QTextCursor::End);
    tabs_->setTabVisible(tabs_->indexOf(job_), text.has_value());
    tabs_->setTabVisible(tabs_->indexOf(parts_.flags), !text);
    tabs_->setCurrentIndex(text ? 0 : 1);
    parts_.output.stop({}, true);
    showProblem({}, nullptr);
    followEdit();
}

std::function<Result<std::string>()> EditorPanel::jobText() const
{
    if (usesFlags())
        return [sql = parts_.sql, job = parts_.draft()] { return sql->sqlOfFlags(job); };
    return [text = withAbsolutePaths(job_->sql(), {})] { return text.toStdString(); };
}

void EditorPanel::followEdit()
{
    if (std::exchange(adHoc_, std::nullopt)) parts_.output.stop({}, false);
    // The first statement of a new job hides the editor's own instructions.
    if (declaring_.empty() && isBlank())
        showNote(*news_, job_->placeholderText());
    else if (declaring_.empty())
        news_->hide();
    showButtons();
    refresh();
}

void EditorPanel::refresh()
{
    ++edits_;
    check_ = Check::kPending;
    typing_.start(kTypingPauseMs);
    if (adHoc_) runAdHoc();
    Q_EMIT checkChanged();
}

// Until the job has an output, the newest table is shown.
void EditorPanel::checkJob()
{
    if (checking_) return typing_.start(kTypingPauseMs);
    const std::vector<EditorStatement> statements = statementsOf(typed_);
    const bool hasOutput =
        usesFlags() || std::ranges::any_of(statements, &EditorStatement::isOutput);
    if (hasOnlySettings(typed_) && !hasOutput) return showCheck({}, false, {});
    const QString table = hasOutput ? QString() : statements.back().name;
    const auto prepare = [sql = parts_.sql, text = jobText(), table,
                          allowed = allowed_]() -> Result<PreparedQuery> {
        FS_TRY(const std::string job, text());
        if (table.isEmpty()) return sql->prepare(job, allowed);
        PreparedQuery rows = sql->prepare(job + "\n;SELECT * FROM " + table.toStdString(), allowed);
        // A sink or lookup table cannot be read, which is no mistake.
        return rows.problem ? sql->prepare(job, allowed) : rows;
    };
    checking_ = true;
    slowWork<PreparedQuery>(
        this, prepare,
        [this, hasOutput, table, edits = edits_](const Result<PreparedQuery>& prepared) {
            checking_ = false;
            if (edits != edits_) return;
            showCheck(
                prepared.ok() ? *prepared : PreparedQuery{SqlProblem{prepared.error().message}},
                hasOutput, table);
        });
}

// The engine judges flags itself; here, they only lack a preview.
void EditorPanel::showCheck(const PreparedQuery& prepared, bool hasOutput, const QString& table)
{
    check_ = usesFlags()                      ? Check::kValid
             : prepared.problem || !hasOutput ? Check::kInvalid
             : prepared.query                 ? Check::kValid
                                              : Check::kHasUnknownServers;
    Q_EMIT checkChanged();
    if (adHoc_) return;
    showProblem(usesFlags() ? SqlProblem{} : prepared.problem.value_or(SqlProblem{}), job_);
    OutputPanel& output = parts_.output;
    if (prepared.problem && usesFlags())
        output.stop(jobMessage(prepared.problem->message), true);
    else if (prepared.problem)
        output.stop(tr("The preview waits until the error is fixed."), false);
    else if (!prepared.query && prepared.unknownServers.empty())
        output.stop(tr("The rows of your query appear here as you type."), true);
    else
        output.start(hasOutput ? tr("Preview of the job") : tr("Rows of %1").arg(table), prepared);
}

void EditorPanel::showProblem(SqlProblem problem, SqlEditor* in)
{
    if (in == nullptr) problem.line = 0;
    QString text = engineText(problem.message, 600);
    for (SqlEditor* editor : {job_, scratch_}) {
        const int line = editor == in ? static_cast<int>(problem.line) : 0;
        const int column = line > 0 ? typedColumn(problem, editor->sql()) : 0;
        if (line > 0) text = tr("Line %1, column %2: %3").arg(line).arg(column).arg(text);
        editor->markError(line, column);
        editor->setAccessibleDescription(editor == in ? text : QString());
    }
    showNote(*error_, text, true);
    goToError_->setVisible(problem.line > 0);
}

void EditorPanel::runStatement()
{
    SqlEditor* editor = tabs_->currentWidget() == scratch_ ? scratch_ : job_;
    const QTextCursor cursor = editor->textCursor();
    const QString text = cursor.hasSelection() ? onlyRange(editor->sql(), cursor.selectionStart(),
                                                           cursor.selectionEnd())
                                               : editor->sql();
    EditorStatement chosen;
    for (const EditorStatement& one : statementsOf(text))
        if (chosen.tokens.empty() || one.begin <= cursor.position()) chosen = one;
    if (editor == job_ && chosen.declares()) return showView(chosen.name, false);
    if (chosen.tokens.empty() || (editor == job_ && chosen.kind != EditorStatement::Kind::kSelect))
        return followEdit();
    if (editor == scratch_ && over_->currentIndex() == kOnCatalog)
        return runOnCluster(cursor.hasSelection() ? text
                                                  : onlyRange(text, chosen.begin, chosen.end));
    adHoc_ = AdHoc{onlyRange(text, chosen.begin, chosen.end), editor, tr("Ad hoc query"),
                   editor == scratch_ && over_->currentIndex() == 1};
    runAdHoc();
}

void EditorPanel::showView(const QString& name, bool ofRunningJob)
{
    const QString select = QStringLiteral("SELECT * FROM %1;");
    if (!ofRunningJob) {
        adHoc_ = AdHoc{select.arg(name), nullptr, tr("Rows of %1").arg(name)};
        return runAdHoc();
    }
    const QString quoted = QLatin1Char('"')
                           + QString(name).replace(QLatin1Char('"'), QStringLiteral("\"\""))
                           + QLatin1Char('"');
    const bool wasTyped = scratch_->document()->isModified();
    scratch_->replaceText(withStatements(scratch_->sql(), select.arg(quoted), false));
    scratch_->document()->setModified(wasTyped);
    scratch_->moveCursor(QTextCursor::End);
    over_->setCurrentIndex(1);
    tabs_->setCurrentWidget(scratch_);
    runStatement();
}

void EditorPanel::runOnCluster(const QString& statements)
{
    const std::optional<Access> access = parts_.clusterAccess();
    const AskEngine cluster = access ? parts_.runningJob() : AskEngine();
    const std::optional<Change> change = changeOfStatements(statements);
    ++adHocRuns_;
    adHoc_ = AdHoc{statements, scratch_, tr("Statements"), false, true};
    showProblem({}, nullptr);
    if (!access || !cluster)
        return parts_.output.stop(tr("Open a cluster, and choose it in \u201CRun on\u201D."), true);
    if (change && access->readOnly)
        return parts_.output.stop(tr("The cluster is open read-only. Only queries run."), true);
    const auto run = [this, statements, cluster] {
        parts_.output.stop({}, true);
        parts_.output.start(tr("Statements"), statementsOnCluster(statements, cluster));
    };
    change ? confirmChange(this, *access, *change, run) : run();
}

void EditorPanel::runAdHoc()
{
    if (adHoc_->runsOnce) return;
    const std::uint64_t run = ++adHocRuns_;
    const AskEngine engine = adHoc_->onViews ? parts_.runningJob() : AskEngine();
    if (adHoc_->onViews && !engine)
        return parts_.output.stop(tr("No running job is open. Start this job, or open a cluster "
                                     "and choose it in \u201CRun on\u201D."),
                                  true);
    parts_.output.stop(tr("Reading\u2026"), false);
    const auto prepare = [sql = parts_.sql, text = jobText(), engine, select = adHoc_->select,
                          allowed = allowed_]() -> PreparedQuery {
        if (engine) return sql->prepareOnViews(select.toStdString(), engine);
        const Result<std::string> job = text();
        if (!job.ok()) return {SqlProblem{job.error().message}};
        return prepareOnTables(*sql, *job, select, allowed);
    };
    slowWork<PreparedQuery>(this, prepare, [this, run](const Result<PreparedQuery>& prepared) {
        if (!adHoc_ || run != adHocRuns_) return;
        showProblem(prepared->problem.value_or(SqlProblem{}), adHoc_->editor);
        prepared->problem ? parts_.output.stop({}, true)
                          : parts_.output.start(adHoc_->title, *prepared);
    });
}

void EditorPanel::addStatements(const QString& statements, bool isTable)
{
    job_->replaceText(withStatements(job_->sql(), statements, isTable));
    tabs_->setCurrentWidget(job_);
    job_->setFocus();
}

void EditorPanel::declare(WantedTable request)
{
    if (usesFlags())
        return showNote(*news_,
                        tr("Flags define this job. To use tables, choose \u201CCopy to a SQL "
                           "job\u201D under More."),
                        true);
    const std::string key = request.address + '/' + request.item;
    if (!declaring_.insert(key).second) return;
    request.takenNames = declaredNames(typed_);
    showNote(*news_, tr("Reading the data to find its columns and its disorder\u2026"));
    const std::stop_token stop = loaded_.get_token();
    slowWork<DeclaredTable>(
        this, [sql = parts_.sql, request, stop] { return sql->declare(request, stop); },
        [this, key, stop, role = request.role](const Result<DeclaredTable>& table) {
            if (stop.stop_requested()) return;
            declaring_.erase(key);
            if (!table.ok()) return showNote(*news_, errorText(table.error(), 600), true);
            addStatements(QString::fromStdString(table->statement), true);
            showNote(*news_, declarationText(*table, role, QDateTime::currentMSecsSinceEpoch()));
        });
}

void EditorPanel::openForm()
{
    build_->setEnabled(false);
    slowWork<QueryForm::Scope>(
        this,
        [sql = parts_.sql, text = withAbsolutePaths(typed_, {})] { return scopeOfText(sql, text); },
        [this, stop = loaded_.get_token()](const Result<QueryForm::Scope>& scope) {
            build_->setEnabled(true);
            if (stop.stop_requested()) return;
            if (!scope.ok()) return showNote(*news_, errorText(scope.error(), 600), true);
            auto* form = new QueryForm(parts_.theme, *scope, this);
            connect(form, &QueryForm::written, this, [this](const QString& statements) {
                const bool hadNote = !news_->isHidden();
                addStatements(statements, false);
                news_->setVisible(hadNote);
            });
            form->open();
        });
}

}  // namespace foreshard::ui
