#include "engine/cluster/partition/savepoint/savepoint_messages.h"

#include "engine/common/wire/varint.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint64_t kSavepointVersion = 1;

Bytes encodeNumbers(const std::vector<std::uint64_t>& numbers)
{
    Bytes out;
    appendVarint(out, kSavepointVersion);
    for (const std::uint64_t number : numbers)
        appendVarint(out, number);
    return out;
}

// Empty if the bytes are invalid.
std::vector<std::uint64_t> decodeNumbers(BytesView bytes)
{
    NumberReader in(bytes);
    std::vector<std::uint64_t> numbers;
    if (takeVarint(in) != kSavepointVersion) return {};
    while (in.ok() && !in.rest().empty())
        numbers.push_back(takeVarint(in));
    return in.ok() ? numbers : std::vector<std::uint64_t>();
}

}  // namespace

Bytes SavepointAsk::encode() const
{
    return encodeNumbers(
        {round, static_cast<std::uint64_t>(step), static_cast<std::uint64_t>(pauseLease / 1ms)});
}

std::optional<SavepointAsk> SavepointAsk::decode(BytesView bytes)
{
    const std::vector<std::uint64_t> all = decodeNumbers(bytes);
    if (all.size() < 2 || all[1] > static_cast<std::uint64_t>(SavepointStep::kResume))
        return std::nullopt;
    SavepointAsk ask{all[0], static_cast<SavepointStep>(all[1])};
    if (all.size() > 2)
        ask.pauseLease = 1ms * std::min<std::uint64_t>(all[2], kSavepointLease / 1ms);
    return ask;
}

Bytes SavepointReport::encode() const
{
    return encodeNumbers({round, epoch.value, claim, obeys ? 1U : 0U, edge.isQuiet ? 1U : 0U,
                          edge.batch, edge.rowsSent, edge.rowsReceived});
}

std::optional<SavepointReport> SavepointReport::decode(BytesView bytes)
{
    constexpr std::size_t kFields = 8;
    const std::vector<std::uint64_t> all = decodeNumbers(bytes);
    if (all.size() < kFields) return std::nullopt;
    return SavepointReport{
        all[0], Epoch{all[1]}, all[2], all[3] != 0, {all[4] != 0, all[5], all[6], all[7]}};
}

Bytes encodeSavepointCut(const SavepointCut& cut) { return encodeNumbers(cut); }

std::optional<SavepointCut> decodeSavepointCut(BytesView bytes)
{
    SavepointCut cut = decodeNumbers(bytes);
    return cut.empty() ? std::nullopt : std::optional(std::move(cut));
}

Command jobSavepointCommand(SavepointAction action, std::string name)
{
    Command command;
    command.id = 1;
    command.body = SavepointCommand{action, std::move(name), kNoShard};
    return command;
}

}  // namespace foreshard
