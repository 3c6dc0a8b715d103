#include "engine/storage/history/history_reset.h"

#include "engine/storage/history/history_file.h"

namespace foreshard {

Status forgetCheckpointHistory(const std::string& path)
{
    FS_TRY(const auto database, openHistory(path, false));
    // The next job has other stages.
    FS_TRY(const bool staged, database->hasColumn("sample_total", "stages"));
    if (staged)
        FS_TRY_STATUS(database->execute("UPDATE sample_total SET stages = '' WHERE stages <> ''"));
    // A restored backup has no history yet.
    FS_TRY(const bool hasTable, database->hasColumn("checkpoint", "shard"));
    return hasTable ? database->execute("DELETE FROM checkpoint") : Status{};
}

}  // namespace foreshard
