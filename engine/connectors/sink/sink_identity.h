#pragma once
// Engine and sink in two processes know each other by a key. The engine makes it from its data
// directory's secret; the sink keeps it in FILE.identity. Every message between them carries a
// proof of the key, another one each way, so whoever can reach the endpoint but has not the key is
// refused by both. The key itself goes over once, from an engine that no sink has answered yet to
// a sink that has none ("first contact"); after that a sink gets it from its operator alone
// (`foreshard sink --identity`). Knows no message.
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace foreshard {

inline constexpr std::size_t kSinkKeyBytes = 32;

enum class SinkWay : char {
    kToSink = '>',
    kToEngine = '<'
};

Bytes newSinkSecret();
// REQUIRES: a secret of kSinkKeyBytes.
Bytes sinkKeyOf(const Bytes& secret);
// The message with its proof behind it.
Bytes withProof(const Bytes& key, SinkWay way, Bytes message);
// The message alone; nothing when the proof does not hold.
std::optional<Bytes> proven(const Bytes& key, SinkWay way, BytesView message);

// The engine's side: between its parts and the network.
class EngineSinkDoor final : public Network {
public:
    struct Options {
        Bytes key;
        bool paired = false;  // a sink has answered with a proof; the key is never sent again
        std::function<Status()> onPaired;  // saves the pairing; on the control strand
        // Does this message show that the sink takes what this engine sends?
        std::function<bool(const Bytes& message)> accepts;
        Bytes description = {};  // goes ahead of whatever control asks the sink; empty: nothing
    };
    EngineSinkDoor(Network& network, Options options);

    Status open(const std::string& name, Strand& strand, Handler handler) override;
    void close(const std::string& name) override;
    void send(const std::string& from, const std::string& to, SharedBytes message) override;

private:
    bool heard(const Bytes& message);

    Network& network_;
    Options options_;
    std::atomic<bool> paired_;
};

// The sink's side.
class SinkDoor final : public Network {
public:
    static constexpr std::size_t kStrangersMax = 64;

    struct Options {
        Bytes key;  // empty: taken from the first engine that greets
        std::function<Status(const Bytes& key)> onFirstContact;  // saves the key
        // The answer to a message of an engine with another key; empty: none.
        std::function<Bytes(const Bytes& message)> refusal;
        LogSink log;
    };
    SinkDoor(Network& network, Options options);

    Status open(const std::string& name, Strand& strand, Handler handler) override;
    void close(const std::string& name) override;
    void send(const std::string& from, const std::string& to, SharedBytes message) override;

private:
    // The message without its proof; nothing when the sink must not act on it.
    std::optional<Bytes> heard(const std::string& self, const std::string& from,
                               const Bytes& message);
    void greeted(const std::string& from, const Bytes& key);
    void say(const char* text);

    Network& network_;
    Options options_;                         // used on the sink's strand, as all below
    std::map<std::string, Bytes> strangers_;  // sender -> its key, which is not the sink's
    bool said_ = false;
};

}  // namespace foreshard
