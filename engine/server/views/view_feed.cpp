#include "engine/server/views/view_feed.h"

#include "engine/common/env/real/system_random.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/job/archive/results.h"
#include "engine/query/pipeline/failure_paths.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/server/views/view_definitions.h"
#include "engine/server/views/view_follower.h"
#include "engine/server/views/view_messages.h"
#include "engine/server/views/view_store.h"

#include <deque>
#include <set>

namespace foreshard {
namespace {

constexpr Nanos kReaderExpiresAfter = 30s;
constexpr Nanos kCountsLast = 1s;
constexpr std::size_t kReadersMax = 1024;
constexpr std::size_t kReplyBytes = 1U << 20U;
constexpr std::size_t kReaderLagBytesMax = 64U << 20U;

class FrameTap final : public Network {
public:
    explicit FrameTap(Network& inner) : inner_(inner) {}

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return inner_.open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { inner_.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        inner_.send(from, to, message);
        const std::lock_guard lock(mutex_);
        if (followers_.empty()) return;
        const Result<EnvelopeHead> head = peekEnvelope(message);
        if (!head.ok() || !isFrameType(head->type) || from != "edge") return;
        const Result<SharedFrame> frame = openOwnFrame(std::move(message));
        for (ViewFollower* const follower : followers_)
            if (frame.ok()) follower->offer(*frame);
    }

    void connect(ViewFollower& follower, bool isConnected)
    {
        const std::lock_guard lock(mutex_);
        followers_.erase(&follower);
        if (isConnected) followers_.insert(&follower);
    }

private:
    Network& inner_;
    std::mutex mutex_;
    std::set<ViewFollower*> followers_;
};

// The rows on their way to one replica, with one reply in flight.
struct ReaderSession {
    ViewMessage next = {};  // without a body
    ViewFeed::Reply reply = {};
    Instant heardAt = {};
    OmittedRows omitted = {};  // that the reader was last told
    std::optional<SharedBytes> unconfirmed = {};
    std::deque<std::pair<SharedBytes, bool>> pages = {};  // with ViewMessage::commits
    std::size_t bytes = 0;
    std::size_t bytesMax = 0;  // 0: the session waits for a copy of the view

    void restart()
    {
        *this = {{ViewMessage::Kind::kRows, next.reader, SystemRandom().next() | 1U},
                 reply,
                 heardAt,
                 omitted};
    }

    void push(const sql::RowPages& rows)
    {
        bytes += sizeOf(rows);
        if (bytesMax == 0) bytesMax = bytes + kReaderLagBytesMax;
        for (const SharedBytes& page : rows)
            pages.emplace_back(page, &page == &rows.back());
        if (rows.empty()) pages.emplace_back(SharedBytes(), true);
        sendMore();
    }

    void sendMore()
    {
        if (unconfirmed || pages.empty()) return;
        ViewMessage message = next;
        for (; !pages.empty() && message.body.size() < kReplyBytes; pages.pop_front()) {
            if (message.commits && !pages.front().second) break;
            message.body += BytesView(pages.front().first);
            message.commits = pages.front().second;
        }
        bytes -= message.body.size();
        ++next.number;
        reply(unconfirmed.emplace(encodeViewMessage(message)));
    }

    // False: the reader has lost the session's beginning, and needs a new session.
    bool answer(const ViewMessage& request)
    {
        const bool isCurrent = request.session == next.session;
        if (next.session == 0 || (!isCurrent && next.number > (unconfirmed ? 1U : 0U)))
            return false;
        if (!unconfirmed) {
            reply(encodeViewMessage({ViewMessage::Kind::kIdle, next.reader, next.session}));
        } else if (isCurrent && request.number == next.number) {
            unconfirmed.reset();
            sendMore();
        } else {
            reply(*unconfirmed);
        }
        return true;
    }
};

class EngineViewFeed final : public ViewFeed {
public:
    ~EngineViewFeed() override { stop(); }

