#pragma once
// BlobStore keeps small values by key in the control log. A value is readable immediately after
// put(), and durable some time after the next flush(). While a cluster still writes format 2, the
// values stay in memory. Pure.
#include "engine/control/view/effects.h"
#include "engine/storage/control_log/control_state.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace foreshard {

class BlobStore {
public:
    explicit BlobStore(const ControlState& state) : state_(state) {}

    // Empty if there is no such key. Valid until the store or the log changes.
    BytesView get(const std::string& key) const;
    std::vector<std::string> keys(const std::string& prefix) const;
    // An empty value removes the key. BlobWritten has the limits.
    void put(const std::string& key, Bytes value);
    // The newest value of the key is not durable yet.
    bool isWriting(const std::string& key) const;

    // Proposes the values that have changed. Returns a ticket for isWritten().
    std::uint64_t flush(Effects& effects);
    bool isWritten(std::uint64_t ticket) const { return writtenTicket_ >= ticket; }
    bool isFailing() const { return failing_; }
    void written(std::uint64_t ticket, const Status& status, Effects& effects);

private:
    struct Pending {
        Bytes value;
        std::uint64_t ticket = 0;  // 0: not proposed yet
    };

    const ControlState& state_;
    std::map<std::string, Pending> pending_;
    std::uint64_t lastTicket_ = 0;
    std::uint64_t writtenTicket_ = 0;
    bool failing_ = false;
};

}  // namespace foreshard
