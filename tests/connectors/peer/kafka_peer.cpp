// `kafka_peer [BROKERS]`: the other side of the tests of Kafka. Without BROKERS it hosts
// librdkafka's mock cluster. It prints the brokers, then obeys one command a line until its input
// ends, and answers each but `send` with lines, the last of which is "ok". Bytes are written as x
// and hex digits, null as -. What goes wrong ends it. ../brokers.py is its only user.
#include "engine/connectors/broker/kafka/kafka_client.h"

#include <array>
#include <cstdlib>
#include <iostream>
#include <librdkafka/rdkafka_mock.h>
#include <sstream>
#include <thread>

namespace foreshard {
namespace {

constexpr int kPatienceMs = 60'000;
constexpr int kMockBrokers = 3;

void must(rd_kafka_resp_err_t error)
{
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return;
    std::cerr << "kafka_peer: " << rd_kafka_err2str(error) << '\n';
    std::_Exit(1);
}

void must(rd_kafka_error_t* error) { must(rd_kafka_error_code(error)); }

template <class Condition>
bool holdsWithin(std::chrono::milliseconds time, Condition condition)
{
    const auto deadline = std::chrono::steady_clock::now() + time;
    while (!condition()) {
        if (std::chrono::steady_clock::now() > deadline) return false;
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return true;
}

// Negative if the leader does not answer.
std::int64_t endOf(const KafkaClient& client, const std::string& topic, int partition)
{
    std::int64_t first = 0;
    std::int64_t end = -1;
    rd_kafka_query_watermark_offsets(client.get(), topic.c_str(), partition, &first, &end,
                                     kPatienceMs);
    return end;
}

template <class T>
T next(std::istream& words)
{
    T value{};
    words >> value;
    return value;
}

std::optional<std::string> nextBytes(std::istream& words)
{
    const auto word = next<std::string>(words);
    if (!word.starts_with('x')) return std::nullopt;
    const auto digit = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
    std::string bytes;
    for (std::size_t i = 1; i + 1 < word.size(); i += 2)
        bytes.push_back(static_cast<char>(digit(word[i]) * 16 + digit(word[i + 1])));
    return bytes;
}

std::string hex(const void* bytes, std::size_t size)
{
    static constexpr std::string_view kDigits = "0123456789abcdef";
    if (bytes == nullptr) return " -";
    std::string word = " x";
    for (const char c : std::string_view(static_cast<const char*>(bytes), size)) {
        const auto byte = static_cast<unsigned char>(c);
        word.append({kDigits[byte / 16U], kDigits[byte % 16U]});
    }
    return word;
}

void print(const rd_kafka_message_t& message)
{
    std::cout << message.partition << ' ' << message.offset << hex(message.key, message.key_len)
              << hex(message.payload, message.len);
    rd_kafka_headers_t* headers = nullptr;
    rd_kafka_message_headers(&message, &headers);
    for (std::size_t i = 0; headers != nullptr && i < rd_kafka_header_cnt(headers); ++i) {
        const char* name = nullptr;
        const void* value = nullptr;
        std::size_t size = 0;
        must(rd_kafka_header_get_all(headers, i, &name, &value, &size));
        std::cout << hex(name, std::string_view(name).size()) << hex(value, size);
    }
    std::cout << '\n';
}

class Peer {
public:
    explicit Peer(const char* brokers)
    {
        if (brokers == nullptr) {
            host_ = client({RD_KAFKA_PRODUCER});
            mock_ = rd_kafka_mock_cluster_new(host_->get(), kMockBrokers);
            brokers = rd_kafka_mock_cluster_bootstraps(mock_);
        }
        address_.servers = {brokers};
        producer_ = plainProducer();
        std::cout << brokers << std::endl;
    }

    void obey(std::istream& words)
    {
        const auto command = next<std::string>(words);
        if (command == "send") return send(words);
        if (command == "flush")
            must(rd_kafka_flush(producer_->get(), kPatienceMs));
        else if (command == "create")
            create(words);
        else if (command == "read")
            read(next<std::string>(words));
        else if (command == "committed")
            committed(words);
        else
            disturb(command, words);
        std::cout << "ok" << std::endl;
    }

private:
    std::unique_ptr<KafkaClient> client(const KafkaRole& role) const
    {
        return KafkaClient::open(address_, role).value();
    }

    std::unique_ptr<KafkaClient> plainProducer() const
    {
        return client({RD_KAFKA_PRODUCER,
                       {{"max.in.flight", "1"},
                        {"batch.num.messages", "500"},
                        {"allow.auto.create.topics", "false"},
                        {"isolation.level", "read_uncommitted"},
                        {"enable.sparse.connections", "false"}}});
    }

    // TOPIC PARTITIONS
    void create(std::istream& words)
    {
        const auto name = next<std::string>(words);
        const int count = next<int>(words);
        if (mock_ != nullptr) {
            must(rd_kafka_mock_topic_create(mock_, name.c_str(), count, kMockBrokers));
            partitionsOf(name);  // else the first message waits a second for its leader
            return;
        }
        rd_kafka_NewTopic_t* topic = rd_kafka_NewTopic_new(name.c_str(), count, -1, nullptr, 0);
        const KafkaQueue answers(rd_kafka_queue_new(producer_->get()));
        rd_kafka_CreateTopics(producer_->get(), &topic, 1, nullptr, answers.get());
        rd_kafka_NewTopic_destroy(topic);
        must(rd_kafka_event_error(KafkaEvent(rd_kafka_queue_poll(answers.get(), -1)).get()));
        // Brokers learn of the topic some time after the controller.
        FS_CHECK(holdsWithin(std::chrono::milliseconds(kPatienceMs), [&] {
            return partitionsOf(name)->cnt == count && endOf(*producer_, name, count - 1) >= 0;
        }));
    }

    // TOPIC PARTITION TIME KEY VALUE [NAME VALUE]...
    void send(std::istream& words)
    {
        const auto topic = next<std::string>(words);
        std::array<rd_kafka_vu_t, 7> parts{};
        parts[0] = {RD_KAFKA_VTYPE_TOPIC, {.cstr = topic.c_str()}};
        parts[1] = {RD_KAFKA_VTYPE_PARTITION, {.i32 = next<std::int32_t>(words)}};
        parts[2] = {RD_KAFKA_VTYPE_TIMESTAMP, {.i64 = next<std::int64_t>(words)}};
        auto key = nextBytes(words);
        auto value = nextBytes(words);
        parts[3] = {RD_KAFKA_VTYPE_KEY,
                    {.mem = {key ? key->data() : nullptr, key ? key->size() : 0}}};
        parts[4] = {RD_KAFKA_VTYPE_VALUE,
                    {.mem = {value ? value->data() : nullptr, value ? value->size() : 0}}};
        parts[5] = {RD_KAFKA_VTYPE_MSGFLAGS, {.i = RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_BLOCK}};
        rd_kafka_headers_t* headers = rd_kafka_headers_new(0);
        while (const auto name = nextBytes(words)) {
            const auto text = nextBytes(words);
            must(rd_kafka_header_add(headers, name->c_str(), -1, text ? text->data() : nullptr,
                                     text ? std::ssize(*text) : 0));
        }
        parts[6] = {RD_KAFKA_VTYPE_HEADERS, {.headers = headers}};
        must(rd_kafka_produceva(producer_->get(), parts.data(), parts.size()));
    }

    KafkaPartitions partitionsOf(const std::string& name) const
    {
        const KafkaTopic topic(rd_kafka_topic_new(producer_->get(), name.c_str(), nullptr));
        KafkaMetadata metadata;
        must(rd_kafka_metadata(producer_->get(), 0, topic.get(), Into(metadata), kPatienceMs));
        KafkaPartitions list(rd_kafka_topic_partition_list_new(0));
        for (int i = 0; i < metadata->topics->partition_cnt; ++i)
            rd_kafka_topic_partition_list_add(list.get(), name.c_str(), i);
        return list;
    }

    // A line for each message: PARTITION OFFSET KEY VALUE [NAME VALUE]...
    void read(const std::string& name) const
    {
        const auto reader = client({RD_KAFKA_CONSUMER,
                                    {{"enable.partition.eof", "true"},
                                     {"fetch.wait.max.ms", "10"},
                                     {"isolation.level", "read_committed"}}});
        const KafkaTopic topic(rd_kafka_topic_new(reader->get(), name.c_str(), nullptr));
        KafkaMetadata leaders;
        must(rd_kafka_metadata(reader->get(), 0, topic.get(), Into(leaders), kPatienceMs));
        const int count = leaders->topics->partition_cnt;
        // Kafka confirms a commit before it writes the markers. A transaction may also stay open.
        std::vector<std::int64_t> ends;
        for (int i = 0; i < count; ++i)
            ends.push_back(endOf(*producer_, name, i));
        holdsWithin(std::chrono::seconds(10), [&] {
            while (!ends.empty()
                   && endOf(*reader, name, static_cast<int>(ends.size()) - 1) >= ends.back())
                ends.pop_back();
            return ends.empty();
        });
        for (int i = 0; i < count; ++i)
            rd_kafka_consume_start(topic.get(), i, RD_KAFKA_OFFSET_BEGINNING);
        for (int i = 0; i < count; ++i) {
            for (;;) {
                const KafkaMessage message(rd_kafka_consume(topic.get(), i, kPatienceMs));
                if (message && message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) break;
                must(message ? message->err : RD_KAFKA_RESP_ERR__TIMED_OUT);
                print(*message);
            }
            rd_kafka_consume_stop(topic.get(), i);
        }
    }

    // GROUP TOPIC; a line for each partition.
    void committed(std::istream& words) const
    {
        const auto member = client(
            {RD_KAFKA_CONSUMER,
             {{"group.id", next<std::string>(words)}, {"enable.sparse.connections", "false"}}});
        const KafkaPartitions list = partitionsOf(next<std::string>(words));
        must(rd_kafka_committed(member->get(), list.get(), kPatienceMs));
        for (int i = 0; i < list->cnt; ++i)
            std::cout << list->elems[i].offset << '\n';
    }

    // down BROKER; up BROKER; fail API ERROR
    void disturb(const std::string& command, std::istream& words)
    {
        FS_CHECK(mock_ != nullptr);
        const auto number = next<std::int16_t>(words);
        if (command == "down") return must(rd_kafka_mock_broker_set_down(mock_, number));
        if (command == "up") return must(rd_kafka_mock_broker_set_up(mock_, number));
        FS_CHECK(command == "fail");
        const auto error = static_cast<rd_kafka_resp_err_t>(next<int>(words));
        rd_kafka_mock_push_request_errors_array(mock_, number, 1, &error);
    }

    BrokerAddress address_;
    std::unique_ptr<KafkaClient> host_;
    rd_kafka_mock_cluster_t* mock_ = nullptr;
    std::unique_ptr<KafkaClient> producer_;
};

}  // namespace
}  // namespace foreshard

int main(int argc, char** argv)
{
    std::ios::sync_with_stdio(false);
    foreshard::Peer peer(argc > 1 ? argv[1] : nullptr);
    for (std::string line; std::getline(std::cin, line);) {
        std::istringstream words(line);
        peer.obey(words);
    }
    std::_Exit(0);  // nothing is to be waited for
}
