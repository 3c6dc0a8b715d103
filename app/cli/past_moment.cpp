#include "app/cli/past_moment.h"

#include "app/cli/commands.h"
#include "app/cli/moment.h"

namespace foreshard {

Result<PastMoment> openPast(const std::string& data, const std::string& at, bool isOfCluster)
{
    PastMoment past;
    if (!at.empty()) {
        FS_TRY(past.at, parseMoment("--at", at));
    }
    if (!isOfCluster) FS_TRY_STATUS(checkDataFolder(data));
    FS_TRY(past.history, openHistory(data));
    return past;
}

}  // namespace foreshard
