#pragma once
// FileCopies finds the file of a set whose rows a new file repeats: it has the same rows, or one of
// the two begins with all rows of the other. Headers and line ends may differ. Candidates come from
// the checksums in the marks, so a search opens only a few files. Lives for one census.
#include "engine/connectors/source/files/file_reader.h"

#include <optional>

namespace foreshard {

// kStale, with the remedies.
Error copyError(const std::string& path, const std::string& original);

class FileCopies {
public:
    // `followsRotation`: the generations of one log may resemble each other.
    FileCopies(FileShelf& shelf, const FileLedger& ledger, bool followsRotation);

    void add(FileLedger::Number number);
    // The path of the original. kNotFound: the new file has moved meanwhile.
    Result<std::optional<std::string>> originalOf(const FileMark& fresh);

private:
    using Number = FileLedger::Number;
    using Index = std::multimap<std::uint64_t, Number>;

    // The beginning of the new file, as it is or with the other kind of line end.
    struct Start {
        Bytes text;
        FileHead head;
        bool isConverted = false;
    };

    std::vector<Number> candidatesFor(const FileHead& head, BytesView text) const;
    Result<bool> repeats(const FileMark& fresh, const Start& start, const FileMark& known);
    Result<bool> repeatsFile(const FileFacts& fresh, const FileFacts& known);
    Result<bool> repeatsMissing(const FileMark& fresh, const Start& start, const FileMark& known);

    FileShelf& shelf_;
    const FileLedger& ledger_;
    bool followsRotation_;
    Index byLaterRows_;
    Index byFirstRow_;
};

}  // namespace foreshard
