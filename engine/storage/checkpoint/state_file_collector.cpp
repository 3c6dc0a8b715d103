#include "engine/storage/checkpoint/state_file_collector.h"

#include "engine/common/env/repository.h"

#include <set>

namespace foreshard {

struct StateFileCollector::Sweep {
    Result<std::set<std::string>> findGarbage(const Round& round) const
    {
        FS_TRY(const std::vector<std::string> names,
               round.isSettled ? disk.repository()->list() : disk.list(data.at(kStateFolder)));
        std::set<std::string> garbage;
        for (const std::string& name : names) {
            const std::optional<StateObjectOrigin> origin = originOfStateObject(name);
            // A file that is being written has a suffix.
            if (round.isSettled ? origin && round.isSettled(*origin)
                                : !store || !store->isInUse(name.substr(0, name.find('.'))))
                garbage.insert(name);
        }
        for (const CheckpointInfo& info : round.kept) {
            if (garbage.empty()) break;
            // An unreadable checkpoint may be repaired, and may need any file then.
            FS_TRY(const std::vector<StateFileRef> files, stateFilesOf(disk, data, info));
            for (const StateFileRef& ref : files)
                garbage.erase(round.isSettled ? stateObjectOf(ref) : ref.name);
        }
        return garbage;
    }

    Status run(const Round& round, Instant now)
    {
        FS_TRY(const std::set<std::string> garbage, findGarbage(round));
        std::erase_if(garbageSince, [&](const auto& old) { return !garbage.contains(old.first); });
        for (const std::string& name : garbage) {
            if (now - garbageSince.try_emplace(name, now).first->second <= round.grace) continue;
            FS_TRY_STATUS(round.isSettled ? disk.repository()->remove(name)
                                          : disk.remove(stateFilePath(data, name)));
        }
        return {};
    }

    Disk& disk;
    DataDirectory data;
    std::shared_ptr<SpillStore> store;
    std::map<std::string, Instant> garbageSince = {};
};

StateFileCollector::StateFileCollector(Env& env, const DataDirectory& data,
                                       std::shared_ptr<SpillStore> store)
    : env_(env), sweep_(std::make_shared<Sweep>(Sweep{env.disk, data, std::move(store)}))
{
}

void StateFileCollector::collect(Round round, const File::Done& done)
{
    if (std::exchange(running_, true)) return;
    const File::Done back = lifetime_.guard([this, done](const Status& status) {
        running_ = false;
        done(status);
    });
    env_.disk.workLater(
        [sweep = sweep_, round = std::move(round), now = env_.strand.now(), back]() -> Disk::Then {
            return [back, status = sweep->run(round, now)] { back(status); };
        },
        env_.strand);
}

}  // namespace foreshard
