#include "engine/cluster/overview/event_log.h"

#include "engine/common/wire/varint.h"

namespace foreshard {
namespace {

constexpr char kEventPageKey[] = "events/";
constexpr std::uint64_t kEventPageVersion = 1;

// The entries of each page, by page number.
std::map<std::uint64_t, BytesView> eventPages(const ControlState& state)
{
    std::map<std::uint64_t, BytesView> pages;
    for (const auto& [key, value] : state.blobs) {
        NumberReader reader(value);
        if (!key.starts_with(kEventPageKey) || takeVarint(reader) != kEventPageVersion) continue;
        const std::uint64_t number = takeVarint(reader);
        if (reader.ok()) pages[number] = reader.rest();
    }
    return pages;
}

}  // namespace

EventLog::EventLog(const ControlState& state, std::size_t pages) : pages_(pages)
{
    const auto stored = eventPages(state);
    if (!stored.empty()) std::tie(number_, page_) = *stored.rbegin();
}

void EventLog::add(const LoggedEvent& logged)
{
    if (page_.size() >= kPageBytes) {
        ++number_;
        page_.clear();
    }
    const HistoryEvent& event = logged.event;
    appendVarint(page_, logged.seq);
    appendVarint(page_, static_cast<std::uint64_t>(event.wallMs));
    for (const BytesView field : {BytesView(nameOf(event.severity)), BytesView(nameOf(event.code)),
                                  BytesView(event.text), BytesView(event.actor)}) {
        const BytesView kept = field.substr(0, kTextBytesMax);
        appendVarint(page_, kept.size());
        page_ += kept;
    }
    changed_[number_] = page_;
    if (changed_.size() > pages_) changed_.erase(changed_.begin());
}

std::vector<BlobWritten> EventLog::takeChanges()
{
    std::vector<BlobWritten> blobs;
    for (const auto& [number, entries] : std::exchange(changed_, {})) {
        BlobWritten& blob = blobs.emplace_back();
        blob.key = kEventPageKey + std::to_string(number % pages_);
        appendVarint(blob.value, kEventPageVersion);
        appendVarint(blob.value, number);
        blob.value += entries;
    }
    return blobs;
}

std::vector<LoggedEvent> EventLog::read(const ControlState& state)
{
    std::vector<LoggedEvent> events;
    for (const auto& [number, page] : eventPages(state)) {
        for (NumberReader reader(page); reader.ok() && !reader.rest().empty();) {
            const auto text = [&reader] { return reader.takeBytes(takeVarint(reader)); };
            LoggedEvent logged;
            HistoryEvent& event = logged.event;
            logged.seq = takeVarint(reader);
            event.wallMs = static_cast<WallMillis>(takeVarint(reader));
            event.severity = named<EventSeverity>(text()).value_or(EventSeverity::kInfo);
            event.code = named<EventCode>(text()).value_or(EventCode::kUnknown);
            event.kind = kindOf(event.code);
            event.text = text();
            event.actor = text();
            if (reader.ok()) events.push_back(std::move(logged));
        }
    }
    return events;
}

}  // namespace foreshard
