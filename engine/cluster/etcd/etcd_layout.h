#pragma once
// What the values of a control log in etcd hold (FORMAT.md), and whether a member's copy is of that
// log. Pure. Decoding gives kCorrupt, or kUnsupported for a later format.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace foreshard {

inline constexpr std::size_t kEtcdPartBytes = 256U << 10U;
inline constexpr std::uint64_t kEtcdPartsMax = 4096;
inline constexpr std::size_t kEtcdSpansMax = 1024;

// How far the log is. Every commit replaces it.
struct EtcdHead {
    std::uint64_t term = 0;  // of the latest leader; 0: there is no log
    std::uint64_t lease = 0;
    LogIndex index = 0;
    LogIndex snapshot = 0;  // 0: there is none
    LogIndex removed = 0;   // entries up to this one
    std::uint64_t snapshotBytes = 0;
    std::uint64_t bytesBehindSnapshot = 0;
};

// The entries of one leader: from `first` on, up to the next span's.
struct EtcdSpan {
    std::uint64_t term = 0;
    std::uint64_t lease = 0;  // drawn by chance: a term can come again after a restore, this not
    LogIndex first = 0;
    friend bool operator==(const EtcdSpan&, const EtcdSpan&) = default;
};
using EtcdSpans = std::vector<EtcdSpan>;

// Of an append, or of a snapshot, whose `first` is 1.
struct EtcdPart {
    LogIndex first = 0;
    LogIndex last = 0;
    std::uint64_t number = 0;
    std::uint64_t count = 0;
    BytesView bytes;  // borrowed
};

struct EtcdLeader {
    std::uint64_t member = 0;
    std::uint64_t lease = 0;
};

// What a member says of itself.
struct EtcdReport {
    std::uint64_t member = 0;
    LogIndex version = 0;  // of the shard map in its copy
    bool stands = false;
};

Bytes encodeEtcd(const EtcdHead& head);
Bytes encodeEtcd(const EtcdSpans& spans);
Bytes encodeEtcd(const EtcdPart& part);
Bytes encodeEtcd(const EtcdLeader& leader);
Bytes encodeEtcd(const EtcdReport& report);
Result<EtcdHead> decodeEtcdHead(BytesView value);
Result<EtcdSpans> decodeEtcdSpans(BytesView value);  // at least one
Result<EtcdPart> decodeEtcdPart(BytesView value);
Result<EtcdLeader> decodeEtcdLeader(BytesView value);
Result<EtcdReport> decodeEtcdReport(BytesView value);

// With that of a new leader. One without entries goes, and so does the oldest of too many.
EtcdSpans withSpan(EtcdSpans spans, const EtcdSpan& span);
// The span that entry `index` lies in. All zero when none is known.
EtcdSpan spanOf(const EtcdSpans& spans, LogIndex index);
// kGap, saying why, unless the log holds or held every entry of a copy that reaches to `index`.
// `mark`: the newest span that the copy may have entries of; all zero: none.
Status checkCopy(LogIndex index, const EtcdSpan& mark, const EtcdHead& head,
                 const EtcdSpans& spans);

}  // namespace foreshard
