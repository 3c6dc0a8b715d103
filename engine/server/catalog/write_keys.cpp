#include "engine/server/catalog/write_keys.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/connectors/broker/logs/jetstream_log.h"
#include "engine/connectors/broker/logs/log_creation.h"
#include "engine/connectors/broker/nats/shared_nats.h"
#include "engine/connectors/broker/whole_writes.h"

#include <sstream>

namespace foreshard {
namespace {

constexpr BytesView kSavedKeyPrefix = "foreshard-saved-key ";

// The last token of each subject that has a message.
Result<std::vector<std::uint64_t>> keysOfSubjects(const std::string& replica, std::uint64_t table)
{
    FS_TRY(BrokerAddress address,
           parseInternalAddress(replica, {Errc::kUnsupported, "the broker is not JetStream"}));
    FS_TRY(address, withSettingsFile(address));
    FS_TRY(const NatsClient client, connectNats(address));
    jsOptions options;
    jsOptions_Init(&options);
    options.Stream.Info.SubjectsFilter = ">";
    JetStreamInfo info;
    const natsStatus status =
        leaderStreamInfo(info, client.jetStream.get(),
                         logStreamOf(address, "table", std::to_string(table)).name, &options);
    if (status != NATS_OK)
        return Error{Errc::kUnavailable,
                     "the broker does not list its idempotency keys: " + natsReason(status)}
            .withAdvice("try again");
    std::vector<std::uint64_t> keys;
    const jsStreamStateSubjects* const subjects = info->State.Subjects;
    for (int i = 0; subjects != nullptr && i < subjects->Count; ++i) {
        const BytesView subject = subjects->List[i].Subject;
        std::from_chars(subject.data() + subject.rfind('.') + 1, subject.end(),
                        keys.emplace_back());
    }
    return keys;
}

}  // namespace

WriteKey WriteKey::of(const std::string& setting, BytesView request)
{
    WriteKey saved;
    if (setting.starts_with(kSavedKeyPrefix)
        && std::istringstream(setting.substr(kSavedKeyPrefix.size())) >> saved.key >> saved.write)
        return {saved.key | 1U, saved.write | 1U};
    const std::uint64_t key = textHash(setting) | 1U;
    return {key, (textHash(request) ^ key) | 1U};
}

std::string WriteKey::text() const
{
    return std::string(kSavedKeyPrefix) + std::to_string(key) + ' ' + std::to_string(write);
}

Result<std::map<std::uint64_t, WriteKey>> readWriteKeys(const std::string& replica,
                                                        std::uint64_t table, TableStream& stream)
{
    FS_TRY(const std::vector<std::uint64_t> keys, keysOfSubjects(replica, table));
    std::map<std::uint64_t, WriteKey> writes;
    for (const std::uint64_t key : keys) {
        if (key == 0) continue;
        FS_TRY(const LogMessage newest, stream.newestOf(key));
        const std::uint64_t write = WriteMark::of(newest.bytes).write;
        writes[write] = {key, write};
    }
    return writes;
}

}  // namespace foreshard
