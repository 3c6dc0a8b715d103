#include "engine/connectors/broker/kafka/kafka_settings.h"

#include "engine/common/env/real/environment.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <array>
#include <cctype>

namespace foreshard {
namespace {

// Each name is between spaces. docs/appendix/connectors/kafka_settings.md repeats the list.
constexpr std::string_view kListedKafkaSettings =
    " acks allow.auto.create.topics api.version.fallback.ms api.version.request"
    " api.version.request.timeout.ms auto.commit.interval.ms auto.offset.reset"
    " batch.num.messages batch.size bootstrap.servers broker.address.family broker.address.ttl"
    " broker.version.fallback check.crcs client.dns.lookup client.id client.rack"
    " compression.level compression.type connections.max.idle.ms coordinator.query.interval.ms"
    " debug delivery.timeout.ms enable.auto.commit enable.auto.offset.store"
    " enable.gapless.guarantee enable.idempotence enable.metrics.push enable.partition.eof"
    " enable.sasl.oauthbearer.unsecure.jwt enable.sparse.connections"
    " enable.ssl.certificate.verification fetch.error.backoff.ms fetch.max.bytes fetch.min.bytes"
    " fetch.queue.backoff.ms fetch.wait.max.ms group.id group.instance.id heartbeat.interval.ms"
    " https.ca.location isolation.level linger.ms log.connection.close max.in.flight"
    " max.partition.fetch.bytes max.poll.interval.ms message.copy.max.bytes message.max.bytes"
    " metadata.max.age.ms metadata.recovery.strategy partition.assignment.strategy partitioner"
    " queue.buffering.backpressure.threshold queue.buffering.max.kbytes"
    " queue.buffering.max.messages queued.max.messages.kbytes queued.min.messages"
    " receive.message.max.bytes reconnect.backoff.max.ms reconnect.backoff.ms request.timeout.ms"
    " retries retry.backoff.max.ms retry.backoff.ms sasl.kerberos.keytab"
    " sasl.kerberos.min.time.before.relogin sasl.kerberos.principal sasl.kerberos.service.name"
    " sasl.mechanism sasl.oauthbearer.client.id sasl.oauthbearer.client.secret"
    " sasl.oauthbearer.config sasl.oauthbearer.extensions sasl.oauthbearer.method"
    " sasl.oauthbearer.scope sasl.oauthbearer.token.endpoint.url sasl.password sasl.username"
    " security.protocol session.timeout.ms socket.connection.setup.timeout.ms"
    " socket.keepalive.enable socket.max.fails socket.nagle.disable socket.receive.buffer.bytes"
    " socket.send.buffer.bytes socket.timeout.ms ssl.ca.location ssl.ca.pem"
    " ssl.certificate.location ssl.certificate.pem ssl.cipher.suites ssl.crl.location"
    " ssl.curves.list ssl.endpoint.identification.algorithm ssl.key.location ssl.key.password"
    " ssl.key.pem ssl.keystore.location ssl.keystore.password ssl.sigalgs.list"
    " statistics.interval.ms sticky.partitioning.linger.ms topic.blacklist"
    " topic.metadata.propagation.max.ms topic.metadata.refresh.fast.interval.ms"
    " topic.metadata.refresh.interval.ms topic.metadata.refresh.sparse transaction.timeout.ms"
    " transactional.id ";

// Each other spelling, with the listed one.
constexpr auto kKafkaAliases = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"auto.commit.enable", "enable.auto.commit"},
     {"compression.codec", "compression.type"},
     {"fetch.message.max.bytes", "max.partition.fetch.bytes"},
     {"max.in.flight.requests.per.connection", "max.in.flight"},
     {"message.send.max.retries", "retries"},
     {"message.timeout.ms", "delivery.timeout.ms"},
     {"metadata.broker.list", "bootstrap.servers"},
     {"queue.buffering.max.ms", "linger.ms"},
     {"request.required.acks", "acks"},
     {"sasl.mechanisms", "sasl.mechanism"}});

bool isListedKafkaSetting(std::string_view name)
{
    return !name.contains(' ') && kListedKafkaSettings.contains(' ' + std::string(name) + ' ');
}

