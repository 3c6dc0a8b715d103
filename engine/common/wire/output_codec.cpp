#include "engine/common/wire/output_codec.h"

#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <string>
#include <utility>

namespace foreshard {

namespace {

enum class Tag : std::uint8_t {
    kNothing = 0,
    kWhole = 1,
    kNumber = 2,
    kText = 3,
    kTime = 4,
    kExact = 5,
    kBoolean = 6,
    kJson = 7,
    kPreciseTime = 8,
    kLongNumber = 9
};

struct CellSize {
    std::size_t operator()(std::monostate) const { return 1; }
    std::size_t operator()(BytesView text) const { return 1 + sizeof(std::uint32_t) + text.size(); }
    std::size_t operator()(JsonText json) const { return (*this)(json.text); }
    std::size_t operator()(LongNumber number) const { return (*this)(number.text); }
    std::size_t operator()(EventTime time) const { return time.micros == 0 ? 9 : 11; }
    std::size_t operator()(ExactNumber) const { return 2 + sizeof(std::int64_t); }
    std::size_t operator()(Boolean) const { return 2; }
    template <class Word>
    std::size_t operator()(const Word&) const
    {
        return 1 + sizeof(std::uint64_t);
    }
};

// Writes where CellSize has made room.
struct CellPacker {
    char*& to;

    void operator()(std::monostate) { *to++ = static_cast<char>(Tag::kNothing); }
    void operator()(std::uint64_t whole) { put(Tag::kWhole, whole); }
    void operator()(const Number& number) { put(Tag::kNumber, number.value); }
    void operator()(BytesView text, Tag tag = Tag::kText)
    {
        FS_CHECK(text.size() <= std::numeric_limits<std::uint32_t>::max());
        put(tag, static_cast<std::uint32_t>(text.size()));
        to = copyShort(to, text);
    }
    void operator()(EventTime time)
    {
        put(time.micros == 0 ? Tag::kTime : Tag::kPreciseTime, time.ms);
        if (time.micros == 0) return;
        storeNumber(to, static_cast<std::uint16_t>(time.micros));
        to += sizeof(std::uint16_t);
    }
    void operator()(LongNumber number) { (*this)(number.text, Tag::kLongNumber); }
    void operator()(ExactNumber number)
    {
        put(Tag::kExact, number.digits);
        *to++ = static_cast<char>(number.scale);
    }
    void operator()(Boolean truth) { put(Tag::kBoolean, static_cast<std::uint8_t>(truth.value)); }
    void operator()(JsonText json) { (*this)(json.text, Tag::kJson); }

    template <class Plain>
    void put(Tag tag, Plain value)
    {
        *to = static_cast<char>(tag);
        storeNumber(to + 1, value);
        to += 1 + sizeof value;
    }
};

template <class Value>
void packOne(ByteWriter& out, const Value& value)
{
    char* to = out.room(CellSize{}(value));
    CellPacker{to}(value);
    out.commit(to);
}

[[gnu::always_inline]] inline Cell takeCell(NumberReader& reader, bool& known)
{
    switch (static_cast<Tag>(reader.take<std::uint8_t>())) {
        case Tag::kNothing:
            return {};
        case Tag::kWhole:
            return reader.take<std::uint64_t>();
        case Tag::kNumber:
            return Number{reader.take<double>()};
        case Tag::kTime:
            return EventTime{reader.take<std::int64_t>()};
        case Tag::kText:
            return reader.takeBytes(reader.take<std::uint32_t>());
        case Tag::kBoolean:
            return Boolean{reader.take<std::uint8_t>() != 0};
        case Tag::kJson:
            return JsonText{reader.takeBytes(reader.take<std::uint32_t>())};
        case Tag::kPreciseTime: {
            const EventTime time{reader.take<std::int64_t>(), reader.take<std::uint16_t>()};
            if (time.micros < 1000) return time;
            break;
        }
        case Tag::kLongNumber: {
            const BytesView text = reader.takeBytes(reader.take<std::uint32_t>());
            if (text.find_first_not_of("-.0123456789") == BytesView::npos) return LongNumber{text};
            break;
        }
        case Tag::kExact: {
            const ExactNumber number{reader.take<std::int64_t>(), reader.take<std::uint8_t>()};
            if (number.scale <= ExactNumber::kScaleMax) return number;
        }
    }
    known = false;
    return {};
}

}  // namespace

void packCells(Bytes& out, const std::vector<Cell>& cells)
{
    std::size_t bytes = 0;
    for (const Cell& cell : cells)
        bytes += std::visit(CellSize{}, cell);
    out.append(bytes, '\0');
    char* to = out.data() + out.size() - bytes;
    for (const Cell& cell : cells)
        std::visit(CellPacker{to}, cell);
}

bool unpackCells(BytesView packed, std::vector<Cell>& cells)
{
    NumberReader reader(packed);
    bool known = true;
    while (!reader.rest().empty() && reader.ok() && known)
        cells.push_back(takeCell(reader, known));
    return reader.ok() && known;
}

std::optional<std::int64_t> leadingTime(BytesView packed)
{
    NumberReader reader(packed);
    if (static_cast<Tag>(reader.take<std::uint8_t>()) != Tag::kTime) return std::nullopt;
    return reader.take<std::int64_t>();
}

void OutputPacker::add(Offset offset, BytesView key, const std::vector<Cell>& cells)
{
    beginRow(offset, key, cells.size());
    for (const Cell& cell : cells)
        addCell(cell);
}

void OutputPacker::beginRow(Offset offset, BytesView key, std::size_t cells)
{
    FS_CHECK(key.size() <= std::numeric_limits<std::uint32_t>::max());
    FS_CHECK(cells <= std::numeric_limits<std::uint16_t>::max());
    char* const to = packed_.room(14 + key.size());
    storeNumber(to, offset);
    storeNumber(to + 8, static_cast<std::uint32_t>(key.size()));
    storeNumber(to + 12, static_cast<std::uint16_t>(cells));
    packed_.commit(copyShort(to + 14, key));
    ++count_;
}

void OutputPacker::addCell(const Cell& cell)
{
    std::visit([this](const auto& value) { packOne(packed_, value); }, cell);
}

void OutputPacker::addCell(ExactNumber number) { packOne(packed_, number); }

void OutputPacker::addCell(BytesView text) { packOne(packed_, text); }

Bytes OutputPacker::take()
{
    count_ = 0;
    return packed_.take();
}

void OutputPacker::clear()
{
    packed_.clear();
    count_ = 0;
}

bool OutputUnpacker::next(OutputRow& out)
{
    if (!status_.ok() || position_ == packed_.size()) return false;
    NumberReader reader(packed_.substr(position_));
    out.offset = reader.take<std::uint64_t>();
    const auto keyLength = reader.take<std::uint32_t>();
    const auto cells = reader.take<std::uint16_t>();
    out.key = reader.takeBytes(keyLength);
    out.cells.resize(cells);
    bool known = true;
    for (auto cell = out.cells.begin(); cell != out.cells.end() && reader.ok() && known; ++cell)
        std::construct_at(&*cell, takeCell(reader, known));
    if (!reader.ok() || !known) {
        status_ = Error{Errc::kCorrupt, "unpack output at byte " + std::to_string(position_) + ": "
                                            + (known ? "it is truncated"
                                                     : "it has a cell of an unknown kind")
                                            + ": the checkpoint or message is damaged: "
                                             "`foreshard verify` lists all damaged files"};
        return false;
    }
    position_ = packed_.size() - reader.rest().size();
    return true;
}

}  // namespace foreshard
