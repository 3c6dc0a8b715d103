#pragma once
// FileShare decides which files of a set a partition reads. A file belongs to the partition that a
// hash of its header and first row selects. Unlike a name or an inode, that stays the same when the
// file is renamed, copied or compressed, and on every machine. Pure.
#include "engine/common/base/partition_share.h"
#include "engine/common/base/split_mix.h"
#include "engine/connectors/source/files/file_ledger.h"

#include <utility>

namespace foreshard {

class FileShare {
public:
    explicit FileShare(PartitionShare share) : share_(share) {}

    // Forgets the files that the previous census did not see.
    void beginCensus() { previous_ = std::exchange(foreign_, {}); }
    // A file without a first row is partition 0's, which may read it only if it cannot grow.
    bool owns(const FileHead& head) const
    {
        return share_.owns(head.hasRow() ? SplitMix64(head.firstRow.crc).next() : 0);
    }
    void noteForeign(const FileFacts& file, bool hasFinalHead)
    {
        foreign_[file.id] = {file, hasFinalHead ? kSkipsMax : 0};
    }
    // True if the file need not be opened in this census.
    bool isKnownAsForeign(const FileFacts& file)
    {
        auto known = previous_.extract(file.id);
        if (known.empty()) return foreign_.contains(file.id);
        Foreign& seen = known.mapped();
        if (seen.file != file && (file.size <= seen.file.size || seen.skips-- == 0)) return false;
        foreign_.insert(std::move(known));
        return true;
    }

private:
    // A file that has grown is opened only now and then, in case it was truncated in between.
    static constexpr int kSkipsMax = 4;
    struct Foreign {
        FileFacts file;
        int skips = 0;
    };

    PartitionShare share_;
    std::map<FileId, Foreign> foreign_;
    std::map<FileId, Foreign> previous_;
};

}  // namespace foreshard
