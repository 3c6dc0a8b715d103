#include "app/cli/run_settings.h"

#include "app/cli/commands.h"
#include "app/settings/config_file.h"

#include <algorithm>
#include <array>
#include <sstream>

namespace foreshard {
namespace {

// Of one process, or of its end: machines have their own.
constexpr std::array<std::string_view, 6> kOfOneProcess = {"data",       "nodes",       "members",
                                                           "members-at", "checkpoints", "scenario"};

}  // namespace

Result<RunWords> runWordsOf(const Bytes& settings, std::vector<std::string>* unused)
{
    CLI::App whole;  // knows every key that the file may have
    int exitCode = 0;
    addRunCommand(whole, exitCode);
    const ConfigFile file(whole, ConfigFile::Manner::kSilent);
    const auto refuse = [&file](const std::string& what) {
        return Error{Errc::kInvalid, file.placeOf(what) + what + ": correct its [run] section"};
    };
    RunSettings wanted = {{"data", {"."}}};
    try {
        std::istringstream text(settings);
        for (const CLI::ConfigItem& item : file.from_config(text)) {
            if (isEngineOption(item.name) && std::ranges::count(kOfOneProcess, item.name) == 0)
                std::ranges::copy(item.inputs, std::back_inserter(wanted[item.name]));
            else if (unused != nullptr)
                unused->push_back(item.name);
        }
    } catch (const CLI::Error& error) {
        return refuse(error.what());
    }
    Result<RunWords> words = parseEngineOptions(wanted);
    if (!words.ok()) return refuse(words.error().message);
    words->currentRules = settings.ends_with(kCurrentRulesLine);
    return words;
}

}  // namespace foreshard
