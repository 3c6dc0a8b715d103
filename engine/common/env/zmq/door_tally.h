#pragma once
// Under CURVE a PeerDoor cannot see where a message ends, nor whose it is. The thread that receives
// the messages of a connection tells it here.
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace foreshard {

struct DoorTally {
    std::atomic<std::uint64_t> bytes{0};  // that have come since the last whole message
    std::atomic<std::size_t> keyHash{0};  // 0 before the first
    std::atomic<bool> missed{false};  // a door that leads outwards has not reached its peer once
};

}  // namespace foreshard
