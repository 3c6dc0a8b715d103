#include "engine/connectors/broker/kafka/kafka_client.h"

#include "engine/common/env/real/environment.h"
#include "engine/connectors/broker/kafka/kafka_settings.h"
#include "engine/connectors/broker/kafka/kafka_token.h"
#include "engine/connectors/format/readable.h"

#include <array>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kReasonBytesMax = 300;

Result<BrokerSettings> settingsFor(const BrokerAddress& address, const KafkaRole& role)
{
    FS_TRY(BrokerSettings all, combineKafkaSettings(address.settings, role.usual, role.fixed));
    all.emplace("client.id", "foreshard");
    all.emplace("reconnect.backoff.max.ms", "1000");
    all.emplace("socket.nagle.disable", "true");
    all.emplace("socket.keepalive.enable", "true");
    // A file that is shared with other programs may name servers, too: those of the URI count.
    all["bootstrap.servers"] = serverList(address);
    return all;
}

// The library's own words would quote the value.
Status set(rd_kafka_conf_t* conf, const BrokerSettings::value_type& setting)
{
    std::array<char, kReasonBytesMax> unused{};
    const rd_kafka_conf_res_t result = rd_kafka_conf_set(
        conf, setting.first.c_str(), setting.second.c_str(), unused.data(), unused.size());
    if (result == RD_KAFKA_CONF_OK) return {};
    return Error{
        Errc::kInvalid,
        "the Kafka setting " + readable(setting.first) + " is refused: "
            + (result == RD_KAFKA_CONF_UNKNOWN ? "no such setting exists" : "the value is invalid")
            + ": see CONFIGURATION.md of librdkafka " + rd_kafka_version_str()};
}

struct Kafka4Login {
    const char* mechanism;
    int fixedIn;  // in the form of rd_kafka_version()
    const char* fixedInText;
    const char* remedy;
};
// Older versions repeat the SCRAM nonce (librdkafka #4895), and offer GSSAPI only to brokers with
// JoinGroup v0 (#5131).
constexpr std::array<Kafka4Login, 2> kKafka4Logins = {
    {{"SCRAM", 0x02060100, "2.6.1",
      "install the foreshard package, which includes a newer one, or run `./dev build`"},
     {"GSSAPI", 0x020b0000, "2.11.0",
      "build the packages with `FORESHARD_LIBRDKAFKA=forky ./dev package`"}}};

std::string effectiveSetting(const rd_kafka_conf_t* conf, const char* name)
{
    std::array<char, 64> value{};
    std::size_t size = value.size() - 1;
    rd_kafka_conf_get(conf, name, value.data(), &size);
    return value.data();
}

// The library gets tokens by itself only with OIDC, or unsigned ones for tests.
bool needsTokenCommand(const rd_kafka_conf_t* conf)
{
    return effectiveSetting(conf, "security.protocol").starts_with("sasl")
           && effectiveSetting(conf, "sasl.mechanisms") == "OAUTHBEARER"
           && effectiveSetting(conf, "sasl.oauthbearer.method") != "oidc"
           && effectiveSetting(conf, "enable.sasl.oauthbearer.unsecure.jwt") != "true";
}

Status setToken(rd_kafka_t* client, const KafkaToken& token)
{
    const auto expiry = std::chrono::system_clock::now().time_since_epoch() + token.lifetime;
    std::array<char, kReasonBytesMax> unused{};  // would quote the token
    const rd_kafka_resp_err_t code = rd_kafka_oauthbearer_set_token(
        client, token.value.c_str(), expiry / std::chrono::milliseconds(1), "foreshard", nullptr, 0,
        unused.data(), unused.size());
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
    return Error{Errc::kUnavailable, "librdkafka refuses the token or its lifetime"};
}

}  // namespace

std::string kafkaReason(rd_kafka_resp_err_t code, const std::string& said)
{
    const std::string name = rd_kafka_err2str(code);
    return said.empty() || said == name ? name : name + " (" + said + ')';
}

