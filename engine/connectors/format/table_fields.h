#pragma once
// The fields that a pipeline reads from one of its tables. Field i is the record's text i, so all
// tables share the same text columns. They are stored in OperatorText::texts as "TABLE:KIND:NAME".
// Pure.
#include "engine/common/model/rows/record.h"

#include <optional>

namespace foreshard {

// The message fields that an upsert table reads.
inline constexpr char kMessageKeyField[] = "_key";
inline constexpr char kTombstoneField[] = "_tombstone";

struct TableFields {
    enum class Kind : char {
        kText = 't',
        kNumber = 'n',
        kJson = 'j',     // a JSON string keeps its quotes
        kEnvelope = 'e'  // part of a change event; the source may lack it
    };

    // Nothing: the job is not a pipeline.
    static std::optional<TableFields> of(const StreamSchema& schema, std::size_t source);
    static std::string stored(std::size_t source, Kind kind, const std::string& name);
    // Stored among the fields to set readsConnectJson.
    static std::string connectMark(std::size_t source);
    // Likewise for computesTime.
    static std::string timeMark(std::size_t source);

    bool has(const std::string& name, Kind kind) const;

    std::vector<std::string> names;
    std::vector<Kind> kinds;
    bool readsConnectJson = false;
    bool computesTime = false;  // see computed_time.h
};

// Digits after a zero or a plus sign, as in a postcode or a phone number.
inline bool looksLikeCode(BytesView text)
{
    return text.size() > 1 && (text[0] == '0' || text[0] == '+')
           && text.find_first_not_of("0123456789", 1) == BytesView::npos;
}

// False for a table without a time column, and for a changelog that no temporal join reads. Such a
// source neither advances nor holds back the stream time.
bool mayHaveEventTime(const StreamSchema& schema, std::size_t source);

}  // namespace foreshard
