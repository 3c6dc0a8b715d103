#pragma once
// The door to other people's files, which come, go and change their names. One thread at a time.
#include "engine/common/env/env.h"

#include <compare>

namespace foreshard {

// Stays with a file through every renaming.
struct FileId {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::int64_t bornNs = 0;  // tells files with one inode apart; 0 where it is not kept
    friend auto operator<=>(const FileId&, const FileId&) = default;
};

struct FileFacts {
    std::string path;
    FileId id;
    std::uint64_t size = 0;
    std::int64_t modifiedNs = 0;
    friend bool operator==(const FileFacts&, const FileFacts&) = default;
};

class FileTree {
public:
    enum class Kind : std::uint8_t {
        kNothing,
        kFile,
        kFolder,
        kOther
    };
    struct Listing {
        std::vector<FileFacts> files;
        std::vector<FileFacts> besideTargets;  // where symbolic links among them lead
        std::string folders;  // the same pattern, for those paths; empty: there is no such folder
    };

    virtual ~FileTree() = default;
    virtual Kind kindOf(const std::string& path) = 0;
    // All regular files of the folders that `folders`, a path or a shell pattern, names; with
    // absolute paths. A file that is renamed meanwhile may be missed.
    virtual Result<Listing> list(const std::string& folders) = 0;
    // kNotFound, too: the path leads to another file by now.
    virtual Result<std::unique_ptr<Input>> open(const FileFacts& file) = 0;
    // A hint that something has happened in a listed folder since the last call. Not every system
    // gives it.
    virtual bool changed() = 0;
};

}  // namespace foreshard
