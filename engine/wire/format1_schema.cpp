#include "engine/wire/format1_schema.h"

#include "engine/wire/codec.h"
#include "engine/wire/envelope.h"
#include "engine/wire/foreshard.capnp.h"

#include <capnp/serialize.h>

#include <cstring>

namespace foreshard {

Result<StreamSchema> decodeFormat1Schema(BytesView envelope)
{
    FS_TRY(const EnvelopeView opened, openEnvelope(envelope));
    if (opened.type != static_cast<std::uint16_t>(WireType::kStreamSchema))
        return Error{Errc::kCorrupt, "it holds no schema: restore the file from a copy"};
    try {
        auto words = kj::heapArray<capnp::word>(opened.payload.size() / sizeof(capnp::word));
        std::memcpy(words.asBytes().begin(), opened.payload.data(), words.asBytes().size());
        capnp::FlatArrayMessageReader message(words);
        const auto stored = message.getRoot<schema::StreamSchema>();
        if (stored.getVersion() != 0)
            return Error{Errc::kUnsupported,
                         "an unreleased build wrote it: use that build, or a new --data"};
        const auto text = [](capnp::Text::Reader in) { return std::string(in.begin(), in.size()); };
        StreamSchema result;
        result.source = text(stored.getSource());
        result.pattern = text(stored.getPattern());
        result.keyField = text(stored.getKeyField());
        result.timeField = text(stored.getTimeField());
        result.typeField = text(stored.getTypeField());
        result.valueField = text(stored.getValueField());
        result.recordBytesMax = stored.getRecordBytesMax();
        return result;
    } catch (const kj::Exception& exception) {
        return Error{Errc::kCorrupt, std::string(exception.getDescription().cStr())
                                         + ": restore the file from a copy"};
    }
}

}  // namespace foreshard
