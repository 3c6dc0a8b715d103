#include "engine/connectors/sink/stream_description.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr BytesView kMagic = "FSDESCR1";

void put(Bytes& out, std::uint64_t number) { appendNumber(out, number); }

void put(Bytes& out, const std::string& text)
{
    put(out, text.size());
    out += text;
}

class Unpacker {
public:
    explicit Unpacker(BytesView packed) : reader_(packed) {}
    std::uint64_t number() { return reader_.take<std::uint64_t>(); }
    std::string text() { return std::string(reader_.takeBytes(number())); }
    template <class T>
    T upTo(T most)
    {
        const std::uint64_t value = number();
        sound_ = sound_ && value <= static_cast<std::uint64_t>(most);
        return sound_ ? static_cast<T>(value) : most;
    }
    template <class Read>
    void list(Read read)
    {
        for (std::uint64_t left = number(); left > 0 && reader_.ok(); --left)
            read();
    }
    bool done() const { return sound_ && reader_.ok() && reader_.rest().empty(); }

private:
    NumberReader reader_;
    bool sound_ = true;
};

bool makesSense(const OutputLayout& layout)
{
    if (!layout.output.empty())
        return layout.operators.size() == 1 && !layout.operators[0].columns.empty()
               && !layout.cells.empty();
    const auto fits = [&layout](const OperatorLayout& one) {
        if (one.effect == RowEffect::kChanges) return false;
        if (one.effect == RowEffect::kAppends || one.effect == RowEffect::kReplacesKey) return true;
        return one.columns.size() >= 2 && (layout.timed || one.effect == RowEffect::kRanks);
    };
    return layout.cells.size() > layout.kindPlace() && !layout.keyColumns.empty()
           && !layout.operators.empty()
           && std::all_of(layout.operators.begin(), layout.operators.end(), fits);
}

}  // namespace

FrameNo frameOf(const ShardFrames& frames, ShardId shard)
{
    const auto found = frames.find(shard);
    return found == frames.end() ? 0 : found->second;
}

Bytes packDescription(const StreamDescription& description)
{
    const OutputLayout& layout = description.layout;
    Bytes out(kMagic);
    put(out, description.stream);
    put(out, layout.timed ? 1U : 0U);
    put(out, layout.byShard ? 1U : 0U);
    for (const auto* names : {&layout.cells, &layout.keyColumns}) {
        put(out, names->size());
        for (const std::string& name : *names)
            put(out, name);
    }
    put(out, layout.operators.size());
    for (const OperatorLayout& one : layout.operators) {
        put(out, one.name);
        put(out, static_cast<std::uint64_t>(one.effect));
        put(out, one.top);
        put(out, one.columns.size());
        for (const OutputColumn& column : one.columns) {
            put(out, column.name);
            put(out, static_cast<std::uint64_t>(column.type));
            put(out, column.place);
        }
    }
    put(out, description.confirmed.size());
    for (const auto& [shard, n] : description.confirmed) {
        put(out, shard.value);
        put(out, n);
    }
    if (layout.output.empty()) return out;
    put(out, layout.output);
    for (const OutputColumn& column : layout.operators.front().columns)
        put(out, column.primary ? 1U : 0U);
    return out;
}

std::optional<StreamDescription> unpackDescription(BytesView message)
{
    if (!message.starts_with(kMagic)) return std::nullopt;
    Unpacker in(message.substr(kMagic.size()));
    StreamDescription description;
    OutputLayout& layout = description.layout;
    description.stream = in.number();
    layout.timed = in.upTo(true);
    layout.byShard = in.upTo(true);
    in.list([&] { layout.cells.push_back(in.text()); });
    in.list([&] { layout.keyColumns.push_back(in.text()); });
    in.list([&] {
        OperatorLayout one{in.text(), in.upTo(RowEffect::kChanges), in.number()};
        in.list([&] {
            one.columns.push_back(
                {in.text(), in.upTo(CellType::kBytes), in.upTo(layout.cells.size() - 1)});
        });
        layout.operators.push_back(std::move(one));
    });
    in.list([&] {
        const ShardId shard{in.upTo(UINT32_MAX)};
        description.confirmed[shard] = in.number();
    });
    if (!in.done() && layout.operators.size() == 1) {
        layout.output = in.text();
        for (OutputColumn& column : layout.operators.front().columns)
            column.primary = in.upTo(true);
        if (layout.output.empty()) return std::nullopt;
    }
    if (!in.done() || description.stream == 0 || !makesSense(layout)) return std::nullopt;
    return description;
}

Status checkHolds(ShardId shard, FrameNo has, FrameNo confirmed)
{
    if (has >= confirmed) return {};
    return Error{Errc::kGap,
        "it has the outputs of " + nameOf(shard) + " up to frame " + std::to_string(has)
        + ", but had confirmed " + std::to_string(confirmed)
        + ": it was deleted, is an older copy, or its end was damaged: restore the latest "
          "copy, or " + kResinkAdvice, ErrorReason::kNeedsResink};
}

}  // namespace foreshard
