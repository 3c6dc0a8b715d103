#include "engine/cluster/etcd/etcd_layout.h"

#include "engine/common/base/crc32c.h"

#include <algorithm>
#include <charconv>
#include <string>

namespace foreshard {
namespace {

constexpr std::uint64_t kFormat = 1;
constexpr std::uint64_t kCountMax = 1ULL << 56U;  // no index or term gets so high

using Numbers = std::vector<std::uint64_t>;

Error damaged() { return {Errc::kCorrupt, "it is damaged, or another program wrote it"}; }

Bytes pack(const Numbers& numbers, BytesView bytes = {})
{
    Bytes rest = ' ' + std::to_string(kFormat);
    for (const std::uint64_t number : numbers)
        rest += ' ' + std::to_string(number);
    rest.append(1, '\n').append(bytes);
    return std::to_string(crc32c(rest)) + rest;
}

bool takeNumber(BytesView& text, std::uint64_t& number)
{
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return error == std::errc{};
}

// Leaves in `value` what follows the numbers. `count` 0: any number of them.
Result<Numbers> unpack(BytesView& value, std::size_t count)
{
    std::uint64_t crc = 0;
    if (!takeNumber(value, crc) || crc != crc32c(value)) return damaged();
    Numbers numbers;
    while (value.starts_with(' ') && numbers.size() <= 3 * kEtcdSpansMax) {
        value.remove_prefix(1);
        if (!takeNumber(value, numbers.emplace_back())) return damaged();
    }
    if (numbers.empty()) return damaged();
    if (numbers.front() != kFormat) return Error{Errc::kUnsupported, "a newer version wrote it"};
    numbers.erase(numbers.begin());
    if (!value.starts_with('\n') || (count != 0 && numbers.size() != count)) return damaged();
    value.remove_prefix(1);
    return numbers;
}

}  // namespace

Bytes encodeEtcd(const EtcdHead& head)
{
    return pack({head.term, head.lease, head.index, head.snapshot, head.removed, head.snapshotBytes,
                 head.bytesBehindSnapshot});
}

Result<EtcdHead> decodeEtcdHead(BytesView value)
{
    FS_TRY(const Numbers n, unpack(value, 7));
    const EtcdHead head{n[0], n[1], n[2], n[3], n[4], n[5], n[6]};
    if (head.term == 0 || head.term > kCountMax || head.index > kCountMax
        || head.snapshot > head.index || head.removed > head.snapshot)
        return damaged();
    return head;
}

Bytes encodeEtcd(const EtcdSpans& spans)
{
    Numbers numbers;
    for (const EtcdSpan& span : spans)
        numbers.insert(numbers.end(), {span.term, span.lease, span.first});
    return pack(numbers);
}

Result<EtcdSpans> decodeEtcdSpans(BytesView value)
{
    FS_TRY(const Numbers n, unpack(value, 0));
    if (n.empty() || n.size() % 3 != 0) return damaged();
    EtcdSpans spans;
    for (std::size_t i = 0; i < n.size(); i += 3) {
        if (n[i + 2] <= (spans.empty() ? 0 : spans.back().first)) return damaged();
        spans.push_back({n[i], n[i + 1], n[i + 2]});
    }
    return spans;
}

Bytes encodeEtcd(const EtcdPart& part)
{
    return pack({part.first, part.last, part.number, part.count}, part.bytes);
}

Result<EtcdPart> decodeEtcdPart(BytesView value)
{
    FS_TRY(const Numbers n, unpack(value, 4));
    const EtcdPart part{n[0], n[1], n[2], n[3], value};
    if (part.first == 0 || part.first > part.last || part.number >= part.count
        || part.count > kEtcdPartsMax || value.empty() || value.size() > kEtcdPartBytes)
        return damaged();
    return part;
}

Bytes encodeEtcd(const EtcdLeader& leader) { return pack({leader.member, leader.lease}); }

Result<EtcdLeader> decodeEtcdLeader(BytesView value)
{
    FS_TRY(const Numbers n, unpack(value, 2));
    if (n[0] > UINT32_MAX) return damaged();
    return EtcdLeader{n[0], n[1]};
}

Bytes encodeEtcd(const EtcdReport& report)
{
    return pack({report.member, report.version, report.stands ? 1U : 0U});
}

Result<EtcdReport> decodeEtcdReport(BytesView value)
{
    FS_TRY(const Numbers n, unpack(value, 3));
    if (n[0] > UINT32_MAX) return damaged();
    return EtcdReport{n[0], n[1], n[2] != 0};
}

EtcdSpans withSpan(EtcdSpans spans, const EtcdSpan& span)
{
    if (!spans.empty() && spans.back().first == span.first) spans.pop_back();
    if (spans.size() == kEtcdSpansMax) spans.erase(spans.begin());
    spans.push_back(span);
    return spans;
}

EtcdSpan spanOf(const EtcdSpans& spans, LogIndex index)
{
    const auto behind = std::ranges::upper_bound(spans, index, {}, &EtcdSpan::first);
    return behind == spans.begin() ? EtcdSpan{} : *std::prev(behind);
}

Status checkCopy(LogIndex index, const EtcdSpan& mark, const EtcdHead& head, const EtcdSpans& spans)
{
    if (index == 0) return {};
    const auto gap = [index](const std::string& there, const char* cause) {
        return Error{Errc::kGap, "this member's copy ends at entry " + std::to_string(index)
                                     + ", and " + there + ": " + cause};
    };
    if (mark.term == 0)
        return gap("there is no record that it came from etcd",
                   "it belongs to another kind of control log");
    if (head.term == 0 || spans.empty())
        return gap("etcd has no log", "etcd was emptied, or this is a different etcd cluster");
    if (head.index < index) {
        return gap("the log in etcd at entry " + std::to_string(head.index),
                   "etcd was restored to an older state");
    }
    const auto own = std::ranges::find(spans, mark);
    if (own != spans.end() && (own + 1 == spans.end() || index < (own + 1)->first)) return {};
    // So many leaders have written since that the log no longer knows this one.
    if (spans.front().first > std::max(index, mark.first) && spans.front().term > mark.term)
        return {};
    return gap("the log in etcd has different entries up to that point",
               "etcd was emptied or restored to an older state, and written to since");
}

}  // namespace foreshard
