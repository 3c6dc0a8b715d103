#pragma once
// ForwardingDisk is the base of disks that observe or change some operations of another disk.
// Operations with a default in Disk keep that default, so rename() and writeWholeLater() go through
// the subclass's own writeWhole().
#include "engine/common/env/env.h"

namespace foreshard {

class ForwardingDisk : public Disk {
public:
    // `disk` outlives this object.
    explicit ForwardingDisk(Disk& disk) : disk_(disk) {}

    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override
    {
        return disk_.open(path, mode);
    }
    Result<std::unique_ptr<Input>> openInput(const std::string& path) override
    {
        return disk_.openInput(path);
    }
    Result<std::vector<std::string>> list(const std::string& directory) override
    {
        return disk_.list(directory);
    }
    Status createDirectories(const std::string& directory) override
    {
        return disk_.createDirectories(directory);
    }
    Status remove(const std::string& path) override { return disk_.remove(path); }
    Status writeWhole(const std::string& path, BytesView data) override
    {
        return disk_.writeWhole(path, data);
    }
    Result<Bytes> readWhole(const std::string& path) override { return disk_.readWhole(path); }
    Status syncDirectory(const std::string& directory) override
    {
        return disk_.syncDirectory(directory);
    }
    Result<std::shared_ptr<void>> lock(const std::string& path) override
    {
        return disk_.lock(path);
    }
    Result<std::uint64_t> freeBytes(const std::string& path) override
    {
        return disk_.freeBytes(path);
    }
    void shrink(const std::string& path) override { disk_.shrink(path); }

protected:
    Disk& inner() const { return disk_; }

private:
    Disk& disk_;
};

}  // namespace foreshard
