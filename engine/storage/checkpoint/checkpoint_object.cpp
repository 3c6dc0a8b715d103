#include "engine/storage/checkpoint/checkpoint_object.h"

#include <algorithm>
#include <charconv>

namespace foreshard {

StoredAt storedAt(const CheckpointInfo& info)
{
    StoredAt at{info.shard, info.node, 0, info.position, info.crc};
    const std::string& file = info.file;
    std::from_chars(file.data() + (file.rfind('/') + 1), file.data() + file.size(), at.segment);
    return at;
}

std::string objectName(const CheckpointObject& object)
{
    using std::to_string;
    const StoredAt& at = object.at;
    return to_string(at.shard.value) + "-" + to_string(object.epoch.value) + "-"
           + to_string(at.node.value) + "-" + to_string(at.segment) + "-" + to_string(at.position)
           + "-" + to_string(at.crc);
}

std::optional<CheckpointObject> objectNamed(std::string_view name)
{
    std::string_view rest = name;
    const auto take = [&rest](auto& number) {
        const char* end = std::from_chars(rest.data(), rest.data() + rest.size(), number).ptr;
        rest.remove_prefix(std::min(rest.size(), static_cast<std::size_t>(end - rest.data()) + 1));
    };
    CheckpointObject object;
    take(object.at.shard.value);
    take(object.epoch.value);
    take(object.at.node.value);
    take(object.at.segment);
    take(object.at.position);
    take(object.at.crc);
    if (objectName(object) != name) return std::nullopt;
    return object;
}

}  // namespace foreshard
