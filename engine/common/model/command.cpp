#include "engine/common/model/command.h"

namespace foreshard {

void CommandReply::refuse(const Error& error)
{
    ok = false;
    code = error.code;
    message = error.message;
    refusal = {static_cast<std::uint8_t>(error.reason), error.adviceBytes, error.values};
}

Error CommandReply::error() const
{
    return {.code = code,
            .message = message,
            .reason = static_cast<ErrorReason>(refusal.reason),
            .adviceBytes = refusal.adviceBytes,
            .values = refusal.values};
}

}  // namespace foreshard
