#include "ui/start/sql_panel.h"

#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/start/form_parts.h"
#include "ui/start/sql_editor.h"
#include "ui/start/sql_tokens.h"
#include "ui/theme/formatting.h"
#include "ui/views/result_texts.h"
#include "ui/widgets/handbook.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QFileDialog>

namespace foreshard::ui {
namespace {

constexpr int kSqlPauseMs = 400;
constexpr qint64 kSqlFileBytesMax = 256 << 10;

// A column that begins with a title and, at the right, `controls`.
QVBoxLayout* makeSqlSection(const Theme& theme, const QString& title, const QWidgetList& controls,
                            QWidget* parent)
{
    auto* column = new QVBoxLayout(new QWidget(parent));
    column->setContentsMargins(0, 0, 0, 0);
    auto* name = new QLabel(title, parent);
    name->setFont(theme.title());
    name->setMinimumHeight(space::kRowHeight + space::kInCard);
    auto* head = new QHBoxLayout;
    column->addLayout(head);
    head->addWidget(name, 1);
    for (QWidget* control : controls)
        head->addWidget(control);
    return column;
}

// Resolving a path moves the later tokens of its line.
SqlError asTyped(SqlError error, const QString& resolved, const QString& typed)
{
    const auto line = static_cast<qsizetype>(error.line) - 1;
    const QString longer = resolved.section(u'\n', line, line);
    const QString shorter = typed.section(u'\n', line, line);
    const std::vector<SqlToken> moved = tokensOfSql(longer);
    const std::vector<SqlToken> own = tokensOfSql(shorter);
    auto column = static_cast<qsizetype>(error.column);
    for (std::size_t i = 0; i < std::min(moved.size(), own.size()); ++i)
        if (own[i].text.end() - shorter.data() < column)
            column -= moved[i].text.size() - own[i].text.size();
    error.column = static_cast<std::size_t>(std::max<qsizetype>(column, 1));
    return error;
}

QString trialSummary(const SqlTrial& trial, const ResultRows& shown)
{
    if (!trial.problem.empty()) return engineText(trial.problem, 600);
    if (trial.outputs.empty())
        return trial.usesServers
                   ? QObject::tr("Servers are read only when you ask.")
                   : QObject::tr("Add a table from a file, or write CREATE TABLE and a query.");
    QStringList lines{QObject::tr("Input rows: %1. Result rows: %2, with all windows closed.")
                          .arg(formatCount(trial.rowsRead), formatCount(shown.all))};
    if (trial.rejected > 0)
        lines << QObject::tr("\u25B3 Rejected records: %1 (%2)")
                     .arg(formatCount(trial.rejected), engineText(trial.firstReject));
    if (trial.late > 0)
        lines << QObject::tr("\u25B3 Late rows: %1. A longer interval in WATERMARK includes them.")
                     .arg(formatCount(trial.late));
    if (trial.valueErrors > 0)
        lines << QObject::tr("\u25B3 Values that became NULL: %1 (%2)")
                     .arg(formatCount(trial.valueErrors), engineText(trial.firstValueError));
    return lines.join(u'\n');
}

}  // namespace

SqlPanel::SqlPanel(const Theme& theme, JobService& jobs, const JobDraft& draft, QWidget* parent)
    : QSplitter(parent), jobs_(jobs)
{
    addWidget(buildEditor(theme));
    auto* right = new QSplitter(Qt::Vertical, this);
    right->addWidget(buildPreview(theme));
    right->addWidget(buildPlan(theme));
    // Sizes beyond the available room are shares of it.
    right->setSizes({5500, 4500});
    setSizes({5400, 4600});
    setStyleSheet(QStringLiteral("QSplitter::handle { background: transparent; }"));
    for (QSplitter* splitter : {static_cast<QSplitter*>(this), right}) {
        splitter->setChildrenCollapsible(false);
        splitter->setHandleWidth(space::kBetweenCards);
    }
    setFocusProxy(editor_);
    showTrial({});
    typing_.setSingleShot(true);
    connect(&typing_, &QTimer::timeout, this, &SqlPanel::tryOut);
    connect(editor_, &SqlEditor::textChanged, this, &SqlPanel::followText);
    editor_->setPlainText(QString::fromStdString(draft.query));
    if (!draft.sqlFile.empty()) readFile(QString::fromStdString(draft.sqlFile), {});
    given_ = editor_->sql();
    if (!given_.isEmpty()) tryOut();
}

QWidget* SqlPanel::buildEditor(const Theme& theme)
{
    QPushButton* table = makeFormButton(tr("Add a table from a file\u2026"), this);
    connect(table, &QPushButton::clicked, this, [this] {
        const QString path = QFileDialog::getOpenFileName(this, tr("CSV or JSON file"));
        if (!path.isEmpty()) addTable(path);
    });
    QPushButton* open = makeFormButton(tr("Import SQL\u2026"), this);
    connect(open, &QPushButton::clicked, this, [this] {
        const QString path = QFileDialog::getOpenFileName(this, tr("SQL statements"));
        if (!path.isEmpty()) readFile(path, QFileInfo(path).path());
    });
    QPushButton* reference = makeFormButton(tr("SQL reference"), this);
    reference->setShortcut(QKeySequence(Qt::Key_F1));
    connect(reference, &QPushButton::clicked, this, [this, &theme] {
        auto* handbook = window()->findChild<Handbook*>();
        if (handbook == nullptr) handbook = new Handbook(theme, window());
        handbook->show();
        handbook->activateWindow();
        handbook->openSqlReference();
    });
    QVBoxLayout* column = makeSqlSection(theme, tr("Statements"), {table, open, reference}, this);
    editor_ = new SqlEditor(
        theme, [this](const QString& text) { return jobs_.sqlWords(text.toStdString()); }, this);
    editor_->setPlaceholderText(
        QStringLiteral("CREATE TABLE orders (customer TEXT, total DECIMAL(12, 2))\n"
                       "WITH (connector = 'file', path = '~/orders.csv');\n\n"
                       "SELECT customer, sum(total) FROM orders GROUP BY customer;"));
    column->addWidget(editor_, 1);
    auto* below = new QHBoxLayout;
    column->addLayout(below);
    below->addWidget(error_ = makeNote(tr("Error in the statements"), this), 1);
    below->addWidget(goToError_ = makeFormButton(tr("Go to the error"), this), 0, Qt::AlignTop);
    connect(goToError_, &QPushButton::clicked, editor_, &SqlEditor::goToError);
    return column->parentWidget();
}

QWidget* SqlPanel::buildPreview(const Theme& theme)
{
    outputs_ = new QComboBox(this);
    outputs_->setAccessibleName(tr("View or sink table"));
    outputs_->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    connect(outputs_, &QComboBox::activated, this, &SqlPanel::showOutput);
    readServers_ = makeFormButton(tr("Read the first rows"), this);
    connect(readServers_, &QPushButton::clicked, this, [this] {
        serversWanted_ = true;
        showNote(*summary_, tr("Testing\u2026"));
        tryOut();
    });
    QVBoxLayout* column = makeSqlSection(theme, tr("Preview"), {outputs_, readServers_}, this);
    column->addWidget(summary_ = makeNote(tr("Summary of the preview"), this));
    rows_ = new TextRowsModel({}, this);
    column->addWidget(table_ = makePlainTable(rows_, tr("Preview"), this), 1);
    return column->parentWidget();
}

QWidget* SqlPanel::buildPlan(const Theme& theme)
{
    QVBoxLayout* column = makeSqlSection(theme, tr("Query plan"), {}, this);
    column->addWidget(plan_ = new QPlainTextEdit(this), 1);
    plan_->setAccessibleName(tr("Query plan"));
    plan_->setFont(theme.mono());
    plan_->setReadOnly(true);
    plan_->setTabChangesFocus(true);
    plan_->setLineWrapMode(QPlainTextEdit::NoWrap);
    return column->parentWidget();
}

void SqlPanel::readFile(const QString& path, const QString& folder)
{
    QFile file(path);
    if (!QFileInfo(path).isFile() || file.size() > kSqlFileBytesMax
        || !file.open(QIODevice::ReadOnly | QIODevice::Text))
        return showNote(
            *error_, tr("%1 is unreadable or larger than 256 KiB. Choose another file.").arg(path),
            true);
    editor_->selectAll();  // so that Undo restores the previous text
    editor_->insertPlainText(withAbsolutePaths(QString::fromUtf8(file.readAll()), QDir(folder)));
}

void SqlPanel::addTable(const QString& path)
{
    workAside(this, jobs_.declareTable(path.toStdString(), current_.trimmed().isEmpty()),
              [this](const Result<std::string>& statements) {
                  if (!statements.ok()) return showError({statements.error().message});
                  QTextCursor(editor_->document()).insertText(QString::fromStdString(*statements));
                  editor_->setFocus();
              });
}

JobDraft SqlPanel::appliedTo(JobDraft job) const
{
    job.sources.clear();
    job.pattern.clear();
    job.dialect.clear();
    job.value.clear();
    job.job = {};
    if (current_ != given_) job.sqlFile.clear();
    if (job.sqlFile.empty()) job.query = withAbsolutePaths(current_, {}).toStdString();
    return job;
}

QString SqlPanel::firstOutput() const { return outputs_->itemText(0); }

QWidgetList SqlPanel::sections() const
{
    return {editor_->parentWidget(), table_->parentWidget(), plan_->parentWidget()};
}

void SqlPanel::followText()
{
    if (editor_->sql() == current_) return;  // only the colours have changed
    current_ = editor_->sql();
    ready_ = false;
    serversWanted_ = false;
    typing_.start(kSqlPauseMs);
    Q_EMIT changed();
}

void SqlPanel::tryOut()
{
    typing_.stop();
    if (current_.trimmed().isEmpty()) return showTrial({});
    if (std::exchange(trying_, true)) return;
    const QString resolved = withAbsolutePaths(current_, {});
    workAside(this, jobs_.trySql(resolved.toStdString(), std::exchange(serversWanted_, false)),
              [this, resolved, text = current_](const Result<SqlTrial>& trial) {
                  trying_ = false;
                  if (text != current_ || serversWanted_) return tryOut();
                  ready_ = !trial->error;
                  ready_ ? showTrial(*trial) : showError(asTyped(*trial->error, resolved, text));
                  Q_EMIT tried();
              });
}

void SqlPanel::showError(const SqlError& error)
{
    QString text = engineText(error.message, 600);
    if (error.line > 0)
        text = tr("Line %1, column %2: %3").arg(error.line).arg(error.column).arg(text);
    showNote(*error_, text, true);
    editor_->markError(static_cast<int>(error.line), static_cast<int>(error.column));
    editor_->setAccessibleDescription(text);
    goToError_->setVisible(error.line > 0);
    if (!ready_ && !trial_.plan.empty())
        showNote(*summary_, tr("The preview and the plan are from before the error."));
}

void SqlPanel::showTrial(const SqlTrial& trial)
{
    trial_ = trial;
    showError({});
    plan_->setPlainText(QString::fromStdString(trial.plan));
    const QString chosen = outputs_->currentText();
    outputs_->clear();
    for (const SqlTrial::Output& output : trial.outputs)
        outputs_->addItem(plainText(output.name, 60));
    outputs_->setCurrentText(chosen);
    outputs_->setVisible(outputs_->count() > 1);
    readServers_->setVisible(trial.usesServers);
    showOutput();
}

void SqlPanel::showOutput()
{
    const auto chosen = static_cast<std::size_t>(outputs_->currentIndex());
    const ResultRows shown =
        chosen < trial_.outputs.size() ? trial_.outputs[chosen].rows : ResultRows{};
    showNote(*summary_, trialSummary(trial_, shown), !trial_.problem.empty());
    ResultTexts texts = textsOf(shown);
    rows_->setNumberColumns(texts.numbers);
    rows_->setTable(std::move(texts.headers), std::move(texts.rows));
    fitColumns(*table_);
}

}  // namespace foreshard::ui
