#include "ui/start/stream_dialog.h"

#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/start/dialect_panel.h"
#include "ui/start/job_form.h"
#include "ui/theme/formatting.h"
#include "ui/views/result_texts.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QClipboard>
#include <QComboBox>
#include <QDialogButtonBox>
#include <QGuiApplication>
#include <QLabel>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QScrollArea>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr int kFormWidth = 360;
constexpr int kTypingMs = 200;

bool stays(const TriedRow& row)
{
    return row.reason == RejectReason::kNone && !row.late && !row.duplicate;
}

QString fateOf(const TriedRow& row)
{
    if (stays(row)) return QObject::tr("\u2713 accepted");
    if (row.late) return QObject::tr("\u25B3 late");
    if (row.duplicate) return QObject::tr("duplicate");
    if (row.reason == RejectReason::kFiltered) return QObject::tr("filtered out");
    return engineText(rejectReasonText(row.reason));
}

QString summaryOf(const StreamTrial& trial)
{
    const auto count = [&trial](bool (*which)(const TriedRow&)) {
        return static_cast<std::uint64_t>(
            std::count_if(trial.rows.begin(), trial.rows.end(), which));
    };
    QStringList parts{QObject::tr("%1 of %2 accepted")
                          .arg(formatCount(count(stays)), formatCount(trial.rows.size()))};
    const auto add = [&](const QString& words, bool (*which)(const TriedRow&)) {
        if (const std::uint64_t rows = count(which); rows > 0)
            parts << words.arg(formatCount(rows));
    };
    const auto faulty = [](const TriedRow& row) { return isFault(row.reason); };
    add(QObject::tr("%1 filtered out"),
        [](const TriedRow& row) { return row.reason == RejectReason::kFiltered; });
    add(QObject::tr("%1 late"), [](const TriedRow& row) { return row.late; });
    add(QObject::tr("%1 dropped as duplicates"), [](const TriedRow& row) { return row.duplicate; });
    if (const auto first = std::find_if(trial.rows.begin(), trial.rows.end(), faulty);
        first != trial.rows.end())
        parts << QObject::tr("%1 rejected (line %2: %3)")
                     .arg(formatCount(count(faulty)), formatCount(first->line), fateOf(*first));
    if (!trial.absentField.empty())
        parts << QObject::tr("no row has the field %1").arg(plainText(trial.absentField, 40));
    return parts.join(QStringLiteral(", "));
}

