// The half of codec.h that decodes.
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/field_reader.h"
#include "engine/common/wire/partition_codec.h"

#include <capnp/message.h>
#include <capnp/serialize.h>
#include <kj/exception.h>

#include <cstddef>
#include <cstring>
#include <string>
#include <utility>
#include <variant>

namespace foreshard {
namespace {

// The payload as words: in place when it lies on a word border, else in a copy.
class AlignedWords {
public:
    explicit AlignedWords(BytesView payload)
    {
        const std::size_t words = payload.size() / sizeof(capnp::word);
        if (reinterpret_cast<std::uintptr_t>(payload.data()) % alignof(capnp::word) == 0) {
            words_ = {reinterpret_cast<const capnp::word*>(payload.data()), words};
            return;
        }
        copy_ = kj::heapArray<capnp::word>(words);
        std::memcpy(copy_.begin(), payload.data(), words * sizeof(capnp::word));
        words_ = copy_;
    }
    kj::ArrayPtr<const capnp::word> get() const { return words_; }

private:
    kj::Array<capnp::word> copy_;
    kj::ArrayPtr<const capnp::word> words_;
};

Error damaged(const std::string& why)
{
    return Error{Errc::kCorrupt,
                 "decode: " + why + ": the bytes are damaged or from another version"}
        .withAdvice("`foreshard verify` lists all damaged files");
}

// Calls fill(root, damage) and turns whatever is wrong into an Error.
template <class Schema, class Fill>
Status readPayload(BytesView payload, Fill fill)
{
    Damage damage;
    try {
        const AlignedWords words(payload);
        // Text that is read twice through crossed pointers would cost more than it weighs; four
        // times the message is far above what an honest one needs.
        const capnp::ReaderOptions limits{.traversalLimitInWords = words.get().size() * 4,
                                          .nestingLimit = 16};
        capnp::FlatArrayMessageReader message(words.get(), limits);
        fill(message.getRoot<Schema>(), damage);
    } catch (const kj::Exception& exception) {
        return damaged(exception.getDescription().cStr());
    }
    if (damage.what() != nullptr) return damaged(damage.what());
    return {};
}

template <class T>
Status decodePayload(BytesView payload, T& out)
{
    return readPayload<typename WireOf<T>::Schema>(
        payload, [&](auto root, Damage& damage) { read(root, out, damage); });
}

Error unsupported(std::uint16_t type)
{
    return Error{Errc::kUnsupported, "decode: type " + std::to_string(type)
                                         + " is not expected here: written by another version"}
        .withAdvice("use the version that wrote it");
}

// The payload of the envelope at the front of `data`, when it is a T.
template <class T>
Result<BytesView> payloadOf(BytesView data)
{
    FS_TRY(const EnvelopeView envelope, openEnvelope(data));
    if (envelope.type != typeNumber(WireOf<T>::kType)) return unsupported(envelope.type);
    return envelope.payload;
}

template <class T>
Result<T> decodeAs(BytesView data)
{
    FS_TRY(const BytesView payload, payloadOf<T>(data));
    T value;
    FS_TRY_STATUS(decodePayload(payload, value));
    return value;
}

template <class T>
Result<Message> decodeMessageAs(BytesView payload)
{
    Message message = T{};
    FS_TRY_STATUS(decodePayload(payload, *std::get_if<T>(&message)));
    return message;
}

// Tries the alternatives in turn until the type fits.
template <std::size_t index = 0>
Result<Message> decodeMessage(const EnvelopeView& envelope)
{
    if constexpr (index == std::variant_size_v<Message>) {
        return unsupported(envelope.type);
    } else {
        using T = std::variant_alternative_t<index, Message>;
        if (envelope.type == typeNumber(WireOf<T>::kType))
            return decodeMessageAs<T>(envelope.payload);
        return decodeMessage<index + 1>(envelope);
    }
}

// `take` is given the records. They lie in `envelope` if that is aligned, else in a temporary copy.
// Compressed records go to `expanded` instead, unless that is null.
template <class Take>
Status readFrame(BytesView envelope, FrameHeader& header, Bytes* expanded, Take take)
{
    FS_TRY(const EnvelopeView opened, openEnvelope(envelope));
    if (!isFrameType(opened.type)) return unsupported(opened.type);
    if (opened.type == typeNumber(WireType::kColumnFrame)) {
        BytesView records;
        FS_TRY_STATUS(readColumnFrame(opened.payload, header, records));
        take(records);
        return {};
    }
    if (opened.type == typeNumber(WireType::kCompressedFrame))
        return readCompressedFrame(opened.payload, header, expanded);
    return readPayload<schema::Frame>(opened.payload, [&](auto root, Damage& damage) {
        read(root.getHeader(), header, damage);
        const capnp::Data::Reader data = root.getRecords();
        const BytesView records(reinterpret_cast<const char*>(data.begin()), data.size());
        if (isColumnar(records)) damage.mark("a frame of format 2 holds columns");
        take(records);
    });
}

}  // namespace

Result<Message> decode(BytesView envelope)
{
    FS_TRY(const EnvelopeView opened, openEnvelope(envelope));
    return decodeMessage(opened);
}

Result<Frame> decodeFrame(BytesView envelope)
{
    Frame frame;
    const auto copy = [&frame](BytesView records) { frame.records = records; };
    FS_TRY_STATUS(readFrame(envelope, frame.header, &frame.records, copy));
    return frame;
}

Result<SharedFrame> openFrame(SharedBytes envelope)
{
    // Else the records would be those of a copy that is gone; but long strings begin at such a
    // place, and the head of an envelope is two words.
    const auto address = reinterpret_cast<std::uintptr_t>(BytesView(envelope).data());
    FS_CHECK(address % alignof(capnp::word) == 0);
    SharedFrame frame;
    const auto borrow = [&frame](BytesView records) { frame.records = records; };
    Bytes expanded;
    FS_TRY_STATUS(readFrame(envelope, frame.header, &expanded, borrow));
    if (expanded.empty()) {
        frame.bytes = std::move(envelope);
    } else {
        frame.bytes = SharedBytes(std::move(expanded));
        frame.records = frame.bytes;
    }
    return frame;
}

Result<FrameHeader> decodeFrameHeader(BytesView envelope)
{
    FrameHeader header;
    FS_TRY_STATUS(readFrame(envelope, header, nullptr, [](BytesView) {}));
    return header;
}

Result<AssignmentEntry> decodeEntry(BytesView envelope)
{
    return decodeAs<AssignmentEntry>(envelope);
}

Result<ControlEntry> decodeControlEntry(BytesView envelope)
{
    return decodeAs<ControlEntry>(envelope);
}

Result<ControlSnapshot> decodeControlSnapshot(BytesView envelope)
{
    return decodeAs<ControlSnapshot>(envelope);
}

Result<CheckpointInfo> decodeCheckpointInfo(BytesView envelope)
{
    return decodeAs<CheckpointInfo>(envelope);
}

Result<CheckpointData> decodeCheckpointData(BytesView envelope)
{
    return decodeAs<CheckpointData>(envelope);
}

Result<DeadLetter> decodeDeadLetter(BytesView envelope) { return decodeAs<DeadLetter>(envelope); }

Result<SuspectList> decodeSuspects(BytesView envelope) { return decodeAs<SuspectList>(envelope); }

Result<CapacityState> decodeCapacityState(BytesView envelope)
{
    return decodeAs<CapacityState>(envelope);
}

Result<StreamSchema> decodeSchema(BytesView envelope) { return decodeAs<StreamSchema>(envelope); }

Result<SinkProgress> decodeSinkProgress(BytesView envelope)
{
    return decodeAs<SinkProgress>(envelope);
}

Result<SinkBinding> decodeSinkBinding(BytesView envelope)
{
    return decodeAs<SinkBinding>(envelope);
}

Result<RaftMessage> decodeRaftMessage(BytesView envelope)
{
    return decodeAs<RaftMessage>(envelope);
}

Result<RaftVote> decodeRaftVote(BytesView envelope) { return decodeAs<RaftVote>(envelope); }

Result<RaftEntry> decodeRaftEntry(BytesView envelope) { return decodeAs<RaftEntry>(envelope); }

Result<RaftBase> decodeRaftBase(BytesView envelope) { return decodeAs<RaftBase>(envelope); }

Result<PartitionTable> decodePartitionTable(BytesView envelope)
{
    return decodeAs<PartitionTable>(envelope);
}

Result<PartitionMessage> decodePartitionMessage(BytesView envelope)
{
    return decodeAs<PartitionMessage>(envelope);
}

Result<Roster> decodeRoster(BytesView envelope) { return decodeAs<Roster>(envelope); }

Result<MachineMessage> decodeMachineMessage(BytesView envelope)
{
    return decodeAs<MachineMessage>(envelope);
}

}  // namespace foreshard
