#pragma once
// OfferCounter estimates how many records the source has offered: those that were read, plus the
// growth of the source lag. Input that already waited at the start is a backfill: it is not offered
// load, but its event times show the load of the past. The work is per block. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/status/source_snapshot.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/dataflow/edge/event_counter.h"

#include <optional>

namespace foreshard {

class OfferCounter {
public:
    struct Read {
        std::size_t rows = 0;
        bool full = false;  // the source probably had more
        SourceTiming due = {};
        const SourceSight* sight = nullptr;
        bool streamed = false;  // from a pipe or a producer, whose lag is not visible
        std::uint64_t bytes = 0;
    };

    void noteRead(Instant now, const Read& read);
    void noteBlock(const RecordColumns& rows, std::uint64_t dataRecords);
    // Without `busy`. `ended`: the source has ended, and every block was noted.
    SourceOffer report(Instant now, bool ended);

private:
    // Sums over the source's parts, in the source's unit.
    struct Lag {
        std::size_t parts = 0;
        double position = 0;
        double lag = 0;
        double rowsPerUnit = 0;
    };
    // The time from the first row until the edge has caught up.
    struct Start {
        std::optional<Instant> firstRow;
        Instant behindAt;
        int largeReads = 0;  // consecutive ones
        bool wasBehind = false;
        bool grows = false;  // the source gets new input meanwhile
        bool over = false;
    };
    // The recent offered rate, for the time in which backpressure keeps the edge from reading.
    struct Trend {
        Instant at;
        double offered = 0;
        double perSecond = 0;
    };

    // Returns the rows that the source has gained since the last sight.
    double noteSight(Instant now, const SourceSight& sight);
    void noteStart(Instant now, const Read& read);
    void notePaced(Instant now, const Read& read);
    double extrapolated(Instant now);

    std::optional<Instant> began_;
    Instant observedAt_;
    double offered_ = 0;  // these four count rows
    double waiting_ = 0;
    double readSinceSight_ = 0;
    double offeredAtSight_ = 0;
    bool paced_ = false;
    bool foundNothing_ = false;  // in the last read
    Lag lag_;
    Start start_;
    Trend trend_;
    double recentRows_ = 0;
    double recentRecords_ = 0;
    double reportedRows_ = 0;
    double reportedRecords_ = 0;
    EventCounter events_;
    std::optional<EventCounts> backfill_;
    int repeatsLeft_ = 3;  // reports may be lost
};

}  // namespace foreshard
