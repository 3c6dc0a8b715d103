#pragma once
// The flags --alert-to, --alert-lag and --alert-name.
#include "engine/common/base/result.h"

#include <string>

namespace foreshard {

struct AlertWords {
    std::string target;
    std::string lag;
    std::string name;
};

struct AlertSettings {
    std::string url = {};  // both are secret; at most one is set
    std::string command = {};
    std::string jobName = {};  // empty: from the data directory
    std::int64_t lagMs = 10'000;
    bool isBatch = false;  // see DiagnosisLimits

    bool notifies() const { return !url.empty() || !command.empty(); }
    // Without secrets; empty if nobody is notified.
    std::string targetName() const;
    friend bool operator==(const AlertSettings&, const AlertSettings&) = default;
};

// kInvalid. No error quotes the target.
Result<AlertSettings> alertSettingsOf(const AlertWords& words);

}  // namespace foreshard
