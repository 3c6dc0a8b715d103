#pragma once
// Tokens for SASL/OAUTHBEARER from a command. Only the process's environment can name the command:
// a remote client controls a job's settings, and its SQL can write a settings file.
#include "engine/common/base/result.h"

#include <atomic>
#include <chrono>

namespace foreshard {

inline constexpr char kKafkaTokenVariable[] = "FORESHARD_KAFKA_TOKEN_COMMAND";

struct KafkaToken {
    std::string value;
    std::chrono::seconds lifetime{300};
};

// Blocks until the command ends or `cancelled` is set. No error quotes the command or its output.
// REQUIRES: `brokers` is from serverList().
Result<KafkaToken> fetchKafkaToken(const std::string& brokers, const std::atomic<bool>& cancelled);

}  // namespace foreshard