    Network& tap(Network& network) override { return tap_.emplace(network); }

    void start(Engine engine) override
    {
        strand_.post([this, engine = std::move(engine)] { engine_.emplace(engine); });
    }

    void stop() override
    {
        strand_.stop();
        while (!followed_.empty())
            drop(followed_.begin()->first);
    }

    void request(SharedBytes message, Reply reply) override
    {
        strand_.post([this, message = std::move(message), reply = std::move(reply)] {
            if (auto asked = decodeViewMessage(message); asked && engine_ && openJob().ok())
                answer(*asked, reply);
        });
    }

private:
    struct Followed {
        std::unique_ptr<ViewFollower> follower;
        std::map<std::uint64_t, ReaderSession> readers;
        Instant askedAt;
        std::uint64_t setAsideRows = 0;
        Lifetime lifetime;
    };

    Status openJob()
    {
        if (job_) return {};
        FS_TRY(auto job, storedJobOf(engine_->disk, engine_->directory));
        for (const JobResult& result : job->results())
            if (result.view != nullptr) views_[encodeView(*result.view)] = &result;
        if (!job->description().storedPlan.empty()) {
            FS_TRY(plan_, sql::decodePlan(job->description().storedPlan));
        }
        definitions_ = encodeViewDefinitions(viewDefinitionsIn(plan_.text));
        job_ = std::move(job);
        return {};
    }

    void answer(ViewMessage& message, const Reply& reply)
    {
        if (message.kind == ViewMessage::Kind::kRows) return answerReader(message, reply);
        if (message.kind == ViewMessage::Kind::kSync) return answerSync(message);
        if (message.kind == ViewMessage::Kind::kStatus) message.body = encode(engine_->status());
        if (message.kind == ViewMessage::Kind::kViews) {
            message.number = static_cast<std::uint64_t>(plan_.dialect);
            for (const auto& view : views_)
                message.body += view.first;
            message.body += definitions_;
        }
        reply(encodeViewMessage(message));
    }

    void answerReader(const ViewMessage& request, const Reply& reply)
    {
        const auto found = views_.find(request.body);
        if (found == views_.end()) return;  // the job is being changed
        const JobResult* const view = found->second;
        Followed& followed = followed_[view];
        if (followed.readers.size() >= kReadersMax && !followed.readers.contains(request.reader))
            return;
        ReaderSession& reader = followed.readers[request.reader];
        reader.next.reader = request.reader;
        reader.reply = reply;
        reader.heardAt = followed.askedAt = strand_.now();
        tellOmittedRows(*view, followed, reader);
        if (reader.answer(request)) return;
        reader.restart();
        if (followed.follower) return followed.follower->requestCopy();
        const auto take = followed.lifetime.guard(
            [this, view](const Result<ViewFollower::Update>& update) { distribute(view, update); });
        followed.follower = std::make_unique<ViewFollower>(ViewFollower::Context{
            engine_->disk, engine_->directory, *job_, plan_, *view, request.bytesMax,
            [this, take](Result<ViewFollower::Update> update) {
                strand_.post(std::bind_front(take, std::move(update)));
            }});
        tap_->connect(*followed.follower, true);
        followed.follower->start();
        expireReaders(view);
    }

    void tellOmittedRows(const JobResult& view, const Followed& followed, ReaderSession& reader)
    {
        if (strand_.now() - countedAt_ > kCountsLast) countOmitted();
        OmittedRows rows = omitted_[&view];
        rows.skipped += followed.setAsideRows;
        if (std::exchange(reader.omitted, rows) == OmittedRows{} && rows == OmittedRows{}) return;
        reader.reply(encodeViewMessage(
            {ViewMessage::Kind::kOmitted, reader.next.reader, 0, rows.skipped, {}, rows.late}));
    }

