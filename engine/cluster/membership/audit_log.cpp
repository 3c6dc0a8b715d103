#include "engine/cluster/membership/audit_log.h"

#include "engine/common/wire/varint.h"
#include "engine/control/history_watch.h"

namespace foreshard {
namespace {

constexpr char kAuditKey[] = "audit/";
constexpr std::uint64_t kAuditVersion = 1;

// The records of each page, by page number.
std::map<std::uint64_t, BytesView> auditPages(const ControlState& state)
{
    std::map<std::uint64_t, BytesView> pages;
    for (const auto& [key, value] : state.blobs) {
        NumberReader reader(value);
        if (!key.starts_with(kAuditKey) || takeVarint(reader) != kAuditVersion) continue;
        const std::uint64_t number = takeVarint(reader);
        if (reader.ok()) pages[number] = reader.rest();
    }
    return pages;
}

}  // namespace

AuditLog::AuditLog(ControlLog& log) : log_(log)
{
    const auto pages = auditPages(log.state());
    if (!pages.empty()) std::tie(number_, page_) = *pages.rbegin();
}

void AuditLog::record(const Command& command, WallMillis now)
{
    HistoryWatch([this](const HistoryEntry& entry) {
        const auto& event = std::get<HistoryEvent>(entry);
        record(event.text, event.actor, event.wallMs);
    }).command(command, now);
}

void AuditLog::record(const std::string& text, const std::string& actor, WallMillis now)
{
    if (page_.size() >= kPageBytes) {
        ++number_;
        page_.clear();
    }
    appendVarint(page_, static_cast<std::uint64_t>(now));
    for (const BytesView field : {BytesView(text), BytesView(actor)}) {
        const BytesView kept = field.substr(0, kTextBytesMax);
        appendVarint(page_, kept.size());
        page_ += kept;
    }
    BlobWritten blob{kAuditKey + std::to_string(number_ % kPagesMax), {}};
    appendVarint(blob.value, kAuditVersion);
    appendVarint(blob.value, number_);
    blob.value += page_;
    // A failure of the log also fails the command's own entries, and is reported there.
    log_.propose(std::move(blob), 0, [](const auto&) {});
}

std::vector<HistoryEvent> AuditLog::read(const ControlState& state)
{
    std::vector<HistoryEvent> events;
    for (const auto& [number, page] : auditPages(state)) {
        for (NumberReader reader(page); reader.ok() && !reader.rest().empty();) {
            HistoryEvent event;
            event.kind = EventKind::kCommand;
            event.code = EventCode::kCommandReceived;
            event.wallMs = static_cast<WallMillis>(takeVarint(reader));
            event.text = reader.takeBytes(takeVarint(reader));
            event.actor = reader.takeBytes(takeVarint(reader));
            if (reader.ok()) events.push_back(std::move(event));
        }
    }
    return events;
}

}  // namespace foreshard
