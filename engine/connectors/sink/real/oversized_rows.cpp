#include "engine/connectors/sink/real/oversized_rows.h"

#include <algorithm>
#include <utility>

namespace foreshard {

OversizedRows::OversizedRows(const BrokerAddress& address)
    : setsAside_(address.options.contains("on-refused")
                 && address.options.at("on-refused") == "skip")
{
}

Error OversizedRows::refusal(const std::string& remedy)
{
    return Error{Errc::kInvalid, "a row exceeds the maximum message size"}.withAdvice(
        remedy + ", or set such rows aside with on_refused = 'skip' (in --sink: on-refused=skip)");
}

Status OversizedRows::setAside(const OutputBatch& batch, std::size_t index, BytesView row,
                               std::size_t messageBytesMax, const PutPiece& put)
{
    constexpr std::size_t kPieceBytesMax = 256U << 10U;
    const std::size_t bytes = std::clamp<std::size_t>(messageBytesMax / 2, 1, kPieceBytesMax);
    const std::size_t pieces = (row.size() + bytes - 1) / bytes;
    const std::string name = std::to_string(batch.shard.value) + '-' + std::to_string(batch.n) + '-'
                             + std::to_string(index + 1) + '/';
    for (std::size_t i = 0; i < pieces; ++i)
        FS_TRY_STATUS(put(name + std::to_string(i + 1) + "-of-" + std::to_string(pieces),
                          row.substr(i * bytes, bytes)));
    ++count_;
    return {};
}

std::vector<std::string> OversizedRows::takeWarnings(const std::string& place)
{
    const std::size_t count = std::exchange(count_, 0);
    if (count == 0) return {};
    return {std::string(count == 1 ? "an oversized row has" : "oversized rows have")
            + " been set aside: see " + place};
}

}  // namespace foreshard
