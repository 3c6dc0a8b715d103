#pragma once
// A Store is a database or a broker that takes rows together with how far they reach. It only acts:
// StoreSession decides. Its calls block, and are of one thread.
//
// After kUnavailable nobody knows what has happened: connect() and read() come next. Any other
// error is final. No error holds a password.
#include "engine/connectors/sink/stream_description.h"

#include <memory>
#include <span>
#include <string>

namespace foreshard {

struct StoreProgress {
    std::uint64_t stream = 0;
    std::uint64_t writer = 0;   // the one start of a sink that may write
    std::uint64_t commits = 0;  // so that no progress is like an earlier one
    ShardFrames frames = {};
    ProgressMarks marks = {};
};

// The mark that counts the rows which a store has set aside.
inline constexpr const char* kRefusedMark = "refused";

// As FORMAT.md gives it.
std::string progressText(const StoreProgress& progress);
// kCorrupt.
Result<StoreProgress> parseProgress(const std::string& text);

// What may be removed from a database. From a broker nothing ever is.
enum class Clearing : std::uint8_t {
    kNothing,
    kRows,        // those of this stream
    kEarlierJob,  // the rows of an earlier job of the data directory
    kAnyRows
};
inline bool deletesRows(Clearing clearing) { return clearing != Clearing::kNothing; }

class Store {
public:
    virtual ~Store() = default;

    // Gives up the former connection, if there is one.
    virtual Status connect() = 0;
    // The text of the newest committed progress; empty: there is none.
    virtual Result<std::string> read() = 0;
    // From here on, of this writer and any earlier one only one can commit behind what read()
    // gives.
    virtual Status fence() = 0;
    // The refusal of begin(), for a store whose fence() would harm another writer. Changes nothing.
    virtual Status checkMayBegin() { return {}; }
    // Fails as begin() would, or says what begin() would delete; empty: nothing. Changes nothing.
    // REQUIRES: read() was called.
    virtual Result<std::string> preview(Clearing /*clearing*/)
    {
        FS_TRY_STATUS(checkMayBegin());
        return std::string();
    }
    // Makes it ready for a first row. kInvalid: it holds rows that must stay.
    virtual Status begin(Clearing clearing) = 0;
    // In place of begin(), where another partition has prepared the table or topic.
    virtual Status join() { return {}; }
    // kGap: rows that the progress speaks of are gone. Adds what is there beyond it.
    virtual Status compare(StoreProgress& progress) = 0;
    // `progress` has the frames of the batches already, and gets the store's marks. REQUIRES: the
    // batches are sound, and follow what was read or committed last.
    virtual Status commit(std::span<const OutputBatch> batches, StoreProgress& progress) = 0;
    // What the user should know about the commits since the last call.
    virtual std::vector<std::string> takeWarnings() { return {}; }

    // A rewrite is one transaction for everything that the returned stores do, one store for each
    // SinkUri::writerSuffix(). Null: the store has no such transactions.
    virtual Result<std::unique_ptr<Store>> joinRewrite(const std::string& /*writer*/)
    {
        return std::unique_ptr<Store>();
    }
    // Commits the rewrite, or checks it and rolls it back.
    virtual Status endRewrite(bool /*keep*/) { return {}; }
};

}  // namespace foreshard
