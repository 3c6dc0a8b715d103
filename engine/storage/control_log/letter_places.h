#pragma once
// Where the dead letters lie whole in the control log's journal, so that a snapshot can take them
// along.
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/storage/journal/journal.h"
#include "engine/common/model/rows/dead_letter.h"

#include <cstdint>
#include <map>

namespace foreshard {

struct LetterPlace {
    JournalPosition at;
    std::uint64_t bytes = 0;
};

class LetterPlaces : public std::map<Offset, LetterPlace> {
public:
    // `letters` lie within bytes that were appended at `at`.
    void add(LetterPlaces letters, JournalPosition at);
};

Result<DeadLetter> readLetter(Journal& journal, const LetterPlace& place);

}  // namespace foreshard
