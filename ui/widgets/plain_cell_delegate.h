#pragma once
// Draws cells that are only a text, as the style sheet would, in a tenth of its time: a table of
// figures is drawn anew twice a second.
#include <QCache>
#include <QStaticText>
#include <QStyledItemDelegate>

#include <utility>

namespace foreshard::ui {

class PlainCellDelegate final : public QStyledItemDelegate {
    Q_OBJECT
public:
    using QStyledItemDelegate::QStyledItemDelegate;

    void paint(QPainter* painter, const QStyleOptionViewItem& option,
               const QModelIndex& index) const override;

private:
    using Key = std::pair<QString, std::pair<int, std::size_t>>;  // text, room, font
    static constexpr int kTextsKept = 4000;

    const QStaticText& laidOut(const QString& text, const QFont& font, int room,
                               Qt::TextElideMode elide) const;

    // Most cells say the same as before.
    mutable QCache<Key, QStaticText> texts_{kTextsKept};
};

}  // namespace foreshard::ui
