#pragma once
// Numbers, times and errors in words: the one place. A number and its unit are parted by one space
// (the last one), so a painter can soften the unit. Thousands are parted by U+202F. Pure.
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/model/status/engine_sight.h"
#include "engine/common/model/load.h"
#include "engine/common/model/status/snapshot.h"

#include <QString>
#include <QStringList>

#include <cstdint>
#include <string>

namespace foreshard::ui {

QString unknownText();                          // a dash: not measured, not known
QString formatCount(std::uint64_t value);       // 8 120
QString formatOffset(Offset offset);            // 20 311 (same grouping)
QString formatMillis(double millis);            // 0.42 ms, 128 ms, 1.28 s, 2 min 05 s
QString formatMicros(std::int64_t micros);      // the same from microseconds
QString formatBytes(std::uint64_t bytes);       // 512 B, 4.2 MB (powers of 1000)
QString formatRate(double recordsPerSecond);    // 12 400 rec/s
QString formatByteRate(double bytesPerSecond);  // 4.2 MB/s
QString formatPercent(Ppm share);               // 61 %, 2.4 %, 0.03 %
QString formatCost(double nanos);               // 840 ns, 1.2 ms
QString formatRatio(double ratio);              // 0.81
QString formatTime(WallMillis wallMs);          // 10:31:04.210 (UTC; the header names the zone)
QString formatDateTime(WallMillis wallMs);      // 2026-01-31 10:31:04.210 UTC
QString formatUptime(double seconds);           // 1 h 02 min
QString formatInterval(std::uint32_t millis);   // 100 ms, 1 s; 0: unknown
QString formatAge(std::int64_t millis);         // 0.3 s, 4 min 05 s, 12 d 03 h
QString formatP99(const LatencySnapshot& of);   // unknown when nothing was measured

// Of event time, which may be anything: unknown outside the years 1 to 9999, and below 0.
QString formatEventTime(std::int64_t ms);  // 2015-05-17 10:05:03 (UTC), with .210 if it has that
QString formatSpan(std::int64_t ms);       // 0 s, 250 ms, 10 min, 7 d; else as formatAge()
QString formatNumber(double value);        // 8 120, -4.25, 1.5e+20

QString shardName(ShardId shard);  // shard 17
QString nodeName(NodeId node);     // node 2
// What people write in front of a node's number: as the engine has it, and as it is shown.
QStringList nodeWords();

// Class as glyph and word, never by colour alone: "△ high".
QString loadClassGlyph(LoadClass loadClass);
QString loadClassText(LoadClass loadClass);
QString shardStateText(ShardState state);
QString nodeStateText(NodeState state);
// In the place of a node's and a shard's state, when it is not live.
QString sightNodeText(EngineSight sight);
QString sightShardText(EngineSight sight);
QString policyText(const IntervalPolicySetting& policy);

// A user's sentence for a code, for where the engine gave no message of its own.
QString errcSentence(Errc code);

// Text that came from elsewhere, made harmless: valid, without control characters, of bounded
// length. Show it only in widgets set to plain text.
QString plainText(const std::string& text, int lengthMax = 400);

// The same for a text of the engine. A fixed word or phrase is translated; for errors and events,
// see coded_texts.h.
QString engineText(const std::string& text, int lengthMax = 400);

// A number of a table as programs read it, whatever the language: "4,2 MB" is "4.2 MB".
QString withPoint(const QString& cell);

}  // namespace foreshard::ui
