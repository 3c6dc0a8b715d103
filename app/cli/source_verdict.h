#pragma once
// What a run says of its source at the end, and how many rejected rows are too many.
#include "engine/base/result.h"
#include "engine/model/source_snapshot.h"

#include <optional>

namespace foreshard {

class RejectLimit {
public:
    // "100", "2.5%"; empty: half of all rows, at the end only. kInvalid.
    static Result<RejectLimit> parse(const std::string& text);

    bool stopsARun() const { return !text_.empty(); }
    // Of the rows since this start. Before the `end`, a share of a few says nothing. Once there is
    // an error, it stays.
    Status check(const SourceSnapshot& source, bool end);

private:
    std::string text_;
    double most_ = 0;
    Status verdict_;
};

// What must not pass in silence though the run went well.
void sayOfSource(const SourceSnapshot& source, const std::string& data);

}  // namespace foreshard
