#include "ui/views/correlation_view.h"

#include "engine/common/model/job/job_traits.h"
#include "ui/models/locate_hits_model.h"
#include "ui/overview/trace_path.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/views/correlation_start.h"
#include "ui/views/record_life.h"
#include "ui/widgets/hit_lanes.h"
#include "ui/widgets/plain_table.h"
#include "ui/widgets/shard_lanes.h"

#include <QApplication>
#include <QBoxLayout>
#include <QClipboard>
#include <QComboBox>
#include <QHeaderView>
#include <QLabel>
#include <QLineEdit>
#include <QPushButton>
#include <QScrollArea>
#include <QShortcut>
#include <QSpinBox>
#include <QStackedWidget>
#include <QTableView>

#include <algorithm>
#include <optional>

namespace foreshard::ui {

namespace {

constexpr int kKeyMode = 0;
constexpr int kRecordPathHeight = 144;
constexpr int kLanesHeightMax = 220;
constexpr std::size_t kHitsOfAnAnswer = 1000;  // at most, from the engine

// Digits, with or without spaces between thousands.
std::optional<Offset> offsetOf(QString text)
{
    text.remove(u' ').remove(QChar{0x202F});
    bool ok = false;
    const Offset offset = text.toULongLong(&ok);
    return ok ? std::optional{offset} : std::nullopt;
}

}  // namespace

CorrelationView::CorrelationView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      model_(new LocateHitsModel{this}),
      pages_(new QStackedWidget{this})
{
    buildQuery();
    auto* start = new CorrelationStart{bridge_, theme_, this};
    connect(start, &CorrelationStart::keyPicked, this, &CorrelationView::searchKey);
    pages_->insertWidget(kIdle, start);
    pages_->insertWidget(kLoading, buildMessage(&told_.loading));
    pages_->insertWidget(kError, buildError());
    pages_->insertWidget(kNothing, buildMessage(&told_.nothing));
    pages_->insertWidget(kResult, buildResult());
    pages_->insertWidget(kPath, buildPath());
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(query_);
    column->addWidget(pages_, 1);
    patience_.setSingleShot(true);
    patience_.setInterval(kAnswerMsMax);
    connect(&patience_, &QTimer::timeout, this, [this] {
        fail(tr("%1: no reply in %2 s: the engine may be busy reading segments: try again.")
                 .arg(what_, QString::number(kAnswerMsMax / 1000)));
    });
    connect(&bridge_, &EngineBridge::replyArrived, this, &CorrelationView::take);
    connect(&bridge_, &EngineBridge::linkChanged, this, [this] {
        if (bridge_.linkState() == LinkState::kLost && pending_ != 0)
            fail(tr("%1: the connection to the engine was lost: search again once it reconnects.")
                     .arg(what_));
    });
    connect(&bridge_, &EngineBridge::clusterReplaced, this, [this] {
        pending_ = 0;
        patience_.stop();
        pages_->setCurrentIndex(kIdle);
    });
    connect(&theme_, &Theme::changed, this, [this] { applyTheme(); });
    applyTheme();
    modeChanged();
    connect(&bridge_, &EngineBridge::figuresChanged, this, &CorrelationView::followJob);
}

// Each partition has its own offsets.
void CorrelationView::followJob()
{
    const int count = bridge_.newest() ? static_cast<int>(bridge_.newest()->partitions.size()) : 0;
    partition_->setMaximum(std::max(0, count - 1));
    partition_->setVisible(count > 1 && mode_->currentIndex() != kKeyMode);
}

QWidget* CorrelationView::buildPath()
{
    auto* page = new QWidget{this};
    found_.traced = new QLabel{page};
    found_.traced->setTextFormat(Qt::PlainText);
    found_.traced->setWordWrap(true);
    found_.path = new TracePath{bridge_, theme_, page};
    auto* column = new QVBoxLayout{page};
    column->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, space::kInCard);
    column->addWidget(found_.traced);
    column->addWidget(found_.path, 1);
    return page;
}

void CorrelationView::traceRow(const Inquiry& row)
{
    input_->clear();
    what_ = tr("Row of %1").arg(plainText(row.text, 40));
    trace(row);
}

