#include "ui/views/results_view.h"

#include "engine/common/model/job/job_traits.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/overview/waiting_notice.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/views/result_chart_panel.h"
#include "ui/views/result_texts.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/share_delegate.h"

#include <QApplication>
#include <QBoxLayout>
#include <QCheckBox>
#include <QComboBox>
#include <QDateTime>
#include <QFileDialog>
#include <QHeaderView>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QScrollBar>
#include <QStackedWidget>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

// Reading takes at most a tenth of the time.
constexpr qint64 kRefreshMsMin = 2000;
constexpr qint64 kPausePerRead = 9;
constexpr qint64 kNoticeMs = 10'000;

// Changes whenever the results may have changed.
std::uint64_t resultsProgressOf(const ClusterSnapshot& snapshot)
{
    std::uint64_t sum = snapshot.recordsApplied;
    for (const StageSnapshot& stage : snapshot.stages)
        sum += stage.figures.rowsIn + stage.figures.rowsOut;
    for (const OperatorSnapshot& one : snapshot.operators)
        sum += one.figures.closed;
    return sum;
}

bool hasResultNamed(const ClusterSnapshot& snapshot, const std::string& name)
{
    return snapshot.stages.empty()
           || std::ranges::count(snapshot.stages, name, &StageSnapshot::output) > 0;
}

QString resultsSummary(const ResultQuestion& question, const ResultRows& answer)
{
    const QString count = formatCount(answer.fitting);
    QString text = QObject::tr("%1 of %2 rows").arg(count, formatCount(answer.all));
    if (!question.where.empty()) text = QObject::tr("Matching rows: %1").arg(count);
    if (answer.hasMore) text = QObject::tr("More than %1 rows").arg(count);
    const QString at = formatTime(QDateTime::currentMSecsSinceEpoch()).left(8);
    text += u", ";
    text += question.asOf ? QObject::tr("as of offset %1, the displayed moment")
                                .arg(formatOffset(*question.asOf))
                          : QObject::tr("read at %1 UTC").arg(at);
    text += u'.';
    if (answer.hasMore || answer.rows.size() < answer.fitting)
        text += u' ' + QObject::tr("The first %1 are shown.").arg(formatCount(answer.rows.size()));
    if (question.withOpenWindows)
        text += u' ' + QObject::tr("Rows of open windows may still change.");
    return text;
}

// The engine's messages name the options of `foreshard results`.
QString resultsErrorText(const Error& error)
{
    return errorText(error)
        .replace(QStringLiteral("--where"), QStringLiteral("WHERE"))
        .remove(QStringLiteral("--open-windows: "));
}

}  // namespace

ResultsView::ResultsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), rows_(new TextRowsModel({tr("Key")}, this))
{
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kBetweenCards);
    column->addWidget(buildQuestion());
    column->addWidget(new WaitingNotice(bridge_, this));
    table_ = makePlainTable(rows_, tr("Results by key"), this);
    table_->horizontalHeader()->setSectionsClickable(true);
    table_->horizontalHeader()->setFont(theme.label());
    connect(table_->horizontalHeader(), &QHeaderView::sectionClicked, this, &ResultsView::sortBy);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    connect(table_, &QTableView::activated, this,
            [this](const QModelIndex& row) { traceRow(row.row()); });
    shares_ = new ShareDelegate(theme, this);
    pages_ = new QStackedWidget(this);
    pages_->addWidget(makeEmptyLabel(tr("A recording contains no records."), pages_));
    auto* both = new QWidget(pages_);
    chart_ = new ResultChartPanel(theme, both);
    chart_->hide();
    auto* stack = new QVBoxLayout(both);
    stack->setContentsMargins(0, 0, 0, 0);
    stack->setSpacing(space::kBetweenCards);
    stack->addWidget(chart_, 4);
    stack->addWidget(table_, 5);
    pages_->addWidget(both);
    column->addWidget(buildStatus());
    column->addWidget(pages_, 1);
    setFocusProxy(words_);
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] {
        if (isVisible()) followInsight();
    });
    connect(&bridge_, &EngineBridge::clusterReplaced, this, [this] {
        ++asked_;
        by_ = -1;
        showRows({});
        question_ = {};
        refresh_ = {QDeadlineTimer(0), std::nullopt};
        say(tr("No results have been read for this cluster yet."));
    });
}

