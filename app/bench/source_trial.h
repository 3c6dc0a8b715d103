#pragma once
// What the parts of `bench sources` share: the rows, and the end of every loop that reads them
// without the engine.
#include "app/bench/bench_context.h"

#include <functional>
#include <memory>
#include <string>

namespace foreshard {

// Count and sum of every key in a hash table, as a program written for these very rows would keep
// them. A row that it cannot read is left out.
class Tally {
public:
    Tally();
    ~Tally();
    void add(BytesView key, double value);
    // Whole lines, cut with memchr().
    void addCsv(BytesView rows);
    // Whole lines, or one without its end; by simdjson.
    void addJson(BytesView rows);
    std::uint64_t rows() const { return rows_; }

private:
    struct Parts;

    std::unique_ptr<Parts> parts_;
    std::uint64_t rows_ = 0;
};

struct SourceTrial {
    using Loop = std::function<Status(Tally&)>;

    Bench& bench;
    EngineWork work;
    Bytes jsonLines;  // of one pass

    std::uint64_t rows() const { return work.passes * work.stream->records(); }
    // Without its line end. REQUIRES: index < rows().
    BytesView jsonRow(std::uint64_t index) const;
    // All rounds of `loop`, of `source` alone where it has an end, and of the engine on it, in
    // turns. kCorrupt: one is not exact.
    Status compare(const std::string& name, const Loop& loop, const std::string& source,
                   const EngineBody& body = pipelineRound) const;
};

// Each fills its source, compares, and removes it again.
Status benchFiles(const SourceTrial& trial);
Status benchKafka(const SourceTrial& trial);
Status benchJetStream(const SourceTrial& trial);
Status benchProducers(const SourceTrial& trial);

Status runSources(Bench& bench);

}  // namespace foreshard
