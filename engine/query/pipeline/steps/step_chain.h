#pragma once
// StepChain runs stateless steps on a batch. Threads may share it.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/value_context.h"

#include <functional>
#include <memory>

namespace foreshard::sql {

// An external table. Any thread may call it, and calls may block.
class LookupTable {
public:
    struct Matches {
        std::vector<std::uint32_t> rows;  // of the keys, ascending, once for each match
        std::vector<Column> columns;      // LookupStep::columns of each match
    };
    virtual ~LookupTable() = default;
    // May stop once the matches exceed ValueContext::rowsMax.
    // kUnavailable: the call may be repeated later.
    virtual Result<Matches> find(const RowBatch& keys, ValueContext& context) = 0;
};
using OpenLookup = std::function<Result<std::shared_ptr<LookupTable>>(const LookupStep&)>;

class StepChain {
public:
    static Result<StepChain> compile(const std::vector<Step>& steps, const OpenLookup& open = {});

    // Rows keep their order, origins, slots and watermarks. Only a lookup can fail.
    Status run(RowBatch& batch, ValueContext& context, std::int64_t arrivalMs = 0) const;

private:
    friend class StepPortions;

    std::vector<std::function<Status(RowBatch&, ValueContext&, std::int64_t)>> steps_;
};

}  // namespace foreshard::sql
