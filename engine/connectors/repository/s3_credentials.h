#pragma once
// S3CredentialSource caches the keys of the credential chain, and renews them before they expire.
// Any thread; internal to this folder.
#include "engine/connectors/repository/aws_provider.h"

#include <atomic>
#include <chrono>
#include <mutex>

namespace foreshard {

class S3CredentialSource {
public:
    // kInvalid: no credentials are configured. Runs no command, but asks the instance's metadata
    // service if nothing else is configured.
    Status check();
    // False if the credentials come from the environment.
    static bool isRenewable();

    // Reads the files at every call, so a change takes effect with the next request.
    Result<S3Credentials> current(const std::atomic<bool>& ending);
    // Renews temporary keys early, because the server has refused a request.
    void invalidate() { invalidated_ = true; }

private:
    void renewIfDue(const AwsConfig& config, const std::atomic<bool>& ending);

    std::atomic<bool> invalidated_ = false;
    std::mutex mutex_;  // guards the members below, and lets one renewal run at a time
    AwsProvider provider_;
    Result<S3Credentials> cached_ = Error{};
    std::chrono::steady_clock::time_point nextAttempt_;
    std::int64_t renewAtMs_ = 0;
};

}  // namespace foreshard
