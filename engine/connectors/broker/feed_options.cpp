#include "engine/connectors/broker/feed_options.h"

#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/nearest_name.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <charconv>
#include <tuple>

namespace foreshard {
namespace {

using Names = std::vector<std::string>;
using Option = std::pair<const std::string, std::string>;

Error invalid(const Option& option, const std::string& wanted)
{
    // Behind a wrong separator there may be a password.
    const std::size_t equals = option.second.find('=');
    const std::string shown =
        equals == std::string::npos ? option.second : option.second.substr(0, equals) + "=...";
    return {Errc::kInvalid, "the source's " + option.first + "=" + readable(shown)
                                + ": invalid value: use " + wanted};
}

Names listOf(std::string_view text)
{
    const std::vector<std::string_view> parts = splitAt(text, ',');
    return {parts.begin(), parts.end()};
}

// `words` are in the order of the values of Choice.
template <class Choice>
Status choose(const Option& option, const std::string& words, Choice& out)
{
    const std::vector<std::string_view> all = splitAt(words, '|');
    const auto found = std::find(all.begin(), all.end(), option.second);
    if (found == all.end()) return invalid(option, words);
    out = static_cast<Choice>(found - all.begin());
    return {};
}

// Names become parts of requests that the libraries do not escape.
bool isName(const std::string& name, std::string_view without)
{
    constexpr std::size_t kNameBytesMax = 255;
    return !name.empty() && name.size() <= kNameBytesMax && readable(name, kNameBytesMax) == name
           && name.find_first_of(without) == std::string::npos;
}

constexpr std::string_view kNotInNatsNames = " \"\\/,.*>";

Status takeRefresh(const Option& option, FeedOptions& out)
{
    const char* end = option.second.data() + option.second.size();
    std::int32_t millis = 0;
    if (std::from_chars(option.second.data(), end, millis).ptr != end || millis < 10
        || millis > 600'000)
        return invalid(option, "10 to 600000 milliseconds");
    out.periods.refresh = std::chrono::milliseconds(millis);
    return {};
}

Status takeFormat(const Option& option, FeedOptions& out)
{
    const bool hasRegistry = out.address.options.contains("registry");
    if (option.second == "avro" || option.second == "protobuf")
        return hasRegistry ? Status{} : invalid(option, "it with registry=http://HOST:8081");
    if (hasRegistry) return choose(option, "json|avro|protobuf", out.format);
    return choose(option, "json|csv|bytes|lines|avro|protobuf", out.format);
}

Status takeRegistry(const Option& option, FeedOptions& out)
{
    for (const std::string_view part : splitAt(option.second, ',')) {
        const std::string url(trimmed(part));
        const bool isHttp = url.starts_with("http://") || url.starts_with("https://");
        if (!isHttp || !isName(url, " ?#"))
            return invalid(option, "http or https URLs, separated by commas");
        out.registry.urls.push_back(url.substr(0, url.find_last_not_of('/') + 1));
    }
    return {};
}

Status takeReaderSchema(const Option& option, FeedOptions& out)
{
    if (!out.address.options.contains("registry"))
        return invalid(option, "it with registry=http://HOST:8081");
    out.registry.readerIsLatest = option.second == "latest";
    if (out.registry.readerIsLatest || option.second == "writer") return {};
    const std::string_view text = option.second;
    const auto [end, error] =
        std::from_chars(text.begin(), text.end(), out.registry.readerId.emplace());
    if (error == std::errc{} && end == text.end()) return {};
    return invalid(option, "latest, writer or a schema id");
}

Status takeOption(const Option& option, FeedOptions& out)
{
    const auto& [name, value] = option;
    const Names known = out.address.connector->source->optionNames({});
    if (std::find(known.begin(), known.end(), name) == known.end())
        return Error{Errc::kInvalid, "there is no parameter " + readable(name) + ": the source "
                                         + nameAdvice(name, known)};
    if (name.starts_with("partition")) return {};  // see partitioningOf()
    if (name == "replay") return choose(option, "false|true", out.replay);
    if (name == "whole-writes") return choose(option, "false|true", out.ranges.wholeWrites);
    if (name == "format") return takeFormat(option, out);
    if (name == "registry") return takeRegistry(option, out);
    if (name == "reader-schema") return takeReaderSchema(option, out);
    if (name == "start") return choose(option, "earliest|latest", out.startAtLatest);
    if (name == "on-loss") return choose(option, "stop|skip|reread", out.onLoss);
    if (name == "refresh") return takeRefresh(option, out);
    if (name == "columns" || name == "keep") {
        (name == "keep" ? out.fields.keep : out.fields.columns) = listOf(value);
        return {};
    }
    if (!isName(value, name == "consumer" ? kNotInNatsNames : " \"\\"))
        return invalid(option, "a plain name");
    (name == "subject" ? out.subject : out.group) = value;
    return {};
}

Status takeTarget(FeedOptions& out)
{
    const std::string& target = out.address.target;
    if (out.address.traits().dividedByRanges) {
        out.topics = {target};
        FS_TRY(out.ranges.streams, NameRange::parse(target));
        if (isName(out.ranges.streams.at(0), kNotInNatsNames)) return {};
        return invalid({"stream", target}, "the name of a stream, and subjects as ?subject=");
    }
    if (target.starts_with('^')) {
        out.topicPattern = target;
        return {};
    }
    out.topics = listOf(target);
    std::sort(out.topics.begin(), out.topics.end());
    out.topics.erase(std::unique(out.topics.begin(), out.topics.end()), out.topics.end());
    for (const std::string& topic : out.topics)
        if (!isName(topic, " /*^[(|="))
            return invalid({"topic", topic}, "names, or one pattern that begins with ^");
    return {};
}

}  // namespace

Result<FeedOptions> parseFeedOptions(const std::string& uri)
{
    FeedOptions out;
    FS_TRY(out.address, parseBrokerAddress(uri));
    FS_TRY_STATUS(takeTarget(out));
    for (const Option& option : out.address.options)
        FS_TRY_STATUS(takeOption(option, out));
    FS_TRY(out.partitioning, partitioningOf(uri));
    FS_TRY(out.ranges.subjects, NameRange::parse(out.subject));
    if (out.ranges.streams.count > 0 && out.ranges.subjects.count > 0
        && out.ranges.streams.count != out.ranges.subjects.count)
        return invalid({"subject", out.subject}, "a range as long as that of the streams");
    if ((out.format == ValueFormat::kCsv) != out.fields.columns.empty()) return out;
    return Error{Errc::kInvalid,
                 "the source has only one of format=csv and columns: messages have no header line: "
                 "write format=csv&columns=NAME,NAME"};
}

bool isSameFeed(const std::string& storedUri, const std::string& wantedUri)
{
    const auto essence = [](const FeedOptions& of) {
        return std::tie(of.address.connector, of.topics, of.topicPattern, of.subject, of.format,
                        of.fields.columns, of.fields.keep);
    };
    const Result<FeedOptions> stored = parseFeedOptions(storedUri);
    const Result<FeedOptions> wanted = parseFeedOptions(wantedUri);
    if (!stored.ok() || !wanted.ok() || essence(*stored) != essence(*wanted)) return false;
    // Another declaration would send a key to a partition that lacks its state.
    const Partitioning& before = stored->partitioning;
    return before.field.empty() || wanted->partitioning.field.empty()
           || before == wanted->partitioning;
}

}  // namespace foreshard
