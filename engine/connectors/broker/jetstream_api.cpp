#include "engine/connectors/broker/jetstream_api.h"

#include "engine/connectors/format/json_scan.h"
#include "engine/connectors/format/readable.h"

#include <charconv>

namespace foreshard::jetstream {

natsStatus ensureStream(JetStreamInfo& info, jsCtx* context, const StreamSpec& spec,
                        ElectionWatch& elections)
{
    jsErrCode code{};
    natsStatus status = leaderStreamInfo(info, context, spec.name, elections.options(), &code);
    if (code != JSStreamNotFoundErr) return status;
    const char* subjects = spec.subjects.c_str();
    jsStreamConfig config;
    jsStreamConfig_Init(&config);
    config.Name = spec.name.c_str();
    config.Subjects = &subjects;
    config.SubjectsLen = 1;
    config.Storage = js_FileStorage;
    config.Discard = spec.keepNewest > 0 ? js_DiscardOld : js_DiscardNew;
    config.MaxMsgs = spec.keepNewest;
    config.MaxMsgsPerSubject = spec.keepPerSubject;
    config.AllowDirect = spec.allowDirect;
    for (const std::int64_t replicas : {3, 1}) {
        config.Replicas = replicas;
        status = js_AddStream(Into(info), context, &config, nullptr, &code);
        if (code != JSStreamReplicasNotSupportedErr) break;
    }
    return status;
}

BytesView payloadOf(const NatsMessage& message)
{
    if (!message) return {};
    return {natsMsg_GetData(message.get()),
            static_cast<std::size_t>(natsMsg_GetDataLength(message.get()))};
}

std::string memberOf(const NatsMessage& reply, const std::string& path)
{
    JsonScan scan({path});
    if (!scan.read(payloadOf(reply))) return {};
    const JsonScan::Captured& member = scan.at(0);
    return member.isPlain() ? std::string(member.text) : std::string();
}

std::uint64_t acknowledgedSequence(const NatsMessage& reply)
{
    JsonScan scan({"error.code", "seq"});
    if (!scan.read(payloadOf(reply)) || scan.at(0).isPlain() || !scan.at(1).isPlain()) return 0;
    return leadingNumber(scan.at(1).text);
}

std::string refusalOf(const NatsMessage& reply)
{
    if (!reply) return "no reply";
    const std::string text = memberOf(reply, "error.description");
    return text.empty() ? "the stream is missing or has no leader" : readable(text, 200);
}

std::uint64_t leadingNumber(std::string_view text)
{
    std::uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

}  // namespace foreshard::jetstream
