#pragma once
// Records, cursors and the sources' files refer to tables by number. These functions give them the
// numbers of an edited job. A table's own cursor is never interpreted. Pure.
#include "engine/common/model/rows/frame.h"
#include "engine/job/edit/job_edit.h"

namespace foreshard {

// Call renumber() for the stored batches in their order.
class TableOrder {
public:
    // Borrows the edit.
    explicit TableOrder(const JobEdit& edit) : edit_(edit) {}

    // Rewrites the frames of one batch, and returns the position after it. A record of a removed
    // table becomes empty, and keeps its offset.
    Result<SourcePosition> renumber(std::vector<Frame>& frames);
    // The new name of a SourceAid. Empty: it is no longer needed.
    std::string nameOfAid(const std::string& name) const;

private:
    std::optional<std::size_t> numberOf(std::size_t stored) const;
    Result<SourcePosition> renumber(SourcePosition position) const;
    Status renumber(Frame& frame) const;

    const JobEdit& edit_;
    bool insideLongLine_ = false;
};

}  // namespace foreshard
