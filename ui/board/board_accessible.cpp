#include "ui/board/board_accessible.h"

#include "ui/board/board_choice.h"
#include "ui/board/shard_board.h"
#include "ui/theme/formatting.h"

#include <QAccessible>
#include <QAccessibleWidget>

#include <algorithm>
#include <map>
#include <variant>

namespace foreshard::ui {
namespace {

// A card, the header of a frame, or the column of a node.
using Part = std::variant<ShardId, FrameKey, NodeId>;

class PartAccessible final : public QAccessibleInterface {
public:
    PartAccessible(ShardBoard& board, Part part) : board_(board), part_(part) {}

    Part part() const { return part_; }
    bool isValid() const override { return !place().isNull(); }
    QObject* object() const override { return nullptr; }
    QWindow* window() const override { return board_.window()->windowHandle(); }
    QRect rect() const override
    {
        return {board_.viewport()->mapToGlobal(place().topLeft()), place().size()};
    }
    QAccessibleInterface* parent() const override
    {
        return QAccessible::queryAccessibleInterface(&board_);
    }
    QAccessibleInterface* child(int) const override { return nullptr; }
    QAccessibleInterface* childAt(int, int) const override { return nullptr; }
    int childCount() const override { return 0; }
    int indexOfChild(const QAccessibleInterface*) const override { return -1; }
    QAccessible::Role role() const override
    {
        return std::holds_alternative<NodeId>(part_) ? QAccessible::ColumnHeader
                                                     : QAccessible::ListItem;
    }
    QAccessible::State state() const override
    {
        QAccessible::State state;
        if (const auto* frame = std::get_if<FrameKey>(&part_)) {
            state.selectable = state.focusable = true;
            state.selected = board_.selectedFrame() == *frame;
            state.focused = state.selected && board_.hasFocus();
        }
        const auto* shard = std::get_if<ShardId>(&part_);
        if (shard == nullptr) return state;
        const std::vector<ShardId> chosen = board_.chosenShards();
        state.selectable = state.focusable = true;
        state.selected = std::binary_search(chosen.begin(), chosen.end(), *shard);
        state.focused = board_.hasFocus() && board_.focusedShard() == *shard;
        return state;
    }
    QString text(QAccessible::Text text) const override
    {
        if (text != QAccessible::Name) return {};
        return std::visit([this](auto id) { return board_.textOf(id); }, part_);
    }
    void setText(QAccessible::Text, const QString&) override {}

private:
    QRect place() const
    {
        if (const auto* frame = std::get_if<FrameKey>(&part_)) return board_.headerRect(*frame);
        const auto* shard = std::get_if<ShardId>(&part_);
        return shard != nullptr ? board_.cardRect(*shard)
                                : board_.columnRect(std::get<NodeId>(part_));
    }

    ShardBoard& board_;
    Part part_;
};

class BoardAccessible final : public QAccessibleWidget {
public:
    explicit BoardAccessible(ShardBoard& board)
        : QAccessibleWidget(&board, QAccessible::List), board_(board)
    {
    }
    ~BoardAccessible() override
    {
        for (const auto& [part, id] : known_)
            QAccessible::deleteAccessibleInterface(id);
    }
    BoardAccessible(const BoardAccessible&) = delete;
    BoardAccessible& operator=(const BoardAccessible&) = delete;

    int childCount() const override { return static_cast<int>(parts().size()); }
    QAccessibleInterface* child(int index) const override
    {
        const QList<Part> all = parts();
        return index < 0 || index >= all.size() ? nullptr : interfaceOf(all[index]);
    }
    int indexOfChild(const QAccessibleInterface* child) const override
    {
        const auto* one = dynamic_cast<const PartAccessible*>(child);
        return one == nullptr ? -1 : static_cast<int>(parts().indexOf(one->part()));
    }
    QAccessibleInterface* childAt(int x, int y) const override
    {
        for (const Part& part : parts())
            if (QAccessibleInterface* one = interfaceOf(part); one->rect().contains(x, y))
                return one;
        return nullptr;
    }
    QAccessibleInterface* focusChild() const override
    {
        if (const auto frame = board_.selectedFrame(); frame && board_.hasFocus())
            return interfaceOf(*frame);
        const auto shard = board_.focusedShard();
        if (!board_.hasFocus() || !shard || board_.cardRect(*shard).isNull()) return nullptr;
        return interfaceOf(*shard);
    }

private:
    // Cards first: they lie on the columns.
    QList<Part> parts() const
    {
        QList<Part> all;
        for (const ShardId shard : board_.shownShards())
            all.append(shard);
        for (const auto& [frame, place] : board_.places().frames)
            all.append(frame);
        for (const NodeId node : board_.shownNodes())
            all.append(node);
        return all;
    }
    QAccessibleInterface* interfaceOf(Part part) const
    {
        const auto [known, isNew] = known_.try_emplace(part);
        if (isNew)
            known->second =
                QAccessible::registerAccessibleInterface(new PartAccessible(board_, part));
        return QAccessible::accessibleInterface(known->second);
    }

    ShardBoard& board_;
    mutable std::map<Part, QAccessible::Id> known_;
};

QAccessibleInterface* makeInterface(const QString&, QObject* object)
{
    auto* board = qobject_cast<ShardBoard*>(object);
    return board == nullptr ? nullptr : new BoardAccessible(*board);
}

}  // namespace

void installBoardAccessibility() { QAccessible::installFactory(makeInterface); }

void announceFocusedCard(ShardBoard& board)
{
    if (!QAccessible::isActive()) return;
    QAccessibleInterface* card = QAccessible::queryAccessibleInterface(&board)->focusChild();
    if (card == nullptr) return;
    QAccessibleEvent event(card, QAccessible::Focus);
    QAccessible::updateAccessibility(&event);
}

}  // namespace foreshard::ui
