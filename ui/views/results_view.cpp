#include "ui/views/results_view.h"

#include "engine/common/model/job_traits.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/views/result_chart_panel.h"
#include "ui/views/result_texts.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/share_delegate.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QDateTime>
#include <QFileDialog>
#include <QHeaderView>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QStackedWidget>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

QLabel* makeNoDirectoryLabel(const EngineBridge& bridge, QWidget* parent)
{
    const QString remote = QObject::tr(
        "Results are read from the data directory, which is not on this machine. "
        "Open the console on the engine's machine to see them.");
    const QString partitioned = QObject::tr(
        "The console does not show the results of a partitioned cluster. Read them from the sink, "
        "or run \u201Cforeshard results\u201D on one of its machines.");
    QLabel* label = makeEmptyLabel(remote, parent);
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, label, [=](const SnapshotPtr& now) {
        label->setText(isPartitioned(now.get()) ? partitioned : remote);
    });
    return label;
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
    state_ = new QLabel(this);
    state_->setTextFormat(Qt::PlainText);
    state_->setWordWrap(true);
    state_->setProperty("role", QStringLiteral("soft"));
    column->addWidget(state_);
    table_ = makePlainTable(rows_, tr("Results by key"), this);
    table_->horizontalHeader()->setSectionsClickable(true);
    table_->horizontalHeader()->setFont(theme.label());
    connect(table_->horizontalHeader(), &QHeaderView::sectionClicked, this, &ResultsView::sortBy);
    connect(table_, &QTableView::activated, this, [this](const QModelIndex& row) {
        const auto at = static_cast<std::size_t>(row.row());
        if (at < keys_.size()) Q_EMIT keyWanted(keys_[at]);
    });
    shares_ = new ShareDelegate(theme, this);
    pages_ = new QStackedWidget(this);
    pages_->addWidget(makeNoDirectoryLabel(bridge_, pages_));
    auto* both = new QWidget(pages_);
    chart_ = new ResultChartPanel(theme, both);
    chart_->hide();
    auto* stack = new QVBoxLayout(both);
    stack->setContentsMargins(0, 0, 0, 0);
    stack->setSpacing(space::kBetweenCards);
    stack->addWidget(chart_, 4);
    stack->addWidget(table_, 5);
    pages_->addWidget(both);
    column->addWidget(pages_, 1);
    setFocusProxy(words_);
    connect(&bridge_, &EngineBridge::figuresChanged, this, [this] {
        if (isVisible()) followInsight();
    });
    connect(&bridge_, &EngineBridge::clusterReplaced, this, [this] {
        ++asked_;
        by_ = -1;
        showRows({});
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
    read_ = new QPushButton(tr("Read results"), question);
    read_->setProperty("role", QStringLiteral("primary"));
    connect(read_, &QPushButton::clicked, this, &ResultsView::read);
    auto* row = new QHBoxLayout(question);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(space::kInCard);
    row->addWidget(operators_);
    row->addWidget(words_, 4);
    row->addWidget(read_);
    row->addStretch(1);
    auto* save = new QPushButton(tr("Export all rows\u2026"), question);
    connect(save, &QPushButton::clicked, this, [this] {
        const QString path = QFileDialog::getSaveFileName(
            this, tr("Export all rows"), QDir::home().filePath(QStringLiteral("results.csv")),
            tr("Table (*.csv)"));
        if (!path.isEmpty()) exportAll(path);
    });
    row->addWidget(save);
    return question;
}

void ResultsView::exportAll(const QString& path)
{
    if (!bridge_.insight().exportResults) return;
    say(tr("Exporting\u2026"));
    const ResultQuestion all{.asOf = question_.asOf, .name = question_.name};
    workAside(this, bridge_.insight().exportResults(all, path.toStdString()),
              [this, path](const Result<std::size_t>& rows) {
                  say(rows.ok() ? tr("Saved to %1 (rows: %2)").arg(path, formatCount(*rows))
                                : engineText(rows.error().message));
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
    for (QWidget* part : {read_->parentWidget(), static_cast<QWidget*>(state_)})
        part->setVisible(can);
    pages_->setCurrentIndex(can ? 1 : 0);
    words_->setPlaceholderText(showsViews() ? tr("Words in the row, or =value")
                                            : tr("Words in the key, or =key"));
    if (can && asked_ == 0) read();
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
    if (!bridge_.paused() || !shown || showsViews() || shown->source.nextOffset == 0)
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
    question_ = question;
    const QString at = formatTime(QDateTime::currentMSecsSinceEpoch()).left(8);
    say(tr("Reading the checkpoints and the records after them\u2026"));
    workAside(this, bridge_.insight().results(question),
              [this, asked = ++asked_, asOf = question.asOf, at](const Result<ResultRows>& answer) {
                  if (asked != asked_) return;
                  if (!answer.ok()) return say(engineText(answer.error().message));
                  showRows(*answer);
                  const QString moment =
                      asOf ? tr("as of offset %1, the displayed moment").arg(formatOffset(*asOf))
                           : tr("read at %1 UTC").arg(at);
                  say((showsViews()
                           ? tr("%1 of %2 current rows, %3. The first %4 are shown. Click a column "
                                "header to sort in descending order.")
                           : tr("%1 of %2 rows, %3. The first %4 are shown. Click a column header "
                                "to sort "
                                "in descending order; press Enter on a row to find the key's "
                                "records."))
                          .arg(formatCount(answer->fitting), formatCount(answer->all), moment,
                               formatCount(answer->rows.size())));
              });
}

void ResultsView::showRows(const ResultRows& answer)
{
    ResultTexts texts = textsOf(answer);
    addShares(answer, texts);
    if (by_ >= 0 && by_ < columns_) texts.headers[by_] = tr("%1 \u25BE").arg(texts.headers[by_]);
    QHeaderView& header = *table_->horizontalHeader();
    header.setSectionResizeMode(QHeaderView::Interactive);
    rows_->setNumberColumns(texts.numbers);
    rows_->setTable(std::move(texts.headers), std::move(texts.rows));
    keys_ = answer.keyOfRow;
    fitColumns(*table_);
    const int last = rows_->columnCount() - 1;
    if (!texts.numbers.contains(last) && header.length() < table_->viewport()->width())
        header.setSectionResizeMode(last, QHeaderView::Stretch);
    chart_->setBars(answer.overTime);
    chart_->setVisible(!answer.overTime.series.empty());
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
