// Reads traced batches again with an ordinary feed, and puts its rows into the order of the traces.
#include "engine/connectors/broker/feed_runner.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/source/time_check.h"

namespace foreshard {
namespace {

// One feed reads so much. Partitions arrive in any order, so all of it may have to be buffered.
constexpr std::uint64_t kReplayWindowBytes = 128U << 20U;
constexpr Nanos kReplayPatience = 1s;
// A broker that has just become leader can report an old end for a moment.
constexpr int kShortLogRetries = 3;

class BrokerReplay final : public SourceReplay {
public:
    BrokerReplay(FeedSetup setup, std::unique_ptr<RecordFormat> format,
                 std::vector<InputTrace> traces)
        : setup_(std::move(setup)), reader_(std::move(format)), traces_(std::move(traces))
    {
        onLoss_ = std::exchange(setup_.options.onLoss, OnLoss::kSkip);
    }
    Result<ParsedBatch> next() override;
    bool acceptsLoss(Errc kind) const override
    {
        return (kind == Errc::kGap && onLoss_ != OnLoss::kStop)
               || (kind == Errc::kStale && onLoss_ == OnLoss::kReread);
    }

private:
    struct Row {
        std::shared_ptr<const Bytes> owner;
        BytesView text;
        std::uint64_t offset = 0;
        RejectReason reason = RejectReason::kNone;
    };
    struct Buffer {
        std::deque<Row> rows;
        std::uint64_t reached = 0;
    };
    // The rows that are parsed in one call.
    struct Piece {
        Bytes text;
        std::vector<RowCut> cuts;
        std::vector<std::pair<const InputRun*, std::uint64_t>> origins;
    };

    static PartitionId idOf(const InputRun& run) { return {run.topic, run.partition}; }
    static Error failure(Errc code, const InputRun& run, const std::string& why)
    {
        return {code, "offsets " + std::to_string(run.first) + " to " + std::to_string(run.end - 1)
                          + " of " + idOf(run).name() + " cannot be read again: " + why};
    }
    Status openWindow();
    bool receive();
    Status await(const InputRun& run);
    Status collect(const InputRun& run, Piece& piece);
    void parse(const Piece& piece, std::span<const TimeDecision>& decisions, ParsedBatch& out);

