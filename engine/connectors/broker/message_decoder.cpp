#include "engine/connectors/broker/message_decoder.h"

#include "engine/common/wire/little_endian.h"
#include "engine/connectors/encoding/json_output.h"
#include "engine/connectors/format/field_values.h"

namespace foreshard {
namespace {

constexpr std::size_t kFramingBytes = 5;

}  // namespace

MessageDecoder::MessageDecoder(const FeedOptions& options, const MessageRows& rows,
                               std::function<bool()> isClosed)
    : schemas_(options, std::move(isClosed)),
      bytesMax_(rows.rowBytesMax()),
      decodesKeys_(rows.hasKey()),
      skipsUnknown_(options.onLoss != OnLoss::kStop),
      forCut_(!options.until.empty())
{
}

Status MessageDecoder::toJson(BytesView framed, BytesView topic, bool isKey)
{
    if (framed.size() < kFramingBytes || framed[0] != 0 || static_cast<signed char>(framed[1]) < 0)
        return Error{Errc::kCorrupt, "the message does not begin with a zero byte and a schema id"};
    if (framed.size() > bytesMax_) return Error{Errc::kCorrupt, JsonOutput::kTooLarge};
    const std::uint32_t id = __builtin_bswap32(loadNumber<std::uint32_t>(&framed[1]));
    FS_TRY(MessageReader* const reader, schemas_.readerOf(id, topic, isKey));
    Bytes& json = isKey ? key_ : value_;
    const BytesView body = framed.substr(kFramingBytes);
    if (reader != nullptr) return reader->read(body, bytesMax_, json);
    json = forCut_ ? body : withoutByteOrderMark(body);
    if (!forCut_) json.erase(0, json.find_first_not_of(" \t\r\n"));
    return {};
}

Result<BrokerMessage> MessageDecoder::decode(BrokerMessage message)
{
    // Keys are often plain strings or numbers, so a key that cannot be decoded stays as it is.
    if (decodesKeys_ && message.key && message.key->starts_with('\0')) {
        const Status status = toJson(*message.key, message.topic, true);
        if (!status.ok() && isRegistryFailure(status.error())) return status.error();
        if (const auto text = key_.starts_with('"') ? JsonDocument::parse(key_) : std::nullopt)
            key_ = text->text;
        if (status.ok()) message.decodedKey = key_;
    }
    if (!message.value || message.value->empty()) return message;
    const Status status = toJson(*message.value, message.topic, false);
    if (status.ok()) {
        if (!value_.starts_with('{')) value_ = "{\"_value\":" + value_ + '}';
        message.value = value_;
        return message;
    }
    const Error& error = status.error();
    if (isRegistryFailure(error)) return error;
    if (error.code == Errc::kNotFound && !skipsUnknown_)
        return Error{Errc::kNotFound, error.message
                                          + ": check registry=, or add on-loss=skip to the source "
                                            "to reject such messages"};
    message.fault = value_ = error.message;
    return message;
}

}  // namespace foreshard