void CorrelationView::trace(const Inquiry& inquiry)
{
    told_.loading->setText(tr("%1: searching\u2026").arg(what_));
    pages_->setCurrentIndex(kLoading);
    found_.path->trace(inquiry, [this](const Result<Findings>& found) {
        if (!found.ok()) return fail(errorText(found.error()));
        const bool isFound = !found->steps.empty();
        QStringList lines;
        if (!isFound)
            lines << tr("%1 was not found. It may have been filtered out or rejected, or be older "
                        "than the retained records.")
                         .arg(what_);
        for (const std::string& note : found->notes)
            lines << QStringLiteral("\u25B3 ") + engineText(note);
        (isFound ? found_.traced : told_.nothing)->setText(lines.join(u'\n'));
        found_.traced->setVisible(!lines.isEmpty());
        pages_->setCurrentIndex(isFound ? kPath : kNothing);
    });
}

void CorrelationView::buildQuery()
{
    query_ = new QWidget{this};
    mode_ = new QComboBox{query_};
    mode_->addItems({tr("Key"), tr("Offset")});
    mode_->setAccessibleName(tr("Search by"));
    partition_ = new QSpinBox{query_};
    partition_->setAccessibleName(tr("Partition"));
    partition_->setPrefix(tr("Partition") + u' ');
    input_ = new QLineEdit{query_};
    input_->setClearButtonEnabled(true);
    input_->setMaximumWidth(480);
    find_ = new QPushButton{tr("Find records"), query_};
    find_->setProperty("role", QStringLiteral("primary"));
    hint_ = new QLabel{query_};
    hint_->setProperty("role", QStringLiteral("failed"));
    auto* row = new QHBoxLayout{query_};
    row->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                            space::kBetweenCards);
    row->setSpacing(space::kInCard);
    row->addWidget(mode_);
    row->addWidget(partition_);
    row->addWidget(input_, 2);
    row->addWidget(find_);
    row->addWidget(hint_, 1);
    auto* back = new QPushButton{tr("New search"), query_};
    row->addWidget(back);
    connect(pages_, &QStackedWidget::currentChanged, back,
            [back](int page) { back->setVisible(page != kIdle); });
    connect(back, &QPushButton::clicked, this, [this] {
        input_->clear();
        input_->setFocus();
        checkInput();
    });
    connect(mode_, &QComboBox::currentIndexChanged, this, [this] { modeChanged(); });
    connect(input_, &QLineEdit::textChanged, this, [this] { checkInput(); });
    connect(input_, &QLineEdit::returnPressed, this, [this] { search(); });
    connect(find_, &QPushButton::clicked, this, [this] { search(); });
    setFocusProxy(input_);
}

QWidget* CorrelationView::buildMessage(QLabel** text)
{
    *text = new QLabel{this};
    (*text)->setAlignment(Qt::AlignCenter);
    (*text)->setWordWrap(true);
    (*text)->setTextFormat(Qt::PlainText);
    (*text)->setProperty("role", QStringLiteral("soft"));
    (*text)->setMargin(space::kAroundPanel);
    return *text;
}

QWidget* CorrelationView::buildError()
{
    auto* page = new QWidget{this};
    auto* frame = new QFrame{page};
    frame->setProperty("role", QStringLiteral("error"));
    told_.error = new QLabel{frame};
    told_.error->setTextFormat(Qt::PlainText);
    told_.error->setWordWrap(true);
    told_.error->setTextInteractionFlags(Qt::TextSelectableByMouse);
    auto* copy = new QPushButton{tr("Copy details"), frame};
    connect(copy, &QPushButton::clicked, this,
            [this] { QApplication::clipboard()->setText(told_.error->text()); });
    auto* row = new QHBoxLayout{frame};
    row->addWidget(told_.error, 1);
    row->addWidget(copy, 0, Qt::AlignTop);
    auto* column = new QVBoxLayout{page};
    column->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, 0);
    column->addWidget(frame);
    column->addStretch(1);
    return page;
}

QWidget* CorrelationView::buildResult()
{
    auto* page = new QWidget{this};
    found_.summary = new QLabel{page};
    found_.summary->setTextFormat(Qt::PlainText);
    found_.counts = new QLabel{page};
    found_.counts->setTextFormat(Qt::PlainText);
    found_.counts->setWordWrap(true);
    found_.counts->setProperty("role", QStringLiteral("soft"));
    auto* copy = new QPushButton{tr("Copy rows"), page};
    connect(copy, &QPushButton::clicked, this, [this] { copyRows(); });
    lanes_ = new HitLanes{theme_, page};
    auto* scroll = new QScrollArea{page};
    scroll->setWidget(lanes_);
    scroll->setWidgetResizable(true);
    scroll->setMaximumHeight(kLanesHeightMax);
    scroll->setFrameShape(QFrame::NoFrame);
    table_ = makePlainTable(model_, tr("Record locations"), page);
    table_->setObjectName(QStringLiteral("hits"));
    table_->horizontalHeader()->setDefaultSectionSize(84);
    table_->horizontalHeader()->setSectionResizeMode(LocateHitsModel::kLine, QHeaderView::Stretch);
    table_->setColumnWidth(LocateHitsModel::kCertainty, 104);
    table_->setColumnWidth(LocateHitsModel::kShard, 72);
    table_->setColumnWidth(LocateHitsModel::kOffsets, 156);
    table_->setColumnWidth(LocateHitsModel::kCheckpoint, 124);
    // The sentence above has them for the chosen row.
    for (const int column :
         {LocateHitsModel::kFrame, LocateHitsModel::kBox, LocateHitsModel::kFile})
        table_->setColumnHidden(column, true);
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            [this](const QModelIndex& current) {
                if (!current.isValid()) return;
                const LocateHit& hit = model_->hits()[static_cast<std::size_t>(current.row())];
                bridge_.selectShard(hit.shard);
                tellLife(hit);
            });
    auto* copyKey = new QShortcut{QKeySequence::Copy, table_};
    copyKey->setContext(Qt::WidgetShortcut);
    connect(copyKey, &QShortcut::activated, this, [this] { copyRows(); });
    auto* head = new QHBoxLayout;
    head->addWidget(found_.summary);
    head->addSpacing(space::kAroundPanel);
    head->addWidget(found_.counts, 1);
    head->addWidget(copy);
    auto* column = new QVBoxLayout{page};
    column->setContentsMargins(space::kAroundPanel, 0, space::kAroundPanel, space::kAroundPanel);
    column->setSpacing(space::kBetweenCards);
    found_.life = new QLabel{page};
    found_.life->setTextFormat(Qt::PlainText);
    found_.life->setWordWrap(true);
    column->addLayout(head);
    column->addWidget(found_.life);
    found_.record = new TracePath{bridge_, theme_, page};
    found_.record->setFixedHeight(kRecordPathHeight);
    found_.record->hide();
    column->addWidget(found_.record);
    column->addWidget(scroll);
    column->addWidget(table_, 1);
    found_.owners = new ShardLanes{ShardLanes::Kind::kOwner, bridge_, theme_, page};
    found_.owners->hide();
    column->addWidget(found_.owners, 1);
    return page;
}

void CorrelationView::resizeEvent(QResizeEvent* event)
{
    QWidget::resizeEvent(event);
    shareHeight();
}

// Few hits leave room to show where their shards have been since.
void CorrelationView::shareHeight()
{
    const int left = height() - (bridge_.insight().inquire ? kRecordPathHeight : 0)
                     - model_->rowCount() * space::kRowHeight;
    const bool room = left >= ShardLanes::kPageHeightMin;
    found_.owners->setVisible(room);
    if (room) return endBehindLastRow(*table_);
    table_->setMaximumHeight(QWIDGETSIZE_MAX);
}

void CorrelationView::applyTheme() { found_.summary->setFont(theme_.title()); }

void CorrelationView::modeChanged()
{
    const bool byKey = mode_->currentIndex() == kKeyMode;
    input_->setPlaceholderText(byKey ? tr("Key, exactly as in the stream")
                                     : tr("Record number in the job: 0, 1, 2\u2026"));
    input_->setAccessibleName(byKey ? tr("Key to find") : tr("Stream offset to find"));
    followJob();
    checkInput();
}

void CorrelationView::checkInput()
{
    if (input_->text().isEmpty() && pending_ == 0) {
        found_.path->cancel();
        pages_->setCurrentIndex(kIdle);
    }
    const bool byKey = mode_->currentIndex() == kKeyMode;
    const bool wrong = !byKey && !input_->text().isEmpty() && !offsetOf(input_->text());
    hint_->setText(wrong ? tr("An offset is a whole number, starting at 0") : QString{});
    find_->setEnabled(!wrong && !input_->text().isEmpty());
}

void CorrelationView::search()
{
    if (!find_->isEnabled()) return;
    if (mode_->currentIndex() == kKeyMode)
        searchKey(input_->text() == plainText(picked_) ? picked_ : input_->text().toStdString());
    else
        locate({false, *offsetOf(input_->text()), {}});
}

void CorrelationView::searchKey(const Bytes& key)
{
    mode_->setCurrentIndex(kKeyMode);
    picked_ = key;
    findChild<CorrelationStart*>()->remember(key);
    input_->setText(plainText(key));
    locate({true, 0, key});
}

void CorrelationView::searchOffset(Offset offset)
{
    mode_->setCurrentIndex(kKeyMode + 1);
    input_->setText(QString::number(offset));
    if (const std::optional<ShardId> shard = bridge_.selectedShard())
        partition_->setValue(static_cast<int>(partitionOfShard(*shard)));
    search();
}

