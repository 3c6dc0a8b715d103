#pragma once
// What a run says of its source at the end, and how many rows that do not count are too many.
#include "engine/common/base/result.h"
#include "engine/common/model/row_limit.h"
#include "engine/common/model/status/snapshot.h"

#include <optional>

namespace foreshard {

class RejectLimit {
public:
    // "100", "2.5%"; empty: half of all rows, at the end only. kInvalid.
    static Result<RejectLimit> parse(const std::string& text);

    bool stopsARun() const { return limit_.given(); }
    bool wasExceeded() const { return !verdict_.ok(); }
    // Of the rows since this start. Before the `end`, a share of a few says nothing. Once there is
    // an error, it stays.
    Status check(const SourceSnapshot& source, bool end);

private:
    RowLimit limit_;
    Status verdict_;
};

// At the end of a run, of all records of the data directory: an error when an operator has missed
// more than `late` of them, or has failed on most.
Status checkOperators(const ClusterSnapshot& last, const RowLimit& late);

// What must not pass in silence though the run went well.
void sayOfSource(const SourceSnapshot& source, const std::string& data, bool sql);
// Names the flag that would read rejected numbers and times, or times that fell into 1970.
void sayOfValues(const SourceSnapshot& source, const std::vector<std::string>& dialect, bool sql);

}  // namespace foreshard
