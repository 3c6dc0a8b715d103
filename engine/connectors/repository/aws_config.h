#pragma once
// AwsConfig holds the settings that all AWS tools share: the AWS_ variables, and the profiles in
// the config and credentials files. Only ofProcess() reads the environment and the disk.
#include "engine/common/base/result.h"

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace foreshard {

class AwsConfig {
public:
    // Returns an empty string for a variable that is not set.
    using Variables = std::function<std::string(const std::string& name)>;

    explicit AwsConfig(Variables variables) : variables_(std::move(variables)) {}
    static AwsConfig ofProcess();

    // Its settings replace those of earlier files. Malformed lines are ignored.
    void addFile(std::string_view text);
    // The error of a file that exists but cannot be read.
    const Status& fileStatus() const { return fileStatus_; }
    // For messages.
    const std::string& fileNames() const { return fileNames_; }

    std::string variable(const std::string& name) const { return variables_(name); }
    std::string profileName() const;
    bool hasProfile(const std::string& name) const { return sections_.contains(name); }
    // Empty if it is not set. A nested key is written "parent.key".
    std::string value(const std::string& profile, const std::string& key) const;
    // The variable AWS_KEY, or else `key` of the selected profile.
    std::string setting(const std::string& key) const;
    bool isEnabled(const std::string& key) const;

    std::string region() const;
    // The URL of "s3" or "sts", without a final slash.
    std::string endpoint(const std::string& service, const std::string& region) const;

private:
    using Section = std::map<std::string, std::string>;

    Variables variables_;
    std::map<std::string, Section> sections_;
    Status fileStatus_;
    std::string fileNames_;
};

inline constexpr char kDefaultAwsRegion[] = "us-east-1";

std::string amazonHost(const std::string& service, const std::string& region);

}  // namespace foreshard
