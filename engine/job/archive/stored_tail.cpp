#include "engine/job/archive/stored_tail.h"

#include "engine/common/wire/tail_rows.h"
#include "engine/job/archive/archive.h"

#include <algorithm>

namespace foreshard {

Result<CommandReply> storedTail(Disk& disk, const DataDirectory& dataDirectory)
{
    FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
    CommandReply reply;
    if (archive.begin() >= archive.end()) return reply;
    const Offset count = std::min<Offset>(archive.end() - archive.begin(), Tail::kRowsMax);
    const auto add = [&reply](const RecordView& record) {
        if (record.kind != RecordKind::kHeader)
            reply.tail.input.push_back(tailRowOf(record, kNoShard));
        return Status{};
    };
    FS_TRY_STATUS(archive.rebuild(archive.end() - count, archive.end(), add));
    return reply;
}

}  // namespace foreshard
