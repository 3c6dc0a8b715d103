#include "ui/widgets/plain_cell_delegate.h"

#include "ui/theme/tokens.h"

#include <QPainter>

#include <cmath>

namespace foreshard::ui {

void PlainCellDelegate::paint(QPainter* painter, const QStyleOptionViewItem& option,
                              const QModelIndex& index) const
{
    // The few chosen cells, and those with a picture, are the style's.
    const QStyle::State chosen = QStyle::State_Selected | QStyle::State_HasFocus;
    if ((option.state & chosen) != 0 || index.data(Qt::DecorationRole).isValid())
        return QStyledItemDelegate::paint(painter, option, index);
    const QString text = index.data(Qt::DisplayRole).toString();
    if (text.isEmpty()) return;
    const QVariant own = index.data(Qt::FontRole);
    const QFont font = own.isValid() ? own.value<QFont>() : option.font;
    const QVariant ink = index.data(Qt::ForegroundRole);
    const QVariant side = index.data(Qt::TextAlignmentRole);
    painter->setFont(font);
    painter->setPen(ink.isValid() ? ink.value<QBrush>().color()
                                  : option.palette.color(QPalette::Text));
    const QRect room = option.rect.adjusted(space::kInCard, 0, -2 * space::kInCard, 0);
    const QStaticText& shown = laidOut(text, font, room.width(), option.textElideMode);
    const QSizeF size = shown.size();
    const bool right = side.isValid() && (side.toInt() & Qt::AlignRight) != 0;
    painter->drawStaticText(QPointF(right ? room.right() + 1 - size.width() : room.left(),
                                    std::round(room.top() + (room.height() - size.height()) / 2)),
                            shown);
}

const QStaticText& PlainCellDelegate::laidOut(const QString& text, const QFont& font, int room,
                                              Qt::TextElideMode elide) const
{
    const Key key{text, {room, qHash(font)}};
    if (const QStaticText* known = texts_.object(key)) return *known;
    auto* made = new QStaticText(QFontMetrics(font).elidedText(text, elide, room));
    made->setTextFormat(Qt::PlainText);
    made->prepare({}, font);
    texts_.insert(key, made);
    return *made;
}

}  // namespace foreshard::ui
