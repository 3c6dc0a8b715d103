#pragma once
// A failure is a rejected row, or a row with a value that cannot be computed. In a plan that fails
// on errors, failures pass through the stages beside the rows, up to every output that they affect.
// docs/internals/failures.md has the design, and FORMAT.md the bytes. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <vector>

namespace foreshard::sql {

enum class SqlState : std::uint8_t;

struct Failure {
    enum class Kind : std::uint8_t {
        kRaise,
        kRetract,  // the row was corrected or deleted
        kSetAside  // applies to all failures in the slots from `slot` up to `slotsEnd`
    };
    // An id with this first byte names a rejected row, or a range of them; see FORMAT.md.
    static constexpr char kRangeId = 'r';
    // Of rows that are never retracted, only this many are described for each batch.
    static constexpr std::size_t kDescribedMax = 16;

    Kind kind = Kind::kRaise;
    Bytes id = {};          // the same for a row and its retraction
    std::string text = {};  // the cause and the row
    SqlState state = {};
    std::uint64_t rows = 1;  // that it stands for
    bool isCopy = false;     // another shard or partition counts these rows
    std::uint32_t slot = 0;
    std::uint32_t slotsEnd = 0;
};
using Failures = std::vector<Failure>;

// A failure whose id follows from `text`.
Failure failureOf(std::string text, SqlState state, bool isRetraction = false);
// Removes the failures that a later one retracts, and the retractions that a later one undoes.
void cancelOppositeFailures(Failures& failures);

void appendFailures(Bytes& out, std::span<const Failure> failures);
// Takes `count` failures from the front of `bytes`. kCorrupt.
Status takeFailures(BytesView& bytes, std::size_t count, Failures& out);

// What the readers of an output must know.
struct OutputHealth {
    std::string failure = {};  // the text of one; empty: the output is right
    SqlState state = {};
    std::uint64_t failedRows = 0;
    std::uint64_t skippedRows = 0;

    bool isInError() const { return !failure.empty(); }
    void add(const OutputHealth& other);
};

// "SUBJECT is in error: cause: next step", with the SQLSTATE. REQUIRES: health.isInError().
Error errorOfOutput(const std::string& subject, const OutputHealth& health);
std::string skippedRowsText(const std::string& subject, std::uint64_t rows);

}  // namespace foreshard::sql
