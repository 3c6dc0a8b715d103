#pragma once
// Commits writes to several pushed tables at one point. Each write is first staged at the end of
// its table's stream, where no reader takes it. One record of the commit log then commits them all.
#include "engine/server/tables/pushed_table.h"

namespace foreshard {

// Borrows both.
struct TableChange {
    PushedTable* table = nullptr;
    const TableWrite* write = nullptr;  // has edits
    std::string title = {};             // of the table, for errors
};

// Each table occurs once. `tag` is random and not 0. Blocks, and meanwhile asks `mayWait` whether
// to give up. Returns each table's total() by id. An error with SqlState::kOutcomeUnknown: all
// writes may be committed. After any other error none is; kStale is a conflict.
Result<std::map<std::uint64_t, std::uint64_t>> commitChanges(CommitLog& log,
                                                             std::vector<TableChange> changes,
                                                             std::uint32_t tag,
                                                             const MayWait& mayWait);

// For a failure after which a transaction may be committed.
Error unknownOutcome(const Error& cause);
bool isUnknownOutcome(const Error& error);

}  // namespace foreshard