// The next round one above, as --operator takes it: "2m".
QString spanAbove(std::int64_t ms)
{
    for (const auto& [unit, letter] :
         {std::pair<std::int64_t, QChar>{kDayMs, u'd'}, {3'600'000, u'h'}, {60'000, u'm'}})
        if (ms >= unit) return QString::number(ms / unit + 1) + letter;
    return QString::number(ms / 1000 + 1) + u's';
}

}  // namespace

StreamDialog::StreamDialog(const Theme& theme, StreamPreview preview, QWidget* parent)
    : QDialog(parent), theme_(theme), preview_(std::move(preview))
{
    setWindowTitle(tr("Read a file as a stream"));
    setFont(theme.body());
    formArea_ = new QScrollArea(this);
    buildForm();
    formArea_->setWidgetResizable(true);
    formArea_->setFrameShape(QFrame::NoFrame);
    formArea_->setFocusPolicy(Qt::NoFocus);
    formArea_->setFixedWidth(kFormWidth);
    wait_ = new QPushButton(this);
    wait_->setAutoDefault(false);
    connect(wait_, &QPushButton::clicked, this, [this] { form_->setLateness(lateness_); });
    auto* sheets = new QVBoxLayout;
    sheets->addWidget(buildSheet(rows_, tr("First rows"), wait_), 5);
    sheets->addWidget(buildSheet(results_, tr("Results of these rows")), 4);
    wait_->hide();
    auto* sides = new QHBoxLayout;
    sides->addWidget(formArea_);
    sides->addLayout(sheets, 1);
    command_ = new QPlainTextEdit(this);
    command_->setAccessibleName(tr("Equivalent command"));
    command_->setReadOnly(true);
    command_->setFont(theme.mono());
    command_->setFixedHeight(3 * QFontMetrics(theme.mono()).lineSpacing() + space::kAroundPanel
                             + space::kUnit);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kBetweenCards);
    column->setSpacing(space::kBetweenCards);
    if (preview_.readAs) {
        dialect_ = new DialectPanel(theme, preview_, this);
        column->addWidget(dialect_);
        connect(dialect_, &DialectPanel::changed, this, [this] {
            dialectChanged_ = true;
            followWords();
        });
    }
    column->addLayout(sides, 1);
    column->addWidget(command_);
    column->addLayout(buildEnd());
    typing_.setSingleShot(true);
    connect(&typing_, &QTimer::timeout, this, &StreamDialog::tryOut);
    resize(1220, 740);
    followWords();
    tryOut();
}

void StreamDialog::buildForm()
{
    form_ = new JobForm(theme_, preview_, formArea_);
    formArea_->setWidget(form_);
    connect(form_, &JobForm::changed, this, &StreamDialog::followWords);
}

// The job stays as long as the fields do.
bool StreamDialog::readAgain()
{
    Result<StreamPreview> again = preview_.readAs(dialect_->form());
    dialect_->showFault(again.ok() ? QString() : engineText(again.error().message));
    if (!again.ok()) return false;
    const bool sameFields = again->fields == preview_.fields;
    preview_ = *std::move(again);
    dialectChanged_ = false;
    if (!sameFields) buildForm();
    command_->setPlainText(commandLineOf(words()));
    return true;
}

QWidget* StreamDialog::buildSheet(Sheet& sheet, const QString& title, QWidget* act)
{
    auto* panel = new QFrame(this);
    panel->setProperty("role", QStringLiteral("panel"));
    auto* name = new QLabel(title, panel);
    name->setFont(theme_.title());
    sheet.words = new QLabel(panel);
    sheet.words->setTextFormat(Qt::PlainText);
    sheet.words->setWordWrap(true);
    sheet.words->setProperty("role", QStringLiteral("soft"));
    sheet.model = new TextRowsModel({}, this);
    sheet.table = makePlainTable(sheet.model, title, panel);
    auto* head = new QHBoxLayout;
    head->setContentsMargins(space::kInCard, 0, 0, 0);
    head->setSpacing(space::kBetweenCards);
    head->addWidget(name);
    head->addWidget(sheet.words, 1);
    if (act != nullptr) head->addWidget(act);
    auto* column = new QVBoxLayout(panel);
    column->addLayout(head);
    column->addWidget(sheet.table, 1);
    return panel;
}

QLayout* StreamDialog::buildEnd()
{
    auto* copy = new QPushButton(tr("Copy the command"), this);
    copy->setAutoDefault(false);
    connect(copy, &QPushButton::clicked, this,
            [this] { QGuiApplication::clipboard()->setText(commandLineOf(words())); });
    rate_ = new QComboBox(this);
    rate_->setAccessibleName(tr("Read rate"));
    for (const int rate : {100, 1000, 10'000})
        rate_->addItem(
            tr("%1 records per second").arg(formatCount(static_cast<std::uint64_t>(rate))),
            QString::number(rate));
    rate_->addItem(tr("Unlimited"), QStringLiteral("max"));
    rate_->setCurrentIndex(1);
    connect(rate_, &QComboBox::currentIndexChanged, this, &StreamDialog::followWords);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Cancel, this);
    start_ = new QPushButton(tr("Start"), this);
    start_->setProperty("role", QStringLiteral("primary"));
    buttons->addButton(start_, QDialogButtonBox::AcceptRole);
    start_->setDefault(true);
    connect(buttons, &QDialogButtonBox::accepted, this, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    auto* row = new QHBoxLayout;
    row->addWidget(copy);
    row->addStretch(1);
    row->addWidget(rate_);
    row->addWidget(buttons);
    return row;
}

// Only what has been tried can be started.
void StreamDialog::followWords()
{
    command_->setPlainText(commandLineOf(words()));
    start_->setEnabled(!preview_.tryOut);
    typing_.start(kTypingMs);
}

void StreamDialog::tryOut()
{
    typing_.stop();
    if (!preview_.tryOut || trying_ || (dialectChanged_ && !readAgain())) return;
    trying_ = true;
    const JobWords job = form_->words();
    const Work<StreamTrial> work = [attempt = preview_.tryOut, job](const WorkWatch&) {
        return Result<StreamTrial>(attempt(job));
    };
    workAside(this, work, [this, job](const Result<StreamTrial>& trial) {
        trying_ = false;
        if (dialectChanged_ || job != form_->words()) return tryOut();
        showTrial(*trial);
    });
}

void StreamDialog::showTrial(const StreamTrial& trial)
{
    start_->setEnabled(!trial.fault);
    lateness_ = spanAbove(trial.disorderMs);
    wait_->setText(tr("Set the lateness to %1").arg(lateness_));
    wait_->setVisible(std::any_of(trial.rows.begin(), trial.rows.end(),
                                  [](const TriedRow& row) { return row.late; }));
    ResultTexts texts = textsOf(trial.results);
    results_.model->setNumberColumns(texts.numbers);
    results_.model->setTable(std::move(texts.headers), std::move(texts.rows));
    fitColumns(*results_.table);
    if (QWidget* said = form_->showFault(trial.fault)) {
        // The rows stay: they show which fields there are.
        rows_.words->setText(tr("from before the error"));
        results_.words->setText(tr("none until the error on the left is corrected"));
        QTimer::singleShot(0, said, [this, said] { formArea_->ensureWidgetVisible(said); });
        return;
    }
    results_.words->setText(
        tr("%1 of %2 rows")
            .arg(formatCount(trial.results.rows.size()), formatCount(trial.results.all)));
    showRows(trial);
}

void StreamDialog::showRows(const StreamTrial& trial)
{
    const Tokens& t = theme_.tokens();
    QStringList headers{tr("Line"), tr("Outcome")};
    const std::size_t made = trial.fields.size() - preview_.fields.size();
    for (std::size_t i = 0; i < trial.fields.size(); ++i) {
        const QString name = plainText(trial.fields[i], 80);
        headers << (i < made ? tr("%1 (new)").arg(name) : name);
    }
    std::vector<QStringList> rows;
    QList<QColor> inks;
    for (const TriedRow& row : trial.rows) {
        QStringList& texts = rows.emplace_back(QStringList{formatCount(row.line), fateOf(row)});
        for (const std::string& text : row.texts)
            texts << plainText(text, 80);
        inks << (stays(row) ? t.text : row.late || isFault(row.reason) ? t.failed : t.textFaint);
    }
    rows_.words->setText(summaryOf(trial));
    rows_.model->setNumberColumns({0});
    rows_.model->setRowInks(inks);
    rows_.model->setTable(std::move(headers), std::move(rows));
    fitColumns(*rows_.table);
}

StreamWords StreamDialog::words() const
{
    return {QString::fromStdString(preview_.source),
            QString::fromStdString(preview_.pattern),
            {},
            rate_->currentData().toString(),
            form_->words(),
            preview_.dialect};
}

}  // namespace foreshard::ui
