#include "engine/cluster/partition/cuts/cut_codec.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/wire/varint.h"

namespace foreshard {
namespace {

constexpr char kCutVersion = 1;

// Writes the fields that it visits, or reads them. Each field is stored relative to the same field
// of the previous item of its list.
class CutFields {
public:
    explicit CutFields(Bytes& out) : out_(&out), in_({}) {}
    explicit CutFields(BytesView in) : in_(in) {}
    bool isComplete() const { return in_.ok() && in_.rest().empty(); }

    template <class... Field>
    void operator()(Field&... fields)
    {
        (visit(fields), ...);
    }
    template <class Item, class Visit>
    void list(std::vector<Item>& items, Visit visitItem)
    {
        items.resize(length(items.size()));
        Previous outer = std::exchange(previous_, {});
        for (Item& item : items) {
            if (!in_.ok()) break;
            previous_.next = 0;
            visitItem(item);
        }
        previous_ = std::move(outer);
    }

private:
    struct Previous {
        std::vector<std::pair<std::uint64_t, Bytes>> fields;
        std::size_t next = 0;
    };

    std::pair<std::uint64_t, Bytes>& previous()
    {
        if (previous_.next == previous_.fields.size()) previous_.fields.emplace_back();
        return previous_.fields[previous_.next++];
    }
    std::uint64_t varint(std::uint64_t value)
    {
        if (out_ == nullptr) return takeVarint(in_);
        appendVarint(*out_, value);
        return value;
    }
    // A damaged length exhausts the input instead of the memory.
    std::size_t length(std::size_t value)
    {
        value = varint(value);
        return out_ != nullptr || value <= in_.rest().size() ? value : in_.takeBytes(value).size();
    }
    std::uint64_t number(std::uint64_t value)
    {
        std::uint64_t& last = previous().first;
        const std::uint64_t step = value - last;
        const std::uint64_t code = varint(step << 1U ^ (0 - (step >> 63U)));
        return last += code >> 1U ^ (0 - (code & 1U));
    }
    template <class Number>
    void visit(Number& field)
    {
        field = static_cast<Number>(number(static_cast<std::uint64_t>(field)));
    }
    void visit(Bytes& text)
    {
        Bytes& last = previous().second;
        const std::uint64_t code = varint(text == last ? 0 : text.size() + 1);
        if (code > 0 && out_ != nullptr) out_->append(last = text);
        if (code > 0 && out_ == nullptr) last = in_.takeBytes(code - 1);
        text = last;
    }

    Bytes* out_ = nullptr;
    NumberReader in_;
    Previous previous_;
};

void visitCut(CutFields& fields, CutContent& cut, ShardSlots& slots)
{
    BlockRecipe& recipe = cut.recipe;
    fields(recipe.firstOffset, recipe.source, recipe.hasSources, recipe.hasStreamTimes,
           recipe.frameBytes, recipe.timed, recipe.arrivalMs, recipe.withStageFrames,
           recipe.trace.bytes);
    fields.list(recipe.trace.runs, [&](InputRun& run) {
        fields(run.topic, run.partition, run.first, run.end, run.rows, run.joinsPrevious,
               run.literal, run.reason);
    });
    fields.list(recipe.trace.decisions, [&](TimeDecision& one) { fields(one.row, one.ms); });
    fields.list(recipe.steps, [&](StreamTimeStep& one) { fields(one.row, one.ms); });
    fields.list(slots, [&](auto& shard) {
        fields(shard.first.value);
        fields.list(shard.second, [&](SlotRange& range) { fields(range.first, range.last); });
    });
    fields.list(recipe.checksums, [&](std::uint32_t& checksum) { fields(checksum); });
    fields.list(cut.frames, [&](FrameStamp& frame) {
        FrameHeader& header = frame.header;
        SourcePosition& after = header.sourceAfter;
        fields(frame.box.value, frame.compressed, frame.floorMs, frame.watermarkMs,
               header.shard.value, header.records, header.epoch.value, header.n, header.batch,
               header.part, header.parts, header.firstOffset, header.lastOffset, after.byte,
               after.line, after.nextOffset, after.hash, after.latestMs, after.streamTimeMs,
               header.wallMs, header.dueAt.nanos, header.eventTimeMs, header.timers, after.cursor,
               after.stageProgress);
    });
}

}  // namespace

Bytes encodeCut(CutContent cut)
{
    FS_CHECK(cut.recipe.slots != nullptr);
    Bytes out(1, kCutVersion);
    CutFields fields(out);
    ShardSlots slots = *cut.recipe.slots;
    visitCut(fields, cut, slots);
    appendNumber(out, crc32c(out));
    return out;
}

Result<CutContent> decodeCut(BytesView bytes)
{
    const Error damaged{Errc::kCorrupt,
                        "a batch cannot be restored: its cut is damaged: restore the partition log "
                        "from a backup of the broker"};
    if (bytes.size() <= sizeof(std::uint32_t)) return damaged;
    const BytesView body = bytes.substr(0, bytes.size() - sizeof(std::uint32_t));
    if (crc32c(body) != loadNumber<std::uint32_t>(body.end())) return damaged;
    if (body.front() != kCutVersion)
        return Error{
            Errc::kUnsupported,
            "a batch cannot be restored: a later version wrote its cut: upgrade this machine"};
    CutContent cut;
    const auto slots = std::make_shared<ShardSlots>();
    CutFields fields(body.substr(1));
    visitCut(fields, cut, *slots);
    cut.recipe.slots = slots;
    if (!fields.isComplete() || cut.frames.empty() || cut.recipe.trace.runs.empty()
        || cut.frames.size() != cut.recipe.checksums.size())
        return damaged;
    for (const InputRun& run : cut.recipe.trace.runs)
        if (static_cast<int>(run.reason) >= kRejectReasonCount) return damaged;
    for (const auto& shard : *slots)
        if (shard.first.value > kCutShardIdMax) return damaged;
    return cut;
}

}  // namespace foreshard