    void countOmitted()
    {
        countedAt_ = strand_.now();
        const ClusterSnapshot status = engine_->status();
        std::vector<StageFigures> figures;
        std::vector<std::uint64_t> rejected;
        std::ranges::transform(status.stages, std::back_inserter(figures), &StageSnapshot::figures);
        std::ranges::transform(status.source.tables, std::back_inserter(rejected),
                               &TableSnapshot::rejected);
        for (const auto& [key, view] : views_)
            omitted_[view] = {sql::toleratedRows(plan_, view->stage - 1, figures, rejected),
                              sql::lateRowsBefore(plan_, view->stage - 1, figures)};
    }

    // The reader repeats its request until it gets a reply.
    void answerSync(const ViewMessage& request)
    {
        for (auto& [view, followed] : followed_) {
            if (!followed.readers.contains(request.reader)) continue;
            const auto reply = followed.lifetime.guard([this, view, &followed, request] {
                const auto found = followed.readers.find(request.reader);
                if (found == followed.readers.end()) return;
                ReaderSession& reader = found->second;
                if (reader.bytesMax == 0 || !reader.pages.empty()) return;
                countOmitted();
                tellOmittedRows(*view, followed, reader);
                reader.reply(encodeViewMessage({request.kind,
                                                request.reader,
                                                reader.next.session,
                                                reader.next.number,
                                                {},
                                                request.bytesMax}));
            });
            followed.follower->confirm([this, reply] { strand_.post(reply); });
        }
    }

    void distribute(const JobResult* view, const Result<ViewFollower::Update>& update)
    {
        using Kind = ViewFollower::Update::Kind;
        Followed& followed = followed_.at(view);
        if (!update.ok()) {
            failReaders(followed, update.error());
            return drop(view);
        }
        // The follower stays, so that the next reader gets its answer at once.
        if (update->kind == Kind::kInError)
            return failReaders(followed, sql::errorOfOutput("it", update->health));
        followed.setAsideRows = update->health.skippedRows;
        for (auto& [id, reader] : followed.readers) {
            tellOmittedRows(*view, followed, reader);
            const bool isChange = update->kind == Kind::kChanges;
            if (update->kind == Kind::kLoaded) reader.restart();
            if (isChange && reader.bytes > reader.bytesMax) {
                reader.restart();
                followed.follower->requestCopy();
            }
            if (isChange == (reader.bytesMax > 0)) reader.push(update->rows);
        }
    }

    static void failReaders(Followed& followed, const Error& error)
    {
        for (const auto& [id, reader] : std::exchange(followed.readers, {}))
            reader.reply(
                encodeViewMessage({ViewMessage::Kind::kFailed, id, 0,
                                   static_cast<std::uint64_t>(error.reason), error.message}));
    }

    void expireReaders(const JobResult* view)
    {
        Followed& followed = followed_.at(view);
        std::erase_if(followed.readers, [this](const auto& reader) {
            return strand_.now() - reader.second.heardAt > kReaderExpiresAfter;
        });
        if (strand_.now() - followed.askedAt > kReaderExpiresAfter) return drop(view);
        strand_.postAfter(kReaderExpiresAfter,
                          followed.lifetime.guard([this, view] { expireReaders(view); }));
    }

    void drop(const JobResult* view)
    {
        tap_->connect(*followed_.at(view).follower, false);
        followed_.erase(view);
    }

    std::optional<FrameTap> tap_;
    std::optional<Engine> engine_;
    std::unique_ptr<CompiledJob> job_;
    sql::Plan plan_;
    std::map<Bytes, const JobResult*> views_;  // by encodeView()
    Bytes definitions_;
    std::map<const JobResult*, Followed> followed_;
    std::map<const JobResult*, OmittedRows> omitted_;  // without those that are set aside
    Instant countedAt_;
    StrandThread strand_{"fs-view-feed"};
};

}  // namespace

std::shared_ptr<ViewFeed> ViewFeed::make() { return std::make_shared<EngineViewFeed>(); }

}  // namespace foreshard
