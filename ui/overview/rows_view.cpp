#include "ui/overview/rows_view.h"

#include "ui/bridge/work_aside.h"
#include "ui/models/text_rows_model.h"
#include "ui/overview/waiting_notice.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"

#include <QAction>
#include <QBoxLayout>
#include <QDateTime>
#include <QLabel>
#include <QPushButton>

namespace foreshard::ui {
namespace {

constexpr int kAccountLinesSeen = 9;

QLabel* makeAccountLabel(QWidget* parent)
{
    auto* label = new QLabel(parent);
    label->setTextFormat(Qt::PlainText);
    label->setWordWrap(true);
    label->setTextInteractionFlags(Qt::TextSelectableByMouse);
    return label;
}

}  // namespace

RowsView::RowsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      counts_(new TextRowsModel(QStringList{tr("Source or stage")} + accountPartTitles(), this)),
      account_(makePlainTable(counts_, tr("Where are my rows?"), this)),
      rows_(new TextRowsModel({tr("Row")}, this)),
      list_(makePlainTable(rows_, tr("Rows of the chosen number"), this))
{
    counts_->setNumberColumns({1, 2, 3, 4, 5, 6, 7});
    account_->setSelectionBehavior(QAbstractItemView::SelectItems);
    account_->setSelectionMode(QAbstractItemView::SingleSelection);
    account_->horizontalHeader()->setSectionResizeMode(QHeaderView::ResizeToContents);
    account_->horizontalHeader()->setMinimumSectionSize(2 * space::kRowHeight);
    account_->horizontalHeader()->setStretchLastSection(true);
    connect(account_->selectionModel(), &QItemSelectionModel::currentChanged, this,
            &RowsView::listRows);
    list_->horizontalHeader()->setStretchLastSection(true);
    list_->hide();
    QLabel* const introduction = makeAccountLabel(this);
    introduction->setProperty("role", QStringLiteral("soft"));
    introduction->setText(
        tr("Each input row is emitted, filtered, late, rejected or waiting. Select a number for "
           "its rows and its remedy."));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kBetweenCards, space::kAroundPanel,
                               space::kAroundPanel);
    column->setSpacing(space::kInCard);
    column->addWidget(introduction);
    column->addWidget(account_);
    column->addWidget(buildNote(theme));
    column->addWidget(list_, 1);
    column->addStretch(0);
    setFocusProxy(account_);
    connect(&bridge_, &EngineBridge::figuresChanged, this, &RowsView::refresh);
    connect(&bridge_, &EngineBridge::clusterReplaced, this,
            [this] { account_->setCurrentIndex({}); });
}

QWidget* RowsView::buildNote(const Theme& theme)
{
    auto* panel = new QFrame(this);
    panel->setProperty("role", QStringLiteral("panel"));
    title_ = makeAccountLabel(panel);
    title_->setFont(theme.title());
    connect(&theme, &Theme::changed, this, [this, &theme] { title_->setFont(theme.title()); });
    meaning_ = makeAccountLabel(panel);
    listed_ = makeAccountLabel(panel);
    listed_->setProperty("role", QStringLiteral("soft"));
    again_ = new QPushButton(tr("Refresh rows"), panel);
    connect(again_, &QPushButton::clicked, this, &RowsView::listRows);
    edit_ = new QPushButton(tr("Edit the query\u2026"), panel);
    edit_->setProperty("role", QStringLiteral("primary"));
    connect(edit_, &QPushButton::clicked, this, [this] {
        if (QAction* const action = editJobAction(*this)) action->trigger();
    });
    auto* head = new QHBoxLayout;
    head->addWidget(title_, 1);
    head->addWidget(again_);
    head->addWidget(edit_);
    auto* column = new QVBoxLayout(panel);
    column->addLayout(head);
    column->addWidget(meaning_);
    column->addWidget(listed_);
    return panel;
}

void RowsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    const bool hadChoice = account_->currentIndex().isValid();
    refresh();
    if (hadChoice) listRows();
}

void RowsView::refresh()
{
    if (!isVisible() || !bridge_.snapshot()) return;
    lines_ = accountLinesOf(*bridge_.snapshot(), bridge_.rewound());
    std::vector<QStringList> rows;
    for (const AccountLine& line : lines_) {
        QStringList& row = rows.emplace_back(line.title);
        for (const std::optional<std::uint64_t>& count : line.counts)
            row << (count ? formatCount(*count) : unknownText());
        constexpr int kEmitted = static_cast<int>(AccountPart::kEmitted);
        if (line.joins && line.counts[kEmitted])
            row[kEmitted + 1].prepend(tr("Joined or unmatched") + QStringLiteral(": "));
        // The next stage counts a pre-aggregated row as the rows that it stands for.
        if (line.shuffles && line.count(AccountPart::kOutput) < line.count(AccountPart::kEmitted))
            row.back() = tr("%1 as %2 rows").arg(row[kEmitted + 1], row.back());
    }
    counts_->setRows(std::move(rows));
    account_->setFixedHeight(
        account_->horizontalHeader()->sizeHint().height() + 2 * account_->frameWidth()
        + std::min(counts_->rowCount(), kAccountLinesSeen) * space::kRowHeight);
    if (!account_->currentIndex().isValid()) choose({});
    explain();
}

