// Pushes the lines of standard input into `foreshard run --source zmq:ENDPOINT`, each once.
//
//     c++ -std=c++17 -O2 producer.cpp -lzmq -o producer
//     ./producer ipc:///tmp/in.sock < orders.jsonl
//
// It needs cppzmq alone, and waits for an engine as long as it takes. The handbook's page on
// producers describes the messages.
#include <zmq.hpp>

#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <stdexcept>
#include <string>
#include <unistd.h>

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::uint64_t kProduce = 80;
constexpr std::uint64_t kProduced = 81;
constexpr std::size_t kReadBytes = 64U << 10U;
constexpr std::size_t kLineBytesMax = 16U << 20U;
constexpr std::chrono::milliseconds kPatience{250};

std::uint32_t crc32c(const std::string& data)
{
    static constexpr auto kTable = [] {
        std::array<std::uint32_t, 256> table{};
        for (std::uint32_t i = 0; i < table.size(); ++i) {
            table[i] = i;
            for (int bit = 0; bit < 8; ++bit)
                table[i] = (table[i] >> 1U) ^ ((table[i] & 1U) * 0x82F63B78U);
        }
        return table;
    }();
    std::uint32_t crc = ~0U;
    for (const char byte : data)
        crc = kTable[(crc ^ static_cast<unsigned char>(byte)) & 0xFFU] ^ (crc >> 8U);
    return ~crc;
}

std::string bytesOf(std::uint64_t number, std::size_t size)
{
    std::string bytes;
    for (; bytes.size() < size; number >>= 8U)
        bytes += static_cast<char>(number & 0xFFU);
    return bytes;
}

std::uint64_t numberAt(const std::string& bytes, std::size_t at, std::size_t size)
{
    std::uint64_t number = 0;
    while (size-- > 0)
        number = number << 8U | static_cast<unsigned char>(bytes.at(at + size));
    return number;
}

// Throws when it is no answer, or a refusal.
void checkAnswer(const std::string& answer)
{
    if (answer.substr(0, 6) != "FSV1" + bytesOf(kProduced, 2)
        || numberAt(answer, 12, 4) != crc32c(answer.substr(4, 8) + answer.substr(16)))
        throw std::runtime_error("the reply is not from an engine: check the endpoint");
    const std::size_t pointer = 32 + 8 * numberAt(answer, 28, 2);
    const std::size_t text = pointer + 8 + numberAt(answer, pointer, 4) / 4 * 8;
    const std::size_t length = numberAt(answer, pointer + 4, 4) / 8;
    if (length > 1) throw std::runtime_error(answer.substr(text, length - 1));
}

class ExampleProducer {
public:
    explicit ExampleProducer(const std::string& endpoint)
    {
        if (getentropy(&id_, sizeof id_) != 0) throw std::runtime_error("cannot generate an ID");
        socket_.set(zmq::sockopt::immediate, true);  // nothing piles up for an engine that is away
        socket_.set(zmq::sockopt::linger, 1000);
        socket_.connect(endpoint);
    }

    // Reads `source` only while there is credit, so that its writer waits, too.
    void pushAll(int source)
    {
        while (!ended_ || !chunks_.empty()) {
            zmq::pollitem_t items[] = {{socket_.handle(), 0, ZMQ_POLLIN, 0},
                                       {nullptr, source, ZMQ_POLLIN, 0}};
            zmq::poll(items, ended_ || sent_ < chunks_.size() ? 1U : 2U, kPatience / 5);
            if (items[1].revents != 0) readChunk(source);
            for (zmq::message_t answer; socket_.recv(answer, zmq::recv_flags::dontwait);)
                takeAnswer(answer.to_string());
            sendWhatIsDue();
        }
        send(0, "");  // the farewell
    }

private:
    void readChunk(int source)
    {
        std::string data(kReadBytes, '\0');
        const ssize_t got = read(source, data.data(), data.size());
        if (got < 0) throw std::runtime_error("cannot read the input");
        rest_.append(data, 0, static_cast<std::size_t>(got));
        ended_ = got == 0;
        if (ended_ && !rest_.empty()) rest_ += '\n';
        if (const std::size_t last = rest_.rfind('\n'); last != std::string::npos) {
            chunks_.push_back(rest_.substr(0, last + 1));
            rest_.erase(0, last + 1);
        }
        if (rest_.size() > kLineBytesMax) throw std::runtime_error("a line is longer than 16 MiB");
    }

    void takeAnswer(const std::string& answer)
    {
        checkAnswer(answer);
        credit_ = numberAt(answer, 56, 8);
        for (; durable_ < numberAt(answer, 40, 8) && !chunks_.empty(); ++durable_) {
            if (sent_ > 0) {
                --sent_;
                sentBytes_ -= chunks_.front().size();
            }
            chunks_.pop_front();
            deadline_ = Clock::now() + kPatience;
        }
    }

    void sendWhatIsDue()
    {
        if (sent_ > 0 && Clock::now() > deadline_) sent_ = sentBytes_ = credit_ = 0;
        if (sent_ == 0) deadline_ = Clock::now() + kPatience;
        for (; sent_ < chunks_.size() && (sent_ == 0 || sentBytes_ < credit_); ++sent_) {
            send(durable_ + sent_ + 1, chunks_[sent_]);
            sentBytes_ += chunks_[sent_].size();
        }
    }

    void send(std::uint64_t n, const std::string& lines)
    {
        std::string body = bytesOf(0, 4) + bytesOf(3, 2) + bytesOf(1, 2);
        body += bytesOf(id_, 8) + bytesOf(n, 8) + bytesOf(durable_ + 1, 8);
        body += bytesOf(1, 4) + bytesOf(lines.size() * 8 + 2, 4) + lines;
        body.resize((body.size() + 7) / 8 * 8);
        const std::string payload = bytesOf(0, 4) + bytesOf(body.size() / 8, 4) + body;
        const std::string head = bytesOf(kProduce, 4) + bytesOf(payload.size(), 4);
        const std::string message = "FSV1" + head + bytesOf(crc32c(head + payload), 4) + payload;
        // What cannot leave now is as if it were lost on the way.
        socket_.send(zmq::buffer(message), zmq::send_flags::dontwait);
    }

    zmq::context_t context_;
    zmq::socket_t socket_{context_, zmq::socket_type::dealer};
    std::uint64_t id_ = 0;
    std::uint64_t durable_ = 0;
    std::deque<std::string> chunks_;  // behind number durable_; the first sent_ are under way
    std::uint64_t sent_ = 0;
    std::uint64_t sentBytes_ = 0;
    std::uint64_t credit_ = 0;
    Clock::time_point deadline_;
    std::string rest_;  // of the input: a line without its end
    bool ended_ = false;
};

}  // namespace

int main(int argc, char** argv)
{
    try {
        if (argc != 2) throw std::runtime_error("usage: producer ENDPOINT < LINES");
        ExampleProducer(argv[1]).pushAll(STDIN_FILENO);
        return 0;
    } catch (const std::exception& error) {
        std::fprintf(stderr, "producer: %s\n", error.what());
        return 1;
    }
}
