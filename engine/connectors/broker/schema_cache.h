#pragma once
// SchemaCache holds a MessageReader for each schema that a source has met, and chooses Avro's
// reader schema. The registry is asked only about a new schema id. For one thread.
#include "engine/connectors/broker/registry_client.h"

#include <tuple>

namespace foreshard {

class SchemaCache {
public:
    SchemaCache(const FeedOptions& options, std::function<bool()> isClosed);

    // Valid until the next call. Null: the schema is a JSON Schema. kNotFound: it is missing or
    // unusable. kUnavailable and kInvalid: as RegistryClient::fetch().
    Result<MessageReader*> readerOf(std::uint32_t id, BytesView topic, bool isKey);

private:
    struct Entry {
        RegisteredSchema writer;
        std::unique_ptr<MessageReader> reader;
        Status status;
        std::string subject;  // whose latest version is `resolvedAgainst`
        std::shared_ptr<const RegisteredSchema> resolvedAgainst;
    };

    Status load(std::uint32_t id, const std::string& topic, bool isKey, Entry& entry);
    Status resolveAgainstId(std::uint32_t id, const std::string& subject, Entry& entry);
    Status resolveAgainstLatest(const std::string& topic, Entry& entry);
    // False: `schema` describes another type, and the entry is unchanged.
    Result<bool> resolve(const std::shared_ptr<const RegisteredSchema>& schema, Entry& entry) const;

    RegistryClient registry_;
    DecodingRules rules_;
    RegistryOptions options_;
    // By topic too, because each context of a registry has its own ids.
    std::map<std::tuple<std::uint32_t, bool, std::string>, Entry, std::less<>> entries_;
};

// The registry cannot be used at all, whatever the message is.
inline bool isRegistryFailure(const Error& error)
{
    return error.code == Errc::kUnavailable || error.code == Errc::kInvalid;
}

}  // namespace foreshard
