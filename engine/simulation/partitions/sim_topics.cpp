#include "engine/simulation/partitions/sim_topics.h"

#include "engine/connectors/broker/broker_source.h"
#include "engine/connectors/broker/feed.h"

#include <algorithm>

namespace foreshard::sim {
namespace {

class TopicFeed final : public Feed {
public:
    TopicFeed(TopicAccess access, FeedWriter& out)
        : access_(std::move(access)), out_(out), random_(access_.world.events())
    {
        for (const auto& input : access_.topics) {
            const PartitionId& id = input.first;
            if (id.topic == out.options().topics.front()
                && out.options().reads(id, static_cast<std::uint32_t>(id.number)))
                inputs_.push_back(&input);
        }
    }

    Status step(bool room) override
    {
        const bool reachable = access_.isReachable();
        out_.waitFor(reachable ? "" : "the simulated broker is unavailable");
        if (!reachable) return {};
        if (!out_.hasBegun()) {
            std::map<PartitionId, LogBounds> bounds;
            for (const auto* input : inputs_)
                bounds[input->first] = boundsOf(input->second);
            FS_TRY_STATUS(out_.begin(bounds));
        }
        // Each reader gets the input partitions in another interleaving.
        if (!inputs_.empty()) std::swap(inputs_.front(), inputs_[random_.below(inputs_.size())]);
        for (const auto* input : inputs_) {
            FS_TRY(const std::size_t index, out_.indexOf(input->first));
            out_.show(index, endOf(input->second), false);
        }
        atEnd_ = room;
        for (std::size_t i = 0; room && i < inputs_.size(); ++i)
            FS_TRY_STATUS(fetch(inputs_[i]->first, inputs_[i]->second));
        return {};
    }
    bool isAtEnd() const override { return atEnd_; }
    void confirm(bool /*last*/) override {}

private:
    std::uint64_t endOf(const std::vector<TopicMessage>& log) const
    {
        const auto end = std::ranges::upper_bound(log, access_.world.now(), {}, &TopicMessage::at);
        return static_cast<std::uint64_t>(end - log.begin());
    }

    LogBounds boundsOf(const std::vector<TopicMessage>& log) const
    {
        const auto first = std::ranges::partition_point(log, &TopicMessage::isExpired);
        return {static_cast<std::uint64_t>(first - log.begin()), endOf(log)};
    }

    Status fetch(const PartitionId& id, const std::vector<TopicMessage>& log)
    {
        FS_TRY(const std::size_t index, out_.indexOf(id));
        if (const auto loss = findLoss(out_.partitions()[index].place, boundsOf(log)))
            FS_TRY_STATUS(out_.lose(index, *loss));
        const std::uint64_t stop = out_.options().stopOf(id, endOf(log));
        BrokerMessage message;
        message.topic = id.topic;
        message.partition = id.number;
        message.offset = out_.partitions()[index].place.next;
        for (auto left = 1 + random_.below(40); left > 0 && message.offset < stop; --left) {
            message.value = log[message.offset].value;
            out_.add(index, message);
            ++message.offset;
        }
        atEnd_ = atEnd_ && message.offset >= stop;
        return {};
    }

    TopicAccess access_;
    FeedWriter& out_;
    SplitMix64 random_;
    std::vector<const Topics::value_type*> inputs_;
    bool atEnd_ = false;
};

FeedMaker topicFeeds(const TopicAccess& access)
{
    return [access](FeedWriter& out) -> std::unique_ptr<Feed> {
        return std::make_unique<TopicFeed>(access, out);
    };
}

}  // namespace

std::shared_ptr<SourceDoors> topicDoors(const TopicAccess& access)
{
    const FeedMaker feed = topicFeeds(access);
    auto doors = std::make_shared<SourceDoors>();
    doors->openBroker = [feed](const SourceRequest& request) {
        return openBrokerSource(request.schema.source, request, {.make = feed, .simulated = true});
    };
    doors->openReplay = [feed, &count = access.cutsRead](const SourceRequest& request,
                                                         std::vector<InputTrace> traces) {
        count += traces.size();
        return openBrokerReplay(request.schema.source, request, std::move(traces),
                                {.make = feed, .simulated = true});
    };
    return doors;
}

Result<std::unique_ptr<Source>> openTopicHistory(const TopicAccess& access,
                                                 const SourceRequest& request, BytesView cursor)
{
    return openBrokerHistory(request.schema.source, request, cursor,
                             {.make = topicFeeds(access), .simulated = true});
}

PartitionId inputOfKey(const std::string& topic, BytesView key, std::uint32_t inputs)
{
    return {topic, static_cast<std::int32_t>(partitionHash(Partitioner::kMurmur2, key) % inputs)};
}

}  // namespace foreshard::sim
