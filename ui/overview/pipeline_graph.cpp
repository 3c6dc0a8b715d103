#include "ui/overview/pipeline_graph.h"

#include "ui/overview/waiting_notice.h"

#include <QEvent>
#include <QPainter>
#include <QResizeEvent>
#include <QScrollBar>

#include <algorithm>
#include <map>
#include <numeric>

namespace foreshard::ui {
namespace {

constexpr int kColumnGapMin = 20;
constexpr int kStageWidthMin = 148;
constexpr int kCompactStageWidthMin = 104;
constexpr int kGraphHeightMax = 330;
constexpr int kArrowLength = space::kInCard;

void curveTo(QPainterPath& path, QPointF end)
{
    const QPointF start = path.currentPosition();
    const double middle = (start.x() + end.x()) / 2;
    path.cubicTo({middle, start.y()}, {middle, end.y()}, end);
}

}  // namespace

PipelineGraph::PipelineGraph(const Theme& theme, QWidget* parent)
    : QScrollArea(parent), theme_(theme)
{
    setAccessibleName(tr("Graph of the stages"));
    setFrameShape(QFrame::NoFrame);
    setFocusPolicy(Qt::NoFocus);
    setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setWidget(new QWidget(this));
}

void PipelineGraph::setNodes(std::vector<PipelineNode> nodes)
{
    if (nodes.size() != nodes_.size()) compact_ = false;
    nodes_ = std::move(nodes);
    while (cards_.size() < nodes_.size()) {
        StageCard* card = cards_.emplace_back(new StageCard(theme_, widget()));
        connect(card, &StageCard::clicked, this,
                [this, card] { Q_EMIT viewWanted(card->stage().view, card->stage().title); });
        connect(card, &StageCard::lineWanted, this, [this, card](std::uint32_t line) {
            if (!editJobAt(*this, line)) Q_EMIT viewWanted(card->stage().view, card->stage().title);
        });
    }
    for (std::size_t i = 0; i < cards_.size(); ++i) {
        cards_[i]->setVisible(i < nodes_.size());
        if (i < nodes_.size()) cards_[i]->setStage(nodes_[i].card);
    }
    arrange();
}

void PipelineGraph::resizeEvent(QResizeEvent* event)
{
    QScrollArea::resizeEvent(event);
    if (event->size().width() > event->oldSize().width() + 2 * kColumnGapMin) compact_ = false;
    arrange();
}

void PipelineGraph::arrange()
{
    if (nodes_.empty()) return;
    const int columns = std::ranges::max_element(nodes_, {}, &PipelineNode::column)->column + 1;
    const int gap = std::max(kColumnGapMin, width() / columns / 9);
    const int share = (width() + gap) / columns - gap;
    for (StageCard* card : cards_)
        card->setCompact(compact_);
    if (!compact_ && (share < kStageWidthMin || placeCards(share, gap) > kGraphHeightMax)) {
        compact_ = true;
        for (StageCard* card : cards_)
            card->setCompact(true);
    }
    const int cardWidth = std::max(kCompactStageWidthMin, share);
    widget()->resize(columns * (cardWidth + gap) - gap,
                     routeLinks(placeCards(cardWidth, gap), gap));
    const int bar = widget()->width() > width() ? horizontalScrollBar()->sizeHint().height() : 0;
    setFixedHeight(widget()->height() + bar);
    widget()->update();
}

int PipelineGraph::placeCards(int cardWidth, int gap)
{
    std::map<int, int> heights;  // by column
    int tallest = 0;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        cards_[i]->resize(cardWidth, cards_[i]->heightForWidth(cardWidth));
        tallest =
            std::max(tallest, heights[nodes_[i].column] += cards_[i]->height() + space::kInCard);
    }
    // Sources follow the order of their readers, so that their links do not cross.
    std::vector<std::size_t> order(nodes_.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_sort(order, {}, [this](std::size_t i) {
        const auto reads = [i](const PipelineNode& node) {
            return std::ranges::count(node.inputs, i) > 0;
        };
        return nodes_[i].column == 0 ? std::ranges::find_if(nodes_, reads) - nodes_.begin() : 0;
    });
    std::map<int, int> used;
    for (const std::size_t i : order) {
        const int column = nodes_[i].column;
        cards_[i]->move(column * (cardWidth + gap), (tallest - heights[column]) / 2 + used[column]);
        used[column] += cards_[i]->height() + space::kInCard;
    }
    return tallest - space::kInCard;
}

// A link that skips columns goes straight if no card is in its way, and otherwise below the cards.
int PipelineGraph::routeLinks(int bottom, int gap)
{
    links_.clear();
    for (std::size_t to = 0; to < nodes_.size(); ++to) {
        const QPoint end(cards_[to]->x() - kArrowLength, cards_[to]->geometry().center().y());
        for (const std::size_t from : nodes_[to].inputs) {
            const QPoint start(cards_[from]->geometry().right() + 1,
                               cards_[from]->geometry().center().y());
            QPainterPath path(start);
            if (nodes_[to].column > nodes_[from].column + 1) {
                QRect lane(start.x() + gap, start.y() - space::kUnit,
                           cards_[to]->x() - start.x() - 2 * gap, space::kInCard + 1);
                const auto isInTheWay = [&lane](const StageCard* card) {
                    return !card->isHidden() && card->geometry().intersects(lane);
                };
                while (std::ranges::any_of(cards_, isInTheWay))
                    lane.translate(0, space::kInCard);
                bottom = std::max(bottom, lane.bottom());
                curveTo(path, QPoint(lane.left(), lane.center().y()));
                path.lineTo(lane.right(), lane.center().y());
            }
            curveTo(path, end);
            links_.push_back({from, path});
        }
    }
    return bottom;
}

// QScrollArea filters the events of its widget.
bool PipelineGraph::eventFilter(QObject* watched, QEvent* event)
{
    if (watched == widget() && event->type() == QEvent::Paint) paintLinks();
    return QScrollArea::eventFilter(watched, event);
}

void PipelineGraph::paintLinks() const
{
    const Tokens& tokens = theme_.tokens();
    QPainter painter(widget());
    painter.setRenderHint(QPainter::Antialiasing);
    for (const Link& link : links_) {
        const StageLink& flow = nodes_[link.from].output;
        const QColor& ink = flow.blocked   ? tokens.loadMedium
                            : flow.flowing ? tokens.accent
                                           : tokens.lineStrong;
        painter.strokePath(link.path, QPen(ink, 2));
        const QPointF base = link.path.currentPosition();
        QPainterPath head(base + QPointF(kArrowLength, 0));
        head.lineTo(base + QPointF(0, space::kUnit + 1));
        head.lineTo(base - QPointF(0, space::kUnit + 1));
        painter.fillPath(head, ink);
    }
}

}  // namespace foreshard::ui
