#include "engine/connectors/repository/aws_config.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/secret_source.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"

namespace foreshard {
namespace {

// A profile is [NAME] in the credentials file and [profile NAME] in the config file.
std::string sectionNameOf(std::string_view line)
{
    constexpr std::string_view kProfile = "profile ";
    std::string_view name = trimmed(line.substr(1, line.find(']') - 1));
    if (name.starts_with(kProfile)) name = trimmed(name.substr(kProfile.size()));
    if (name.size() > 1 && name.starts_with('"') && name.ends_with('"'))
        name = name.substr(1, name.size() - 2);
    return std::string(name);
}

std::map<std::string, std::map<std::string, std::string>> parseSections(std::string_view text)
{
    std::map<std::string, std::map<std::string, std::string>> sections;
    auto* section = &sections[""];
    std::string parent;  // a key without a value, and a dot; deeper lines belong to it
    std::size_t parentIndent = 0;
    for (const std::string_view raw : splitAt(withoutByteOrderMark(text), '\n')) {
        const std::string_view line = trimmed(raw.substr(0, raw.find('\r')));
        const std::size_t equals = line.find('=');
        if (line.starts_with('[')) {
            section = &sections[sectionNameOf(line)];
            parent.clear();
        } else if (equals != std::string_view::npos && line[0] != '#' && line[0] != ';') {
            const std::size_t indent = raw.find_first_not_of(" \t");
            const std::string key = lowerCase(trimmed(line.substr(0, equals)));
            const std::string_view value = trimmed(line.substr(equals + 1));
            if (indent <= parentIndent) parent.clear();
            (*section)[parent + key] = value;
            if (!parent.empty() || !value.empty()) continue;
            parent = key + '.';
            parentIndent = indent;
        }
    }
    return sections;
}

std::string firstGiven(std::initializer_list<std::string> values)
{
    for (const std::string& value : values)
        if (!value.empty()) return value;
    return {};
}

}  // namespace

AwsConfig AwsConfig::ofProcess()
{
    AwsConfig config([](const std::string& name) { return Bytes(environmentValue(name.c_str())); });
    for (const auto& [variable, usual] :
         {std::pair{"AWS_CONFIG_FILE", "~/.aws/config"},
          std::pair{"AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials"}}) {
        std::string path = firstGiven({config.variable(variable), usual});
        if (path.starts_with("~/")) path.replace(0, 1, config.variable("HOME"));
        const std::string label = readable(path, path.size());
        config.fileNames_.append(config.fileNames_.empty() ? "" : " or ").append(label);
        const Result<Bytes> text = readSecretFile(path, label);
        if (text.ok())
            config.addFile(*text);
        else if (text.error().code != Errc::kNotFound)
            config.fileStatus_ = text.error();
    }
    return config;
}

void AwsConfig::addFile(std::string_view text)
{
    for (auto& [name, section] : parseSections(text)) {
        Section& earlier = sections_[name];
        // The parts of a key must all come from one file.
        if (section.contains("aws_access_key_id") || section.contains("credential_process"))
            std::erase_if(earlier, [](const auto& one) { return one.first.starts_with("aws_"); });
        section.merge(earlier);
        earlier = std::move(section);
    }
}

std::string AwsConfig::profileName() const
{
    return firstGiven({variable("AWS_PROFILE"), "default"});
}

std::string AwsConfig::value(const std::string& profile, const std::string& key) const
{
    const auto section = sections_.find(profile);
    if (section == sections_.end() || !section->second.contains(key)) return {};
    return section->second.at(key);
}

std::string AwsConfig::setting(const std::string& key) const
{
    return firstGiven({variable("AWS_" + upperCase(key)), value(profileName(), key)});
}

bool AwsConfig::isEnabled(const std::string& key) const
{
    return lowerCase(setting(key)) == "true";
}

std::string AwsConfig::region() const
{
    return firstGiven({variable("AWS_REGION"), variable("AWS_DEFAULT_REGION"),
                       value(profileName(), "region"), kDefaultAwsRegion});
}

std::string AwsConfig::endpoint(const std::string& service, const std::string& region) const
{
    const std::string profile = profileName();
    const std::string url = firstGiven(
        {variable("AWS_ENDPOINT_URL_" + upperCase(service)), variable("AWS_ENDPOINT_URL"),
         value("services " + value(profile, "services"), service + ".endpoint_url"),
         value(profile, "endpoint_url")});
    if (url.empty() || isEnabled("ignore_configured_endpoint_urls"))
        return "https://" + amazonHost(service, region);
    return url.substr(0, url.find_last_not_of('/') + 1);
}

std::string amazonHost(const std::string& service, const std::string& region)
{
    return service + '.' + region + ".amazonaws.com" + (region.starts_with("cn-") ? ".cn" : "");
}

}  // namespace foreshard
