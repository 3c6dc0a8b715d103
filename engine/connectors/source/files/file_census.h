#pragma once
// FileCensus is one look at the files of a set: it finds out which content each holds, and writes
// that into the ledger. A mark stays with its file through renaming; a file without a mark is a
// copy of another, the new home of a missing content, or something new.
//
// Files change while they are looked at. So nothing is concluded from a path that no longer leads
// to the file that was listed, and a file is tested for being a copy before its original is tested
// for being cut: whenever the cut comes, one of the two sees it.
#include "engine/connectors/source/files/file_copies.h"
#include "engine/connectors/source/files/file_names.h"
#include "engine/connectors/source/files/file_reader.h"
#include "engine/connectors/source/files/foreign_files.h"
#include "engine/connectors/source/shares/file_share.h"

#include <optional>

namespace foreshard {

class FileCensus {
public:
    static constexpr std::size_t kFilesMax = 100'000;
    static constexpr const char* kIncompleteRow = "its last row is incomplete";

    struct Rules {
        FilePattern pattern;
        bool follow = false;
        bool finishAtEnd = false;
        bool first = false;  // of a stream: what was rotated before is history
        std::shared_ptr<FileShare> share = {};  // null: all files are read
        bool allowsCopies = false;
    };
    struct LeftOut {
        FileFacts file;
        std::string why;
        bool duplicate = false;
    };
    struct Outcome {
        bool settled = true;     // false: a file moved meanwhile; the next look will tell
        std::size_t listed = 0;  // a measure of what the look has cost
        std::size_t wanted = 0;
        bool folderThere = false;
        bool strange = false;  // all that was read lay elsewhere, and none of it is here
        std::vector<FileLedger::Number> changed;  // grown, new, missing or in another file
        std::vector<LeftOut> leftOut;
        std::optional<Error> unreadable;
        // The error and the size of an edited or copied file, which may still be being rewritten.
        std::optional<std::pair<Error, std::uint64_t>> edited;
        std::optional<FileLedger::Number> foreignNews;  // see ForeignFiles::news()
    };

    // kInvalid: too many files; else what the tree says.
    static Result<Outcome> take(const Rules& rules, FileTree& tree, FileShelf& shelf,
                                FileLedger& ledger);

private:
    using Number = FileLedger::Number;
    struct Listed {
        FileFacts file;
        bool matches = false;
        bool wanted = false;  // it matches, or is a rotated form of what does
        std::string family = {};
        bool claimed = false;
        FileHead head = {};
        std::optional<Number> like = {};  // begins as this missing content, and does not go on so
        bool shorter = false;
        bool binary = false;

        bool rotated() const { return file.path != family; }
    };

    FileCensus(const Rules& rules, FileShelf& shelf, FileLedger& ledger)
        : rules_(rules), shelf_(shelf), ledger_(ledger), foreign_(ledger)
    {
    }
    Status list(FileTree& tree);
    bool isAsKnown() const;
    void findFamilies();
    // Each machine, and each mount, may give a shared file system another device number.
    void followDeviceChanges();
    void followMarks();
    // Whether the mark's content is still in `file`; else the mark is missing from now on.
    Result<bool> verify(Number number, const FileFacts& file);
    // Under an earlier name of the source.
    bool wasElsewhere(const FileMark& mark) const;
    void indexMarks();
    void placeOthers();
    // True: it is something new, as far as the other files say.
    Result<bool> examine(Listed& one);
    // False: the file is another partition's.
    bool isOwn(const Listed& one, bool hasFinalHead);
    Result<bool> isCopy(const Listed& one, BytesView text) const;
    std::vector<Number> relativesOf(const Listed& one) const;
    Result<bool> adopt(Number number, Listed& one, BytesView text);
    // Notes why the file cannot be read in place of the one that had its path.
    bool replacesReadFile(const Listed& one);
    bool repeatsReadFile(const FileMark& fresh);
    void admit(const Listed& one);

    const Rules& rules_;
    FileShelf& shelf_;
    FileLedger& ledger_;
    ForeignFiles foreign_;
    std::optional<FileCopies> copies_;
    std::map<FileId, Listed> listed_;
    std::map<std::string, FileId> paths_;
    std::string folders_;
    std::multimap<std::string, Number> byFamily_;
    std::multimap<std::uint32_t, Number> fromElsewhere_;  // missing, by their first rows
    std::int64_t historyEndsNs_ = INT64_MAX;
    Outcome outcome_;
};

}  // namespace foreshard
