#pragma once
// What a data directory has made of its stream: per shard a checkpoint plus the replay of its box
// behind it. The same answer whether the engine ended well or was killed.
#include "engine/base/work_count.h"
#include "engine/env/env.h"
#include "engine/model/data_directory.h"
#include "engine/model/plain_text.h"
#include "engine/model/record.h"
#include "engine/operator/keyed_state.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// The results of all keys, sorted by key in byte order. Borrows its operator.
class ResultTable {
public:
    ResultTable(const KeyedOperator& keyed, std::vector<std::unique_ptr<KeyedState>> shards);

    const std::vector<std::string>& columns() const { return operator_->columns(); }
    std::size_t size() const { return chosen_ ? chosen_->size() : keys_.rows().size(); }
    BytesView key(std::size_t row) const { return keys_.rows()[placeOf(row)].key; }
    // Texts live as long as the table.
    void cells(std::size_t row, std::vector<Cell>& out) const
    {
        operator_->result(keys_.rows()[placeOf(row)].state, out);
    }
    // From now on the table has these rows, in this order. REQUIRES: each is below size().
    void choose(const std::vector<std::size_t>& rows);

private:
    std::size_t placeOf(std::size_t row) const { return chosen_ ? (*chosen_)[row] : row; }

    const KeyedOperator* operator_;
    std::vector<std::unique_ptr<KeyedState>> shards_;
    MergedKeys keys_;
    std::optional<std::vector<std::size_t>> chosen_;
};

// "count desc", "key", "max(price)": a column as the header names it, lowest first unless `desc`
// follows. What is missing comes last either way. kInvalid names the columns that there are.
struct ResultOrder {
    std::size_t column = 0;  // 0: the key
    bool descending = false;
};
Result<ResultOrder> parseOrder(const std::string& text, const std::vector<std::string>& columns);
// The first `most` rows in that order; rows that are equal stay sorted by key.
void arrange(ResultTable& table, const ResultOrder& order, std::size_t most);

// The operator that the data directory was made with.
Result<std::unique_ptr<KeyedOperator>> operatorOf(Disk& disk, const DataDirectory& dataDirectory);

struct ResultQuery {
    std::optional<Offset> asOf;
    std::optional<Bytes> key;  // the row of this key only, if there is one
};

// With `asOf`: the state after exactly the records with an offset
// below it, from the newest checkpoint of each shard that contains nothing later; one that cannot
// be read is passed over when an older one and the frames behind it still give the same state.
// kGap when frames are gone that are needed, or when the stream does not reach `asOf`: it names
// what is missing and the first offset that can be had. kCorrupt names file and offset, or a
// control log that does not reach as far as the frames: it would not say which records were given
// up. `watch` is told in bytes.
Result<ResultTable> readResults(Disk& disk, const DataDirectory& dataDirectory,
                                const KeyedOperator& keyed, const ResultQuery& query = {},
                                const WorkWatch& watch = {});

// Of boxes that an edge has filled alone: no control, so no checkpoints and no dead letters.
Result<ResultTable> readBoxResults(Disk& disk, const DataDirectory& dataDirectory,
                                   const KeyedOperator& keyed);

// "key" and the columns, then the rows; fields are quoted where CSV asks for it.
enum class For {
    kFile,
    kTerminal  // keys and texts as printable() shows them
};
std::string formatCsv(const ResultTable& table, For reader = For::kFile);
std::string formatJsonl(const ResultTable& table);

}  // namespace foreshard
