#pragma once
// ReaderPool lends copies of a RowReader to the workers that read the fields of a source's blocks.
// A copy is expensive, as it prepares the job's expressions again. One thread at a time calls
// lend(); any thread may use and drop what it returns, also after the pool is gone.
#include "engine/connectors/format/row_reader.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <vector>

namespace foreshard {

class ReaderPool {
public:
    std::shared_ptr<RowReader> lend(const RowReader& original)
    {
        const auto isFree = [](const auto& copy) { return !copy->lent.exchange(true); };
        auto found = std::find_if(copies_.begin(), copies_.end(), isFree);
        if (found == copies_.end())
            found = copies_.insert(found, std::make_shared<Copy>(original.format().copy()));
        return {&(*found)->reader, [copy = *found](RowReader*) { copy->lent = false; }};
    }

    // The original has changed.
    void clear() { copies_.clear(); }

private:
    struct Copy {
        explicit Copy(std::unique_ptr<RecordFormat> format) : reader(std::move(format)) {}

        RowReader reader;
        std::atomic<bool> lent{true};
    };

    std::vector<std::shared_ptr<Copy>> copies_;
};

}  // namespace foreshard
