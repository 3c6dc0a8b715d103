#include "engine/server/partition/worker/worker_advice.h"

#include "engine/common/base/error_reason.h"

namespace foreshard {

Error withPartitionAdvice(const Error& error, const std::string& folder)
{
    if (error.reason == ErrorReason::kNeedsResink)
        return error.withSuffix("; stop all machines first, and pass the --data of any of them");
    const bool inFolder = error.message.find(folder + '/') != std::string::npos;
    if (error.reason != ErrorReason::kFileLost || !inFolder) return error;
    return error.withAdvice("the next worker restores the directory from the broker");
}

Status withDeletionAdvice(const Status& bound, const std::string& folder)
{
    if (bound.ok() || bound.error().code != Errc::kCorrupt) return bound;
    Error error = bound.error();
    error.reason = ErrorReason::kUnspecified;  // withPartitionAdvice() must keep this advice
    return error.withAdvice("delete " + folder
                            + ", which the next worker restores from the broker");
}

}  // namespace foreshard
