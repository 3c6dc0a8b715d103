#pragma once
// S3CredentialSource finds credentials in the environment, in the shared files of the AWS tools, or
// by running a profile's credential_process. It contacts no server. Any thread; internal to this
// folder.
#include "engine/common/base/result.h"
#include "engine/connectors/repository/s3_signature.h"

#include <atomic>
#include <chrono>
#include <mutex>
#include <string>

namespace foreshard {

class S3CredentialSource {
public:
    // kInvalid: no credentials are configured. Runs no command.
    static Status check();
    // False if the credentials come from the environment.
    static bool isRenewable();

    // Reads the files at every call, so a renewal takes effect with the next request.
    Result<S3Credentials> current(const std::atomic<bool>& ending);
    // Makes credential_process run again, because the server has refused a request.
    void invalidate() { invalidated_ = true; }

private:
    Result<S3Credentials> fromProcess(const std::string& command, const std::atomic<bool>& ending);

    std::atomic<bool> invalidated_ = false;
    std::mutex mutex_;  // guards the members below, and lets one command run at a time
    Result<S3Credentials> cached_ = Error{};
    std::chrono::steady_clock::time_point nextRun_;
    std::int64_t renewAtMs_ = 0;
};

}  // namespace foreshard
