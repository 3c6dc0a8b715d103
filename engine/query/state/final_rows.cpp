#include "engine/query/state/final_rows.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kChunkBytes = 256U << 10U;
constexpr std::uint8_t kCounts = 0xFF;  // in the place of a member
constexpr std::uint8_t kRowFile = 0xFE;
constexpr std::uint8_t kRowsReplaced = 0xFD;
constexpr std::uint8_t kStageCounts = 0xFC;
constexpr std::uint8_t kRowFates = 0xFB;

std::array<std::uint64_t*, 5> storedCountsOf(StageFigures& counts)
{
    return {&counts.rowsIn, &counts.rowsOut, &counts.late, &counts.unmatched, &counts.valueErrors};
}

std::array<std::uint64_t*, 7> storedFatesOf(StageFigures& counts)
{
    return {&counts.applied,  &counts.deferred,       &counts.skipped,      &counts.held,
            &counts.released, &counts.outputsDropped, &counts.steps.offered};
}

// `write` appends the rest of the entry.
template <class Write>
void appendEntry(Bytes& out, BytesView key, Write&& write)
{
    appendNumber(out, FinalRows::kMark | static_cast<std::uint32_t>(key.size()));
    const std::size_t lengthAt = out.size();
    appendNumber(out, std::uint32_t{0});
    out += key;
    const std::size_t begin = out.size();
    write();
    storeNumber(out.data() + lengthAt, static_cast<std::uint32_t>(out.size() - begin));
}

void appendReference(Bytes& out, const SpilledRows& rows)
{
    appendEntry(out, {}, [&] {
        appendNumber(out, kRowFile);
        packSpilled(out, rows);
    });
}

void walk(BytesView rows, const std::function<void(const FinalRows::Row&)>& visit)
{
    while (!rows.empty()) {
        NumberReader reader(rows);
        FinalRows::Row row;
        const std::uint32_t keyLength = reader.take<std::uint32_t>() & ~FinalRows::kMark;
        const auto restLength = reader.take<std::uint32_t>();
        row.key = reader.takeBytes(keyLength);
        NumberReader rest(reader.takeBytes(restLength));
        row.member = rest.take<std::uint8_t>();
        row.keptUntilMs = rest.take<std::int64_t>();
        row.cells = rest.rest();
        row.packed = rows.substr(0, rows.size() - reader.rest().size());
        rows = reader.rest();
        visit(row);
    }
}

}  // namespace

void FinalRows::seal(Log& log)
{
    if (log.newest.size() < kChunkBytes) return;
    log.chunkBytes += log.newest.size();
    // A frame may have brought more than one part of a checkpoint can hold.
    const BytesView all = log.newest;
    const char* begin = all.begin();
    walk(all, [&](const Row& row) {
        const BytesView rows(begin, row.packed.end());
        if (rows.size() < 2 * kChunkBytes && rows.end() != all.end()) return;
        log.chunks.push_back({SharedBytes(Bytes(rows)), log.keptUntilMs});
        begin = rows.end();
    });
    Bytes().swap(log.newest);
    log.keptUntilMs = kNoTime;
}

void FinalRows::beginFrame()
{
    before_ = figures_;
    for (Log& log : logs_) {
        log.unpacked += std::exchange(log.ofFrame, 0);
        seal(log);
    }
}

void FinalRows::takeBack()
{
    figures_ = before_;
    for (Log& log : logs_)
        log.newest.resize(log.newest.size() - std::exchange(log.ofFrame, 0));
}

void FinalRows::put(BytesView key, const RowMark& mark, const std::vector<Cell>& cells)
{
    OperatorFigures& figures = figures_[mark.member];
    if (mark.kind == RowKind::kLate) ++figures.late;
    if (mark.kind == RowKind::kDropped) ++figures.dropped;
    if (mark.kind != RowKind::kFinal) return;
    ++figures.closed;
    if (mark.keptUntilMs == kNoTime) return;
    Log& log = logs_[mark.member];
    const std::size_t before = log.newest.size();
    // As appendEntry(), with fewer appends.
    constexpr std::size_t kLengthBytes = 2 * sizeof(std::uint32_t);
    log.newest.append(kLengthBytes + key.size() + 1 + sizeof mark.keptUntilMs, '\0');
    packCells(log.newest, cells);
    char* const entry = log.newest.data() + before;
    char* const rest = std::copy(key.begin(), key.end(), entry + kLengthBytes);
    storeNumber(entry, kMark | static_cast<std::uint32_t>(key.size()));
    storeNumber(entry + sizeof kMark,
                static_cast<std::uint32_t>(log.newest.data() + log.newest.size() - rest));
    storeNumber(rest, mark.member);
    storeNumber(rest + 1, mark.keptUntilMs);
    log.ofFrame += log.newest.size() - before;
    log.keptUntilMs = std::max(log.keptUntilMs, mark.keptUntilMs);
}

