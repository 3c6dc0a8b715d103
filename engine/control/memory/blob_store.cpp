#include "engine/control/memory/blob_store.h"

#include <algorithm>
#include <set>
#include <utility>

namespace foreshard {

BytesView BlobStore::get(const std::string& key) const
{
    if (const auto pending = pending_.find(key); pending != pending_.end())
        return pending->second.value;
    const auto stored = state_.blobs.find(key);
    return stored == state_.blobs.end() ? BytesView() : BytesView(stored->second);
}

std::vector<std::string> BlobStore::keys(const std::string& prefix) const
{
    std::set<std::string> found;
    const auto collect = [&](const auto& blobs) {
        for (const auto& [key, blob] : blobs)
            if (key.starts_with(prefix) && !get(key).empty()) found.insert(key);
    };
    collect(state_.blobs);
    collect(pending_);
    return {found.begin(), found.end()};
}

void BlobStore::put(const std::string& key, Bytes value)
{
    if (get(key) == value) return;
    pending_[key] = {std::move(value)};
}

bool BlobStore::isWriting(const std::string& key) const { return pending_.contains(key); }

std::uint64_t BlobStore::flush(Effects& effects)
{
    if (pending_.empty()) return lastTicket_;
    for (auto& [key, pending] : pending_) {
        if (pending.ticket != 0) continue;
        pending.ticket = ++lastTicket_;
        effects.add(WriteBlob{key, pending.value, {ControlPart::kBlobs, pending.ticket}});
    }
    return lastTicket_;
}

void BlobStore::written(std::uint64_t ticket, const Status& status, Effects& effects)
{
    writtenTicket_ = ticket;
    const auto found =
        std::ranges::find(pending_, ticket, [](const auto& one) { return one.second.ticket; });
    if (found != pending_.end()) pending_.erase(found);
    const bool wasFailing = std::exchange(failing_, !status.ok());
    if (!failing_ || wasFailing) return;
    effects.say(EventSeverity::kWarning, EventCode::kDiskProblem,
                status.error().during("store the load history and capacity settings").message);
}

}  // namespace foreshard
