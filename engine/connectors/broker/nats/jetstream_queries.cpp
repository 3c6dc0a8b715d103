#include "engine/connectors/broker/nats/jetstream_queries.h"

#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace foreshard {
namespace {

// A subject has no control characters, so only quotes and backslashes need escaping.
std::string subjectAsJson(const std::string& subject)
{
    std::string json = "\"";
    for (const char c : subject) {
        if (c == '"' || c == '\\') json += '\\';
        json += c;
    }
    return json + '"';
}

}  // namespace

bool subjectsOverlap(std::string_view first, std::string_view second)
{
    const std::vector<std::string_view> left = splitAt(first, '.');
    const std::vector<std::string_view> right = splitAt(second, '.');
    for (std::size_t i = 0; i < std::min(left.size(), right.size()); ++i) {
        if (left[i] == ">" || right[i] == ">") return true;
        if (left[i] != right[i] && left[i] != "*" && right[i] != "*") return false;
    }
    return left.size() == right.size();
}

JetStreamQueries::JetStreamQueries(const NatsClient& client, std::string stream)
    : client_(client), stream_(std::move(stream))
{
}

Result<std::optional<std::uint64_t>> JetStreamQueries::nextSequence(const std::string& subject,
                                                                    std::uint64_t from) const
{
    const std::string body = "{\"seq\":" + std::to_string(from) + ",\"next_by_subj\":"
                             + subjectAsJson(subject.empty() ? ">" : subject) + "}";
    FS_TRY(const auto fields, request("STREAM.MSG.GET." + stream_, body, {"message.seq"}));
    const std::string& text = fields.front();
    if (text.empty()) return std::optional<std::uint64_t>();
    std::uint64_t sequence = from;
    std::from_chars(text.data(), text.data() + text.size(), sequence);
    return std::optional(sequence);
}

Result<bool> JetStreamQueries::consumerSelects(const std::string& consumer,
                                               const std::string& subject) const
{
    FS_TRY(auto filters, request("CONSUMER.INFO." + stream_ + "." + consumer, "",
                                 {"config.filter_subject", "config.filter_subjects[0]",
                                  "config.filter_subjects[1]"}));
    std::erase(filters, std::string());
    return filters.empty() ? subject.empty() : filters.size() == 1 && filters.front() == subject;
}

Result<bool> JetStreamQueries::isFilteredMirror() const
{
    FS_TRY(const auto filters,
           request("STREAM.INFO." + stream_, "",
                   {"config.mirror.filter_subject", "config.mirror.subject_transforms[0].src"}));
    return std::ranges::any_of(
        filters, [](const std::string& filter) { return !filter.empty() && filter != ">"; });
}

Result<bool> JetStreamQueries::mayContain(const jsStreamInfo& info,
                                          const std::string& subject) const
{
    const jsStreamConfig& config = *info.Config;
    // The subjects of copied or transformed messages are not in the stream's own list.
    if (config.Mirror != nullptr || config.SourcesLen > 0) return true;
    for (int i = 0; i < config.SubjectsLen; ++i)
        if (subjectsOverlap(config.Subjects[i], subject)) return true;
    FS_TRY(const auto transform,
           request("STREAM.INFO." + stream_, "", {"config.subject_transform.dest"}));
    if (!transform.front().empty()) return true;
    if (info.State.Msgs == 0) return false;
    // Messages remain after their subject is removed from the list.
    FS_TRY(const auto stored, nextSequence(subject, info.State.FirstSeq));
    return stored.has_value();
}

Result<std::vector<std::string>> JetStreamQueries::request(const std::string& api,
                                                           const std::string& body,
                                                           std::vector<std::string> paths) const
{
    const auto unavailable = [this](const std::string& why) {
        return Error{Errc::kUnavailable,
                     "stream " + stream_ + " cannot be read: " + why + ": retrying"};
    };
    NatsMessage response;
    const natsStatus status = natsConnection_RequestString(Into(response), client_.connection.get(),
                                                           ("$JS.API." + api).c_str(), body.c_str(),
                                                           kNatsPatience.count());
    if (status != NATS_OK) return unavailable(natsReason(status, client_));
    const std::size_t count = paths.size();
    paths.emplace_back("error.err_code");
    paths.emplace_back("error.description");
    JsonScan json(std::move(paths));
    const auto length = static_cast<std::size_t>(natsMsg_GetDataLength(response.get()));
    if (!json.read({natsMsg_GetData(response.get()), length}))
        return unavailable("the server's response is not JSON");
    const auto textAt = [&json](std::size_t path) {
        return json.at(path).isPlain() ? std::string(json.at(path).text) : std::string();
    };
    const std::string problem = textAt(count + 1);
    if (!problem.empty() && textAt(count) != std::to_string(int{JSNoMessageFoundErr}))
        return unavailable(readable(problem, 300));
    std::vector<std::string> fields(count);
    for (std::size_t i = 0; i < count; ++i)
        fields[i] = textAt(i);
    return fields;
}

}  // namespace foreshard
