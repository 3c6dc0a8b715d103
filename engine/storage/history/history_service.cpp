#include "engine/storage/history/history_service.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/senders.h"
#include "engine/storage/history/period_codec.h"
#include "engine/storage/history/read_picture.h"

namespace foreshard {

Status HistoryService::start(Strand& strand)
{
    return network_.open(kName, strand, [this](const std::string& from, const Bytes& message) {
        answer(from, message);
    });
}

void HistoryService::answer(const std::string& from, const Bytes& message)
{
    if (!maySay(from, kName, WireType::kCommand)) return;
    const Result<Message> decoded = decode(message);
    const auto* command = decoded.ok() ? std::get_if<Command>(&*decoded) : nullptr;
    const auto* request =
        command != nullptr ? std::get_if<HistoryCommand>(&command->body) : nullptr;
    if (request == nullptr) return;
    const Result<HistoryPeriod> period = readHistoryPeriod(path_, *request);
    LocateReply found;
    found.id = command->id;
    found.reply.ok = period.ok();
    if (period.ok()) {
        found.reply.history = encodePeriod(*period, request->version);
    } else {
        found.reply.refuse(period.error());
    }
    network_.send(kName, from, encode(std::move(found)));
}

}  // namespace foreshard
