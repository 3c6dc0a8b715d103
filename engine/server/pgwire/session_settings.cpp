#include "engine/server/pgwire/session_settings.h"

#include <utility>

namespace foreshard::pg {

void SessionSettings::beginChange()
{
    if (!atBegin_) atBegin_ = save();
    saved_.reset();
    ++version_;
}

Status SessionSettings::set(const std::string& name, const std::optional<std::string>& value,
                            bool isLocal)
{
    const auto initial = initial_.values().find(name);
    const bool isKnown = initial != initial_.values().end();
    const std::string text = value.value_or(isKnown ? initial->second : "");
    // Some settings accept no value at all.
    if (!value && isKnown && !state_.afterCommit && current().values().at(name) == text) return {};
    beginChange();
    if (isLocal && !state_.afterCommit) state_.afterCommit = state_.current;
    if (!isLocal && state_.afterCommit) FS_TRY_STATUS(state_.afterCommit->set(name, text));
    return state_.current.set(name, text);
}

Status SessionSettings::resetAll()
{
    beginChange();
    const Settings before = std::exchange(state_, {initial_}).current;
    for (const char* const mode : {"transaction_isolation", "transaction_read_only"})
        FS_TRY_STATUS(state_.current.set(mode, before.values().at(mode)));
    return {};
}

SessionSettings::Saved SessionSettings::save()
{
    if (!saved_) saved_ = std::make_shared<const State>(state_);
    return saved_;
}

void SessionSettings::restore(Saved saved)
{
    if (saved == saved_) return;
    state_ = *saved;
    saved_ = std::move(saved);
    ++version_;
}

void SessionSettings::endTransaction(bool commits)
{
    const Saved atBegin = std::exchange(atBegin_, nullptr);
    if (!atBegin) return;
    if (!commits) return restore(atBegin);
    if (state_.afterCommit) state_ = {*state_.afterCommit};
    state_.current.endTransaction();
    saved_.reset();
    ++version_;
}

}  // namespace foreshard::pg
