#pragma once
// TextMemo remembers the results of an expensive function of one text, because the values of a
// stream repeat. Threads may share it: each run borrows a table of at most about 2.5 MB.
#include "engine/query/pipeline/scalar/kernel.h"

#include <atomic>

namespace foreshard::sql {

class TextMemo {
public:
    // Like call.forEachRow(compute). Only helps if all arguments after the first are constant.
    void forEachRow(KernelCall& call, const std::function<BytesView()>& compute);

private:
    struct Entry {
        std::uint32_t at = 0;            // of the argument and then the result, in Table::bytes
        std::uint16_t argumentSize = 0;  // 0: unused
        std::uint16_t resultSize = 0;
    };
    struct Table {
        std::atomic_flag borrowed;
        std::vector<Entry> entries;  // open addressing
        std::size_t used = 0;
        Bytes bytes;

        void reset();
        BytesView resultOf(KernelCall& call, std::size_t slot,
                           const std::function<BytesView()>& compute);
    };

    std::array<Table, 16> tables_;
};

}  // namespace foreshard::sql
