#include "ui/overview/job_graph.h"

#include <QPainter>
#include <QPainterPath>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr int kBranchLength = space::kAroundPanel;

void paintArrowHead(QPainter& painter, QPointF tip)
{
    QPainterPath head(tip);
    head.lineTo(tip + QPointF(-space::kInCard, -space::kUnit - 1));
    head.lineTo(tip + QPointF(-space::kInCard, space::kUnit + 1));
    painter.fillPath(head, painter.pen().color());
}

}  // namespace

JobGraph::JobGraph(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setAccessibleName(tr("Job graph"));
    source_ = addCard();
    for (std::size_t i = 0; i < JobStages::kOperatorsMax; ++i)
        operators_.push_back(addCard());
    sink_ = addCard();
    setStages(stagesOf({}, StageMoment::kStored));
}

StageCard* JobGraph::addCard()
{
    auto* card = new StageCard(theme_, this);
    card->setAccessibleName(tr("Operator"));
    connect(card, &StageCard::clicked, this,
            [this, card] { Q_EMIT viewWanted(card->stage().view); });
    return card;
}

void JobGraph::setStages(JobStages stages)
{
    stages_ = std::move(stages);
    source_->setStage(stages_.source);
    sink_->setStage(stages_.sink);
    for (std::size_t i = 0; i < operators_.size(); ++i) {
        operators_[i]->setVisible(i < stages_.operators.size());
        if (i < stages_.operators.size()) operators_[i]->setStage(stages_.operators[i]);
    }
    QStringList links{stages_.input.rate, stages_.input.lag, stages_.output.rate,
                      stages_.output.lag};
    links.removeAll(QString());
    setAccessibleDescription(links.join(QStringLiteral(", ")));
    arrange();
    update();
}

void JobGraph::resizeEvent(QResizeEvent*) { arrange(); }

void JobGraph::arrange()
{
    const QFontMetrics labels(theme_.label());
    int gap = width() * 11 / 100;
    for (const QString& text :
         {stages_.input.rate, stages_.input.lag, stages_.output.rate, stages_.output.lag})
        gap = std::max(gap, labels.horizontalAdvance(text) + kBranchLength + space::kInCard);
    const int cards = width() - 2 * gap;
    const int sourceWidth = cards * 33 / 100;
    const int operatorWidth = cards * 41 / 100;
    const int sinkWidth = cards - sourceWidth - operatorWidth;
    int cardHeight =
        std::max(source_->heightForWidth(sourceWidth), sink_->heightForWidth(sinkWidth));
    for (std::size_t i = 0; i < stages_.operators.size(); ++i)
        cardHeight = std::max(cardHeight, operators_[i]->heightForWidth(operatorWidth));
    int top = 0;
    for (std::size_t i = 0; i < stages_.operators.size(); ++i, top += cardHeight + space::kInCard)
        operators_[i]->setGeometry(sourceWidth + gap, top, operatorWidth, cardHeight);
    const int total = top - space::kInCard;
    source_->setGeometry(0, (total - cardHeight) / 2, sourceWidth, cardHeight);
    sink_->setGeometry(width() - sinkWidth, source_->y(), sinkWidth, cardHeight);
    setFixedHeight(total);
}

void JobGraph::paintLink(QPainter& painter, const StageLink& link, const StageCard& end) const
{
    const Tokens& tokens = theme_.tokens();
    const bool input = &end == source_;
    const QRect first = operators_.front()->geometry();
    const int operatorEdge = input ? first.left() : first.right() + 1;
    const int fork = operatorEdge + (input ? -kBranchLength : kBranchLength);
    const QPoint endEdge(input ? end.geometry().right() + 1 : end.x(), end.geometry().center().y());
    const QColor& ink = link.blocked   ? tokens.loadMedium
                        : link.flowing ? tokens.accent
                                       : tokens.lineStrong;
    painter.setPen(QPen(ink, 2));
    const QPoint head(space::kInCard, 0);
    painter.drawLine(input ? endEdge : endEdge - head, QPoint(fork, endEdge.y()));
    for (std::size_t i = 0; i < stages_.operators.size(); ++i) {
        const QPoint edge(operatorEdge, operators_[i]->geometry().center().y());
        painter.drawLine(fork, endEdge.y(), fork, edge.y());
        painter.drawLine(QPoint(fork, edge.y()), input ? edge - head : edge);
        if (input) paintArrowHead(painter, edge);
    }
    if (!input) paintArrowHead(painter, endEdge);
    const int far = stages_.operators.size() > 1 ? fork : operatorEdge;
    const int reach = QFontMetrics(theme_.label()).height() + space::kRadius;
    const QRect room =
        QRect(QPoint(far, endEdge.y() - reach), endEdge + QPoint(0, reach)).normalized();
    painter.setFont(theme_.label());
    painter.setPen(tokens.text);
    painter.drawText(room, Qt::AlignHCenter | Qt::AlignTop, link.rate);
    painter.setPen(tokens.textSoft);
    painter.drawText(room, Qt::AlignHCenter | Qt::AlignBottom, link.lag);
}

void JobGraph::paintEvent(QPaintEvent*)
{
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    paintLink(painter, stages_.input, *source_);
    paintLink(painter, stages_.output, *sink_);
}

}  // namespace foreshard::ui
