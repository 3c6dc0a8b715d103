#include "engine/dataflow/node/recent_messages.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/tail_rows.h"

namespace foreshard {

void RecentMessages::Ring::add(SharedBytes message)
{
    bytes += message.size();
    messages.push_back(std::move(message));
    while (messages.size() > kMessagesMax || (bytes > kBytesMax && messages.size() > 1)) {
        bytes -= messages.front().size();
        messages.pop_front();
    }
}

Tail RecentMessages::tail() const
{
    Tail tail;
    for (const SharedBytes& message : frames_.messages) {
        const Result<SharedFrame> frame = openFrame(message);
        if (frame.ok()) mergeTail(tail.input, tailOfRecords(frame->records, frame->header.shard));
    }
    for (const SharedBytes& message : outputs_.messages) {
        const Result<Message> decoded = decode(message);
        const auto* batch = decoded.ok() ? std::get_if<OutputBatch>(&*decoded) : nullptr;
        if (batch != nullptr) mergeTail(tail.output, tailOfOutputs(*batch));
    }
    return tail;
}

}  // namespace foreshard
