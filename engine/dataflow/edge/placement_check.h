#pragma once
// PlacementCheck rejects the records whose partitioned-by value belongs to another partition of the
// job. It hashes the value as the key sees it, so equal keys are accepted by one partition only.
// Workers share it. Pure.
#include "engine/common/base/partition_share.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/source/shares/partitioning.h"
#include "engine/query/pipeline/steps/cell_reader.h"

namespace foreshard {

class PlacementCheck {
public:
    static Result<PlacementCheck> of(const StreamSchema& schema, PartitionShare share);
    // REQUIRES: block.readFields() has run.
    void check(ParsedBatch& block) const;

private:
    enum class Kind : std::uint8_t {
        kUnchecked,
        kKey,
        kKeyPart,
        kTextColumn,
        kIntegerColumn
    };
    struct Rule {
        Partitioning declared;
        Kind kind = Kind::kUnchecked;
        std::size_t index = 0;  // of the part or column
        sql::CellReader cells = {};

        // NULL is an empty text. Nothing: the row is not checked here.
        std::optional<BytesView> valueOf(const RecordColumns& records, std::uint32_t row,
                                         Bytes& scratch) const;
    };

    PartitionShare share_;
    std::vector<Rule> rules_;  // by source; empty: nothing is checked
};

}  // namespace foreshard
