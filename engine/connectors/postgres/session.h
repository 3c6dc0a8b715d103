#pragma once
// Session is a blocking connection to PostgreSQL with fixed text formats, for one thread. An error
// is kUnavailable if a later attempt may succeed, and otherwise kInvalid.
#include "engine/common/base/time.h"
#include "engine/connectors/postgres/pgoutput.h"
#include "engine/connectors/sink/real/postgres_connection.h"

#include <functional>

namespace foreshard::cdc {

class Session {
public:
    using Row = std::vector<std::string>;  // NULL is empty

    Status open(const PostgresSettings& settings);
    // Also accepts the commands of the replication protocol.
    Status openForReplication(PostgresSettings settings);

    int majorVersion() const;

    // Holds one row at a time. After an error, the session is of no more use.
    Status forEachRow(const std::string& sql, const std::function<Status(const Tuple&)>& take);
    Result<std::vector<Row>> rows(const std::string& sql);
    // The first value, or an empty string.
    Result<std::string> value(const std::string& sql);

    // These follow START_REPLICATION. The message is empty if none has arrived in time, and valid
    // until the next call.
    Result<BytesView> receive(Nanos patience);
    Status send(BytesView message);
    // Returns when the server has taken all messages and released the slot.
    void endStream();

private:
    std::shared_ptr<pg_conn> connection_;
    std::shared_ptr<char> message_;
};

}  // namespace foreshard::cdc
