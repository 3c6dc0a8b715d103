#include "app/links/row_tracer.h"

#include "engine/cluster/partition/coordinator/cluster_numbers.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/job/archive/tracing/inquiry.h"
#include "engine/job/archive/tracing/inquiry_codec.h"

#include <deque>
#include <future>

namespace foreshard {
namespace {

constexpr std::size_t kTraceStepsMax = 64;
constexpr std::size_t kPartitionsAtOnce = 8;
constexpr std::chrono::milliseconds kInquiryPatience = 2min;

class RowTracer {
public:
    RowTracer(const AskPartition& ask, std::uint32_t partitions)
        : ask_(ask), partitions_(partitions)
    {
    }

    Result<Findings> list(const Inquiry& inquiry) &&
    {
        Answers answers = askBoxes(inquiry);
        if (answers.empty()) return failure_;
        std::size_t rows = 0;
        for (const auto& [partition, found] : answers)
            rows += found.rows.size();
        if (rows < Findings::kRowsMax) askLogs(inquiry, answers);
        for (const auto& [partition, found] : answers) {
            all_.rows.insert(all_.rows.end(), found.rows.begin(), found.rows.end());
            all_.lateByMs = std::max(all_.lateByMs, found.lateByMs);
        }
        std::ranges::stable_sort(all_.rows, std::greater<>(), &ListedRow::watermarkMs);
        all_.rows.resize(std::min(all_.rows.size(), Findings::kRowsMax));
        return std::move(all_);
    }

    Result<Findings> trace(const Inquiry& first) &&
    {
        // Each with the step that has led to it.
        std::deque<std::pair<Inquiry, std::uint32_t>> open{{first, 0}};
        std::vector<TraceStep>& steps = all_.steps;
        for (; !open.empty() && steps.size() < kTraceStepsMax; open.pop_front()) {
            const auto& [lead, from] = open.front();
            Findings found = findStep(lead);
            const auto index = static_cast<std::uint32_t>(steps.size());
            if (found.steps.empty() && index == 0)
                return failure_.message.empty() ? Result<Findings>(all_) : failure_;
            const bool isEffect = lead.kind == InquiryKind::kEffect;
            const TraceStep missing = isEffect ? TraceStep{lead.stage, RowFate::kNotArrived}
                                               : TraceStep{0, RowFate::kNotRetained};
            steps.push_back(found.steps.empty() ? missing : found.steps.front());
            if (index > 0) steps[isEffect ? index : from].inputs.push_back(isEffect ? from : index);
            std::ranges::stable_sort(found.leads, {}, &Inquiry::input);
            for (Inquiry& next : found.leads)
                open.emplace_back(std::move(next), index);
        }
        if (!open.empty()) note("only the first steps of the path are shown");
        return std::move(all_);
    }

private:
    using Answers = std::map<std::uint32_t, Findings>;

    void note(const std::string& text)
    {
        if (std::ranges::count(all_.notes, text) == 0) all_.notes.push_back(text);
    }

    void take(const Inquiry& asked, Result<Findings> found, Answers& answers)
    {
        const bool isPart = asked.partition != kNoPartition;
        if (!found.ok()) {
            failure_ = isPart ? found.error().during("search " + partitionName(asked.partition))
                              : found.error();
            return note(failure_.message);
        }
        for (const std::string& text : found->notes)
            note(text);
        for (TraceStep& step : found->steps) {
            step.partition = asked.partition;
            step.isFromLog = asked.usesLog;
            if (isPart) step.shard = shardInCluster(asked.partition, step.shard);
        }
        // The copy of a log lacks the newest rows.
        Findings& known = answers[asked.partition];
        if (!asked.usesLog || found->rows.size() > known.rows.size()
            || (!found->steps.empty() && (known.steps.empty() || found->rank > known.rank)))
            known = std::move(*found);
    }

    void askEach(Inquiry inquiry, const std::vector<std::uint32_t>& partitions, Answers& answers)
    {
        for (auto next = partitions.begin(); next != partitions.end();) {
            std::vector<std::pair<Inquiry, std::future<Result<Findings>>>> pending;
            while (next != partitions.end() && pending.size() < kPartitionsAtOnce) {
                inquiry.partition = *next++;
                pending.emplace_back(inquiry, std::async(std::launch::async, ask_, inquiry));
            }
            for (auto& [asked, answer] : pending)
                take(asked, answer.get(), answers);
        }
    }

    Answers askBoxes(const Inquiry& inquiry)
    {
        std::vector<std::uint32_t> partitions;
        for (std::uint32_t i = 0; i < partitions_; ++i)
            if (inquiry.partition == kNoPartition || inquiry.partition == i)
                partitions.push_back(i);
        if (partitions_ == 0) partitions = {kNoPartition};
        Answers answers;
        askEach(inquiry, partitions, answers);
        return answers;
    }

    void askLogs(Inquiry inquiry, Answers& answers)
    {
        std::vector<std::uint32_t> partitions;
        for (const auto& [partition, found] : answers)
            if (found.hasLog) partitions.push_back(partition);
        inquiry.usesLog = true;
        askEach(inquiry, partitions, answers);
    }

    static Findings bestOf(const Answers& answers)
    {
        const auto best = std::ranges::max_element(answers, {}, [](const auto& one) {
            const std::vector<TraceStep>& steps = one.second.steps;
            return std::tuple(!steps.empty(), one.second.rank, steps.empty() ? 0 : steps[0].wallMs);
        });
        return best == answers.end() ? Findings() : best->second;
    }

    Findings findStep(const Inquiry& inquiry)
    {
        Answers answers = askBoxes(inquiry);
        const Findings best = bestOf(answers);
        // The text may be a value here, and the key of an older row.
        const bool isNoKey = inquiry.kind == InquiryKind::kKey && best.rank == 0;
        if (isNoKey || best.steps.empty() || best.steps.front().fate == RowFate::kNoPartner)
            askLogs(inquiry, answers);
        return bestOf(answers);
    }

    const AskPartition& ask_;
    std::uint32_t partitions_;
    Findings all_;
    Error failure_{Errc::kNotFound, {}};  // the last one
};

}  // namespace

AskPartition partitionAsker(const std::string& data, const ui::AskEngine& ask)
{
    return [data, ask](const Inquiry& inquiry) -> Result<Findings> {
        if (!ask || (!data.empty() && !inquiry.usesLog && inquiry.partitions == 0)) {
            PosixDisk disk;
            FS_TRY(Findings found, answerInquiry(disk, data, inquiry));
            found.hasLog = found.hasLog && ask;
            return found;
        }
        Command command;
        command.body = LocateCommand{.key = {}, .inquiry = encodeInquiry(inquiry)};
        command.partition = inquiry.partition;
        FS_TRY(const CommandReply reply, ask(std::move(command), kInquiryPatience));
        return decodeFindings(reply.results);
    };
}

Result<Findings> inquireOfAll(const AskPartition& ask, const Inquiry& inquiry)
{
    if (inquiry.listsRows()) return RowTracer(ask, inquiry.partitions).list(inquiry);
    return RowTracer(ask, inquiry.partitions).trace(inquiry);
}

}  // namespace foreshard
