#include "ui/workbench/output_panel.h"

#include "ui/models/text_rows_model.h"
#include "ui/start/form_parts.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/views/result_chart_panel.h"
#include "ui/views/result_texts.h"
#include "ui/widgets/plain_table.h"
#include "ui/workbench/query_texts.h"
#include "ui/workbench/slow_work.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QElapsedTimer>
#include <QPlainTextEdit>
#include <QTabWidget>

namespace foreshard::ui {
namespace {

constexpr std::uint64_t kFirstRowsMax = 250'000;
constexpr int kRefreshMs = 700;

// Negative: the query is over. Refreshing takes only a part of a core, and less of a running job.
qint64 pauseAfter(const QueryRows& rows, qint64 tookMs)
{
    switch (rows.coverage) {
        case QueryRows::Coverage::kReading:
            return rows.waitingFor.empty() ? 0 : kRefreshMs;
        case QueryRows::Coverage::kAll:
            return std::max<qint64>(kRefreshMs, tookMs);
        case QueryRows::Coverage::kViews:
        case QueryRows::Coverage::kPartOfViews:
            return std::max<qint64>(2000, 10 * tookMs);
        case QueryRows::Coverage::kRunningStatements:
            return 0;
        case QueryRows::Coverage::kStatements:
        case QueryRows::Coverage::kSnapshot:
        case QueryRows::Coverage::kRowLimit:
        case QueryRows::Coverage::kSizeLimit:
            break;
    }
    return -1;
}

}  // namespace

OutputPanel::OutputPanel(const Theme& theme, QWidget* parent)
    : QWidget(parent), tabs_(new QTabWidget(this)), model_(new TextRowsModel({}, this))
{
    tabs_->setAccessibleName(tr("Output of the query"));
    tabs_->addTab(table_ = makePlainTable(model_, tr("Rows of the query"), this), tr("Rows"));
    tabs_->addTab(chart_ = new ResultChartPanel(theme, this), tr("Chart"));
    tabs_->addTab(plan_ = new QPlainTextEdit(this), tr("Query plan"));
    plan_->setAccessibleName(tr("Query plan"));
    plan_->setFont(theme.mono());
    plan_->setReadOnly(true);
    plan_->setTabChangesFocus(true);
    plan_->setLineWrapMode(QPlainTextEdit::NoWrap);
    title_ = makeNote(tr("Shown query"), this);
    title_->setWordWrap(false);
    outputs_ = makeOptions(tr("View or sink table"), {}, this);
    connect(outputs_, &QComboBox::activated, this, [this] {
        showRows();
        if (query_) showSummary();
    });
    setCornerWidgets(*tabs_, {title_, outputs_});
    auto* column = new QVBoxLayout(this);
    column->addWidget(tabs_, 1);
    column->addStretch(0);
    column->addLayout(buildSummary());
    pause_.setSingleShot(true);
    connect(&pause_, &QTimer::timeout, this, &OutputPanel::advance);
    stop({}, true);
}

QLayout* OutputPanel::buildSummary()
{
    auto* row = new QHBoxLayout;
    row->addWidget(summary_ = makeNote(tr("Summary of the preview"), this), 1);
    const auto add = [this, row](const QString& text, auto act) {
        QPushButton* button = makeFormButton(text, this);
        connect(button, &QPushButton::clicked, this, act);
        row->addWidget(button, 0, Qt::AlignBottom);
        return button;
    };
    buttons_.allow = add(tr("Connect and read"), [this] { Q_EMIT serversAllowed(unknown_); });
    buttons_.more = add(tr("Read more"), [this] {
        buttons_.more->hide();
        rows_.coverage = QueryRows::Coverage::kReading;
        rowsMax_ *= 10;
        advance();
    });
    buttons_.delay = add(tr("Include late rows"), &OutputPanel::delaysWanted);
    buttons_.delay->setToolTip(tr("Lengthens the watermark's delay to the measured disorder"));
    buttons_.idle = add(tr("Close when idle"), &OutputPanel::idleWanted);
    buttons_.idle->setToolTip(tr("Lets event time follow the clock after 10 s without rows"));
    return row;
}

void OutputPanel::stop(const QString& reason, bool clears)
{
    pause_.stop();
    // Closing a connection can take seconds.
    if (query_) QThreadPool::globalInstance()->start([ended = std::exchange(query_, nullptr)] {});
    rows_ = {.outputs = clears ? nullptr : rows_.outputs};
    table_->setEnabled(false);
    for (QPushButton* button : {buttons_.allow, buttons_.more, buttons_.delay, buttons_.idle})
        button->hide();
    showNote(*summary_, reason);
    if (!clears) return;
    tabs_->hide();
    plan_->clear();
    title_->hide();
    outputs_->hide();
    showRows();
}

void OutputPanel::start(const QString& title, const PreparedQuery& prepared)
{
    stop(tr("Reading\u2026"), !prepared.query);
    tabs_->show();
    showNote(*title_, title);
    plan_->setPlainText(QString::fromStdString(prepared.plan));
    unknown_ = prepared.unknownServers;
    if (!prepared.query) {
        QStringList names;
        for (const std::string& server : unknown_)
            names << plainText(server, 120);
        buttons_.allow->show();
        return showNote(*summary_,
                        tr("Not in the catalog, so not contacted: %1").arg(names.join(u", ")));
    }
    query_ = std::make_shared<LiveQuery>(prepared.query);
    rowsMax_ = kFirstRowsMax;
    headers_.clear();
    advance();
}

void OutputPanel::setWaitsAtEnd(bool waits)
{
    if (std::exchange(waitsAtEnd_, waits) != waits && table_->isEnabled()) showSummary();
}

void OutputPanel::advance()
{
    if (!isVisible()) return pause_.start(kRefreshMs);
    QElapsedTimer took;
    took.start();
    slowWork<QueryRows>(
        this, [query = query_, most = rowsMax_] { return (*query)(most); },
        [this, took, asked = std::weak_ptr(query_)](const Result<QueryRows>& rows) {
            if (asked.owner_before(query_) || query_.owner_before(asked)) return;
            if (!rows.ok()) {
                stop({}, false);
                return showNote(*summary_, errorText(rows.error(), 600), true);
            }
            take(*rows);
            const qint64 ms = pauseAfter(*rows, took.elapsed());
            if (ms >= 0) pause_.start(static_cast<int>(ms));
        });
}

void OutputPanel::take(const QueryRows& rows)
{
    const bool changed = std::exchange(rows_, rows).outputs != rows.outputs;
    if (!table_->isEnabled()) {
        const QString chosen = outputs_->currentText();
        outputs_->clear();
        for (const QueryRows::Output& output : *rows.outputs)
            outputs_->addItem(plainText(output.name, 40));
        outputs_->setCurrentText(chosen);
        outputs_->setVisible(outputs_->count() > 1);
        table_->setEnabled(true);
    }
    if (changed) showRows();
    showSummary();
}

const QueryRows::Output& OutputPanel::chosenOutput() const
{
    static const QueryRows::Output kNone;
    const auto chosen = static_cast<std::size_t>(outputs_->currentIndex());
    return rows_.outputs && chosen < rows_.outputs->size() ? rows_.outputs->at(chosen) : kNone;
}

void OutputPanel::showRows()
{
    const ResultRows& shown = chosenOutput().rows;
    const bool hasChart = chart_->showRows(shown);
    if (!hasChart && tabs_->currentWidget() == chart_) tabs_->setCurrentWidget(table_);
    tabs_->setTabEnabled(tabs_->indexOf(chart_), hasChart);
    ResultTexts texts = textsOf(shown);
    model_->setNumberColumns(texts.numbers);
    // Growing values widen their columns, but a refresh never narrows one.
    QList<int> widths;
    if (std::exchange(headers_, texts.headers) == texts.headers && !headers_.isEmpty()) {
        for (int column = 0; column < headers_.size(); ++column)
            widths << table_->columnWidth(column);
        model_->setRows(std::move(texts.rows));
    } else {
        model_->setTable(std::move(texts.headers), std::move(texts.rows));
    }
    fitColumns(*table_);
    for (int column = 0; column < widths.size(); ++column)
        table_->setColumnWidth(column, std::max(widths[column], table_->columnWidth(column)));
}

void OutputPanel::showSummary()
{
    QueryRows told = rows_;
    if (!waitsAtEnd_) told.withoutIdle.clear();
    showNote(*summary_,
             (QStringList(coverageText(told, chosenOutput())) + lossTexts(told)).join(u'\n'));
    buttons_.more->setVisible(told.coverage == QueryRows::Coverage::kRowLimit);
    // The disorder is known only when the reading is over.
    buttons_.delay->setVisible(!told.betterDelays.empty()
                               && told.coverage != QueryRows::Coverage::kReading);
    buttons_.idle->setVisible(!told.withoutIdle.empty());
}

}  // namespace foreshard::ui
