#include "engine/connectors/parquet/arrow/arrow_memory.h"

#include <arrow/array.h>

namespace foreshard {
namespace {

template <class Words>
std::size_t bytesOfWords(const arrow::DictionaryArray& array)
{
    const auto* const words = dynamic_cast<const Words*>(array.dictionary().get());
    std::size_t bytes = 0;
    for (std::int64_t row = 0; words != nullptr && row < array.length(); ++row) {
        const std::int64_t index = array.GetValueIndex(row);
        if (array.IsValid(row) && index >= 0 && index < words->length())
            bytes += words->GetView(index).size();
    }
    return bytes;
}

template <class Lists>
std::size_t bytesOfElements(const arrow::Array& array)
{
    const auto* const lists = dynamic_cast<const Lists*>(&array);
    if (lists == nullptr || array.length() == 0) return 0;
    const std::int64_t first = lists->value_offset(0);
    return referencedBytesOf(
        *lists->values()->Slice(first, lists->value_offset(array.length()) - first));
}

}  // namespace

void BatchPool::allow(std::int64_t bytes)
{
    limit_ = bytes_allocated() + bytes;
    hasRefused_ = false;
}

arrow::Status BatchPool::admit(std::int64_t bytes)
{
    if (bytes <= 0 || bytes <= limit_ + 2 * pages_.bytes_allocated() - bytes_allocated()) return {};
    hasRefused_ = true;
    return arrow::Status::OutOfMemory("the batch exceeds its budget");
}

arrow::Status BatchPool::Allocate(std::int64_t size, std::int64_t alignment, std::uint8_t** out)
{
    ARROW_RETURN_NOT_OK(admit(size));
    return ProxyMemoryPool::Allocate(size, alignment, out);
}

arrow::Status BatchPool::Reallocate(std::int64_t oldSize, std::int64_t newSize,
                                    std::int64_t alignment, std::uint8_t** buffer)
{
    ARROW_RETURN_NOT_OK(admit(newSize - oldSize));
    return ProxyMemoryPool::Reallocate(oldSize, newSize, alignment, buffer);
}

std::size_t referencedBytesOf(const arrow::Array& array)
{
    if (const auto* indices = dynamic_cast<const arrow::DictionaryArray*>(&array))
        return bytesOfWords<arrow::BinaryArray>(*indices)
               + bytesOfWords<arrow::LargeBinaryArray>(*indices);
    std::size_t bytes = bytesOfElements<arrow::ListArray>(array)
                        + bytesOfElements<arrow::LargeListArray>(array)
                        + bytesOfElements<arrow::FixedSizeListArray>(array);
    if (const auto* rows = dynamic_cast<const arrow::StructArray*>(&array))
        for (const auto& member : rows->fields())
            bytes += referencedBytesOf(*member);
    return bytes;
}

}  // namespace foreshard
