#pragma once
// The idempotency keys of a table's writes, in the form that a stream and a backup store them.
#include "engine/server/tables/table_stream.h"

#include <map>

namespace foreshard {

struct WriteKey {
    // `setting` is the value of idempotency_key: a client's key, or the text() of a stored one.
    static WriteKey of(const std::string& setting, BytesView request);
    std::string text() const;

    std::uint64_t key = 0;
    std::uint64_t write = 0;  // the id of the write, which tells a repeated request from another
};

// By the ids of the writes. `replica` is Roster::replica. Blocks.
Result<std::map<std::uint64_t, WriteKey>> readWriteKeys(const std::string& replica,
                                                        std::uint64_t table, TableStream& stream);

}  // namespace foreshard
