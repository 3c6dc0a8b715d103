#pragma once
// OversizedRows is what the broker sinks share about a row that no message can hold: with
// on-refused=skip, they store the row elsewhere in pieces (FORMAT.md). Opens nothing.
#include "engine/common/model/rows/output.h"
#include "engine/connectors/broker/broker_address.h"

#include <functional>

namespace foreshard {

class OversizedRows {
public:
    // More than the headers and the framing of any message.
    static constexpr std::size_t kOverheadBytes = 512;
    using PutPiece = std::function<Status(const std::string& name, BytesView piece)>;

    explicit OversizedRows(const BrokerAddress& address);

    // `remedy` says how to raise the broker's limit.
    static Error refusal(const std::string& remedy);

    bool areSetAside() const { return setsAside_; }
    // Stores the row at this index of the batch. A repetition uses the same names.
    Status setAside(const OutputBatch& batch, std::size_t index, BytesView row,
                    std::size_t messageBytesMax, const PutPiece& put);
    // About the rows since the last call.
    std::vector<std::string> takeWarnings(const std::string& place);

private:
    bool setsAside_;
    std::size_t count_ = 0;
};

}  // namespace foreshard
