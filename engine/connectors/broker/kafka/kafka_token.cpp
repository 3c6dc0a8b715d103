#include "engine/connectors/broker/kafka/kafka_token.h"

#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/secret_source.h"

#include <sstream>

namespace foreshard {

Result<KafkaToken> fetchKafkaToken(const std::string& brokers, const std::atomic<bool>& cancelled)
{
    constexpr std::chrono::seconds kLifetimeMax = std::chrono::hours(24);
    FS_CHECK(brokers.find('\'') == std::string::npos);
    std::string command = "export FORESHARD_KAFKA_BROKERS='" + brokers + "'\n";
    command += environmentValue(kKafkaTokenVariable);
    FS_TRY(const Bytes output, readSecretFromCommand(std::move(command), cancelled));
    std::istringstream words(output);
    KafkaToken token;
    std::int64_t seconds = token.lifetime.count();
    if (!(words >> token.value >> std::ws).eof()) words >> seconds >> std::ws;
    if (token.value.empty() || seconds <= 0 || !words.eof())
        return Error{Errc::kUnavailable, "the output is not a token and its lifetime in seconds"};
    token.lifetime = std::min(std::chrono::seconds(seconds), kLifetimeMax);
    return token;
}

}  // namespace foreshard