void FinalRows::putPacked(BytesView key, BytesView rows)
{
    Log& log = logs_.front();
    const std::size_t before = log.newest.size();
    appendEntry(log.newest, key, [&] {
        appendNumber(log.newest, std::uint8_t{0});
        appendNumber(log.newest, kNeverMs);
        log.newest += rows;
    });
    log.ofFrame += log.newest.size() - before;
    log.keptUntilMs = kNeverMs;
}

void FinalRows::expire(std::int64_t streamTimeMs)
{
    for (Log& log : logs_) {
        auto kept = log.chunks.begin();
        for (; kept != log.chunks.end() && kept->keptUntilMs <= streamTimeMs; ++kept)
            log.chunkBytes -= kept->rows.size();
        log.chunks.erase(log.chunks.begin(), kept);
        if (!log.chunks.empty() || log.keptUntilMs > streamTimeMs) continue;
        log.newest.clear();
        log.ofFrame = log.unpacked = 0;
    }
}

void FinalRows::spill(std::size_t fileBytes, const std::function<std::string(Bytes)>& store)
{
    for (Log& log : logs_) {
        const std::int64_t oldest =
            log.chunks.empty() ? log.keptUntilMs : log.chunks.front().keptUntilMs;
        if (log.chunkBytes + log.newest.size() < fileBytes || oldest != kNeverMs) continue;
        beginFrame();
        const Log all = std::exchange(log, {});
        Bytes file;
        SlotRange slots{kSlotCount, 0};
        const auto add = [&](const Row& row) {
            file += row.packed;
            const std::uint32_t slot = slotOfHash(keyHash(row.key));
            slots = {std::min(slots.first, slot), std::max(slots.last, slot + 1)};
            if (file.size() < fileBytes) return;
            const std::uint64_t sequence = spilled_.empty() ? 1 : spilled_.back().sequence + 1;
            spilled_.push_back({row.member, sequence, store(std::exchange(file, {})), {slots}});
            slots = {kSlotCount, 0};
        };
        for (const Chunk& chunk : all.chunks)
            walk(chunk.rows, add);
        walk(all.newest, add);
        walk(file, [this](const Row& row) { append(row); });
        log.unpacked = file.size();
        log.hasSpilled = true;
    }
}

bool FinalRows::isSpillEntry(BytesView rest)
{
    const auto kind = NumberReader(rest).take<std::uint8_t>();
    return kind == kRowFile || kind == kRowsReplaced;
}

Bytes FinalRows::packSpilledOf(const Slots& slots) const
{
    Bytes out;
    for (const SpilledRows& rows : restrictToSlots(spilled_, slots))
        appendReference(out, rows);
    return out;
}

Bytes FinalRows::packSpills(bool all)
{
    Bytes out;
    for (std::size_t member = 0; member < logs_.size(); ++member) {
        if (!std::exchange(logs_[member].hasSpilled, false) || all) continue;
        appendEntry(out, {}, [&] {
            appendNumber(out, kRowsReplaced);
            appendNumber(out, static_cast<std::uint8_t>(member));
        });
    }
    for (std::size_t i = all ? 0 : spilledPacked_; i < spilled_.size(); ++i)
        appendReference(out, spilled_[i]);
    spilledPacked_ = spilled_.size();
    return out;
}

