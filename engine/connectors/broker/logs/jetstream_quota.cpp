#include "engine/connectors/broker/logs/jetstream_quota.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

// Only the system account may read a server's max_file_store. A single server, however, checks the
// size of a new stream before it notices that the subject is taken, so a request that is refused
// either way tells whether that size would fit. Returns 0 if no size is too large.
std::uint64_t unreservedServerBytes(natsConnection* connection, const jsStreamConfig& existing)
{
    if (existing.SubjectsLen == 0) return 0;
    const std::string name = std::string(existing.Name) + "-size";
    const auto ask = [&](const std::string& verb, const std::string& body) {
        NatsMessage reply;
        const std::string subject = "$JS.API.STREAM." + verb + '.' + name;
        natsConnection_RequestString(Into(reply), connection, subject.c_str(), body.c_str(),
                                     kNatsPatience.count());
        return jetstream::leadingNumber(jetstream::memberOf(reply, "error.err_code"));
    };
    const auto bytesOf = [](double bits) { return static_cast<std::uint64_t>(std::exp2(bits)); };
    const std::string head =
        R"({"name":")" + name + R"(","subjects":[")" + *existing.Subjects + R"("],"max_bytes":)";
    constexpr double kBitsMax = 44;
    double fits = 20;
    double tooLarge = kBitsMax;
    while (tooLarge - fits > 0.1) {
        const double bits = (fits + tooLarge) / 2;
        const std::uint64_t code = ask("CREATE", head + std::to_string(bytesOf(bits)) + '}');
        if (code == 0) ask("DELETE", "");  // the existing stream may have been deleted meanwhile
        if (code != JSStorageResourcesExceededErr && code != JSStreamSubjectOverlapErr) return 0;
        (code == JSStreamSubjectOverlapErr ? fits : tooLarge) = bits;
    }
    return tooLarge < kBitsMax ? bytesOf(fits) : 0;
}

}  // namespace

LogStorage JetStreamQuota::measure(natsConnection* connection, const jsStreamInfo& stream)
{
    const jsStreamConfig& config = *stream.Config;
    const Clock::time_point now = Clock::now();
    if (now >= askAccountAt_) {
        if (const auto account = jetstream::askAccount(connection, config.Replicas))
            account_ = *account;
        else
            askAccountAt_ = now + 1min;
    }
    LogStorage storage{static_cast<std::uint32_t>(config.Replicas),
                       static_cast<std::uint64_t>(std::max<std::int64_t>(0, config.MaxBytes)),
                       account_.bytesMax, account_.bytes};
    if (storage.quotaBytes > 0 || storage.logBytesMax > 0 || config.Replicas > 1) return storage;
    if (now >= askServerAt_) {
        askServerAt_ = now + 10min;
        serverBytes_ = unreservedServerBytes(connection, config);
    }
    // More is in use if other streams have filled their reservations.
    if (storage.usedBytes <= serverBytes_ + serverBytes_ / 4) storage.quotaBytes = serverBytes_;
    return storage;
}

}  // namespace foreshard
