#include "engine/query/pipeline/failure.h"

#include "engine/common/model/rows/key_hash.h"
#include "engine/common/model/status/output_error.h"
#include "engine/common/wire/varint.h"
#include "engine/query/pipeline/sql_state.h"

#include <map>
#include <tuple>

namespace foreshard::sql {
namespace {

constexpr char kHashedId = 'v';

void appendSized(Bytes& out, BytesView text)
{
    appendVarint(out, text.size());
    out += text;
}

}  // namespace

Failure failureOf(std::string text, SqlState state, bool isRetraction)
{
    Bytes id(1, kHashedId);
    appendNumber(id, textHash(text));
    return {isRetraction ? Failure::Kind::kRetract : Failure::Kind::kRaise, std::move(id),
            std::move(text), state};
}

void cancelOppositeFailures(Failures& failures)
{
    // The unmatched failures of each id, which all have the same kind.
    std::map<std::tuple<BytesView, std::uint32_t, bool>, std::vector<Failure*>> unmatched;
    for (Failure& one : failures) {
        if (one.kind == Failure::Kind::kSetAside || one.rows != 1) continue;
        std::vector<Failure*>& earlier = unmatched[{one.id, one.slot, one.isCopy}];
        if (earlier.empty() || earlier.back()->kind == one.kind) {
            earlier.push_back(&one);
            continue;
        }
        one.rows = earlier.back()->rows = 0;
        earlier.pop_back();
    }
    std::erase_if(failures, [](const Failure& one) { return one.rows == 0; });
}

void appendFailures(Bytes& out, std::span<const Failure> failures)
{
    for (const Failure& one : failures) {
        out += {static_cast<char>(one.kind), static_cast<char>(one.isCopy),
                static_cast<char>(one.state)};
        for (const std::uint64_t number :
             {one.rows, std::uint64_t{one.slot}, std::uint64_t{one.slotsEnd}})
            appendVarint(out, number);
        appendSized(out, one.id);
        appendSized(out, one.text);
    }
}

Status takeFailures(BytesView& bytes, std::size_t count, Failures& out)
{
    NumberReader in(bytes);
    for (; count > 0; --count) {
        Failure& one = out.emplace_back();
        one.kind = Failure::Kind{in.take<std::uint8_t>()};
        one.isCopy = in.take<std::uint8_t>() != 0;
        one.state = SqlState{in.take<std::uint8_t>()};
        one.rows = takeVarint(in);
        const std::uint64_t slot = takeVarint(in);
        const std::uint64_t slotsEnd = takeVarint(in);
        one.slot = static_cast<std::uint32_t>(slot);
        one.slotsEnd = static_cast<std::uint32_t>(slotsEnd);
        one.id = in.takeBytes(takeVarint(in));
        one.text = in.takeBytes(takeVarint(in));
        const bool isComplete = one.kind == Failure::Kind::kSetAside || !one.id.empty();
        if (!in.ok() || one.kind > Failure::Kind::kSetAside || one.rows == 0 || !isComplete
            || slot >= kSlotCount || slotsEnd > kSlotCount)
            return Error{Errc::kCorrupt,
                         "a list of failed rows cannot be decoded: the data is damaged: run "
                         "`foreshard verify`"};
    }
    bytes = in.rest();
    return {};
}

void OutputHealth::add(const OutputHealth& other)
{
    if (failure.empty()) std::tie(failure, state) = std::tie(other.failure, other.state);
    failedRows += other.failedRows;
    skippedRows += other.skippedRows;
}

Error errorOfOutput(const std::string& subject, const OutputHealth& health)
{
    FS_CHECK(health.isInError());
    const Error error{Errc::kIo, outputErrorText(subject, health.failure, health.failedRows)};
    return withState(health.state == SqlState{} ? SqlState::kDataException : health.state,
                     error.withAdvice(kOutputErrorAdvice));
}

std::string skippedRowsText(const std::string& subject, std::uint64_t rows)
{
    return subject + " has skipped " + std::to_string(rows) + (rows == 1 ? " row" : " rows")
           + " with an error: a rejected row is left out, and a failed value is NULL";
}

}  // namespace foreshard::sql
