// `foreshard deadletter`: the records that were given up because the operator failed on them.
#include "app/cli/commands.h"
#include "app/cli/origin.h"
#include "app/cli/run/run_settings.h"
#include "app/settings/add_option.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/common/env/real/files/posix_disk.h"

#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

// RFC 4648. Records may hold any bytes, JSON strings may not.
std::string base64(BytesView bytes)
{
    static constexpr std::string_view kDigits =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string out;
    for (std::size_t i = 0; i < bytes.size(); i += 3) {
        const std::size_t count = std::min<std::size_t>(3, bytes.size() - i);
        std::uint32_t group = 0;
        for (std::size_t k = 0; k < 3; ++k)
            group = group << 8U | (k < count ? static_cast<std::uint8_t>(bytes[i + k]) : 0U);
        for (std::size_t k = 0; k < 4; ++k)
            out += k <= count ? kDigits[group >> (18U - 6U * k) & 63U] : '=';
    }
    return out;
}

Json letterJson(const DeadLetter& letter)
{
    return {{"shard", letter.place.shard.value},
            {"n", letter.place.n},
            {"index", letter.place.index},
            {"offset", letter.place.offset},
            {"key", letter.key},
            {"bytes", letter.raw.size()},
            {"crc32c", letter.crc},
            {"reason", letter.reason},
            {"tries", letter.tries},
            {"wall_ms", letter.wallMs},
            {"raw_base64", base64(letter.raw)}};
}

struct Flags {
    std::string data;
    std::string job;
    PartitionChoice partition;
    bool json = false;
};

Result<std::string> listing(const Flags& flags)
{
    FS_TRY(const std::string data, dataOrDefaultCluster(flags.data, "deadletter"));
    FS_TRY(const auto folders,
           foldersToRead(data, flags.partition, Reading::kState, true, flags.job));
    PosixDisk disk;
    Json all = Json::array();
    std::string text;
    for (const PartitionCopy& folder : folders) {
        const bool namesPartition = !flags.partition && folder.partition != kNoPartition;
        FS_TRY(const auto letters, SingleControlLog::readLetters(disk, folder.path));
        for (const DeadLetter& letter : letters) {
            all.push_back(letterJson(letter));
            if (namesPartition) {
                all.back()["partition"] = folder.partition;
                text += partitionName(folder.partition) + ": ";
            }
            text += describe(letter.place) + ", key " + shown(letter.key) + ", "
                    + std::to_string(letter.raw.size()) + " bytes, " + std::to_string(letter.tries)
                    + " tries: " + shown(letter.reason) + "\n";
        }
    }
    if (!flags.json) return text;
    return Json{{"dead_letters", all}}.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace

void addDeadletterCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<Flags>();
    CLI::App* command = app.add_subcommand(
        "deadletter", "list the records that were skipped because the operator failed on them");
    addOption(*command, "--data DIR", flags->data, kAnyDirectoryHelp);
    command->add_flag("--json", flags->json,
                      "print one JSON document, including the records' bytes");
    addJobOption(*command, flags->job);
    addPartitionOption(*command, flags->partition);
    command->callback([flags, &exitCode] {
        const Result<std::string> text = listing(*flags);
        exitCode = text.ok() ? printOut(*text) : reportError(text.error());
    });
}

}  // namespace foreshard
