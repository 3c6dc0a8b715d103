#pragma once
// FileReader is one open file of a set, and moves its mark. FileShelf opens them, and keeps few
// open.
#include "engine/connectors/source/files/file_ledger.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/connectors/source/text_source.h"

#include <map>

namespace foreshard {

class FileReader {
public:
    // kStale: the file holds something else by now; `mark` is as it was then.
    Result<ParsedBatch> read(FileMark& mark, std::size_t bytesMax, std::size_t recordsMax,
                             Instant now);
    // See RecordParser::flush(). It is of no more use after that.
    Result<ParsedBatch> flush(FileMark& mark);
    // The file begins as it did, and has what was read last.
    bool holds();
    TextSource& source() { return *source_; }

private:
    friend class FileShelf;
    Status pass(FileMark& mark, const ParsedBatch& parsed);

    StoredStream stored_;
    std::unique_ptr<TextSource> source_;
    Bytes head_;
    FileId file_;
    std::uint64_t used_ = 0;  // a count of all uses
};

class FileShelf {
public:
    static constexpr std::size_t kOpenMax = 128;

    // REQUIRES: help.doors with `files`. kInvalid: as makeParser().
    static Result<FileShelf> make(const SourceRequest& request, RecordFormatKind format);

    // The beginning of its text. kNotFound: the path leads to another file by now.
    Result<Bytes> peek(const FileFacts& file) const;
    // False: both are plain text, and `other` does not have the end of `file` at the same place.
    Result<bool> mayEndIn(const FileFacts& file, const FileFacts& other) const;
    FileHead headOf(BytesView text) const;
    // FileHead::firstRow of what peek() has returned stays the same when the file grows.
    bool hasFinalHead(BytesView text) const;
    // The head that `text` will have once its only row, which lacks a line break, has one.
    FileHead headWithLineEnd(BytesView text) const;
    // Where the rows begin, after any header.
    std::size_t rowsBegin(BytesView text) const;
    bool isAbandoned(const FileFacts& file) const;
    // Whether `file` begins with all that was read of the mark. kStale, kGap: as for open().
    Status checkBeginsWith(const FileFacts& file, FileMark mark);
    Result<std::unique_ptr<TextInput>> textOf(const FileFacts& file) const;
    RecordFormatKind format() const { return format_; }
    const Dialect& dialect() const { return dialect_; }
    // Adds the remedy if that is the error of a file which lacks a column.
    Error explained(const Error& error, const FileFacts& file) const;
    // Compares all in front of the mark; only then it replaces the reader that was there.
    // kStale, kGap: the file holds something else, or less. kNotFound as above.
    Result<FileReader*> open(FileLedger::Number number, const FileMark& mark);
    // As open(), and then moves the mark and its reader back to the first unmerged row.
    Result<FileReader*> rewind(FileLedger::Number number, FileMark& mark);
    // Null: it is not open. Valid until the next open().
    FileReader* find(FileLedger::Number number) const;
    FileReader* use(FileLedger::Number number);
    void close(FileLedger::Number number)
    {
        open_.erase(number);
        evicted_.erase(number);
    }

private:
    void evict(FileLedger::Number number);
    void makeRoom();
    std::size_t source() const { return help_.only.value_or(0); }

    StreamSchema schema_;
    Dialect dialect_;
    RecordFormatKind format_ = RecordFormatKind::kLines;
    SourceHelp help_;
    bool finishAtEnd_ = false;
    TextDecoder::Options decoding_;
    std::unique_ptr<RecordParser> headers_;  // finds their ends
    std::map<FileLedger::Number, std::unique_ptr<FileReader>> open_;
    // Of files that were closed before their end, so that reopening does not read them again.
    std::map<FileLedger::Number, std::pair<FileId, SourceFingerprint>> evicted_;
    std::uint64_t uses_ = 0;
};

inline bool isOtherContent(const Error& error)
{
    return error.code == Errc::kStale || error.code == Errc::kGap;
}

}  // namespace foreshard