QWidget* ResultsView::buildQuestion()
{
    auto* question = new QWidget(this);
    operators_ = new QComboBox(question);
    operators_->setAccessibleName(tr("Operator"));
    operators_->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    operators_->hide();
    connect(operators_, &QComboBox::activated, this,
            [this] { showOperator(operators_->currentData().toString().toStdString()); });
    words_ = new QLineEdit(question);
    words_->setAccessibleName(tr("Words in the key"));
    words_->setClearButtonEnabled(true);
    words_->setMaximumWidth(480);
    connect(words_, &QLineEdit::returnPressed, this, &ResultsView::read);
    where_ = new QLineEdit(question);
    where_->setAccessibleName(tr("Condition"));
    where_->setPlaceholderText(tr("Condition, such as n > 100"));
    where_->setClearButtonEnabled(true);
    connect(where_, &QLineEdit::returnPressed, this, &ResultsView::read);
    for (const QLineEdit* field : {words_, where_})
        connect(field, &QLineEdit::textEdited, this, [this](const QString& text) {
            if (text.isEmpty()) read();
        });
    open_ = new QCheckBox(tr("Include open windows"), question);
    connect(open_, &QCheckBox::toggled, this, &ResultsView::read);
    auto* again = new QPushButton(tr("Read results"), question);
    again->setProperty("role", QStringLiteral("primary"));
    connect(again, &QPushButton::clicked, this, &ResultsView::read);
    auto* row = new QHBoxLayout(question);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(space::kInCard);
    row->addWidget(operators_);
    row->addWidget(words_, 1);
    row->addWidget(where_, 1);
    row->addWidget(open_);
    row->addWidget(again);
    return question;
}

QWidget* ResultsView::buildStatus()
{
    auto* status = new QWidget(this);
    state_ = new QLabel(status);
    state_->setTextFormat(Qt::PlainText);
    state_->setWordWrap(true);
    state_->setProperty("role", QStringLiteral("soft"));
    trace_ = new QPushButton(tr("Trace row"), status);
    trace_->setEnabled(false);
    connect(trace_, &QPushButton::clicked, this,
            [this] { traceRow(std::max(0, table_->currentIndex().row())); });
    auto* row = new QHBoxLayout(status);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(space::kInCard);
    row->addWidget(state_, 1);
    auto* newer = new QLabel(tr("\u25B3 These rows are newer than the displayed moment."), status);
    newer->hide();
    connect(&bridge_, &EngineBridge::figuresChanged, newer,
            [this, newer] { newer->setVisible(bridge_.rewound() && !shownOffset()); });
    row->addWidget(newer);
    row->addWidget(trace_);
    auto* save = new QPushButton(tr("Export all rows\u2026"), status);
    connect(save, &QPushButton::clicked, this, [this] {
        const QString path = QFileDialog::getSaveFileName(
            this, tr("Export all rows"), QDir::home().filePath(QStringLiteral("results.csv")),
            tr("Table (*.csv)"));
        if (!path.isEmpty()) exportAll(path);
    });
    row->addWidget(save);
    return status;
}

void ResultsView::exportAll(const QString& path)
{
    if (!bridge_.insight().exportResults) return;
    say(tr("Exporting\u2026"));
    ResultQuestion all{.asOf = question_.asOf, .name = question_.name};
    all.withOpenWindows = question_.withOpenWindows;
    workAside(this, bridge_.insight().exportResults(all, path.toStdString()),
              [this, path](const Result<std::size_t>& rows) {
                  refresh_.due = std::max(refresh_.due, QDeadlineTimer(kNoticeMs));
                  say(rows.ok() ? tr("Saved to %1 (rows: %2)").arg(path, formatCount(*rows))
                                : errorText(rows.error()));
              });
}

void ResultsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    followInsight();
}

// The data directory may turn out to be here, or to be another one.
void ResultsView::followInsight()
{
    const bool can = static_cast<bool>(bridge_.insight().results);
    for (QWidget* part : {words_->parentWidget(), state_->parentWidget()})
        part->setVisible(can);
    pages_->setCurrentIndex(can ? 1 : 0);
    words_->setPlaceholderText(showsViews() ? tr("Words in the row, or =value")
                                            : tr("Words in the key, or =key"));
    const SnapshotPtr& now = bridge_.newest();
    open_->setVisible(now && std::ranges::any_of(now->stages, &StageSnapshot::holdsOutput));
    const bool lacksRows = bridge_.rewound() && !refresh_.progress && refresh_.due.hasExpired();
    if (can && (asked_ == 0 || lacksRows)) return read();
    const bool isBusy = QApplication::activePopupWidget() != nullptr || window()->isMinimized();
    if (!can || !now || isBusy || bridge_.paused() || bridge_.linkState() == LinkState::kLost)
        return;
    const bool wasPast = std::exchange(question_.asOf, std::nullopt).has_value();
    if (wasPast || (refresh_.due.hasExpired() && refresh_.progress != resultsProgressOf(*now)))
        ask();
}

bool ResultsView::showsViews() const
{
    const SnapshotPtr& now = bridge_.snapshot();
    return now && traitsOfStages(now->stages.size()).supports(JobCommand::kResultsOfView);
}

void ResultsView::search(const QString& words)
{
    words_->setText(words);
    read();
}

void ResultsView::showOperator(const std::string& name)
{
    operator_ = name;
    by_ = -1;
    read();
}

void ResultsView::sortBy(int column)
{
    if (column > 0 && column >= columns_) return;  // the one that only compares
    by_ = by_ == column || (column == 0 && !showsViews()) ? -1 : column;
    read();
}

std::optional<Offset> ResultsView::shownOffset() const
{
    const SnapshotPtr& shown = bridge_.snapshot();
    if (!bridge_.paused() || !shown || showsViews() || shown->source.nextOffset == 0
        || isWholeCluster(shown.get()))
        return std::nullopt;
    return shown->source.nextOffset;
}

void ResultsView::read()
{
    if (!bridge_.insight().results) return;
    ResultQuestion question;
    question.words = words_->text().toStdString();
    question.asOf = shownOffset();
    if (by_ >= 0) question.by = static_cast<std::size_t>(by_);
    question.name = operator_;
    question.where = where_->text().trimmed().toStdString();
    question.withOpenWindows = open_->isChecked();
    question_ = question;
    say(tr("Reading the checkpoints and the records after them\u2026"));
    ask();
}

void ResultsView::ask()
{
    const SnapshotPtr& now = bridge_.newest();
    if (now && !hasResultNamed(*now, question_.name)) question_.name.clear();
    refresh_ = {QDeadlineTimer(QDeadlineTimer::Forever), now ? resultsProgressOf(*now) : 0};
    QElapsedTimer took;
    took.start();
    workAside(this, bridge_.insight().results(question_),
              [this, asked = ++asked_, took](const Result<ResultRows>& answer) {
                  if (asked != asked_) return;
                  const qint64 pauseMs = std::max(kRefreshMsMin, kPausePerRead * took.elapsed());
                  refresh_.due.setRemainingTime(answer.ok() ? pauseMs
                                                            : std::min(pauseMs, kNoticeMs));
                  if (answer.ok()) {
                      showRows(*answer);
                      return say(resultsSummary(question_, *answer));
                  }
                  if (answer.error().code != Errc::kInvalid) refresh_.progress.reset();
                  say(QStringLiteral("\u2715 ") + resultsErrorText(answer.error()));
              });
}

