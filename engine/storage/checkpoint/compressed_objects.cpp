#include "engine/storage/checkpoint/compressed_objects.h"

#include "engine/storage/checkpoint/checkpoint_object.h"

#include <zstd.h>

namespace foreshard {
namespace {

constexpr std::size_t kCompressedObjectBytesMin = 4096;

// One frame for each piece. Keeps the pieces unless that saves a quarter.
Pieces compressObject(Pieces plain)
{
    Pieces frames;
    Bytes buffer;
    for (const BytesView piece : plain) {
        buffer.resize(std::max(buffer.size(), ZSTD_compressBound(piece.size())));
        const std::size_t size =
            ZSTD_compress(buffer.data(), buffer.size(), piece.data(), piece.size(), 1);
        if (ZSTD_isError(size) != 0) return plain;
        frames.emplace_back(buffer.substr(0, size));
    }
    return 4 * sizeOf(frames) <= 3 * sizeOf(plain) ? frames : plain;
}

class CompressingRepository final : public Repository {
public:
    CompressingRepository(std::shared_ptr<Repository> inner, Disk& disk)
        : inner_(std::move(inner)), disk_(disk)
    {
    }

    void put(const std::string& name, Pieces data, Strand& strand, File::Done done) override
    {
        if (sizeOf(data) < kCompressedObjectBytesMin || !objectNamed(name))
            return inner_->put(name, std::move(data), strand, std::move(done));
        auto store = [inner = inner_, name, &strand, done = std::move(done)](const Pieces& object) {
            inner->put(name, object, strand, done);
        };
        disk_.workLater(
            [store = std::move(store), data = std::move(data)]() mutable -> Disk::Then {
                return std::bind_front(std::move(store), compressObject(std::move(data)));
            },
            strand);
    }
    Result<Bytes> get(const std::string& name) override { return inner_->get(name); }
    Result<std::vector<std::string>> list() override { return inner_->list(); }
    Status remove(const std::string& name) override { return inner_->remove(name); }
    void workLater(std::function<Disk::Then(Repository&)> work, Strand& strand) override
    {
        inner_->workLater(std::move(work), strand);
    }
    std::string trouble() const override { return inner_->trouble(); }

private:
    std::shared_ptr<Repository> inner_;
    Disk& disk_;
};

}  // namespace

std::shared_ptr<Repository> compressingCheckpoints(std::shared_ptr<Repository> inner, Disk& disk)
{
    return std::make_shared<CompressingRepository>(std::move(inner), disk);
}

Bytes expandObject(Bytes object, std::uint64_t size)
{
    if (!object.starts_with("\x28\xB5\x2F\xFD")) return object;
    Bytes plain(size, '\0');
    const bool fits = ZSTD_decompress(plain.data(), size, object.data(), object.size()) == size;
    return fits ? std::move(plain) : std::move(object);
}

}  // namespace foreshard
