#include "engine/query/pipeline/stage_frame.h"

#include <algorithm>

namespace foreshard::sql {
namespace {

constexpr std::size_t kStageWord = sizeof(std::int64_t);

Error damagedStageFrame()
{
    return {Errc::kCorrupt,
            "a stage frame does not match the job's plan: the data is damaged: run `foreshard "
            "verify`"};
}

void resetInputs(const Stage& stage, std::vector<RowBatch>& inputs)
{
    inputs.resize(stage.inputs.size());
    for (std::size_t i = 0; i < inputs.size(); ++i) {
        const Fields& fields = stage.inputs[i].columns;
        inputs[i].columns.resize(fields.size());
        inputs[i].clear();
        for (std::size_t column = 0; column < fields.size(); ++column)
            inputs[i].columns[column].type = fields[column].type;
    }
}

}  // namespace

bool takesPreaggregatedRows(const Stage& stage)
{
    const auto* const group = std::get_if<GroupOperator>(&stage.operation);
    const auto isPlain = [](const Aggregation& call) { return !call.distinct && !call.collects; };
    return stage.isRevised && stage.ttlMs == 0 && group != nullptr && !group->merges
           && (!group->window || group->window->everyMs > 0)
           && std::ranges::all_of(group->calls, isPlain)
           && std::ranges::count(stage.inputs, false, &StageInput::isSeed) == 1
           && std::ranges::none_of(stage.inputs, &StageInput::retracts);
}

Status decodeStageFrame(BytesView payload, const Stage& stage, StageFrame& out)
{
    if (!isStageFrame(payload)) return damagedStageFrame();
    if (isExpiredStageFrame(payload))
        return Error{Errc::kGap, "the rows of stage " + stage.name
                                     + " cannot be replayed: --retain-derived has deleted them: "
                                       "--reprocess recomputes them from the source records"};
    resetInputs(stage, out.inputs);
    out.failures.clear();
    NumberReader tail(payload.substr(payload.size() - kStageTailBytes));
    out.watermarkMs = tail.take<std::int64_t>();
    out.streamTimeMs = tail.take<std::int64_t>();
    NumberReader reader(payload.substr(kStageWord, payload.size() - kStageWord - kStageTailBytes));
    auto rowsLeft = reader.take<std::uint32_t>();
    if (rowsLeft > kStageFrameRowsMax) return damagedStageFrame();
    for (auto parts = reader.take<std::uint32_t>(); parts > 0; --parts) {
        const auto input = reader.take<std::uint32_t>();
        BytesView rest = reader.rest();
        if (input == kFailureInput && parts == 1) {
            FS_TRY_STATUS(takeFailures(rest, rowsLeft, out.failures));
            return rest.size() < kStageWord ? Status{} : damagedStageFrame();
        }
        const auto rows = reader.take<std::uint32_t>();
        if (!reader.ok() || input >= out.inputs.size() || rows > rowsLeft)
            return damagedStageFrame();
        RowBatch& batch = out.inputs[input];
        const std::size_t columns = stage.inputs[input].columns.size() + kPreaggregateTypes.size();
        if (reader.take<std::uint32_t>() == columns && batch.columns.size() < columns
            && batch.size() == 0 && takesPreaggregatedRows(stage))
            for (const TypeKind kind : kPreaggregateTypes)
                batch.columns.push_back({{kind}});
        FS_TRY_STATUS(decodeBatch(rest, batch));
        rowsLeft -= rows;
        reader = NumberReader(rest);
    }
    if (rowsLeft > 0 || reader.rest().size() >= kStageWord) return damagedStageFrame();
    return {};
}

Bytes encodeFailureFrame(std::span<const Failure> failures)
{
    FS_CHECK(!failures.empty() && failures.size() <= kStageFrameRowsMax);
    Bytes payload;
    appendNumber(payload, kStageMagic);
    for (const std::uint32_t number :
         {static_cast<std::uint32_t>(failures.size()), 1U, kFailureInput})
        appendNumber(payload, number);
    appendFailures(payload, failures);
    payload.resize((payload.size() + kStageWord - 1) / kStageWord * kStageWord);
    appendNumber(payload, kNoTime);
    appendNumber(payload, kNoTime);
    return payload;
}

Bytes encodeStageFrame(const StageFrame& frame)
{
    FS_CHECK(frame.failures.empty());
    std::vector<std::vector<std::uint32_t>> rows;
    rows.reserve(frame.inputs.size());
    for (const RowBatch& input : frame.inputs)
        rows.push_back(allRows(input.size()));
    const std::vector<RowList> lists(rows.begin(), rows.end());
    StageFrameEncoder encoder;
    Bytes payload(encoder.prepare(frame.inputs, lists), '\0');
    encoder.write(payload.data());
    payload.resize(payload.size() - kStageTailBytes);
    appendNumber(payload, frame.watermarkMs);
    appendNumber(payload, frame.streamTimeMs);
    return payload;
}

std::size_t StageFrameEncoder::prepare(std::span<const RowBatch> inputs,
                                       std::span<const RowList> rows)
{
    FS_CHECK(rows.size() == inputs.size());
    if (parts_.size() < inputs.size()) parts_.resize(inputs.size());
    used_ = rows_ = 0;
    bytes_ = kStageHeadBytes + kStageTailBytes;
    for (std::uint32_t input = 0; input < inputs.size(); ++input) {
        if (rows[input].empty()) continue;
        Part& part = parts_[used_++];
        part.input = input;
        part.bytes = part.encoder.prepare(inputs[input], rows[input]);
        bytes_ += sizeof part.input + part.bytes;
        rows_ += static_cast<std::uint32_t>(rows[input].size());
    }
    FS_CHECK(rows_ <= kStageFrameRowsMax);
    bytes_ = (bytes_ + kStageWord - 1) / kStageWord * kStageWord;
    return bytes_;
}

void StageFrameEncoder::write(char* to) const
{
    char* const tail = to + bytes_ - kStageTailBytes;
    storeNumber(to, kStageMagic);
    storeNumber(to + kStageWord, rows_);
    storeNumber(to + kStageWord + sizeof rows_, used_);
    to += kStageHeadBytes;
    for (const Part& part : std::span(parts_).first(used_)) {
        storeNumber(to, part.input);
        part.encoder.write(to + sizeof part.input);
        to += sizeof part.input + part.bytes;
    }
    FS_CHECK(to <= tail);
    std::fill(to, tail, '\0');
    storeNumber(tail, kNoTime);
    storeNumber(tail + kStageWord, kNoTime);
}

}  // namespace foreshard::sql
