#include "engine/query/pipeline/scalar/text/text_memo.h"

#include "engine/common/model/rows/key_hash.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kMemoSlots = std::size_t{1} << 16U;
constexpr std::size_t kMemoBytesMax = std::size_t{2} << 20U;
constexpr std::size_t kMemoTextMax = 1024;
constexpr std::size_t kMemoRowsMin = 32;  // a slow stream does not justify the memory
constexpr std::size_t kMemoRowsAhead = 8;
constexpr std::uint16_t kNullResultSize = UINT16_MAX;

}  // namespace

void TextMemo::Table::reset()
{
    entries.assign(kMemoSlots, {});
    used = 0;
    bytes.clear();
    bytes.reserve(kMemoBytesMax);
}

BytesView TextMemo::Table::resultOf(KernelCall& call, std::size_t slot,
                                    const std::function<BytesView()>& compute)
{
    const BytesView argument = call.text(0);
    if (argument.empty() || argument.size() > kMemoTextMax) return compute();
    if (used == kMemoSlots / 2 || bytes.size() + 2 * kMemoTextMax > kMemoBytesMax) reset();
    for (; entries[slot].argumentSize != 0; slot = (slot + 1) % kMemoSlots) {
        const Entry entry = entries[slot];
        const BytesView known(bytes.data() + entry.at, entry.argumentSize);
        if (known != argument) continue;
        if (entry.resultSize == kNullResultSize) return kNullText;
        return call.context.keep({known.end(), entry.resultSize});
    }
    const std::uint64_t errors = call.context.errors.count;
    const BytesView result = compute();
    if (result.size() > kMemoTextMax || call.context.errors.count != errors) return result;
    entries[slot] = {static_cast<std::uint32_t>(bytes.size()),
                     static_cast<std::uint16_t>(argument.size()),
                     isNull(result) ? kNullResultSize : static_cast<std::uint16_t>(result.size())};
    ++used;
    bytes.append(argument).append(result);
    return result;
}

void TextMemo::forEachRow(KernelCall& call, const std::function<BytesView()>& compute)
{
    const bool helps =
        call.rows >= kMemoRowsMin && std::ranges::all_of(call.in.subspan(1), &Operand::isConstant);
    const auto borrow = [](Table& one) { return !one.borrowed.test_and_set(); };
    Table* const table = helps ? std::ranges::find_if(tables_, borrow) : tables_.end();
    if (table == tables_.end()) return call.forEachRow(std::cref(compute));

    if (table->entries.empty()) table->reset();
    std::vector<std::size_t> slots(call.rows + kMemoRowsAhead);
    for (std::size_t row = 0; row < call.rows; ++row) {
        slots[row] = textHash(call.in[0].text(row)) % kMemoSlots;
        __builtin_prefetch(&table->entries[slots[row]]);
    }
    call.forEachRow([&] {
        const Entry ahead = table->entries[slots[call.row + kMemoRowsAhead]];
        __builtin_prefetch(table->bytes.data() + ahead.at);
        __builtin_prefetch(table->bytes.data() + ahead.at + ahead.argumentSize);
        return table->resultOf(call, slots[call.row], compute);
    });
    table->borrowed.clear();
}

}  // namespace foreshard::sql