Pieces FinalRows::pack(bool all)
{
    beginFrame();
    Pieces pieces;
    if (logs_.empty()) return pieces;
    if (Bytes spills = packSpills(all); !spills.empty()) pieces.emplace_back(std::move(spills));
    Bytes last;
    for (Log& log : logs_) {
        const std::size_t bytes = log.chunkBytes + log.newest.size();
        std::size_t skipped = all ? 0 : bytes - std::min(bytes, log.unpacked);
        for (const Chunk& chunk : log.chunks) {
            const BytesView rows = chunk.rows;
            if (skipped == 0)
                pieces.push_back(chunk.rows);
            else if (skipped < rows.size())
                pieces.emplace_back(Bytes(rows.substr(skipped)));
            skipped -= std::min(skipped, rows.size());
        }
        last.append(log.newest, skipped);
        log.unpacked = 0;
    }
    appendEntry(last, {}, [&] {
        appendNumber(last, kCounts);
        for (const OperatorFigures& figures : figures_)
            for (const std::uint64_t count : {figures.closed, figures.late, figures.dropped})
                appendNumber(last, count);
    });
    if (stageCounts_ != StageFigures{}) {
        appendEntry(last, {}, [&] {
            appendNumber(last, kStageCounts);
            for (const std::uint64_t* count : storedCountsOf(stageCounts_))
                appendNumber(last, *count);
            last += stageCounts_.firstError;
        });
    }
    const auto fates = storedFatesOf(stageCounts_);
    if (std::ranges::any_of(fates, [](const std::uint64_t* count) { return *count > 0; })) {
        appendEntry(last, {}, [&] {
            appendNumber(last, kRowFates);
            for (const std::uint64_t* count : fates)
                appendNumber(last, *count);
        });
    }
    pieces.emplace_back(std::move(last));
    return pieces;
}

Status FinalRows::load(BytesView key, BytesView rest)
{
    const auto damaged = [] {
        return Error{Errc::kCorrupt, "serialized state has an invalid row"};
    };
    NumberReader reader(rest);
    const auto member = reader.take<std::uint8_t>();
    if (member == kCounts) {
        for (OperatorFigures& figures : figures_)
            for (std::uint64_t* count : {&figures.closed, &figures.late, &figures.dropped})
                *count = reader.take<std::uint64_t>();
        return reader.ok() && reader.rest().empty() ? Status{} : damaged();
    }
    if (member == kStageCounts) {
        for (std::uint64_t* count : storedCountsOf(stageCounts_))
            *count = reader.take<std::uint64_t>();
        stageCounts_.firstError = reader.rest();
        return reader.ok() ? Status{} : damaged();
    }
    if (member == kRowFates) {
        for (std::uint64_t* count : storedFatesOf(stageCounts_))
            *count = reader.take<std::uint64_t>();
        return reader.ok() ? Status{} : damaged();
    }
    if (member == kRowFile) {
        std::optional<SpilledRows> rows = unpackSpilled(reader);
        if (!rows || rows->member >= logs_.size()) return damaged();
        spilled_.push_back(std::move(*rows));
        spilledPacked_ = spilled_.size();
        return {};
    }
    if (member == kRowsReplaced) {
        const auto replaced = reader.take<std::uint8_t>();
        if (!reader.ok() || replaced >= logs_.size()) return damaged();
        logs_[replaced] = {};
        return {};
    }
    const auto keptUntilMs = reader.take<std::int64_t>();
    if (!reader.ok() || member >= logs_.size()) return damaged();
    Log& log = logs_[member];
    appendEntry(log.newest, key, [&] { log.newest += rest; });
    log.keptUntilMs = std::max(log.keptUntilMs, keptUntilMs);
    seal(log);
    return {};
}

void FinalRows::append(const Row& row)
{
    Log& log = logs_[row.member];
    log.newest += row.packed;
    log.keptUntilMs = std::max(log.keptUntilMs, row.keptUntilMs);
    seal(log);
}

void FinalRows::unite(const FinalRows& other)
{
    for (std::size_t i = 0; i < figures_.size(); ++i)
        figures_[i].add(other.figures_[i]);
    addStageFigures(stageCounts_, other.stageCounts_);
    mergeSpilled(spilled_, other.spilled_);
    other.forEach([this](const Row& row) { append(row); });
}

void FinalRows::removeIf(const std::function<bool(const Row&)>& leaves)
{
    FinalRows all(logs_.size());
    logs_.swap(all.logs_);
    all.forEach([&](const Row& row) {
        if (!leaves(row)) append(row);
    });
}

void FinalRows::forEach(const std::function<void(const Row&)>& visit) const
{
    for (const Log& log : logs_) {
        for (const Chunk& chunk : log.chunks)
            walk(chunk.rows, visit);
        walk(log.newest, visit);
    }
}

std::vector<OperatorFigures> FinalRows::figures() const
{
    std::vector<OperatorFigures> all = figures_;
    for (std::size_t i = 0; i < all.size(); ++i)
        all[i].bytes = logs_[i].chunkBytes + logs_[i].newest.size();
    return all;
}

}  // namespace foreshard
