#pragma once
// A disk door that counts the appends and syncs of some files, notes what may shrink, and can hold
// back what nobody waits for.
#include "engine/common/env/forwarding_disk.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace foreshard::test {

class CountingDisk final : public ForwardingDisk {
public:
    // Counts for files whose path contains `part`. `disk` outlives it, and it what it opens.
    CountingDisk(Disk& disk, std::string part) : ForwardingDisk(disk), part_(std::move(part)) {}

    std::uint64_t appends = 0;
    std::uint64_t syncs = 0;
    std::vector<std::string> shrunk;  // what shrink() was asked for, of all files
    bool holdsLater = false;          // writeWholeLater() waits for releaseLater()

    void releaseLater()
    {
        holdsLater = false;
        for (const auto& write : std::exchange(held_, {}))
            write();
    }

    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override
    {
        FS_TRY(std::unique_ptr<File> file, inner().open(path, mode));
        if (path.find(part_) == std::string::npos) return file;
        return std::unique_ptr<File>(std::make_unique<CountedFile>(*this, std::move(file)));
    }
    void writeWholeLater(const std::string& path, std::function<Bytes()> make, Strand& strand,
                         File::Done done) override
    {
        auto write = [this, path, make = std::move(make), &strand, done = std::move(done)] {
            inner().writeWholeLater(path, make, strand, done);
        };
        if (!holdsLater) return write();
        held_.push_back(std::move(write));
    }
    void shrink(const std::string& path) override { shrunk.push_back(path); }

private:
    class CountedFile final : public File {
    public:
        CountedFile(CountingDisk& counts, std::unique_ptr<File> file)
            : counts_(counts), file_(std::move(file))
        {
        }
        const std::string& path() const override { return file_->path(); }
        std::uint64_t size() const override { return file_->size(); }
        Result<Bytes> read(std::uint64_t position, std::size_t length) const override
        {
            return file_->read(position, length);
        }
        void append(Bytes data, bool sync, Strand& strand, Done done) override
        {
            ++counts_.appends;
            counts_.syncs += sync ? 1 : 0;
            file_->append(std::move(data), sync, strand, std::move(done));
        }
        Status truncate(std::uint64_t size) override { return file_->truncate(size); }

    private:
        CountingDisk& counts_;
        std::unique_ptr<File> file_;
    };

    std::string part_;
    std::vector<std::function<void()>> held_;
};

}  // namespace foreshard::test
