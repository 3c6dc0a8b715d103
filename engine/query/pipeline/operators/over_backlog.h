#pragma once
// OverBacklog is the work that remains for one key of an OVER stage after a frame has spent its
// budget. See FORMAT.md.
#include "engine/query/pipeline/operators/stage_operator.h"

namespace foreshard::sql {

class OverBacklog {
public:
    OverBacklog(StageWork& work, BytesView key);

    // The places among the key's rows from which results must be computed again.
    void keepPlaces(const std::vector<Bytes>& places);
    std::vector<Bytes> takePlaces();

    // Packed output rows that wait for the key's remaining retractions.
    void keepInsertions(const std::vector<BytesView>& rows);
    // Appends the oldest ones to `rows` until the budget is spent. Returns whether none is left.
    bool takeInsertions(std::vector<BytesView>& rows);

private:
    StageWork& work_;
    Bytes placesKey_;
    Bytes insertionsKey_;
};

}  // namespace foreshard::sql
