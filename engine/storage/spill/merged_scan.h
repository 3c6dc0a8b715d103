#pragma once
// MergedScan yields the newest entry of each key of some runs, tombstones included, ordered by hash
// and key. It holds one page of each run. Used by one thread at a time.
#include "engine/storage/spill/state_manifest.h"

namespace foreshard {

class MergedScan {
public:
    // REQUIRES: the files are open.
    explicit MergedScan(SortedRuns runs);

    // Valid until the next call; null at the end and after a failure. An entry whose timer the
    // shard has consumed has no wakeMs.
    const StoredEntry* next();
    const Status& status() const { return status_; }

private:
    struct Input {
        SortedRun run;
        std::size_t file = 0;
        std::unique_ptr<PageReader> reader = {};
        BytesView page = {};  // after `entry`
        StoredEntry entry = {};
        bool consumed = true;

        bool ended() const { return file == run.size(); }
    };

    void advance(Input& input);
    // False at the end of the file.
    bool readPage(Input& input);

    std::vector<Input> inputs_;
    Status status_;
};

}  // namespace foreshard