Result<std::unique_ptr<KafkaClient>> KafkaClient::open(const BrokerAddress& address,
                                                       const KafkaRole& role)
{
    FS_TRY(const BrokerSettings settings, settingsFor(address, role));
    Handle<rd_kafka_conf_t, rd_kafka_conf_destroy> conf(rd_kafka_conf_new());
    for (const auto& setting : settings)
        FS_TRY_STATUS(set(conf.get(), setting));
    std::unique_ptr<KafkaClient> client(new KafkaClient);
    rd_kafka_conf_set_opaque(conf.get(), client.get());
    rd_kafka_conf_set_error_cb(conf.get(), onError);
    rd_kafka_conf_set_log_cb(conf.get(), nullptr);
    if (role.wakesOnDelivery)
        rd_kafka_conf_set_dr_msg_cb(conf.get(), [](auto*, const rd_kafka_message_t*, void*) {});
    client->countMetadataResponses(conf.get());
    const bool fetchesTokens = needsTokenCommand(conf.get());
    if (fetchesTokens) {
        if (environmentValue(kKafkaTokenVariable).empty())
            return Error{Errc::kInvalid, "the Kafka client cannot start: OAUTHBEARER has no tokens"}
                .withAdvice(std::string("set ") + kKafkaTokenVariable
                            + " on this machine, or use sasl.oauthbearer.method=oidc");
        client->brokers_ = serverList(address);
        rd_kafka_conf_set_oauthbearer_token_refresh_cb(conf.get(), onTokenDue);
        rd_kafka_conf_enable_sasl_queue(conf.get(), 1);
    }
    std::array<char, kReasonBytesMax> reason{};
    rd_kafka_conf_t* given = conf.release();
    client->client_ = rd_kafka_new(role.type, given, reason.data(), reason.size());
    if (client->client_ == nullptr) {
        conf.reset(given);
        return Error{Errc::kInvalid,
                     "the Kafka client cannot start: " + readable(reason.data(), kReasonBytesMax)
                         + ": check its settings"};
    }
    if (!fetchesTokens) return client;
    // Not every client is polled, and the command must not block those that are.
    const KafkaError error(rd_kafka_sasl_background_callbacks_enable(client->client_));
    if (!error) return client;
    return Error{Errc::kIo, rd_kafka_error_string(error.get())}.during("start the Kafka client");
}

// The library asks again after 80 % of the lifetime, or 10 s after a failure.
void KafkaClient::onTokenDue(rd_kafka_t* client, const char* /*config*/, void* self)
{
    auto& owner = *static_cast<KafkaClient*>(self);
    const Result<KafkaToken> token = fetchKafkaToken(owner.brokers_, owner.closing_);
    if (owner.closing_) return;
    const Status status = token.ok() ? setToken(client, *token) : token.error();
    owner.lacksToken_ = !status.ok();
    if (status.ok()) return;
    const Error error = status.error().during(kKafkaTokenVariable);
    rd_kafka_oauthbearer_set_token_failure(client, error.message.c_str());
}

void KafkaClient::countMetadataResponses(rd_kafka_conf_t* conf)
{
    static constexpr std::int16_t kMetadataApi = 3;
    static constexpr auto onResponse = [](rd_kafka_t*, int, const char*, std::int32_t,
                                          std::int16_t api, std::int16_t, std::int32_t, std::size_t,
                                          std::int64_t, rd_kafka_resp_err_t, void* self) {
        if (api == kMetadataApi) ++static_cast<KafkaClient*>(self)->metadataResponses_;
        return RD_KAFKA_RESP_ERR_NO_ERROR;
    };
    const auto onNew = [](rd_kafka_t* client, const rd_kafka_conf_t*, void* self, char*,
                          std::size_t) {
        return rd_kafka_interceptor_add_on_response_received(client, "foreshard", onResponse, self);
    };
    rd_kafka_conf_interceptor_add_on_new(conf, "foreshard", onNew, this);
}

KafkaClient::~KafkaClient()
{
    closing_ = true;
    // Closing a consumer would wait for its group's coordinator.
    if (client_ != nullptr) rd_kafka_destroy_flags(client_, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

std::optional<Error> KafkaClient::takeTrouble()
{
    const std::lock_guard lock(mutex_);
    return std::exchange(trouble_, std::nullopt);
}

std::string KafkaClient::loginAdvice() const
{
    const rd_kafka_conf_t* const conf = rd_kafka_conf(client_);
    if (!effectiveSetting(conf, "security.protocol").starts_with("sasl"))
        return effectiveSetting(conf, "sasl.username").empty()
                   ? ""
                   : "; the user and password are sent only if security.protocol is sasl_ssl or "
                     "sasl_plaintext";
    const std::string mechanism = effectiveSetting(conf, "sasl.mechanisms");
    for (const Kafka4Login& login : kKafka4Logins) {
        if (!mechanism.starts_with(login.mechanism) || rd_kafka_version() >= login.fixedIn)
            continue;
        return std::string("; with Kafka 4, ") + login.mechanism + " needs librdkafka "
               + login.fixedInText + " or later, and this is " + rd_kafka_version_str() + ": "
               + login.remedy;
    }
    return {};
}

void KafkaClient::onError(rd_kafka_t* /*client*/, int code, const char* reason, void* self)
{
    auto& client = *static_cast<KafkaClient*>(self);
    const std::lock_guard lock(client.mutex_);
    // What follows from a cause must not take its place.
    if (client.trouble_
        && (code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN || client.trouble_->code == Errc::kInvalid))
        return;
    // A token command may succeed later.
    const bool refused = (code == RD_KAFKA_RESP_ERR__AUTHENTICATION && !client.lacksToken_)
                         || code == RD_KAFKA_RESP_ERR__SSL;
    client.trouble_ =
        Error{refused ? Errc::kInvalid : Errc::kUnavailable, readable(reason, kReasonBytesMax)};
}

}  // namespace foreshard
