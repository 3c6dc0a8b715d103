#include "engine/connectors/repository/s3_credentials.h"

#include "engine/common/base/time.h"
#include "engine/common/env/real/environment.h"
#include "engine/connectors/repository/aws_temporary_keys.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kRenewalInterval = 2s;
constexpr std::int64_t kRenewalMarginMs = 300'000;

}  // namespace

Status S3CredentialSource::check()
{
    const AwsConfig config = AwsConfig::ofProcess();
    FS_TRY(const AwsProvider provider, chooseAwsProvider(config));
    if (provider.kind != AwsProvider::Kind::kInstance || !provider.roles.empty()) return {};
    const std::atomic<bool> ending = false;
    const Result<S3Credentials> keys = current(ending);
    if (keys.ok() || keys.error().code == Errc::kBusy) return {};
    return noAwsCredentials(config, keys.error().withoutAdvice().message);
}

bool S3CredentialSource::isRenewable() { return environmentValue("AWS_ACCESS_KEY_ID").empty(); }

Result<S3Credentials> S3CredentialSource::current(const std::atomic<bool>& ending)
{
    const AwsConfig config = AwsConfig::ofProcess();
    FS_TRY(const AwsProvider provider, chooseAwsProvider(config));
    if (provider.kind == AwsProvider::Kind::kKeys && provider.roles.empty()) return provider.keys;
    const std::lock_guard lock(mutex_);
    if (std::exchange(provider_, provider) != provider) invalidate();
    renewIfDue(config, ending);
    return cached_;
}

// If a renewal fails, the old keys are used for as long as the server accepts them.
void S3CredentialSource::renewIfDue(const AwsConfig& config, const std::atomic<bool>& ending)
{
    if (std::chrono::steady_clock::now() < nextAttempt_) return;
    const std::int64_t nowMs = std::chrono::system_clock::now().time_since_epoch() / 1ms;
    const bool accepted = !invalidated_.exchange(false) && cached_.ok();
    if (accepted && nowMs < renewAtMs_) return;
    const Result<TemporaryKeys> fresh = fetchAwsKeys(provider_, config, ending);
    nextAttempt_ = std::chrono::steady_clock::now() + kRenewalInterval;
    if (fresh.ok()) {
        cached_ = fresh->keys;
        const std::int64_t leftMs = std::max(fresh->expiresMs, nowMs) - nowMs;
        renewAtMs_ = nowMs + leftMs - std::min(kRenewalMarginMs, leftMs / 2);
    } else if (!accepted) {
        // Callers would take the kNotFound of a token file for a missing object.
        const bool isBusy = fresh.error().code == Errc::kBusy;
        cached_ = fresh.error().withCode(isBusy ? Errc::kBusy : Errc::kUnavailable);
    }
}

}  // namespace foreshard
