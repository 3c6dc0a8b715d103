#pragma once
// Several byte strings in one, by number: the parts of a key's state that have no fixed size. Each
// is its length (4 bytes) and its bytes; nothing at all stands for all of them empty. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/wire/little_endian.h"

#include <cstddef>
#include <cstdint>

namespace foreshard {

inline BytesView sectionOf(BytesView all, std::size_t index)
{
    NumberReader reader(all);
    for (; index > 0; --index)
        reader.takeBytes(reader.take<std::uint32_t>());
    return reader.takeBytes(reader.take<std::uint32_t>());
}

// Are these `count` sections?
inline bool areSections(BytesView all, std::size_t count)
{
    NumberReader reader(all);
    for (; count > 0 && !all.empty(); --count)
        reader.takeBytes(reader.take<std::uint32_t>());
    return reader.ok() && reader.rest().empty();
}

// Where the section stands, to be changed in place. REQUIRES: it is not empty.
inline char* sectionToWrite(Bytes& all, std::size_t index)
{
    return all.data() + (sectionOf(all, index).data() - all.data());
}

// `all` holds `count` sections or nothing. `bytes` may lie within `all`.
inline void setSection(Bytes& all, std::size_t count, std::size_t index, BytesView bytes)
{
    const Bytes content(bytes);
    if (all.empty()) all.resize(count * sizeof(std::uint32_t));
    std::size_t at = 0;
    for (; index > 0; --index)
        at += sizeof(std::uint32_t) + loadNumber<std::uint32_t>(all.data() + at);
    const auto length = loadNumber<std::uint32_t>(all.data() + at);
    Bytes section;
    appendNumber(section, static_cast<std::uint32_t>(content.size()));
    section += content;
    all.replace(at, sizeof length + length, section);
}

}  // namespace foreshard
