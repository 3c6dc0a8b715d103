// The copy and move operations of the largest types, which are expensive to compile.
#include "engine/common/model/message.h"

#include "engine/common/base/large_variant_members.h"

namespace foreshard {

ClusterSnapshot::ClusterSnapshot() = default;
ClusterSnapshot::ClusterSnapshot(const ClusterSnapshot& other) = default;
ClusterSnapshot::ClusterSnapshot(ClusterSnapshot&& other) noexcept = default;
ClusterSnapshot& ClusterSnapshot::operator=(const ClusterSnapshot& other) = default;
ClusterSnapshot& ClusterSnapshot::operator=(ClusterSnapshot&& other) noexcept = default;
ClusterSnapshot::~ClusterSnapshot() = default;

template class LargeVariant<CommandAlternatives>;
template class LargeVariant<MessageAlternatives>;

}  // namespace foreshard
