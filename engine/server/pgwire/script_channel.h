#pragma once
// ScriptChannel is the client of a session inside the server: it sends one query, and keeps what
// the session answers. The session's thread uses it as a Channel; any thread may call the rest.
#include "engine/common/base/time.h"
#include "engine/common/model/scaling/statement_result.h"
#include "engine/server/pgwire/wire.h"

#include <chrono>
#include <mutex>

namespace foreshard::pg {

class ScriptChannel final : public Channel {
public:
    // The channel closes once nobody has called result() for `patience`.
    ScriptChannel(BytesView sql, Nanos patience);

    Status read(Bytes& to) override;
    Status write(BytesView bytes) override;
    Status checkOpen() override;
    Status startTls() override { return protocolError("a script has no TLS"); }

    // With the outcome of the session.
    void finish(const Status& ended);
    StatementResult result();

private:
    void take(char type, BodyReader body);
    void takeRow(BodyReader& body);
    void takeReport(bool isError, BodyReader& body);
    void note(std::string message);

    Bytes unsent_;
    Bytes received_;  // the beginning of a message
    const Nanos patience_;
    std::mutex mutex_;  // guards the rest
    std::chrono::steady_clock::time_point askedAt_ = std::chrono::steady_clock::now();
    StatementResult result_;
    std::size_t rowBytes_ = 0;
};

}  // namespace foreshard::pg
