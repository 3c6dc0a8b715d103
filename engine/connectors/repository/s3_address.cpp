#include "engine/connectors/repository/s3_address.h"

#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/repository/aws_config.h"

#include <algorithm>

namespace foreshard {
namespace {

bool consistsOf(std::string_view text, std::string_view more)
{
    return !text.empty() && std::all_of(text.begin(), text.end(), [more](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
               || more.find(c) != std::string_view::npos;
    });
}

}  // namespace

bool S3Address::looksVirtualHosted() const
{
    return host.find(".s3.") != std::string::npos || host.find(".s3-") != std::string::npos;
}

std::string S3Address::regionOfHost() const
{
    if (!host.ends_with(".amazonaws.com") && !host.ends_with(".amazonaws.com.cn")) return {};
    const std::string before = host.substr(0, host.rfind(".amazonaws.com"));
    const std::string label = before.substr(before.rfind('.') + 1);
    if (label == "s3") return kDefaultAwsRegion;
    return label.starts_with("s3-") || label == "vpce" ? "" : label;
}

S3Address S3Address::inRegion(const std::string& other) const
{
    S3Address moved = *this;
    if (!consistsOf(other, "-_")) return moved;
    moved.region = other;
    const std::string regional = amazonHost("s3", region);
    if (host.ends_with(regional))
        moved.host.replace(host.size() - regional.size(), regional.size(), amazonHost("s3", other));
    return moved;
}

std::string s3BucketUrl(const std::string& bucket, const std::string& region,
                        const std::string& endpoint)
{
    const AwsConfig config = AwsConfig::ofProcess();
    std::string url = endpoint;
    if (url.empty()) url = config.endpoint("s3", region.empty() ? config.region() : region);
    if (!url.ends_with('/')) url += '/';
    return url + bucket + (region.empty() ? "" : "?region=" + region);
}

Result<S3Address> parseS3Address(std::string_view url)
{
    const auto invalid = [](const std::string& why) {
        return Error{Errc::kInvalid, "the s3: URI is invalid: " + why
                                         + ": write s3:https://HOST/BUCKET/PREFIX?region=REGION or "
"s3:https://BUCKET.HOST/PREFIX?region=REGION"};
    };
    S3Address address;
    address.scheme = url.starts_with("http://") ? "http://" : "https://";
    if (!url.starts_with(address.scheme)) return invalid("it has neither http:// nor https://");
    url.remove_prefix(address.scheme.size());
    if (const std::size_t question = url.find('?'); question != std::string_view::npos) {
        constexpr std::string_view kRegion = "?region=";
        const std::string_view query = url.substr(question);
        if (!query.starts_with(kRegion) || !consistsOf(query.substr(kRegion.size()), "-_"))
            return invalid("a region is its only parameter");
        address.region = query.substr(kRegion.size());
        url = url.substr(0, question);
    }
    if (url.ends_with('/')) url.remove_suffix(1);
    const std::vector<std::string_view> parts = splitAt(url, '/');
    if (!consistsOf(parts[0], ".-_:[]"))
        return invalid(
            "its server is not of the form HOST:PORT (credentials come from the environment or a "
            "file)");
    address.host = parts[0];
    if (parts.size() < 2 && !address.looksVirtualHosted())
        return invalid("it names no bucket or prefix");
    for (std::size_t i = 1; i < parts.size(); ++i) {
        if (!consistsOf(parts[i], "._-") || parts[i].starts_with('.'))
            return invalid(
                "bucket and prefix may contain only letters, digits and . _ -, and must not start "
                "with a dot");
        address.path.append(parts[i]).append("/");
    }
    return address;
}

}  // namespace foreshard
