#include "engine/control/shards/quarantine_core.h"

#include "engine/common/model/addresses.h"

namespace foreshard {

void QuarantineCore::poisoned(const Poisoned& poisoned, Effects& effects)
{
    const DeadLetter& letter = poisoned.letter;
    const ShardId id = letter.place.shard;
    // Too old: the next owner tries the record itself.
    if (!view_.isOwner(id, poisoned.node, poisoned.epoch)) return;
    if (view_.letters.has(letter.place.offset)) {
        return effects.send(nodeAddress(poisoned.node),
                            Quarantined{{id, poisoned.epoch}, letter.place.offset});
    }
    if (onPoison_ == OnPoison::kStop) {
        return stopAt(letter,
                      "--on-poison stop is set: correct the operator and restart, or use "
                      "--on-poison skip to skip the record",
                      effects);
    }
    if (view_.letters.full()) return stopFull(letter, effects);
    if (view_.pending.any(id)) return;  // the node repeats its message
    const std::uint64_t number = nextTicket_++;
    writing_[number] = poisoned;
    effects.add(WriteLetter{letter, {ControlPart::kLetters, number}});
}

void QuarantineCore::written(std::uint64_t number, const Status& status, Effects& effects)
{
    const Poisoned poisoned = std::move(writing_.extract(number).mapped());
    const DeadLetter& letter = poisoned.letter;
    // Letters of other shards have taken the last places.
    if (!status.ok() && status.error().code == Errc::kUnavailable) return stopFull(letter, effects);
    if (!status.ok()) return effects.fail(status.error().during("write a dead letter"));
    effects.say(EventSeverity::kError, EventCode::kDeadLetter,
                describe(letter.place) + " is written to the dead-letter log after "
                    + std::to_string(letter.tries) + " attempts: " + letter.reason);
    effects.send(nodeAddress(poisoned.node),
                 Quarantined{{letter.place.shard, poisoned.epoch}, letter.place.offset});
}

void QuarantineCore::stopFull(const DeadLetter& letter, Effects& effects)
{
    stopAt(letter,
           "the dead-letter log is full: correct the operator and restart; a changed script or "
           "plug-in needs a new --data",
           effects);
}

void QuarantineCore::stopAt(const DeadLetter& letter, const std::string& why, Effects& effects)
{
    // Clears the tries: after a restart with a corrected operator the record gets all of them.
    effects.add(AcquitSuspect{letter.place.offset});
    effects.fail(Error{Errc::kUnavailable,
                       describe(letter.place) + " failed " + std::to_string(letter.tries)
                           + " times and stops the engine: " + letter.reason + ": " + why});
}

}  // namespace foreshard
