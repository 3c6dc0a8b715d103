#pragma once
// NatsConsumer is one pull consumer of a JetStream stream. The server numbers its deliveries, so
// none is missed unnoticed. After an error it is of no more use: kUnavailable, a new one may do
// better; kInvalid, it will not. On one thread; the client outlives it.
#include "engine/connectors/broker/feed.h"
#include "engine/connectors/broker/nats/commit_watch.h"
#include "engine/connectors/broker/nats/nats_inbox.h"
#include "engine/connectors/broker/pull_pace.h"

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

Error subjectNotInStream(const std::string& subject, const std::string& stream);

class NatsConsumer {
public:
    struct Wanted {
        std::string stream;
        std::string subject;     // empty: all
        std::string durable;     // empty: one without acknowledgements, which ends with this object
        std::uint64_t from = 1;  // unless the durable one is there already
        jsOptions* patience = nullptr;  // for open(); null: kNatsPatience
        bool filtersHere = false;       // the server delivers every subject
        Nanos readPeriod{0};            // see PullPace
        bool wholeWrites = false;       // see CommitWatch
        std::uint64_t taken = 0;        // for CommitWatch::open()
    };
    static Result<std::unique_ptr<NatsConsumer>> open(const NatsClient& client, Wanted wanted);
    ~NatsConsumer();

    // What lies in front of this sequence was delivered before it was opened.
    std::uint64_t firstNew() const { return firstNew_; }
    // What has arrived; waits for the first.
    Result<std::vector<NatsDelivery>> pull(Nanos patience);
    // The first sequence of an undecided write, which pull() holds back.
    std::optional<std::uint64_t> firstPending() const;
    TableSight tableSight() const { return commits_ ? commits_->sight() : TableSight(); }
    // Until pull() has to be called again for its next request. Nothing: a request is open.
    std::optional<Nanos> timeToRequest() const;
    // Asks the server. When all that it has was pulled: the sequence that it looks at next.
    // From nats-server 2.11 on, that is the one after its last delivery.
    Result<std::optional<std::uint64_t>> askIfDrained();
    // Fails within half a second if the consumer's server neither delivers nor answers.
    Status checkSilence();
    // nats-server 2.9.10 recounts its backlog for each delivery of a filtered consumer in the first
    // half of the newest block, and manages a few hundred a second. Such a consumer, unless it is
    // durable, is replaced by one without a filter until that has caught up. Null: this one stays.
    std::unique_ptr<NatsConsumer> replacement(std::uint64_t from);
    // Of a durable one: what was pulled in front of `sequence`, as far as whole pulls go.
    void acknowledge(std::uint64_t sequence);

private:
    struct Receipt {
        std::uint64_t sequence = 0;
        std::string subject;
    };

    NatsConsumer(const NatsClient& client, Wanted wanted);
    Result<JetStreamConsumerInfo> findOrCreate() const;
    Status adopt(const jsConsumerInfo& info);
    Result<std::vector<NatsDelivery>> pullAll(Nanos patience);
    Status request();
    void noteExpiry(const jsConsumerInfo& info);
    Status take(NatsMessage message, std::vector<NatsDelivery>& out);
    void measurePace(const std::vector<NatsDelivery>& deliveries);
    Error trouble(const std::string& why) const;

    const NatsClient& client_;
    Wanted wanted_;
    std::string name_;
    NatsInbox inbox_;
    PullPace pulls_;
    std::string replyPrefix_;
    std::uint64_t firstNew_ = 0;
    std::uint64_t received_ = 0;  // number of the last delivery
    std::uint64_t sent_ = 0;      // the same, as the server has said
    FeedClock::time_point sentDue_;
    std::int64_t batch_ = 0;
    std::int64_t awaited_ = 0;  // of the open request
    FeedClock::time_point requestedAt_;
    FeedClock::time_point requestOver_;
    bool isShortRequest_ = false;
    FeedClock::time_point answerDue_;
    std::deque<Receipt> receipts_;
    std::optional<CommitWatch> commits_;
    struct {
        FeedClock::time_point since;  // unset without a backlog
        std::size_t messages = 0;
        std::size_t bytes = 0;
        bool wantsReplacement = false;
        bool isIrreplaceable = false;
    } pace_;
};

}  // namespace foreshard
