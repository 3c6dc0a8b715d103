#include "ui/board/all_jobs_view.h"

#include "ui/bridge/all_jobs.h"
#include "ui/bridge/partition_texts.h"

#include <QLabel>
#include <QStandardItemModel>
#include <QVBoxLayout>

namespace foreshard::ui {

// Shows the board a cluster whose one job has all partitions, and sends its moves to their jobs.
class AllJobsView::Link final : public EngineLink {
public:
    explicit Link(EngineBridge& cluster) : cluster_(cluster) {}

    void follow()
    {
        picture_ = std::make_shared<const ClusterSnapshot>(allJobsPicture(*cluster_.newest()));
        if (wake_) wake_();
    }

    void setListener(std::function<void()> wake) override { wake_ = std::move(wake); }
    SnapshotPtr latest() const override { return picture_; }
    std::vector<CommandReply> takeReplies() override { return {}; }
    LinkState state() const override { return cluster_.linkState(); }
    std::string description() const override { return {}; }
    bool readOnly() const override { return cluster_.readOnly(); }
    EngineSight sight() const override { return cluster_.newestSight(); }

    // The board's own bridge has asked the user. The window shows the reply.
    std::uint64_t send(Command command) override
    {
        const auto* const move = std::get_if<MovePartitionCommand>(&command.body);
        const auto own =
            move != nullptr ? jobPartitionOf(*picture_, move->partition) : std::nullopt;
        if (!own) return 0;
        return cluster_.send(MovePartitionCommand{own->partition, move->machine},
                             changeFor(*move, *picture_).title,
                             {.confirmed = true, .job = own->job});
    }

private:
    EngineBridge& cluster_;
    SnapshotPtr picture_;
    std::function<void()> wake_;
};

AllJobsView::AllJobsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent), bridge_(bridge), theme_(theme), hint_(new QLabel(this))
{
    hint_->setTextFormat(Qt::PlainText);
    hint_->setProperty("role", QStringLiteral("faint"));
    hint_->setMinimumSize(1, space::kRowHeight);
    hint_->setIndent(space::kAroundPanel);
    hint_->setText(tr("Jobs appear here when you create materialized views or sinks with SQL."));
    setFocusPolicy(Qt::StrongFocus);
    setAccessibleName(tr("Board of all jobs"));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(hint_);
    connect(&bridge, &EngineBridge::snapshotChanged, this, &AllJobsView::refresh);
    connect(&bridge, &EngineBridge::linkChanged, this, &AllJobsView::refresh);
}

// The board loses the focus while it is destroyed, and would then report a change.
AllJobsView::~AllJobsView()
{
    if (board_) board_->disconnect(this);
}

std::unique_ptr<QAbstractItemModel> AllJobsView::partitionRows() const
{
    auto rows = std::make_unique<QStandardItemModel>();
    rows->setHorizontalHeaderLabels({QObject::tr("Job"), QObject::tr("Partition"),
                                     QObject::tr("Machine"), QObject::tr("State")});
    if (!bridge_.newest()) return rows;
    const ClusterSnapshot picture = allJobsPicture(*bridge_.newest());
    for (const PartitionSnapshot& row : picture.partitions) {
        const JobPartition own = jobPartitionOf(picture, row.id).value_or(JobPartition{{}, row.id});
        QList<QStandardItem*> cells;
        for (const std::string& text :
             {own.job, std::to_string(own.partition), row.owner, std::string(nameOf(row.state))})
            cells.append(new QStandardItem(QString::fromStdString(text)));
        rows->appendRow(cells);
    }
    return rows;
}

void AllJobsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

void AllJobsView::refresh()
{
    if (!isVisible() || !bridge_.newest() || (!board_ && bridge_.newest()->catalog.empty())) return;
    if (!board_) {
        link_ = std::make_unique<Link>(bridge_);
        picture_ = std::make_unique<EngineBridge>(*link_);
        board_ = std::make_unique<ShardBoard>(*picture_, theme_, this);
        board_->setAccessibleName(accessibleName());
        qobject_cast<QBoxLayout*>(layout())->insertWidget(0, board_.get(), 1);
        setFocusProxy(board_.get());
        connect(board_.get(), &ShardBoard::previewChanged, this, &AllJobsView::showHint);
        showHint({});
    }
    picture_->access() = bridge_.access();
    // The numbers of the partitions change with the list of jobs.
    if (!board_->gestureUnderWay()) link_->follow();
}

void AllJobsView::showHint(const QString& preview)
{
    const QString usual =
        bridge_.readOnly() ? tr("Read-only. P: select partition")
                           : tr("Drag a partition to a machine.   P: select partition   M: move");
    hint_->setText(preview.isEmpty() ? usual : preview);
}

}  // namespace foreshard::ui
