#pragma once
// RegistryClient fetches schemas from a Confluent-compatible schema registry. A request blocks for
// up to ten seconds for each URL. For one thread at a time.
#include "engine/common/http/http_client.h"
#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/encoding/message_reader.h"

#include <functional>
#include <set>

namespace foreshard {

struct RegisteredSchema {
    std::string type;               // AVRO, PROTOBUF or JSON
    std::vector<SchemaText> texts;  // its references, then the schema itself

    friend bool operator==(const RegisteredSchema&, const RegisteredSchema&) = default;
};

class RegistryClient {
public:
    // A request is abandoned when `isClosed` returns true.
    RegistryClient(const FeedOptions& options, std::function<bool()> isClosed);

    // kUnavailable: try again. kNotFound: there is no such schema. kUnsupported: it exceeds a
    // limit. kInvalid: the address, certificate or login is wrong.
    // `subject` selects the context in which the id is looked up.
    Result<RegisteredSchema> fetch(std::uint32_t id, const std::string& subject);
    Result<RegisteredSchema> fetchLatest(const std::string& subject);

private:
    Result<HttpResponse> request(const std::string& path);
    Result<JsonDocument> getFromCurrent(const std::string& path);
    Result<JsonDocument> get(const std::string& path);
    Result<RegisteredSchema> withReferences(const JsonDocument& schema, std::string name);
    const std::string& url() const { return urls_.front(); }
    Status addReferences(const JsonDocument& schema, std::set<std::string>& seen,
                         RegisteredSchema& out);

    std::vector<std::string> urls_;  // the one that answered last is first
    BrokerSettings settings_;
    std::function<bool()> isClosed_;
};

}  // namespace foreshard
