#pragma once
// Where the rows of a shard's operators go.
#include "engine/common/base/ids.h"
#include "engine/common/model/rows/cell.h"

#include <vector>

namespace foreshard {

// Takes the rows of many keys.
class RowTaker {
public:
    virtual ~RowTaker() = default;
    virtual void take(Offset offset, BytesView key, const std::vector<Cell>& row) = 0;
};

}  // namespace foreshard
