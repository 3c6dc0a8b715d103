#pragma once
// gzip (RFC 1952) and zstd (RFC 8878) as they arrive, any number of members. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <memory>

namespace foreshard {

class Decompressor {
public:
    static constexpr std::size_t kMagicBytes = 4;
    static constexpr std::size_t kStepBytes = 256U << 10U;

    // Null: data that begins so is not compressed, or in another way.
    static std::unique_ptr<Decompressor> of(BytesView head);

    virtual ~Decompressor() = default;
    // At most kStepBytes, from the front of `data`; empty only when all of that is used up.
    // `last`: nothing follows `data`. kInvalid: it is damaged, or ends too early.
    Result<Bytes> next(BytesView& data, bool last);
    // The data so far ends with a member.
    bool isComplete() const { return between_; }

protected:
    struct Step {
        std::size_t taken = 0;
        std::size_t made = 0;
        bool memberEnds = false;
        const char* fault = nullptr;
    };
    // `reader`: the program that would print it.
    explicit Decompressor(const char* reader) : reader_(reader) {}
    virtual Step step(BytesView data, Bytes& room) = 0;

private:
    const char* reader_;
    bool between_ = false;  // two members
    Bytes room_ = Bytes(kStepBytes, '\0');
};

}  // namespace foreshard
