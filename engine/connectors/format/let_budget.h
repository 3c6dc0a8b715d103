#pragma once
// Makes the text that --let adds to records count towards the size of a batch. Workers read a
// block's fields only after the block is cut, so lets that can make a row many times longer are
// evaluated once more beforehand. Other jobs pay nothing. Pure.
#include "engine/connectors/format/record_format.h"

namespace foreshard {

// Adds the text of the block's lets to `bytes`, and ends the block after the row that exceeds
// `bytesMax`. True: rows were removed. `text` starts with the block's rows.
bool fitToLetBudget(RecordFormat& format, BytesView text, RowBlock& block, std::uint64_t& bytes,
                    std::uint64_t bytesMax);

}  // namespace foreshard
