#include "ui/views/result_chart_panel.h"

#include "ui/bridge/result_bars.h"
#include "ui/models/text_rows_model.h"
#include "ui/overview/label_bars.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/event_time_bars.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QLabel>
#include <QStackedWidget>
#include <QToolButton>

#include <algorithm>

namespace foreshard::ui {
namespace {

QString titleOf(const ResultSeries& series)
{
    const QString name = plainText(series.column, 32);
    switch (series.fold) {
        case Fold::kRows:
            return QObject::tr("Number of rows");
        case Fold::kSum:
            return QObject::tr("%1, total per bar").arg(name);
        case Fold::kLowest:
            return QObject::tr("%1, minimum").arg(name);
        case Fold::kHighest:
            return QObject::tr("%1, maximum").arg(name);
        case Fold::kMean:
            return QObject::tr("%1, mean of the rows").arg(name);
    }
    return name;
}

}  // namespace

ResultChartPanel::ResultChartPanel(const Theme& theme, QWidget* parent)
    : QFrame(parent),
      series_(new QComboBox(this)),
      chart_(new EventTimeBars(theme, this)),
      rows_(new TextRowsModel({tr("From (UTC)")}, this)),
      table_(makePlainTable(rows_, tr("Results over event time"), this)),
      labelled_(new LabelBars(theme, this)),
      title_(new QLabel(this)),
      kinds_(new QStackedWidget(this))
{
    setProperty("role", QStringLiteral("panel"));
    QLabel* const title = title_;
    title->setTextFormat(Qt::PlainText);
    title->setFont(theme.title());
    connect(&theme, &Theme::changed, title, [title, &theme] { title->setFont(theme.title()); });
    series_->setAccessibleName(tr("Chart value"));
    series_->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    connect(series_, &QComboBox::activated, this, &ResultChartPanel::showChosen);
    auto* twins = new QStackedWidget(this);
    kinds_->addWidget(chart_);
    kinds_->addWidget(labelled_);
    twins->addWidget(kinds_);
    twins->addWidget(table_);
    auto* asTable = new QToolButton(this);
    asTable->setText(tr("Show as table"));
    asTable->setCheckable(true);
    connect(asTable, &QToolButton::toggled, this, [this, twins, asTable](bool on) {
        twins->setCurrentIndex(on ? 1 : 0);
        series_->setVisible(!on);
        asTable->setText(on ? tr("Show as chart") : tr("Show as table"));
    });
    auto* head = new QHBoxLayout;
    head->setSpacing(space::kBetweenCards);
    head->addWidget(title);
    head->addWidget(series_);
    head->addStretch(1);
    head->addWidget(asTable);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kInCard, space::kInCard, space::kInCard);
    column->addLayout(head);
    column->addWidget(twins, 1);
}

void ResultChartPanel::setBars(const ResultBars& bars)
{
    labels_.clear();
    title_->setText(tr("Over event time"));
    showBars(bars, tr("From (UTC)"));
}

bool ResultChartPanel::showRows(const ResultRows& rows)
{
    const bool hasBars = !rows.overTime.series.empty();
    const ResultBars overTime = hasBars ? rows.overTime : barsOverTime(rows);
    if (overTime.series.empty()) {
        LabelledBars made = barsByLabel(rows);
        labels_ = std::move(made.labels);
        title_->setText(tr("Highest by %1").arg(plainText(made.column, 32)));
        showBars(made.bars, plainText(made.column, 32));
    } else {
        setBars(overTime);
    }
    const std::uint64_t charted = hasBars ? rows.fitting : rows.rows.size();
    if (rows.hasMore || charted < rows.fitting)
        title_->setText(tr("%1, first %2 rows").arg(title_->text(), formatCount(charted)));
    return !bars_.series.empty();
}

void ResultChartPanel::showBars(const ResultBars& bars, const QString& axis)
{
    bars_ = bars;
    axis_ = axis;
    kinds_->setCurrentIndex(labels_.empty() ? 0 : 1);
    const QString chosen = series_->currentIndex() > 0 ? series_->currentText() : QString();
    QStringList titles;
    for (const ResultSeries& series : bars_.series)
        titles << titleOf(series);
    series_->clear();
    series_->addItems(titles);
    if (titles.isEmpty()) return;
    series_->setCurrentIndex(std::max(0, series_->findText(chosen)));
    showChosen();
    fillTable(titles);
}

void ResultChartPanel::showChosen()
{
    const auto chosen = static_cast<std::size_t>(series_->currentIndex());
    if (labels_.empty()) return chart_->setBars(bars_, chosen);
    labelled_->setBars(labels_, bars_.series[chosen]);
}

void ResultChartPanel::fillTable(QStringList titles)
{
    std::vector<QStringList> rows;
    std::int64_t ms = bars_.fromMs;
    for (std::size_t bar = 0; bar < bars_.series.front().bars.size(); ++bar) {
        QStringList& row =
            rows.emplace_back(labels_.empty() ? formatEventTime(ms) : plainText(labels_[bar]));
        ms += bars_.stepMs;
        for (const ResultSeries& series : bars_.series)
            row << (series.bars[bar] ? formatNumber(*series.bars[bar]) : unknownText());
        row << (ms > bars_.openFromMs ? tr("still open") : QString());
    }
    QList<int> numbers;
    for (int column = 1; column <= titles.size(); ++column)
        numbers << column;
    titles.prepend(axis_);
    rows_->setNumberColumns(numbers);
    rows_->setTable(titles << tr("State"), std::move(rows));
    fitColumns(*table_);
}

}  // namespace foreshard::ui
