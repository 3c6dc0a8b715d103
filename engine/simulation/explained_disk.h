#pragma once
// A disk that says what is done to it, for `simulate --explain`; what happens is the same as
// without it.
#include "engine/common/env/forwarding_disk.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard::sim {

class ExplainedDisk final : public ForwardingDisk {
public:
    using Say = std::function<void(const std::string& line)>;

    // `disk` and what `say` captures outlive it and the files it opens.
    ExplainedDisk(Disk& disk, Say say) : ForwardingDisk(disk), say_(std::move(say)) {}

    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override;
    Status remove(const std::string& path) override;
    Status writeWhole(const std::string& path, BytesView data) override;
    Result<Bytes> readWhole(const std::string& path) override;
    Status syncDirectory(const std::string& directory) override;

private:
    Say say_;
};

}  // namespace foreshard::sim