void RowsView::choose(const QString& title, std::optional<AccountPart> part)
{
    using P = AccountPart;
    QModelIndex best;
    std::uint64_t most = 0;
    for (int row = 0; row < std::ssize(lines_); ++row) {
        const AccountLine& line = lines_[static_cast<std::size_t>(row)];
        if (!title.isEmpty() && line.title != title) continue;
        if (!best.isValid()) best = counts_->index(row, 1);
        for (const P one : {P::kLate, P::kRejected, P::kWaiting}) {
            if (one != part.value_or(one) || line.count(one) <= most) continue;
            if (one == P::kWaiting && title.isEmpty() && !line.holdsOutput) continue;
            most = line.count(one);
            best = counts_->index(row, 1 + static_cast<int>(one));
        }
    }
    if (best.isValid()) account_->setCurrentIndex(best);
}

AccountNote RowsView::explain()
{
    const QModelIndex chosen = account_->currentIndex();
    if (!bridge_.snapshot()) return {};
    // The snapshot may be newer than the table.
    const std::vector<AccountLine> lines = accountLinesOf(*bridge_.snapshot(), bridge_.rewound());
    if (!chosen.isValid() || chosen.row() >= std::ssize(lines)) return {};
    const AccountLine& line = lines[static_cast<std::size_t>(chosen.row())];
    const int part = std::max(0, chosen.column() - 1);
    AccountNote note =
        explainCount(*bridge_.snapshot(), line, static_cast<AccountPart>(part), lateByMs_);
    if (!bridge_.insight().inquire || bridge_.rewound()) note.rows.reset();
    title_->setText(QStringLiteral("%1 \u00B7 %2").arg(line.title, accountPartTitles().at(part)));
    meaning_->setText((note.meaning + u'\n' + note.remedy).trimmed());
    edit_->setVisible(!note.remedy.isEmpty() && editJobAction(*this) != nullptr);
    again_->setVisible(note.rows.has_value());
    return note;
}

void RowsView::listRows()
{
    lateByMs_ = 0;
    list_->hide();
    std::optional<Inquiry> inquiry = explain().rows;
    listed_->setVisible(inquiry.has_value());
    listed_->setText(tr("Searching the buffer boxes\u2026"));
    isOutdated_ = isListing_;
    if (!inquiry || std::exchange(isListing_, true)) return;
    inquiry->partitions = static_cast<std::uint32_t>(bridge_.newest()->partitions.size());
    workAside(this, bridge_.insight().inquire(*inquiry),
              [this, kind = inquiry->kind](const Result<Findings>& found) {
                  isListing_ = false;
                  if (isOutdated_) return listRows();
                  found.ok() ? showFindings(kind, *found)
                             : listed_->setText(errorText(found.error()));
              });
}

void RowsView::showFindings(InquiryKind kind, const Findings& found)
{
    const bool isRejected = kind == InquiryKind::kRejected;
    std::vector<QStringList> rows;
    rows.reserve(found.rows.size());
    for (const ListedRow& row : found.rows)
        rows.push_back({isRejected ? engineText(row.place) : formatEventTime(row.timeMs),
                        isRejected ? engineText(row.reason) : formatEventTime(row.watermarkMs),
                        plainText(row.text)});
    QStringList headers{tr("Event time (UTC)"), kind == InquiryKind::kLate
                                                    ? tr("Watermark on arrival")
                                                    : tr("Waits for watermark")};
    if (isRejected) headers = {tr("Position"), tr("Reason")};
    rows_->setTable(headers << tr("Row"), std::move(rows));
    list_->resizeColumnToContents(0);
    list_->resizeColumnToContents(1);
    list_->setVisible(!found.rows.empty());
    QStringList texts{found.rows.empty()
                          ? tr("The buffer boxes retain none of these rows.")
                          : tr("Newest rows at %1 UTC: %2. The list does not refresh by itself.")
                                .arg(formatTime(QDateTime::currentMSecsSinceEpoch()).left(8))
                                .arg(found.rows.size())};
    for (const std::string& note : found.notes)
        texts << engineText(note);
    listed_->setText(texts.join(u'\n'));
    lateByMs_ = found.lateByMs;
    explain();
}

}  // namespace foreshard::ui
