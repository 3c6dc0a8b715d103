#include "engine/connectors/broker/message_decoder.h"

#include "engine/common/wire/little_endian.h"
#include "engine/connectors/encoding/json_output.h"
#include "engine/connectors/format/readable.h"

namespace foreshard {
namespace {

constexpr std::size_t kFramingBytes = 5;
constexpr std::size_t kCachedSchemasMax = 1000;

bool isRegistryFailure(const Error& error)
{
    return error.code == Errc::kUnavailable || error.code == Errc::kInvalid;
}

}  // namespace

MessageDecoder::MessageDecoder(const FeedOptions& options, const MessageRows& rows,
                               std::function<bool()> isClosed)
    : registry_(options, std::move(isClosed)),
      bytesMax_(rows.rowBytesMax()),
      decodesKeys_(rows.hasKey()),
      skipsUnknown_(options.onLoss != OnLoss::kStop)
{
}

MessageDecoder::Reader MessageDecoder::fetchReader(std::uint32_t id)
{
    FS_TRY(const RegisteredSchema schema, registry_.fetch(id));
    if (schema.type == "JSON") return {nullptr};
    Reader reader = (schema.type == "PROTOBUF" ? makeProtobufReader : makeAvroReader)(schema.texts);
    if (reader.ok()) return reader;
    return Error{Errc::kUnsupported, reader.error().message};
}

Status MessageDecoder::toJson(BytesView framed, Bytes& json)
{
    if (framed.size() < kFramingBytes || framed[0] != 0 || static_cast<signed char>(framed[1]) < 0)
        return Error{Errc::kCorrupt, "the message does not begin with a zero byte and a schema id"};
    if (framed.size() > bytesMax_) return Error{Errc::kCorrupt, JsonOutput::kTooLarge};
    const std::uint32_t id = __builtin_bswap32(loadNumber<std::uint32_t>(&framed[1]));
    auto known = readers_.find(id);
    if (known == readers_.end()) {
        Reader fetched = fetchReader(id);
        if (!fetched.ok() && isRegistryFailure(fetched.error())) return fetched.error();
        if (readers_.size() == kCachedSchemasMax) readers_.clear();
        known = readers_.emplace(id, std::move(fetched)).first;
    }
    const Reader& reader = known->second;
    if (!reader.ok())
        return Error{Errc::kNotFound, "schema " + std::to_string(id) + " cannot be used: "
                                          + readable(reader.error().message, 300)};
    if (*reader) return (*reader)->read(framed.substr(kFramingBytes), bytesMax_, json);
    json = framed.substr(kFramingBytes);
    return {};
}

Result<BrokerMessage> MessageDecoder::decode(BrokerMessage message)
{
    // Keys are often plain strings or numbers, so a key that cannot be decoded stays as it is.
    if (decodesKeys_ && message.key && message.key->starts_with('\0')) {
        const Status status = toJson(*message.key, key_);
        if (!status.ok() && isRegistryFailure(status.error())) return status.error();
        if (const auto text = key_.starts_with('"') ? JsonDocument::parse(key_) : std::nullopt)
            key_ = text->text;
        if (status.ok()) message.decodedKey = key_;
    }
    if (!message.value || message.value->empty()) return message;
    const Status status = toJson(*message.value, value_);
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
