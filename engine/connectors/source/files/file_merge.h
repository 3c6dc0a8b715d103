#pragma once
// FileMerge merges the files of a set by event time, and records in their marks which rows have
// entered the stream. One thread at a time uses it.
#include "engine/connectors/source/files/file_reader.h"
#include "engine/connectors/source/quiet_timer.h"
#include "engine/connectors/source/time_merge.h"

namespace foreshard {

class FileMerge final : private MergeInputs {
public:
    // Reads a file and moves its mark. The rows' `firstByte` need not be set.
    using ReadFile = std::function<Result<Rows>(FileLedger::Number, std::size_t bytesMax)>;
    using CloseFile = std::function<void(FileLedger::Number)>;

    // `ledger` outlives it.
    FileMerge(const SourceRequest& request, const TimeCheck& check, FileLedger& ledger,
              CloseFile close);

    // The file may have unread rows.
    void wake(FileLedger::Number number);
    bool isDrained() const { return merge_.isDrained(); }
    // A file holds the stream time until it has been quiet for TimeRules::holdMs(). At the start,
    // the modification times tell how long that has been.
    void noteStart();
    void noteChanged(FileLedger::Number number);
    // Call this before each read().
    void passTime(Instant now);
    // After the last read().
    InputTime time() const;
    // The next rows. If there are any, `position` gets their cursor.
    Result<ParsedBatch> read(const ReadFile& readFile, std::size_t bytesMax, std::size_t recordsMax,
                             SourcePosition& position);

private:
    Result<Rows> readInput(std::uint64_t input, std::size_t bytesMax) override;
    bool rewindInput(std::uint64_t input) override;
    void updateMark(FileLedger::Number number);
    // Of the files that hold the time and have no unmerged rows.
    std::optional<FileLedger::Number> slowest() const;

    SourceHelp help_;
    TimeCheck check_;
    FileLedger& ledger_;
    CloseFile close_;
    std::int64_t latestMs_;  // of the stream
    TimeMerge merge_;
    const ReadFile* readFile_ = nullptr;    // during read()
    std::set<FileLedger::Number> touched_;  // by this read()
    bool finishAtEnd_;
    std::int64_t holdMs_;
    QuietTimer clock_;                                        // runs while the files are watched
    std::map<FileLedger::Number, std::int64_t> changedAtMs_;  // of the files that hold the time
};

}  // namespace foreshard