    FeedSetup setup_;
    OnLoss onLoss_ = OnLoss::kStop;  // the job's
    RowReader reader_;
    SourcePosition position_;
    std::vector<InputTrace> traces_;
    std::size_t next_ = 0;
    std::size_t windowEnd_ = 0;
    int retries_ = 0;
    std::optional<FeedRunner> runner_;
    FeedState state_;
    std::map<PartitionId, Buffer> buffers_;
};

Status BrokerReplay::openWindow()
{
    FeedSetup setup = setup_;
    auto& until = setup.options.until;
    std::vector<LogPartition> starts;
    // Offsets go back after on-loss=reread.
    const auto goesBack = [&until](const InputRun& run) {
        const auto found = until.find(idOf(run));
        return found != until.end() && run.first < found->second;
    };
    std::size_t end = next_;
    for (std::uint64_t bytes = 0; end < traces_.size() && bytes < kReplayWindowBytes; ++end) {
        if (std::ranges::any_of(traces_[end].runs, goesBack)) break;
        bytes += traces_[end].bytes;
        for (const InputRun& run : traces_[end].runs) {
            bytes += run.rows * sizeof(Row);
            if (run.literal.empty() && until.insert_or_assign(idOf(run), run.end).second)
                starts.push_back({idOf(run), {run.first}});
        }
    }
    buffers_.clear();
    state_ = {starts, {}, {}};
    if (!starts.empty())
        FS_TRY_STATUS(runner_.emplace().start(std::move(setup), std::move(starts), 1));
    windowEnd_ = end;
    return {};
}

// False: no chunk has arrived in time, or none will.
bool BrokerReplay::receive()
{
    runner_->poll();
    if (!setup_.options.simulated && !state_.outcome)
        runner_->queue().waitForChunk(kReplayPatience);
    FeedQueue::Taken taken = runner_->queue().take(true);
    if (taken.state) state_ = std::move(*taken.state);
    if (!taken.chunk) return false;
    const auto owner = std::make_shared<const Bytes>(std::move(taken.chunk->rows));
    std::vector<Buffer*> known(state_.partitions.size());
    BytesView rest = *owner;
    for (const FeedChunk::Entry& entry : taken.chunk->entries) {
        const BytesView text = rest.substr(0, entry.rowBytes);
        rest.remove_prefix(text.size());
        if (entry.partition == FeedChunk::kNoPartition) continue;
        Buffer*& buffer = known[entry.partition];
        if (buffer == nullptr) buffer = &buffers_[state_.partitions[entry.partition].id];
        buffer->reached = entry.after.missing ? UINT64_MAX : entry.after.next;
        if (!text.empty() && entry.reason != RejectReason::kLostInput)
            buffer->rows.push_back({owner, text, entry.after.next - 1, entry.reason});
    }
    return true;
}

Status BrokerReplay::await(const InputRun& run)
{
    Buffer& buffer = buffers_[idOf(run)];
    while (buffer.reached < run.end && receive()) {
    }
    if (buffer.reached >= run.end) return {};
    const std::string waiting =
        state_.waitingFor.empty() ? "waiting for the broker" : state_.waitingFor;
    if (!state_.outcome) return failure(Errc::kUnavailable, run, waiting);
    const Errc code = state_.outcome->ok() ? Errc::kStale : state_.outcome->error().code;
    if (code != Errc::kStale && code != Errc::kNotFound) return *state_.outcome;
    if (retries_ < kShortLogRetries) {
        ++retries_;
        if (!setup_.options.simulated) runner_->queue().waitForClose(kReplayPatience / 2);
        windowEnd_ = next_;
        return failure(Errc::kUnavailable, run, waiting);
    }
    return {};  // collect() reports the missing rows
}

Status BrokerReplay::collect(const InputRun& run, Piece& piece)
{
    const std::size_t before = piece.cuts.size();
    const auto add = [&](BytesView text, RejectReason reason, std::uint64_t offset) {
        piece.text.append(text);
        piece.cuts.push_back({text.size(), reason, true, setup_.rowsAreJson()});
        piece.origins.emplace_back(&run, offset);
    };
    if (!run.literal.empty()) add(run.literal, run.reason, 0);
    std::deque<Row>& rows = buffers_[idOf(run)].rows;
    for (; !rows.empty() && rows.front().offset < run.end; rows.pop_front())
        if (const Row& row = rows.front(); row.offset >= run.first)
            add(row.text, row.reason, row.offset);
    if (piece.cuts.size() - before == run.rows) return {};
    return failure(Errc::kGap, run, "the broker has deleted messages that recovery needs")
        .withAdvice(
            "move the partition to a machine that still has its directory; or, to continue without "
            "these records, add on-loss=skip to the source (in SQL, on_loss = 'skip') and run "
            "`foreshard cluster settings`");
}

void BrokerReplay::parse(const Piece& piece, std::span<const TimeDecision>& decisions,
                         ParsedBatch& out)
{
    std::size_t row = out.records.size();
    reader_.read(out.arena.store(piece.text), piece.cuts, position_, out);
    for (; !decisions.empty() && decisions[0].row < out.records.size();
         decisions = decisions.subspan(1))
        TimeCheck::apply(decisions[0], out);
    for (const auto& [run, offset] : piece.origins) {
        if (setup_.rowsAreJson() && isFault(out.records.reasons[row]))
            nameFaultyRow(out, row, idOf(*run), offset);
        ++row;
    }
}

Result<ParsedBatch> BrokerReplay::next()
{
    const InputTrace& trace = traces_.at(next_);
    if (next_ == windowEnd_) FS_TRY_STATUS(openWindow());
    for (const InputRun& run : trace.runs)
        if (run.literal.empty()) FS_TRY_STATUS(await(run));
    ++next_;
    ParsedBatch out;
    out.trace = std::make_shared<InputTrace>(trace);
    Piece piece;
    std::span<const TimeDecision> decisions = trace.decisions;
    for (const InputRun& run : trace.runs) {
        if (!run.joinsPrevious && !piece.cuts.empty())
            parse(std::exchange(piece, {}), decisions, out);
        FS_TRY_STATUS(collect(run, piece));
    }
    parse(piece, decisions, out);
    return out;
}

}  // namespace

Result<std::unique_ptr<SourceReplay>> openBrokerReplay(const std::string& uri,
                                                       const SourceRequest& request,
                                                       std::vector<InputTrace> traces,
                                                       const FeedFactory& feeds)
{
    FS_TRY(FeedSetup setup, FeedSetup::of(uri, request, feeds));
    FS_TRY(auto format, setup.makeFormat(request));
    FeedOptions& options = setup.options;
    if (options.address.traits().consumerHoldsPosition) options.group.clear();
    options.finishAtEnd = true;
    options.timed = false;
    options.share = {};
    return {std::make_unique<BrokerReplay>(std::move(setup), std::move(format), std::move(traces))};
}

}  // namespace foreshard
