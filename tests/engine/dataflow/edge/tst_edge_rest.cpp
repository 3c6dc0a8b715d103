#include "engine/connectors/source/arrival_notifier.h"
#include "engine/connectors/source/source_doors.h"
#include "tests/engine/dataflow/edge/edge_rig.h"

#include <QtTest>

using namespace foreshard;

namespace {

struct Topic {
    bool announces = true;
    bool hasBacklog = false;
    int reads = 0;
    std::function<void()> notice = {};
};

class QuietSource final : public Source, public ArrivalNotifier {
public:
    explicit QuietSource(Topic& topic) : topic_(topic) {}

    Result<Batch> read(std::size_t /*bytesMax*/, Instant /*now*/) override
    {
        ++topic_.reads;
        Batch batch;
        batch.hasBacklog = topic_.hasBacklog;
        return batch;
    }
    bool announceArrivals(std::function<void()> notice) override
    {
        topic_.notice = std::move(notice);
        return topic_.announces;
    }
    std::string describe() const override { return "quiet"; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }

private:
    Topic& topic_;
};

struct IdlePartition {
    explicit IdlePartition(Topic initial = {}, std::uint32_t partitions = 2)
        : topic(std::move(initial))
    {
        rig.options.schema.source = "kafka:broker:9092/topic";
        rig.options.finishAtEnd = false;
        if (partitions > 0) rig.options.partition = {0, partitions};
        rig.options.doors = std::make_shared<SourceDoors>();
        rig.options.doors->openBroker = [this](const SourceRequest&) {
            return std::unique_ptr<Source>(std::make_unique<QuietSource>(topic));
        };
        rig.begin();
        rig.run(3s);
    }
    int readsIn(Nanos span)
    {
        topic.reads = 0;
        rig.run(span);
        return topic.reads;
    }

    Topic topic;
    test::EdgeRig rig;
};

}  // namespace

class EdgeRestTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void sourceThatAnnouncesInput_isPolledRarely() { QCOMPARE(IdlePartition().readsIn(2s), 5); }

    void sourceWithoutNotices_isPolledOften()
    {
        QVERIFY(IdlePartition({.announces = false}).readsIn(2s) >= 35);
    }

    void sourceWithABacklog_isPolledOften()
    {
        QVERIFY(IdlePartition({.hasBacklog = true}).readsIn(2s) >= 35);
    }

    void singleProcess_readsOnceForEachNotice()
    {
        IdlePartition process({}, 0);
        process.rig.run(1ms);

        for (int i = 0; i < 3; ++i) {
            process.topic.notice();
            QCOMPARE(process.readsIn(1ms), 1);
        }
        QVERIFY(process.readsIn(1s) <= 11);
    }

    void notice_causesAReadAtOnceAndFrequentPolls()
    {
        IdlePartition partition;

        partition.topic.notice();

        QCOMPARE(partition.readsIn(1ms), 1);
        QVERIFY(partition.readsIn(1s) >= 17);
    }
};

QTEST_GUILESS_MAIN(EdgeRestTest)
#include "tst_edge_rest.moc"
