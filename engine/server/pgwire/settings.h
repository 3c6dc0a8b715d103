#pragma once
// The run-time parameters of one connection, for SET and SHOW. Names are in lower case.
#include "engine/common/base/time.h"
#include "engine/common/model/job/time_zone.h"
#include "engine/server/pgwire/client_encoding.h"

#include <map>
#include <vector>

namespace foreshard::pg {

class Settings {
public:
    using Values = std::map<std::string, std::string>;

    // From the parameters of the startup packet.
    static Result<Settings> of(const Values& startup, bool mayWrite = false);

    // kInvalid or kUnsupported if the server would not behave as the value says.
    Status set(const std::string& name, const std::string& value);
    const Values& values() const { return values_; }
    // Those that clients are told of, in PostgreSQL's spelling.
    Values reported() const;
    const ClientEncoding& encoding() const { return encoding_; }
    const TimeZone& zone() const { return zone_; }
    // For the planner; empty for UTC.
    const std::string& zoneName() const { return zoneName_; }
    bool readsRepeatably() const { return readsRepeatably_; }
    bool mayWrite() const { return mayWrite_; }  // unless a transaction is read-only
    // Gives the settings of a transaction their defaults.
    void endTransaction();
    Nanos timeout() const { return timeout_; }  // 0: none

private:
    Values values_;
    ClientEncoding encoding_;
    TimeZone zone_;
    std::string zoneName_;
    Nanos timeout_{0};
    bool readsRepeatably_ = false;
    bool repeatsByDefault_ = false;
    bool mayWrite_ = false;
};

}  // namespace foreshard::pg
