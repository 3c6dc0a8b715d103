#include "engine/storage/control_log/letter_places.h"

#include "engine/common/model/control_entry.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"

#include <string>
#include <utility>

namespace foreshard {

void LetterPlaces::add(LetterPlaces letters, JournalPosition at)
{
    for (auto& [offset, place] : letters) {
        place.at = {at.segment, at.position + place.at.position};
        insert_or_assign(offset, place);
    }
}

Result<DeadLetter> readLetter(Journal& journal, const LetterPlace& place)
{
    FS_TRY(const Bytes envelope, journal.read(place.at, place.bytes));
    FS_TRY(const EnvelopeHead head, peekEnvelope(envelope));
    if (static_cast<WireType>(head.type) == WireType::kDeadLetter)
        return decodeDeadLetter(envelope);  // in a snapshot
    FS_TRY(ControlEntry entry, decodeControlEntry(envelope));
    auto* letter = std::get_if<DeadLetter>(&entry.change);
    if (letter != nullptr) return std::move(*letter);
    return Error{Errc::kCorrupt, "the control log has no dead letter at "
                                     + std::to_string(place.at.position)
                                     + ": run `foreshard verify`"};
}

}  // namespace foreshard