// librdkafka also accepts the settings of a topic with the prefix "topic.".
std::string listedSpelling(std::string_view name)
{
    constexpr std::string_view kPrefix = "topic.";
    while (name.starts_with(kPrefix) && !isListedKafkaSetting(name))
        name.remove_prefix(kPrefix.size());
    for (const auto& [alias, listed] : kKafkaAliases)
        if (name == alias) return std::string(listed);
    return std::string(name);
}

// librdkafka puts the principal and the keytab into a shell command without escaping them.
bool isSafeInShell(std::string_view value)
{
    return !value.starts_with('-') && std::ranges::all_of(value, [](unsigned char c) {
        return std::isalnum(c) != 0 || std::string_view("._-/@:+").contains(static_cast<char>(c));
    });
}

Status checkKafkaSetting(const std::string& written, const std::string& value)
{
    const auto refusal = [&written](const std::string& cause, const std::string& advice) {
        return Error{Errc::kInvalid,
                     "the Kafka setting " + readable(written) + " is refused: " + cause}
            .withAdvice(advice);
    };
    const std::string elsewhere =
        std::string(", or put it into the file that ") + kKafkaSettingsVariable + " names";
    const std::string name = listedSpelling(written);
    if (!isListedKafkaSetting(name))
        return refusal("no such setting exists, or only a machine may choose it",
                       "check its spelling" + elsewhere);
    if ((name == "sasl.kerberos.principal" || name == "sasl.kerberos.keytab")
        && !isSafeInShell(value))
        return refusal("its value becomes part of a shell command",
                       "use only letters, digits and . _ - / @ : +" + elsewhere);
    if (name.ends_with(".url") && !value.starts_with("https://") && !value.starts_with("http://"))
        return refusal("it is not the address of a server", "begin it with https://");
    return {};
}

bool isSameKafkaValue(const std::string& name, const std::string& one, const std::string& other)
{
    const auto meansAll = [](const std::string& value) { return value == "all" || value == "-1"; };
    return one == other || (name == "acks" && meansAll(one) && meansAll(other));
}

bool hasSpellingOf(const BrokerSettings& settings, const std::string& name)
{
    return std::ranges::any_of(settings, [listed = listedSpelling(name)](const auto& setting) {
        return listedSpelling(setting.first) == listed;
    });
}

}  // namespace

Status checkKafkaSettings(const BrokerSettings& settings)
{
    for (const auto& [name, value] : settings)
        if (!isRegistrySetting(name)) FS_TRY_STATUS(checkKafkaSetting(name, value));
    return {};
}

Result<BrokerSettings> combineKafkaSettings(const BrokerSettings& job, const BrokerSettings& usual,
                                            const BrokerSettings& fixed)
{
    FS_TRY_STATUS(checkKafkaSettings(job));
    BrokerAddress machine;
    machine.settingsFile = environmentValue(kKafkaSettingsVariable);
    FS_TRY(machine, withSettingsFile(machine).during(kKafkaSettingsVariable));
    BrokerSettings all = job;
    const auto addDefaults = [&all](const BrokerSettings& defaults) {
        const BrokerSettings before = all;
        for (const auto& setting : defaults)
            if (!hasSpellingOf(before, setting.first)) all.insert(setting);
    };
    addDefaults(machine.settings);
    std::erase_if(all, [](const auto& setting) {
        return isRegistrySetting(setting.first)
               || listedSpelling(setting.first) == "bootstrap.servers";
    });
    for (const auto& [name, value] : all) {
        const std::string listed = listedSpelling(name);
        for (const auto& [fixedName, fixedValue] : fixed)
            if (listedSpelling(fixedName) == listed && !isSameKafkaValue(listed, value, fixedValue))
                return Error{Errc::kInvalid, "the Kafka setting " + readable(name)
                                                 + " cannot be changed: exactly-once processing "
                                                   "depends on it"}
                    .withAdvice("remove it");
    }
    all.insert(fixed.begin(), fixed.end());
    addDefaults(usual);
    return all;
}

}  // namespace foreshard
