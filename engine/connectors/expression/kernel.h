#pragma once
// A kernel applies one SQL operation to a chunk of rows. Where it cannot be sure of SQLite's
// answer, it marks the row for the fallback and stores NULL, so its inputs are never unknown.
#include "engine/connectors/expression/sql_value.h"

#include <array>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>

namespace foreshard {

// A register of this many values takes 4 KiB, so those of a usual expression fit the L1 cache.
inline constexpr std::size_t kChunkRows = 256;

// Scratch holds the texts computed for one chunk. Its size is fixed.
class Scratch {
public:
    static constexpr std::size_t kBytes = std::size_t{1} << 20U;

    // Null: there is no room.
    char* allocate(std::size_t size)
    {
        if (size > kBytes - used_) return nullptr;
        return bytes_.get() + std::exchange(used_, used_ + size);
    }
    // Unknown: there is no room.
    SqlValue store(BytesView text)
    {
        char* const to = allocate(text.size());
        if (to == nullptr) return SqlValue::unknown();
        return SqlValue::ofText({to, text.copy(to, text.size())});
    }
    void clear() { used_ = 0; }

private:
    std::unique_ptr<char[]> bytes_ = std::make_unique_for_overwrite<char[]>(kBytes);
    std::size_t used_ = 0;
};

struct KernelCall {
    std::array<const SqlValue*, 3> in;
    std::span<const SqlValue> list;  // of IN: sorted by compareValues, without NULL
    std::span<SqlValue> out;
    bool* fallback;  // one flag per row
    Scratch& scratch;
};

using Kernel = void (*)(const KernelCall&);

// Stores valueAt(row) for every row of the chunk.
template <class ValueAt>
void fillRows(const KernelCall& call, ValueAt valueAt)
{
    const std::span<SqlValue> out = call.out;
    for (std::size_t row = 0; row < out.size(); ++row) {
        SqlValue value = valueAt(row);
        if (value.isUnknown()) [[unlikely]] {
            call.fallback[row] = true;
            value = {};
        }
        out[row] = value;
    }
}

// The kernel that applies a function of one to three values, which may take Scratch& last.
template <auto kFunction>
[[gnu::flatten]] void mapRows(const KernelCall& call)
{
    fillRows(call, [&, in = call.in](std::size_t row) {
        using Function = decltype(kFunction);
        if constexpr (std::is_invocable_v<Function, SqlValue>)
            return kFunction(in[0][row]);
        else if constexpr (std::is_invocable_v<Function, SqlValue, SqlValue>)
            return kFunction(in[0][row], in[1][row]);
        else if constexpr (std::is_invocable_v<Function, SqlValue, SqlValue, SqlValue>)
            return kFunction(in[0][row], in[1][row], in[2][row]);
        else if constexpr (std::is_invocable_v<Function, SqlValue, Scratch&>)
            return kFunction(in[0][row], call.scratch);
        else if constexpr (std::is_invocable_v<Function, SqlValue, SqlValue, Scratch&>)
            return kFunction(in[0][row], in[1][row], call.scratch);
        else
            return kFunction(in[0][row], in[1][row], in[2][row], call.scratch);
    });
}

}  // namespace foreshard
