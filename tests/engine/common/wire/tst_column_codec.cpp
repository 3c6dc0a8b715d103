// Format 3 frames: columns to bytes and back.
#include "engine/common/base/split_mix.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/record_codec.h"

#include <QTest>

#include <limits>

using namespace foreshard;

namespace {

// The row layout holds every part of a record, so it serves to compare them.
Bytes rowsOf(const RecordColumns& records)
{
    RecordPacker packer;
    for (const RecordView& record : records)
        packer.add(record);
    return packer.take();
}

double drawNumber(SplitMix64& random, std::uint64_t kinds)
{
    switch (random.below(kinds)) {
        case 0:
            return static_cast<double>(random.below(1000));
        case 1:
            return std::numeric_limits<double>::quiet_NaN();
        case 2:
            return -static_cast<double>(random.below(100'000)) / 100;
        case 3:
            return 999'999'999'999'999;
        default:
            return random.unit();
    }
}

RecordView drawRecord(SplitMix64& random, std::uint64_t kinds, ByteArena& arena)
{
    RecordView record;
    record.raw = arena.store(std::to_string(random.next()) + Bytes(random.below(300), 'r'));
    const auto text = [&]() -> BytesView {
        if (random.chance(200)) return arena.store("made " + std::to_string(random.below(9)));
        return record.raw.substr(random.below(9), random.below(12));
    };
    if (random.chance(100)) {
        record.kind = RecordKind::kRejected;
        record.reason = RejectReason::kFiltered;
        return record;
    }
    record.key = text();
    if (kinds > 2) record.type = text();
    record.eventTimeMs = static_cast<std::int64_t>(random.next() >> (kinds == 5 ? 0U : 50U));
    if (random.chance(800)) record.streamTimeMs = static_cast<std::int64_t>(random.below(999));
    record.source = static_cast<std::uint8_t>(random.below(kinds));
    record.value = drawNumber(random, kinds);
    Bytes values;
    packValue(values, drawNumber(random, kinds));
    packValue(values, random.chance(300) ? std::nullopt : std::optional(text()));
    if (random.chance(50)) packValue(values, RetriedRow{7, "again"});
    record.moreValues = arena.store(values);
    return record;
}

RecordColumns twoRecords()
{
    static constexpr BytesView kText = "ann,1.50\nbob,2\n";
    RecordColumns records;
    for (const auto& [offset, at, length, value] :
         {std::tuple{300U, 0U, 9U, 1.5}, std::tuple{305U, 9U, 6U, 2.0}}) {
        RecordView record;
        record.offset = offset;
        record.raw = kText.substr(at, length);
        record.key = record.raw.substr(0, 3);
        record.value = value;
        records.append(record);
    }
    return records;
}

UnsealedFrame compressedFrameOf(BytesView line)
{
    RecordView record;
    record.raw = line;
    RecordColumns records;
    records.append(record);
    const Bytes packed = encodeRecords(records);
    UnsealedFrame frame(packed.size(), [&](char* to) { packed.copy(to, packed.size()); });
    frame.compress();
    return frame;
}

}  // namespace

class ColumnCodecTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void randomRecords_comeBackTheSame()
    {
        for (std::uint64_t seed = 1; seed <= 500; ++seed) {
            SplitMix64 random(seed);
            ByteArena arena;
            RecordColumns records;
            if (seed % 2 == 0) records.setFields({2, 1});
            RecordPacker wanted;
            Offset offset = random.next() >> 20U;
            for (std::uint64_t rows = 1 + random.below(100); rows > 0; --rows) {
                RecordView record = drawRecord(random, 1 + seed % 5, arena);
                record.offset = offset += 1 + random.below(seed);
                records.append(record);
                wanted.add(record);
            }
            const Bytes packed = encodeRecords(records);
            RecordColumns decoded;
            QVERIFY(decodeRecords(packed, decoded).ok());
            QVERIFY2(rowsOf(decoded) == wanted.take(), std::to_string(seed).c_str());
            QVERIFY(decoded.decimals);
        }
    }

    void format2_decodesIntoColumns_andKeepsItsSumsOfDoubles()
    {
        const Bytes rows = rowsOf(twoRecords());
        RecordColumns decoded;
        QVERIFY(!isColumnar(rows) && decodeRecords(rows, decoded).ok());
        QVERIFY(rowsOf(decoded) == rows);
        QVERIFY(!decoded.decimals && !decoded.front().decimals);
    }

    // Stored frames must stay readable: these bytes may never change.
    void layout_isTheDocumentedOne()
    {
        using namespace std::string_literals;
        const Bytes wanted =
            "FSCOL3\0\xFF"s
            "\x02\x01\0\xAC\x02\x0F"s  // rows, fields, first offset, raw bytes
            "\x01\x0C\x03\0"s          // lengths: 6 + 3, 6 + 0
            "\x11\x06\0\x01"s          // skipped offsets: absent, 3 + 1
            "\xFF\xFF\xFF\xFF\xFF"s    // kinds to stream times
            "\0\0\0\x06\xFF\xFF"s      // keys at 0 with 3 bytes; no other texts
            "\x01\x01\x1E\0\x05"s      // scale 1: 15 + 0, 15 + 5
            "\0\0\0"s                  // padding
            "ann,1.50\nbob,2\n"s
            "\0\0\0\0\0\0\0\xC0"s;  // no stream time floor
        QCOMPARE(QByteArray::fromStdString(encodeRecords(twoRecords())).toHex(' '),
                 QByteArray::fromStdString(wanted).toHex(' '));
    }

    void changedOrCutBytes_areRefusedOrStayInsideTheFrame()
    {
        const Bytes packed = encodeRecords(twoRecords());
        RecordColumns decoded;
        for (std::size_t length = 1; length < packed.size(); ++length)
            QVERIFY(!decodeRecords(packed.substr(0, length), decoded).ok());
        int refused = 0;
        for (std::size_t bit = 0; bit < 8 * packed.size(); ++bit) {
            Bytes changed = packed;
            changed[bit / 8] = static_cast<char>(changed[bit / 8] ^ 1 << bit % 8);
            refused += decodeRecords(changed, decoded).ok() ? 0 : 1;
            for (const RecordView& record : decoded)
                QVERIFY(record.key.empty() || liesWithin(record.key, changed));
        }
        QVERIFY(refused > 200);
    }

    void frame_sealedAfterItsRecords_hasItsHeaderAndFloor()
    {
        const Bytes packed = encodeRecords(twoRecords());
        for (const char* cursor : {"", "a cursor of some length"}) {
            const FrameHeader header{ShardId{1}, Epoch{2},    3,   4, 5,
                                     6,          300,         305, 2, {7, 8, 9, 10, cursor, 11, 12},
                                     13,         Instant{14}, 15,  16};
            UnsealedFrame unsealed(packed.size(),
                                   [&](char* to) { packed.copy(to, packed.size()); });
            unsealed.setStreamTimeFloor(1234);
            const Bytes sealed = unsealed.seal(header);

            const Frame frame = decodeFrame(sealed).value();

            QVERIFY(encodeFrame({frame.header, {}}) == encodeFrame({header, {}}));
            QVERIFY(encodeFrame(frame) == sealed);
            RecordColumns decoded;
            QVERIFY(decodeRecords(frame.records, decoded).ok());
            QCOMPARE(decoded.back().streamTimeMs, std::int64_t{1234});
        }
    }

    void compressedFrame_expandsToThePlainOne()
    {
        for (std::size_t length = 400; length < 432; ++length) {
            FrameHeader header;
            header.n = length;
            if (length % 3 == 0) header.sourceAfter.cursor = "a cursor of some length";
            UnsealedFrame frame = compressedFrameOf(Bytes(length, 'x'));
            frame.setStreamTimeFloor(1234);
            const Bytes plain = frame.seal(header);
            const Bytes stored = frame.sealCompressed(header);

            QVERIFY(!stored.empty() && stored.size() + 300 < plain.size());
            QVERIFY(expandFrame(stored).value() == plain);
            QVERIFY(expandFrame(plain).value() == plain);
            QVERIFY(encodeFrame(decodeFrame(stored).value()) == plain);
            QVERIFY(openFrame(stored).value().records == decodeFrame(plain).value().records);
            QCOMPARE(decodeFrameHeader(stored).value().n, FrameNo{length});
        }
    }

    void columnsInAFrameOfFormat2_areRefused()
    {
        const Bytes rows(21, 'r');
        const Bytes stored = encodeFrame({{}, rows});
        const EnvelopeView opened = openEnvelope(stored).value();
        Bytes payload(opened.payload);
        QVERIFY(decodeFrame(seal(opened.type, payload)).ok());
        payload.replace(payload.find(rows), 8, compressedFrameOf("x").records().substr(0, 8));
        const Result<Frame> frame = decodeFrame(seal(opened.type, payload));
        QVERIFY(!frame.ok() && frame.error().code == Errc::kCorrupt);
    }

    void randomBytes_getNoCompressedForm()
    {
        SplitMix64 random(1);
        Bytes line;
        while (line.size() < 4000)
            line += static_cast<char>(random.next());
        QVERIFY(compressedFrameOf(line).sealCompressed({}).empty());
    }

    void compressedFrame_withAWrongSize_isRefused()
    {
        const Bytes stored = compressedFrameOf(Bytes(400, 'x')).sealCompressed({});
        const EnvelopeView opened = openEnvelope(stored).value();
        // The sizes of the body, of the records and of the compressed block.
        for (std::size_t at = 0; at < 16; ++at) {
            for (unsigned bit = 0; bit < 8; ++bit) {
                Bytes payload(opened.payload);
                payload[at] = static_cast<char>(payload[at] ^ static_cast<char>(1U << bit));
                const Result<Frame> frame = decodeFrame(seal(opened.type, payload));
                QVERIFY(!frame.ok() && frame.error().code == Errc::kCorrupt);
            }
        }
    }
};

QTEST_GUILESS_MAIN(ColumnCodecTest)
#include "tst_column_codec.moc"