void CorrelationView::locate(LocateCommand what)
{
    const SnapshotPtr& now = bridge_.newest();
    what_ = what.byKey ? tr("Key %1").arg(plainText(what.key))
                       : tr("Offset %1").arg(formatOffset(what.offset));
    if (!what.byKey && now && !now->partitions.empty())
        what.partition = static_cast<std::uint32_t>(partition_->value());
    pending_ = 0;
    if (now && !traitsOfStages(now->stages.size()).recordsHaveKey)
        return trace({.kind = what.byKey ? InquiryKind::kKey : InquiryKind::kOffset,
                      .text = what.key,
                      .origins = {what.offset},
                      .partition = what.partition});
    sending_ = true;
    const QString text = what.byKey ? tr("Locate key %1").arg(plainText(what.key))
                                    : tr("Locate offset %1").arg(formatOffset(what.offset));
    const std::uint64_t id = bridge_.send(std::move(what), text);
    sending_ = false;
    if (id == 0) return;  // refused, and take() has said why
    pending_ = id;
    told_.loading->setText(tr("%1: searching\u2026").arg(what_));
    pages_->setCurrentIndex(kLoading);
    patience_.start();
}

void CorrelationView::fail(const QString& message)
{
    pending_ = 0;
    patience_.stop();
    told_.error->setText(message);
    pages_->setCurrentIndex(kError);
}

void CorrelationView::take(const CommandReply& reply)
{
    const bool ours = sending_ ? reply.id == 0 : pending_ != 0 && reply.id == pending_;
    if (!ours) return;
    pending_ = 0;
    patience_.stop();
    if (!reply.ok) {
        fail(errorText(reply.error()));
        return;
    }
    const QString asked =
        tr("%1 segments checked, %2 candidates")
            .arg(formatCount(reply.segments.asked), formatCount(reply.segments.maybe));
    if (reply.hits.empty()) {
        told_.nothing->setText(
            tr("%1 was not found: %2. It may be older than the retained records.")
                .arg(what_, asked));
        pages_->setCurrentIndex(kNothing);
        return;
    }
    model_->setHits(reply.hits);
    lanes_->setHits(model_->hits());
    shareHeight();
    const auto verified = std::count_if(reply.hits.begin(), reply.hits.end(),
                                        [](const LocateHit& hit) { return hit.verified; });
    const auto maybe = static_cast<std::ptrdiff_t>(reply.hits.size()) - verified;
    found_.summary->setText(tr("%1, in frames: %2 verified, %3 maybe")
                                .arg(what_, QString::number(verified), QString::number(maybe)));
    std::uint64_t records = 0;
    for (const LocateHit& hit : reply.hits)
        records += hit.records;
    found_.counts->setText(
        reply.hits.size() < kHitsOfAnAnswer
            ? tr("%1 records; %2").arg(formatCount(records), asked)
            : tr("%1 records in the first %2 frames; there may be more. Search by "
                 "offset for a later one.")
                  .arg(formatCount(records), formatCount(kHitsOfAnAnswer)));
    tellLife(model_->hits().front());
    pages_->setCurrentIndex(kResult);
}

void CorrelationView::tellLife(const LocateHit& hit)
{
    QString text = tr("Stored in %1 at %2").arg(plainText(hit.file)).arg(hit.position);
    const bool draws = hit.verified && bridge_.insight().inquire;
    found_.record->setVisible(draws);
    if (draws)
        found_.record->trace({.kind = InquiryKind::kSource,
                              .origins = {hit.lastOffset},
                              .partition = partitionOfShard(hit.shard)},
                             [this](const Result<Findings>& found) {
                                 found_.record->setVisible(found.ok() && !found->steps.empty());
                             });
    else if (hit.verified && bridge_.newest())
        text.prepend(lifeOf(hit, *bridge_.newest()) + QLatin1Char('\n'));
    found_.life->setText(text);
}

void CorrelationView::copyRows() const
{
    QList<int> rows;
    for (const QModelIndex& index : table_->selectionModel()->selectedRows())
        rows << index.row();
    if (rows.isEmpty())
        for (int row = 0; row < model_->rowCount(); ++row)
            rows << row;
    std::sort(rows.begin(), rows.end());
    QStringList lines;
    for (const int row : rows) {
        QStringList cells;
        for (int column = 0; column < model_->columnCount(); ++column)
            cells << model_->index(row, column).data().toString();
        lines << cells.join(u'\t');
    }
    QApplication::clipboard()->setText(lines.join(u'\n'));
}

}  // namespace foreshard::ui
