// Between the file and the state a record is copied once: into the frame, which is written, kept
// and applied from where it lies. Counted by a memcpy of its own.
// For O_DIRECT, a disk thread makes the one copy that the kernel otherwise makes into its cache.
#include "engine/storage/box/box_store.h"
#include "engine/dataflow/edge/batch_core.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/query/state/keyed_state.h"
#include "engine/query/operator/operator_set.h"
#include "engine/connectors/source/source.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/record_codec.h"

#include <QTemporaryDir>
#include <QtTest>

#include <atomic>
#include <cstddef>
#include <future>
#include <sys/prctl.h>

namespace {

std::atomic<std::uint64_t> copied{0};  // bytes, of copies that are as long as a record
std::atomic<std::uint64_t> copiedForDisk{0};

constexpr std::size_t kRowBytes = 2000;

bool isDiskThread()
{
    char name[16] = {};
    ::prctl(PR_GET_NAME, name);
    return std::string_view(name).starts_with("fs-disk-");
}

void* copy(void* to, const void* from, std::size_t size)
{
    if (size >= kRowBytes / 2) (isDiskThread() ? copiedForDisk : copied) += size;
    void* const begin = to;
    asm volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
    return begin;
}

}  // namespace

extern "C" void* memcpy(void* to, const void* from, std::size_t size)
{
    return copy(to, from, size);
}

extern "C" void* memmove(void* to, const void* from, std::size_t size)
{
    const auto* const source = static_cast<const char*>(from);
    auto* const target = static_cast<char*>(to);
    if (target <= source || target >= source + size) return copy(to, from, size);
    for (std::size_t i = size; i-- > 0;)
        const_cast<volatile char*>(target)[i] = source[i];
    if (size >= kRowBytes / 2) copied += size;
    return to;
}

using namespace foreshard;

class RecordCopiesTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void record_isCopiedOnce_fromTheFileToTheState();
};

namespace {

constexpr int kRows = 8000;

StreamSchema schemaOf(const QString& csv)
{
    QFile file(csv);
    FS_CHECK(file.open(QIODevice::WriteOnly));
    file.write("key,value,rest\n");
    for (int i = 0; i < kRows; ++i)
        file.write("k" + QByteArray::number(i % 100) + ",1," + QByteArray(kRowBytes, 'x') + "\n");
    StreamSchema schema;
    schema.source = "csv:" + csv.toStdString();
    schema.keyField = "key";
    schema.valueField = "value";
    schema.recordBytesMax = 1U << 20U;
    return schema;
}

// A box and a state behind it, for one shard that has all slots.
class OneShard {
public:
    OneShard(const QString& folder, const KeyedOperator& keyed) : state(keyed)
    {
        RouteTable routes;
        ShardAssignment shard;
        shard.slots = {{0, kSlotCount}};
        shard.epoch = Epoch{1};
        routes.shards = {shard};
        FS_CHECK(batches_.assign(routes).ok());
        BoxStore::Options options;
        options.directory = folder.toStdString();
        onStrand([&] { boxes_ = BoxStore::open(env_, options).value(); });
    }
    ~OneShard()
    {
        onStrand([this] { boxes_.reset(); });
        strand_.stop();
    }
    OneShard(const OneShard&) = delete;
    OneShard& operator=(const OneShard&) = delete;

    void take(Source::Batch& batch)
    {
        BatchCore::Cut cut =
            batches_.take(cutBlock(batch.parsed.records, batches_.routing(false)), kNoTime);
        std::promise<Status> durable;
        onStrand([&] {
            stampFrames(cut.frames, boxes_->core(), {batch.after, 1, batch.due, 0});
            const Status taken = boxes_->append(
                std::move(cut.frames), [&](const Status& status) { durable.set_value(status); });
            FS_CHECK(taken.ok());
        });
        FS_CHECK(durable.get_future().get().ok());
        onStrand([this] { apply(); });
    }

    KeyedState state;

private:
    void apply()
    {
        while (const FrameEntry* entry = boxes_->core().find(ShardId{}, applied_ + 1)) {
            const SharedFrame frame = openFrame(boxes_->read(*entry).value()).value();
            RecordUnpacker records(frame.records);
            state.beginFrame();
            for (RecordView record; records.next(record);)
                if (record.kind == RecordKind::kData) state.apply(record, nullptr);
            ++applied_;
        }
    }
    void onStrand(const std::function<void()>& work)
    {
        std::promise<void> done;
        strand_.post([&] {
            work();
            done.set_value();
        });
        done.get_future().wait();
    }

    PosixDisk disk_;
    ZmqNetwork network_;
    SystemRandom random_;
    StrandThread strand_{"test"};
    Env env_{strand_, disk_, network_, random_};
    BatchCore batches_{64U << 10U};
    std::unique_ptr<BoxStore> boxes_;
    FrameNo applied_ = 0;
};

}  // namespace

void RecordCopiesTest::record_isCopiedOnce_fromTheFileToTheState()
{
    const QTemporaryDir folder;
    const StreamSchema schema = schemaOf(folder.filePath(QStringLiteral("in.csv")));
    const auto keyed = makeOperator(schema).value();
    OneShard shard(folder.filePath(QStringLiteral("box")), *keyed);
    PosixDisk disk;
    const auto source = openSource(schema, disk, {}, 0, nullptr, true).value();
    std::uint64_t bytes = 0;
    copied = 0;
    for (bool end = false; !end;) {
        Source::Batch batch = source->read(1U << 20U, Instant{1}).value();
        end = batch.end;
        for (const RecordView& record : batch.parsed.records)
            bytes += record.raw.size();
        if (!batch.parsed.records.empty()) shard.take(batch);
    }
    const double copies = static_cast<double>(copied) / static_cast<double>(bytes);
    QCOMPARE(shard.state.keys(), std::uint64_t{100});
    QVERIFY2(copies > 0.9 && copies < 1.2, qPrintable(QString::number(copies)));
    QVERIFY(static_cast<double>(copiedForDisk) < 1.2 * static_cast<double>(bytes));
}

QTEST_GUILESS_MAIN(RecordCopiesTest)
#include "tst_record_copies.moc"