void ResultsView::traceRow(int row)
{
    const auto at = static_cast<std::size_t>(row);
    if (at < shown_.keyOfRow.size()) Q_EMIT keyWanted(shown_.keyOfRow[at]);
    if (!shown_.isView || at >= shown_.cellsOfRow.size()) return;
    Inquiry inquiry{InquiryKind::kResult, operators_->currentData().toString().toStdString()};
    for (const QByteArray& value : QByteArray::fromStdString(shown_.cellsOfRow[at]).split('\0'))
        inquiry.values.push_back(value.toStdString());
    inquiry.values.pop_back();
    Q_EMIT traceWanted(inquiry);
}

void ResultsView::showRows(const ResultRows& answer)
{
    const int top = table_->verticalScrollBar()->value();
    const auto chosen = static_cast<std::size_t>(table_->currentIndex().row());
    const ResultRows before = std::exchange(shown_, answer);
    ResultTexts texts = textsOf(answer);
    addShares(answer, texts);
    if (by_ >= 0 && by_ < columns_) texts.headers[by_] = tr("%1 \u25BE").arg(texts.headers[by_]);
    QHeaderView& header = *table_->horizontalHeader();
    header.setSectionResizeMode(QHeaderView::Interactive);
    rows_->setNumberColumns(texts.numbers);
    rows_->setTable(std::move(texts.headers), std::move(texts.rows));
    if (before.headers == answer.headers && chosen < before.rows.size()) {
        const auto same = std::ranges::find(answer.rows, before.rows[chosen]);
        table_->selectRow(same == answer.rows.end() ? static_cast<int>(chosen)
                                                    : static_cast<int>(same - answer.rows.begin()));
    }
    if (before.headers == answer.headers) table_->verticalScrollBar()->setValue(top);
    trace_->setEnabled(!answer.rows.empty());
    fitColumns(*table_);
    const int last = rows_->columnCount() - 1;
    if (!texts.numbers.contains(last) && header.length() < table_->viewport()->width())
        header.setSectionResizeMode(last, QHeaderView::Stretch);
    const bool hasChart = answer.isView || !answer.overTime.series.empty();
    chart_->setVisible(hasChart && chart_->showRows(answer));
    showOperators(answer);
}

void ResultsView::showOperators(const ResultRows& answer)
{
    operators_->clear();
    for (const OperatorSnapshot& one : answer.operators)
        operators_->addItem(operatorTitle(one), QString::fromStdString(one.name));
    operators_->setCurrentIndex(static_cast<int>(answer.member));
    operators_->setVisible(operators_->count() > (showsViews() ? 0 : 1));
}

// A last column with the figures of one side by side: of the one that sorts, or else of the first
// with numbers. None when there is nothing to compare.
void ResultsView::addShares(const ResultRows& answer, ResultTexts& texts)
{
    table_->setItemDelegateForColumn(columns_, nullptr);
    columns_ = static_cast<int>(answer.headers.size());
    // The first number of a view is often an id.
    if (texts.numbers.isEmpty() || (showsViews() && !texts.numbers.contains(by_))) return;
    const int usual = answer.rankedBy ? static_cast<int>(*answer.rankedBy) : texts.numbers.front();
    const int by = texts.numbers.contains(by_) ? by_ : usual;
    std::vector<double> figures;
    double most = 0;
    for (const QStringList& row : texts.rows) {
        bool ok = false;
        const double figure = row[by].toDouble(&ok);
        if (!ok || !std::isfinite(figure) || figure < 0) return;
        figures.push_back(figure);
        most = std::max(most, figure);
    }
    if (most <= 0) return;
    for (std::size_t i = 0; i < figures.size(); ++i) {
        figures[i] /= most;
        texts.rows[i] << formatPercent(static_cast<Ppm>(figures[i] * 1e6));
    }
    shares_->setShares(std::move(figures));
    table_->setItemDelegateForColumn(columns_, shares_);
    texts.headers << tr("%1, relative to the highest listed").arg(texts.headers[by]);
}

void ResultsView::say(const QString& text) { state_->setText(text); }

}  // namespace foreshard::ui
