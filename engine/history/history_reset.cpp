#include "engine/history/history_reset.h"

#include "engine/history/history_file.h"

namespace foreshard {

Status forgetCheckpointHistory(const std::string& path)
{
    FS_TRY(const auto database, openHistory(path, false));
    return database->execute("DELETE FROM checkpoint");
}

}  // namespace foreshard
