#pragma once
// The TOML file of --config. It has one [section] per command, with `name = value` lines that use
// the flags' long names. An unknown or invalid setting is refused with its line and key. Accepted
// settings are printed to standard error, because a corrupted value may still be valid. A flag on
// the command line takes precedence.
#include "app/settings/config_text.h"

#include <CLI/CLI.hpp>
#include <istream>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// The value of --config, or "" without that flag. REQUIRES: `app` has the flag.
std::string configPathOf(const CLI::App& app);

struct ConfigRefusal final : CLI::ConfigError {
    explicit ConfigRefusal(const foreshard::Error& cause)
        : CLI::ConfigError(cause.message, CLI::ExitCodes::ConfigError), error(cause)
    {
    }
    foreshard::Error error;
};

class ConfigFile final : public CLI::Config {
public:
    // `app` outlives this.
    explicit ConfigFile(const CLI::App& app) : app_(app) {}

    std::string to_config(const CLI::App*, bool, bool, std::string) const override { return {}; }
    // Throws ConfigRefusal: "line 3, key 'nodes': ...".
    std::vector<CLI::ConfigItem> from_config(std::istream& input) const override;
    // The same for a parsed file, without the line on standard error.
    std::vector<CLI::ConfigItem> itemsOf(const std::vector<ConfigEntry>& entries) const;

    // The error with its line and key, if it names a flag that this file has set.
    std::optional<Error> locate(const Error& error) const;

private:
    using Value = ConfigValue;
    void check(const std::string& section, const std::string& key, const Value& value,
               const ConfigPlace& place) const;

    const CLI::App& app_;
    mutable std::map<std::string, ConfigPlace> places_;  // by key
};

}  // namespace foreshard
