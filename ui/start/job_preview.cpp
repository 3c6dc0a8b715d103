#include "ui/start/job_preview.h"

#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/start/dialect_panel.h"
#include "ui/start/form_parts.h"
#include "ui/start/job_form.h"
#include "ui/start/job_texts.h"
#include "ui/theme/formatting.h"
#include "ui/views/result_texts.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QLabel>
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
    if (trial.laterDisorder) parts << QObject::tr("rows further on may be late");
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

// A file's last windows would otherwise never reach the sinks.
QString defaultIdle(bool ofFile) { return ofFile ? QStringLiteral("5s") : QString(); }

}  // namespace

JobPreview::JobPreview(const Theme& theme, const JobDraft& draft, QWidget* parent)
    : QWidget(parent),
      theme_(theme),
      column_(new QVBoxLayout(this)),
      formArea_(new QScrollArea(this)),
      wait_(makeFormButton({}, this))
{
    if (draft.job.key.empty() && draft.text.empty()) guessed_.emplace();
    buildForm(guessed_ ? JobWords{.aggregates = "count"} : draft.job);
    formArea_->setWidgetResizable(true);
    formArea_->setFrameShape(QFrame::NoFrame);
    formArea_->setFocusPolicy(Qt::NoFocus);
    formArea_->setFixedWidth(kFormWidth);
    wait_->setProperty("role", QStringLiteral("primary"));
    connect(wait_, &QPushButton::clicked, this,
            [this] { form_->setParameter("lateness", lateness_); });
    auto* sheets = new QVBoxLayout;
    sheets->addWidget(buildSheet(rows_, tr("First rows"), wait_), 1);
    sheets->addWidget(buildSheet(results_, tr("Results of these rows")), 1);
    auto* sides = new QHBoxLayout;
    sides->addWidget(formArea_);
    sides->addLayout(sheets, 1);
    column_->setContentsMargins(0, 0, 0, 0);
    column_->addLayout(sides, 1);
    typing_.setSingleShot(true);
    connect(&typing_, &QTimer::timeout, this, &JobPreview::tryOut);
    setSample({}, true);
}

void JobPreview::setSample(StreamPreview sample, bool ofFile)
{
    if (std::exchange(ofFile_, ofFile) != ofFile && guessed_)
        form_->setParameter("idle", defaultIdle(ofFile));
    const bool newFields = !sample.fields.empty() && sample.fields != preview_.fields;
    preview_ = std::move(sample);
    delete dialect_;
    dialect_ = new DialectPanel(theme_, preview_, this);
    if (!ofFile) dialect_->lockFormat();
    column_->insertWidget(0, dialect_);
    dialectChanged_ = false;
    connect(dialect_, &DialectPanel::changed, this, [this] {
        dialectChanged_ = true;
        followWords();
    });
    if (newFields) buildForm(words());
    followWords();
    tryOut();
}

JobWords JobPreview::words() const { return form_->words(); }

FileForm JobPreview::fileForm() const { return dialect_->form(); }

// A new guess replaces the previous guess, but never what the user has entered.
void JobPreview::buildForm(JobWords words)
{
    form_ = new JobForm(theme_, preview_, formArea_);
    if (guessed_) {
        const JobWords previous = std::exchange(*guessed_, form_->words());
        if (words.key == previous.key) words.key = guessed_->key;
        if (words.time == previous.time) words.time = guessed_->time;
    }
    form_->setParameter("idle", defaultIdle(ofFile_));
    form_->setWords(words);
    formArea_->setWidget(form_);
    connect(form_, &JobForm::changed, this, &JobPreview::followWords);
}

bool JobPreview::readAgain()
{
    Result<StreamPreview> again = preview_.readAs(dialect_->form());
    dialect_->showFault(again.ok() ? QString() : jobMessage(again.error()));
    if (!again.ok()) return false;
    const bool sameFields = again->fields == preview_.fields;
    preview_ = *std::move(again);
    dialectChanged_ = false;
    if (!sameFields) buildForm(words());
    return true;
}

QWidget* JobPreview::buildSheet(Sheet& sheet, const QString& title, QWidget* act)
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

void JobPreview::followWords()
{
    ++changes_;
    // A broker's sample lacks some message fields, so an error in its trial is only advice.
    ready_ = !preview_.tryOut || !ofFile_ || form_->isCustom();
    if (!guessed_ && words().key.empty()) ready_ = true;  // its file may set a key for each source
    typing_.start(kTypingMs);
    Q_EMIT changed();
}

void JobPreview::tryOut()
{
    typing_.stop();
    if (!preview_.tryOut) {
        showTrial({});
        rows_.words->setText(tr("appear when you choose a file or test the source"));
        return results_.words->clear();
    }
    if (trying_ || (dialectChanged_ && !readAgain())) return;
    trying_ = true;
    JobWords job = words();
    if (form_->isCustom()) job.operation.clear();  // a script or plug-in must not run here
    const Work<StreamTrial> work = [attempt = preview_.tryOut, job](const WorkWatch&) {
        return Result<StreamTrial>(attempt(job));
    };
    workAside(this, work, [this, changes = changes_](const Result<StreamTrial>& trial) {
        trying_ = false;
        if (changes != changes_) return tryOut();
        showTrial(*trial);
        if (!form_->isCustom()) return;
        results_.model->setTable({}, {});
        results_.words->setText(tr("no preview for a custom operator"));
    });
}

void JobPreview::showTrial(const StreamTrial& trial)
{
    ready_ = ready_ || !trial.fault;
    Q_EMIT tried();
    lateness_ = spanAbove(trial.disorderMs);
    wait_->setText(tr("Set the lateness to %1").arg(lateness_));
    late_ = std::ranges::any_of(trial.rows, &TriedRow::late);
    wait_->setVisible(late_ || trial.laterDisorder);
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

void JobPreview::showRows(const StreamTrial& trial)
{
    const Tokens& t = theme_.tokens();
    QStringList headers{tr("Line"), tr("Outcome")};
    const std::size_t made = trial.fields.size() - preview_.fields.size();
    for (std::size_t i = 0; i < trial.fields.size(); ++i) {
        const QString name = plainText(trial.fields[i], 80);
        headers << (i < made ? tr("%1 (new)").arg(name) : name);
    }
    if (trial.fields.empty()) headers.clear();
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

}  // namespace foreshard::ui
