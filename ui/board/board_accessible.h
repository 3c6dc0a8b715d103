#pragma once
// The cards and nodes of the board for screen readers: it is painted, and would be one nameless
// thing to them.
namespace foreshard::ui {

class ShardBoard;

// May be called again and again.
void installBoardAccessibility();
// A reader says a card only when it is told that the focus has gone there.
void announceFocusedCard(ShardBoard& board);

}  // namespace foreshard::ui
