#include "engine/connectors/repository/s3_address.h"

#include "engine/connectors/broker/broker_address.h"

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
