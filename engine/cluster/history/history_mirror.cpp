#include "engine/cluster/history/history_mirror.h"

namespace foreshard {
namespace {

// A deposed leader writes on for a moment, and clocks differ.
constexpr std::int64_t kOverlappingIds = historyIdAt(10'000);
constexpr Nanos kBetweenPages = 50ms;
constexpr Nanos kReopenAfter = 10s;

std::int64_t withOverlap(std::int64_t id)
{
    return std::max(id, kOverlappingIds) - kOverlappingIds;
}

}  // namespace

HistoryMirror::HistoryMirror(Strand& strand, ServiceNetwork& network, Options options)
    : strand_(strand),
      network_(network),
      options_(std::move(options)),
      listener_(network.listen(MirrorMessage::kService, strand,
                               std::bind_front(&HistoryMirror::take, this)))
{
    open();
}

bool HistoryMirror::check(const Status& status)
{
    if (status.ok()) return true;
    const Error& error = status.error();
    if (error.code == Errc::kBusy) return false;
    // The file may be replaced by an empty one.
    if (error.code == Errc::kCorrupt || error.code == Errc::kNotFound) {
        store_.reset();
        pull_ = Pull{};
        backfills_.clear();
    }
    if (std::exchange(lastTrouble_, error.message) != error.message)
        options_.trouble("history: not copied: " + error.message);
    return false;
}

bool HistoryMirror::open()
{
    if (store_ || strand_.now() < opensAt_) return store_ != nullptr;
    opensAt_ = strand_.now() + kReopenAfter;
    auto opened = HistoryStore::open(options_.path, options_.bytesMax);
    if (!opened.ok()) return check(opened.error());
    const Result<std::int64_t> newest = (*opened)->newestId();
    if (!newest.ok()) return check(newest.error());
    if (!pull_) pull_ = Pull{{*newest}};
    store_ = std::move(*opened);
    return true;
}

void HistoryMirror::changeRole()
{
    leads_ = !leads_;
    leader_.clear();
    pull_->ids.upTo = leads_ ? historyIdAt(strand_.wallNow()) : HistoryIds::kLast;
    // A former leader has all rows, unless no backfill has ended.
    if (std::ranges::any_of(backfills_, [](const auto& one) { return one.second.isDone; })) {
        if (const Result<std::int64_t> newest = store_->newestId(); newest.ok())
            pull_->ids.after = *newest;
    }
    backfills_.clear();
}

void HistoryMirror::tick(bool leads, std::set<std::string> peers)
{
    peers_ = std::move(peers);
    if (!open()) return;
    if (leads != leads_) changeRole();
    if (!leads_) return ask({}, pull_->ids);
    const Pull missed{{withOverlap(pull_->ids.after), pull_->ids.upTo}};
    for (const std::string& peer : peers_) {
        const Pull& pull = backfills_.try_emplace(peer, missed).first->second;
        if (!pull.isDone) ask(peer, pull.ids);
    }
}

void HistoryMirror::ask(const std::string& machine, HistoryIds ids)
{
    network_.send({machine}, MirrorMessage::kService,
                  encodeHistoryValue(MirrorMessage{true, {ids}}));
}

void HistoryMirror::take(const ServicePeer& from, const SharedBytes& bytes)
{
    if (!store_ || from.partition != kNoPartition || !peers_.contains(from.machine)) return;
    const std::optional<MirrorMessage> message = decodeHistoryValue<MirrorMessage>(bytes);
    if (!message) return;
    if (!message->isRequest) return takePage(from.machine, message->page);
    Result<HistoryPage> page = store_->page(message->page.ids);
    if (!page.ok()) return static_cast<void>(check(page.error()));
    network_.send(from, MirrorMessage::kService,
                  encodeHistoryValue(MirrorMessage{false, std::move(*page)}));
}

void HistoryMirror::takePage(const std::string& machine, const HistoryPage& page)
{
    if (leads_ && !backfills_.contains(machine)) return;
    Pull& pull = leads_ ? backfills_.at(machine) : *pull_;
    if (page.ids.after != pull.ids.after) return;  // the answer to a repeated request
    if (!leads_ && std::exchange(leader_, machine) != machine) {
        pull.ids.after = withOverlap(pull.ids.after);
        return ask(machine, pull.ids);
    }
    if (!page.tables.empty() && !check(store_->add(page))) return;
    pull.ids.after = page.ids.upTo;
    pull.isDone = !page.more;
    if (pull.isDone) return;
    strand_.postAfter(kBetweenPages,
                      lifetime_.guard([this, machine, ids = pull.ids] { ask(machine, ids); }));
}

}  // namespace foreshard
