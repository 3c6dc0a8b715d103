#include "engine/wire/output_codec.h"

#include "engine/wire/little_endian.h"

#include <limits>
#include <string>
#include <utility>

namespace foreshard {

namespace {

enum class Tag : std::uint8_t {
    kNothing = 0,
    kWhole = 1,
    kNumber = 2,
    kText = 3,
    kTime = 4
};

struct CellPacker {
    Bytes& packed;

    void operator()(std::monostate) { tag(Tag::kNothing); }
    void operator()(std::uint64_t whole)
    {
        tag(Tag::kWhole);
        appendNumber(packed, whole);
    }
    void operator()(const Number& number)
    {
        tag(Tag::kNumber);
        appendNumber(packed, number.value);
    }
    void operator()(BytesView text)
    {
        tag(Tag::kText);
        FS_CHECK(text.size() <= std::numeric_limits<std::uint32_t>::max());
        appendNumber(packed, static_cast<std::uint32_t>(text.size()));
        packed.append(text);
    }
    void operator()(EventTime time)
    {
        tag(Tag::kTime);
        appendNumber(packed, time.ms);
    }
    void tag(Tag tag) { packed += static_cast<char>(tag); }
};

Cell takeCell(NumberReader& reader, bool& known)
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
    }
    known = false;
    return {};
}

}  // namespace

void packCells(Bytes& out, const std::vector<Cell>& cells)
{
    for (const Cell& cell : cells)
        std::visit(CellPacker{out}, cell);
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
    FS_CHECK(key.size() <= std::numeric_limits<std::uint32_t>::max());
    FS_CHECK(cells.size() <= std::numeric_limits<std::uint16_t>::max());
    appendNumber(packed_, offset);
    appendNumber(packed_, static_cast<std::uint32_t>(key.size()));
    appendNumber(packed_, static_cast<std::uint16_t>(cells.size()));
    packed_.append(key);
    packCells(packed_, cells);
    ++count_;
}

Bytes OutputPacker::take()
{
    count_ = 0;
    return std::exchange(packed_, {});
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
    out.cells.clear();
    bool known = true;
    while (out.cells.size() < cells && reader.ok() && known)
        out.cells.push_back(takeCell(reader, known));
    if (!reader.ok() || !known) {
        status_ = Error{Errc::kCorrupt, "unpack output at byte " + std::to_string(position_) + ": "
                                            + (known ? "the bytes end inside it"
                                                     : "it has a cell of an unknown kind")
                                            + ": the checkpoint or message is damaged: check it "
                                              "with verify"};
        return false;
    }
    position_ = packed_.size() - reader.rest().size();
    return true;
}

}  // namespace foreshard
