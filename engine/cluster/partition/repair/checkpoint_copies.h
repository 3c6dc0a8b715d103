#pragma once
// Tells a CopiedRepository which objects the checkpoints of the control log need.
#include "engine/connectors/repository/copies/copied_repository.h"
#include "engine/storage/checkpoint/checkpoint_object.h"

namespace foreshard {

inline Status startCopies(CopiedRepository& repository, const std::vector<CheckpointInfo>& listed)
{
    std::set<std::string> names;
    for (const CheckpointInfo& info : listed)
        if (info.state != CheckpointState::kInvalidated && !info.setsBack)
            names.insert(objectName({storedAt(info), info.epoch}));
    // The reader of a checkpoint that a shard was set back to tries one epoch after the other.
    return repository.start(std::move(names), [](const std::string& a, const std::string& b) {
        const auto tried = objectNamed(a);
        const auto stored = objectNamed(b);
        return tried && stored && tried->at == stored->at;
    });
}

}  // namespace foreshard
