#pragma once
// ForeignFiles keeps a ledger's marks for the files of other partitions. An edit can change the
// partition that a file belongs to, and only these marks tell the new one that the file is not new.
// Lives for one census. Pure.
#include "engine/connectors/source/files/file_ledger.h"

namespace foreshard {

class ForeignFiles {
public:
    explicit ForeignFiles(FileLedger& ledger) : ledger_(ledger) {}

    // Follows renaming and deletion. `listed` has every file, by its path.
    void follow(const std::map<std::string, FileId>& listed);
    // `mark` has the file, its family and its head.
    void note(FileMark mark);
    // The mark of the other partition's file that had this path until now. Null: there was none.
    const FileMark* replacedAt(const std::string& path);
    void forget(const std::string& path);
    // A mark that was added or has gone, which should be stored soon.
    std::optional<FileLedger::Number> news() const { return news_; }

private:
    std::map<std::string, FileLedger::Number>& byPath();

    FileLedger& ledger_;
    std::optional<std::map<std::string, FileLedger::Number>> byPath_;
    std::optional<FileLedger::Number> news_;
};

}  // namespace foreshard
