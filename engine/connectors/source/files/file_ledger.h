#pragma once
// FileLedger is how far every file of a set was read. It rides in the source's cursor, so it is
// exactly as durable as the records; what has not changed for a while lies in a file that the
// cursor names (FORMAT.md).
#include "engine/common/env/file_tree.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/job/event_time.h"

#include <map>
#include <optional>
#include <set>

namespace foreshard {

// The beginning of a file's text, by which it is known in a copy.
struct FileHead {
    static constexpr std::uint32_t kBehindFirstRow = 4096;
    struct Prefix {
        std::uint32_t bytes = 0;
        std::uint32_t crc = 0;
        bool begins(BytesView text) const;
    };

    // `header`: bytes of `text` that many files may share.
    static FileHead of(BytesView text, std::size_t header);
    bool hasRow() const { return firstRow.bytes > 0; }
    bool isFull() const { return hasRow() && all.bytes == firstRow.bytes + kBehindFirstRow; }
    // As far as can be told of a text that may be shorter.
    bool resembles(BytesView text) const
    {
        return text.size() >= all.bytes ? all.begins(text) : hasRow() && firstRow.begins(text);
    }

    Prefix firstRow;  // up to its end; empty while it has none
    Prefix all;
};

// One content, in whichever file it lies.
struct FileMark {
    FileFacts file;      // as it was seen last
    std::string family;  // the path under which it is written, before any rotation
    FileHead head = {};
    std::uint64_t byte = 0;  // of its text, as in SourcePosition
    std::uint64_t line = 0;
    std::uint64_t hash = 0;
    bool insideLongLine = false;
    bool finished = false;    // all of `file` is read
    bool skipped = false;     // it is not to be read
    bool missing = false;     // no file is known to hold it
    bool cut = false;         // its path leads to something else
    bool superseded = false;  // another content has taken its path
    bool gone = false;        // missing for good; what that may have cost was said
    bool foreign = false;     // another partition reads it; only `file`, `head` and `gone` count

    // Where files are merged by event time, rows are read before they enter the stream.
    struct Unmerged {
        std::uint64_t byte = 0;
        std::uint64_t line = 0;
        bool insideLongLine = false;
        bool buffered = false;  // else reading must return there; not stored
    };
    std::optional<Unmerged> unmerged = {};  // the first such row
    std::int64_t latestMs = kNoTime;        // of the merged rows

    bool mustRewind() const { return unmerged && !unmerged->buffered; }
    // Back to the first unmerged row, where the hash is unknown. REQUIRES: mustRewind().
    void rewind();
    bool rotated() const { return file.path != family; }
};

class FileLedger {
public:
    using Number = std::uint64_t;  // grows with every mark
    static constexpr std::uint32_t kForeignMarksFormat = 6;

    // `disk` outlives it. `source`: which of several.
    FileLedger(Disk& disk, DataDirectory data, std::size_t source = 0)
        : disk_(disk), data_(std::move(data)), source_(source)
    {
    }
    // kCorrupt.
    Status load(BytesView cursor);
    // Until a stream has a record, it has no cursor to say which files were there before it.
    Status saveBeginning();
    // False: none was saved.
    bool loadBeginning();
    static std::string beginningPath(const DataDirectory& data)
    {
        return data.at("source.skipped");
    }

    const std::map<Number, FileMark>& marks() const { return marks_; }
    // The files of other partitions, by which an edit that moves a file to this one is noticed.
    const std::map<Number, FileMark>& foreignMarks() const { return foreign_; }
    // Without this call, those are not stored: see kForeignMarksFormat.
    void storeForeignMarks() { storesForeign_ = true; }
    bool storesForeignMarks() const { return storesForeign_; }
    // These three are for marks of both kinds.
    const FileMark& at(Number number) const
    {
        return foreign_.contains(number) ? foreign_.at(number) : marks_.at(number);
    }
    FileMark& change(Number number);
    Number add(FileMark mark);
    // For a batch with records of `current`. May write a file, and forget marks that are gone.
    Result<Bytes> cursor(Number current);
    // Whose records the batch with this cursor has.
    static std::pair<Number, FileMark> currentOf(BytesView cursor);

private:
    Status readMarks(BytesView bytes);
    void put(Number number, FileMark mark);
    Status saveAll(Number current);
    std::string pathOf(std::uint64_t generation) const;

    Disk& disk_;
    DataDirectory data_;
    std::size_t source_;
    std::map<Number, FileMark> marks_;
    std::map<Number, FileMark> foreign_;
    bool storesForeign_ = false;
    std::set<Number> changed_;      // since that file was written
    std::uint64_t generation_ = 0;  // of that file; 0: there is none
};

}  // namespace foreshard
