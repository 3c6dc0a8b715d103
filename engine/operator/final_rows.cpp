#include "engine/operator/final_rows.h"

#include "engine/wire/little_endian.h"
#include "engine/wire/output_codec.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kChunkBytes = 256U << 10U;
constexpr std::uint8_t kCounts = 0xFF;  // in the place of a member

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

Pieces FinalRows::pack(bool all)
{
    beginFrame();
    Pieces pieces;
    if (logs_.empty()) return pieces;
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
