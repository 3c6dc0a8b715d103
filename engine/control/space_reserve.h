#pragma once
// SpaceReserve is a file that does nothing but take room. When somebody else has filled the disk to
// the brim it is given up, so that checkpoints and the control log can still be finished and the
// truncation behind them can give space back; when there is room again it is made again. A file
// system that compresses stores it in no space; then only the low mark of the edge protects. Lives
// on the control strand.
#include "engine/common/env/env.h"

#include <cstdint>
#include <string>

namespace foreshard {

class SpaceReserve {
public:
    // `bytes` 0: no reserve.
    SpaceReserve(Env& env, std::string path, std::uint64_t bytes);

    // Takes over what an earlier start has left.
    void start();
    // How much is free besides the reserve. True when the reserve was given up just now. It is made
    // while the strand goes on: with several members of the control log others would take a leader
    // that writes megabytes for dead.
    bool update(std::uint64_t freeBytes);
    bool present() const { return present_; }

private:
    Env& env_;
    std::string path_;
    std::uint64_t bytes_;
    bool present_ = false;
    bool making_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard
