#pragma once
// SessionSettings has a connection's settings, and what becomes of them when its transaction ends.
#include "engine/server/pgwire/settings.h"

#include <memory>
#include <optional>

namespace foreshard::pg {

class SessionSettings {
public:
    struct State {
        Settings current;
        std::optional<Settings> afterCommit = {};  // once SET LOCAL has made them differ
    };
    using Saved = std::shared_ptr<const State>;

    explicit SessionSettings(const Settings& initial) : initial_(initial), state_{initial} {}

    // The reference stays valid.
    const Settings& current() const { return state_.current; }
    // Without a value, the setting gets the one that the session began with.
    Status set(const std::string& name, const std::optional<std::string>& value, bool isLocal);
    // Keeps the modes of the transaction.
    Status resetAll();

    // Calls without a change in between share one copy.
    Saved save();
    void restore(Saved saved);
    void endTransaction(bool commits);
    // Grows whenever a setting may have changed.
    std::uint64_t version() const { return version_; }

private:
    void beginChange();

    const Settings initial_;
    State state_;
    Saved saved_;    // equal to state_, or null
    Saved atBegin_;  // null until the transaction changes a setting
    std::uint64_t version_ = 1;
};

}  // namespace foreshard::pg
