// A real edge and broker source over a seeded feed: shares, placement and the round trip of cuts.
#include "engine/cluster/partition/cuts/batch_cut.h"
#include "engine/common/base/hex.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/stage_slots.h"
#include "engine/connectors/broker/feed_runner.h"
#include "engine/connectors/source/shares/share.h"
#include "engine/query/pipeline/steps/step_chain.h"
#include "engine/server/sql/sql_job.h"
#include "tests/engine/dataflow/edge/edge_rig.h"

#include <QTemporaryDir>
#include <QTest>

#include <filesystem>
#include <fstream>
#include <sstream>

using namespace foreshard;

namespace {

constexpr std::uint32_t kInputs = 6;
using Topic = std::array<std::map<std::uint64_t, Bytes>, kInputs>;  // values by offset

// Has gaps in its offsets, disorder, the repeated hour of Berlin, and every kind of unusable row.
Topic drawTopic(std::uint64_t seed, bool csv)
{
    SplitMix64 random(seed);
    Topic topic;
    for (std::uint64_t n = 0; n < 900; ++n) {
        const auto rarely = [&random] { return random.below(40) == 0; };
        std::string id = std::to_string(random.below(50));
        const auto input =
            (partitionHash(Partitioner::kMurmur2, id) + (rarely() ? 1 : 0)) % kInputs;
        if (rarely()) id.insert(0, "00");
        std::string at = rarely() ? "2999" : "2025";
        at += "-10-26 02:" + std::to_string(10 + n % 450 / 10 + random.below(3)) + ":00";
        const char* value = rarely() ? "x" : rarely() ? "1e300" : rarely() ? "0.125" : "7";
        std::ostringstream text;
        if (csv)
            text << id << ',' << at << ',' << value;
        else
            text << R"({"id":")" << id << R"(","at":")" << at << R"(","v":")" << value << "\"}";
        const Bytes row = text.str();
        topic[input][n] = rarely() ? row.substr(0, random.below(9)) : row;
    }
    return topic;
}

class SeededFeed final : public Feed {
public:
    SeededFeed(FeedWriter& out, const Topic& topic, std::uint64_t seed)
        : out_(out), topic_(topic), random_(seed)
    {
    }

    Status step(bool /*room*/) override
    {
        atEnd_ = true;
        for (std::uint32_t input = 0; input < kInputs; ++input) {
            const PartitionId id{out_.options().topics.front(), static_cast<std::int32_t>(input)};
            if (!out_.options().reads(id, input)) continue;
            FS_TRY(const std::size_t index, out_.indexOf(id));
            const std::uint64_t end = out_.options().stopOf(id, 1000);
            out_.show(index, end, false);
            auto next = topic_[input].lower_bound(out_.partitions()[index].place.next);
            const auto stop = topic_[input].lower_bound(end);
            for (std::uint64_t left = random_.below(30); left > 0 && next != stop; --left, ++next)
                out_.add(index, {id.topic, id.number, next->first, {}, {}, true, next->second, {}});
            if (next == stop) out_.passTo(index, end);
            atEnd_ = atEnd_ && next == stop;
            if (random_.below(2) == 0) out_.flush();
        }
        return {};
    }
    bool isAtEnd() const override { return atEnd_; }
    void confirm(bool /*last*/) override {}

private:
    FeedWriter& out_;
    const Topic& topic_;
    SplitMix64 random_;
    bool atEnd_ = false;
};

struct RecordingReplica final : BoxReplica {
    void begin(Heard given, bool /*pushed*/) override { heard = std::move(given); }
    void end() override {}
    void publish(ReplicaBatch batch) override
    {
        heard(batches.emplace_back(std::move(batch)).batch);
    }
    void retain(Retention /*retention*/) override {}
    void say(const std::string& /*text*/) override {}
    Sight sight() const override { return {}; }

    Heard heard;
    std::vector<ReplicaBatch> batches;
};

struct EmptyLookup final : sql::LookupTable {
    Result<Matches> find(const sql::RowBatch& /*keys*/, sql::ValueContext& /*context*/) override
    {
        return none;
    }
    Matches none;
};

StreamSchema flagJob(const std::string& key, const std::string& operation, const char* more = "")
{
    StreamSchema schema{std::string("kafka:h/a?partitioned-by=id") + more, "", key, "at", "", "v"};
    schema.operators = {{operation}};
    schema.dialect = {kCurrentRulesWord, "time-zone=Europe/Berlin"};
    return schema;
}

StreamSchema sqlJob(const char* query)
{
    const auto table = [](const std::string& name) {
        return "CREATE TABLE " + name + " (id BIGINT, at TIMESTAMP(3), v DOUBLE, "
"WATERMARK FOR at AS at - INTERVAL '5' MINUTE) "
"WITH (connector='kafka', brokers='h', partitioned_by='id', topic='" + name + "');";
    };
    const char* names =
        "CREATE TABLE names (id BIGINT, name TEXT) WITH (connector='sqlite', path='n.db');";
    // The defaults with which version_1.hex was recorded.
    const auto job = compileSqlJob("SET dialect = 'flink'; SET on_error = 'skip';" + table("a")
                                   + table("b") + names + query);
    if (!job.ok()) qFatal("%s", job.error().message.c_str());
    return job->schema;
}

const char* const kWindowQuery =
    "SELECT id, window_start, sum(v) FROM TUMBLE(a, at, INTERVAL '10' MINUTE) GROUP BY id, "
    "window_start, window_end";

// Only the first job reads CSV. Each has a line in version_1.hex, so add new ones at the end.
std::vector<StreamSchema> sampleJobs()
{
    StreamSchema filtered = flagJob("v,id", "window:tumbling?size=10m", "&keep=_offset");
    filtered.where = "id % 5 > 0";
    return {flagJob("id", "window:tumbling?size=10m", "&format=csv&columns=id,at,v"),
            flagJob("id", "aggregate"),
            filtered,
            sqlJob(kWindowQuery),
            sqlJob("SELECT id, v * 2 AS twice, proctime() AS seen FROM a WHERE v > 1"),
            sqlJob("SELECT a.id, b.v FROM a JOIN b ON a.id = b.id AND b.at BETWEEN a.at AND a.at + "
                   "INTERVAL '1' MINUTE"),
            sqlJob("SELECT a.v, n.name FROM a LEFT JOIN names n ON n.id = a.id"),
            flagJob("id", "window:tumbling?size=10m"),
            sqlJob("SELECT id, max(CAST(at AS TEXT)), min(CAST(at AS DATE)), count(v > 1), "
                   "sum(CAST(id AS DECIMAL(12, 2))), avg(nullif(v, 7)) FROM a GROUP BY id")};
}

// One of two partitions, which reads its share to the end while its slots change their shards.
struct PartitionRig {
    PartitionRig(const StreamSchema& schema, Topic input, std::uint64_t seed)
        : topic(std::move(input))
    {
        const FeedMaker feed = [this, seed](FeedWriter& out) -> Result<std::unique_ptr<Feed>> {
            return {std::make_unique<SeededFeed>(out, topic, seed + 1000 * ++feeds)};
        };
        doors.openBroker = [feed](const SourceRequest& request) {
            return openBrokerSource(request.schema.source, request,
                                    {.make = feed, .simulated = true});
        };
        doors.openReplay = [feed](const SourceRequest& request, std::vector<InputTrace> traces) {
            return openBrokerReplay(request.schema.source, request, std::move(traces),
                                    {.make = feed, .simulated = true});
        };
        EdgeOptions& options = edge.options;
        options.schema = schema;
        options.partition = doors.partition = {static_cast<std::uint32_t>(seed % 2), 2};
        options.doors = std::make_shared<SourceDoors>(doors);
        options.replica = replica;
        options.frameBytes = 512;
        options.compressFromBatches = seed / 4 % 3;
        options.ratePerSecond = seed % 5 == 4 ? 2000 : 0;
        options.openLookup = [](const sql::LookupStep& step) -> std::shared_ptr<sql::LookupTable> {
            auto table = std::make_shared<EmptyLookup>();
            table->none.columns = sql::RowBatch(step.columns).columns;
            return table;
        };
        if (const Status status = edge.boot(); !status.ok())
            qFatal("%s", status.error().message.c_str());
        route(2);
        edge.run(20ms);
        route(3);
        edge.run(2s);
    }
    void route(std::uint32_t version)
    {
        const auto stages = static_cast<std::uint32_t>(jobOf(edge.options.schema)->stages);
        RouteTable routes{version, RoutingMode::kKeyed, {}};
        for (std::uint32_t i = 0; i < 2 * (stages + 1); ++i) {
            ShardAssignment& shard = routes.shards.emplace_back(edge.table().shards.front());
            SlotRange& slots = shard.slots.front() = slotsOfStage(i / 2, stages);
            (i % 2 == 0 ? slots.last : slots.first) =
                slots.first + (slots.last - slots.first) / version;
            shard.shard = ShardId{i};
            shard.stage = i / 2;
        }
        edge.say("control", routes);
    }
    std::unique_ptr<CutReader> reader(const std::vector<Bytes>& cuts) const
    {
        return CutReader::open(edge.options.schema, doors, cuts).value();
    }
    Bytes cut(std::size_t batch) const { return makeCut(replica->batches.at(batch)).bytes; }

    Topic topic;
    std::uint64_t feeds = 0;
    SourceDoors doors;
    std::shared_ptr<RecordingReplica> replica = std::make_shared<RecordingReplica>();
    test::EdgeRig edge;
};

Result<std::vector<SealedFrame>> nextFrames(CutReader& reader)
{
    for (int tries = 0;; ++tries) {
        auto frames = reader.next();
        if (frames.ok() || frames.error().code != Errc::kUnavailable || tries > 100) return frames;
    }
}

void checkRoundTrip(const PartitionRig& rig, bool skips)
{
    QVERIFY2(rig.edge.report.source.end, rig.edge.report.failure.value_or(Error{}).message.c_str());
    std::vector<Bytes> cuts;
    std::vector<std::span<const SealedFrame>> originals;
    std::size_t cutBytes = 0;
    std::size_t frameBytes = 0;
    for (const ReplicaBatch& batch : rig.replica->batches) {
        const BatchCut cut = makeCut(batch);
        if (cut.frames == 0 || (skips && batch.batch % 3 == 0)) continue;
        cutBytes += cuts.emplace_back(cut.bytes).size();
        originals.emplace_back(batch.frames.data(), cut.frames);
    }
    QVERIFY(cuts.size() >= 3);
    const auto reader = rig.reader(cuts);
    for (const auto original : originals) {
        const auto frames = nextFrames(*reader);
        QVERIFY2(frames.ok(), frames.ok() ? "" : frames.error().message.c_str());
        QVERIFY(std::ranges::equal(*frames, original, [&](const auto& made, const auto& known) {
            frameBytes += known.bytes.size();
            return made.box == known.box && made.shard == known.shard
                   && BytesView(made.bytes) == BytesView(known.bytes);
        }));
    }
    QVERIFY(cutBytes < frameBytes / 2);
}

// A shared file system as one machine sees it: with its own device number, and on even machines
// without creation times.
class MountedTree final : public FileTree {
public:
    explicit MountedTree(std::uint64_t machine) : machine_(machine) {}

    Kind kindOf(const std::string& path) override { return real_->kindOf(path); }
    Result<Listing> list(const std::string& folders) override
    {
        FS_TRY(Listing listing, real_->list(folders));
        for (FileFacts& file : listing.files) {
            const FileId real = file.id;
            file.id = {machine_, real.inode, machine_ % 2 == 0 ? 0 : real.bornNs};
            realIds_[file.id] = real;
        }
        return listing;
    }
    Result<std::unique_ptr<Input>> open(const FileFacts& file) override
    {
        return real_->open({file.path, realIds_[file.id], file.size, file.modifiedNs});
    }
    bool changed() override { return real_->changed(); }

private:
    std::uint64_t machine_;
    std::shared_ptr<FileTree> real_ = makePosixFileTree();
    std::map<FileId, FileId> realIds_;
};

// Three partitions that follow the same files.
struct FileRig {
    // Resumes on the next machine.
    void open(const char* name)
    {
        sources.clear();
        ++machine;
        schema.source = "csv:" + at + name;
        for (std::uint32_t i = 0; i < doors.size(); ++i) {
            doors[i] = {{},
                        {},
                        std::make_shared<MountedTree>(machine),
                        "data" + std::to_string(i),
                        {},
                        follows,
                        false,
                        {i, 3}};
            FS_CHECK(sim.disk().createDirectories(doors[i].dataDirectory).ok());
            sources.push_back(openSource(schema, sim.disk(), stored[i], 0, nullptr, false,
                                         {nullptr, SIZE_MAX, {}, &doors[i]})
                                  .value());
        }
    }
    void append(const Bytes& name, const Bytes& text) const
    {
        std::ofstream(at + name, std::ios::app) << text;
    }
    // Returns how many partitions have input.
    int read()
    {
        int withInput = 0;
        for (std::size_t i = 0; i < sources.size(); ++i) {
            for (int left = 20; left >= 0; --left) {
                Result<Source::Batch> read = sources[i]->read(1U << 20U, now = now + 300ms);
                if (!read.ok()) {
                    errors.push_back(read.error().message);
                    break;
                }
                Source::Batch& batch = *read;
                for (const RecordView record : batch.parsed.records)
                    if (record.kind == RecordKind::kData) ++counts[Bytes(record.key)];
                if (!batch.parsed.records.empty()) stored[i] = batch.after;
                for (const SourcePart& part : batch.sight.value_or(SourceSight{}).parts)
                    if (part.state == kEndsInsideRow) abandoned.insert(part.name.substr(at.size()));
                if (left == 0 && batch.takeTimes().front().inputs == InputTime::Inputs::kPresent)
                    ++withInput;
            }
        }
        return withInput;
    }

    QTemporaryDir folder;
    std::string at = folder.path().toStdString() + '/';
    test::SimRig sim;
    StreamSchema schema{"", "", "key", "", "", "v"};
    std::array<SourceDoors, 3> doors;
    std::vector<std::unique_ptr<Source>> sources;
    std::array<SourcePosition, 3> stored;
    std::uint64_t machine = 0;
    std::map<Bytes, int> counts;
    std::set<std::string> abandoned;
    std::vector<std::string> errors;
    bool follows = true;
    Instant now;
};

}  // namespace

class CutsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void cuts_ofSeededBatches_giveTheSameFrames()
    {
        const std::vector<StreamSchema> jobs = sampleJobs();
        const int seeds = std::max(42, qEnvironmentVariableIntValue("FORESHARD_SEEDS"));
        for (std::uint64_t seed = 0; std::cmp_less(seed, seeds); ++seed) {
            const std::size_t job = seed % jobs.size();
            checkRoundTrip({jobs[job], drawTopic(seed, job == 0), seed}, seed % 4 == 3);
            QVERIFY2(!QTest::currentTestFailed(), ("seed " + std::to_string(seed)).c_str());
        }
    }

    // Partition logs hold such cuts, with the checksums of their frames. Never regenerate a line.
    void cuts_ofVersion1_stayReadable()
    {
        std::ifstream file(FORESHARD_SOURCE_DIR "/tests/engine/cluster/cuts/version_1.hex");
        const std::vector<StreamSchema> jobs = sampleJobs();
        for (std::size_t job = 0; job < jobs.size(); ++job) {
            const PartitionRig rig(jobs[job], drawTopic(1, job == 0), 1);
            std::string line;
            if (!std::getline(file, line)) {
                for (std::size_t batch = 0; batch < 4; ++batch)
                    qWarning("the fixture lacks the cut %s", toHex(rig.cut(batch)).c_str());
            }
            std::vector<Bytes> cuts;
            for (std::istringstream words(line); words >> line;)
                cuts.push_back(fromHex(line));
            QVERIFY(cuts.size() >= 2);
            // The first CSV batch has no cut.
            QCOMPARE(headersOfCut(cuts[0]).value().front().batch, job == 0 ? 2U : 1U);
            const auto reader = rig.reader(cuts);
            const std::string advice =
                "the frame bytes of job " + std::to_string(job)
                + " have changed, so existing partitions would not start: "
                  "see Compatibility in engine/cluster/partition/cuts/FORMAT.md";
            for (std::size_t i = 0; i < cuts.size(); ++i)
                QVERIFY2(nextFrames(*reader).ok(), advice.c_str());
        }
    }

    void input_thatIsDeletedOrChanged_failsOnlyItsOwnCut()
    {
        PartitionRig rig(flagJob("id", "aggregate"), drawTopic(2, false), 2);
        const std::vector cuts{rig.cut(0), rig.cut(2)};
        rig.topic[0].begin()->second += ' ';
        for (const Errc code : {Errc::kStale, Errc::kGap}) {
            const auto reader = rig.reader(cuts);
            QCOMPARE(nextFrames(*reader).error().code, code);
            QVERIFY(nextFrames(*reader).ok());
            rig.topic[0].erase(rig.topic[0].begin());
        }
        for (std::size_t size = 0; size < cuts[0].size(); ++size)
            QCOMPARE(headersOfCut(cuts[0].substr(0, size)).error().code, Errc::kCorrupt);
    }

    void source_withoutReplay_makesNoCut()
    {
        const PartitionRig rig(flagJob("id", "aggregate", "&replay=false"), drawTopic(2, false), 2);
        QVERIFY(rig.cut(0).empty() && rig.cut(2).empty());
    }

    void key_inAnySpelling_isAcceptedByOnePartition()
    {
        Topic topic;
        for (const char* id : {"7", R"("7")", R"("007")", R"("+7")", R"(" 7")", R"("\u0037")"})
            for (auto& input : topic)
                input.emplace(input.size(), Bytes("{\"id\":") + id + '}');
        for (const std::uint32_t index : {0U, 1U}) {
            const PartitionRig rig(sqlJob("SELECT id, count(*) FROM a GROUP BY id"), topic, index);
            const SourceSnapshot& seen = rig.edge.report.source;
            QCOMPARE(seen.recordsIn, Partitioning{"id"}.ownerOf("7", 2) == index ? 18U : 0U);
            QCOMPARE(seen.recordsRejected, 18 - seen.recordsIn);
            QVERIFY(seen.recordsIn > 0
                    || seen.newestReject.reason == RejectReason::kWrongPartition);
        }
    }

    void partitioners_matchTheirProducers()
    {
        QCOMPARE(partitionHash(Partitioner::kMurmur2, "abc"), 479470107U);
        QCOMPARE(partitionHash(Partitioner::kMurmur2, "foobar"), 0x80000000U - 790332482U);
        QCOMPARE(partitionHash(Partitioner::kCrc32, "123456789"), 0xCBF43926U);
        QCOMPARE(partitionHash(Partitioner::kNats, "a"), 0xE40C292CU);
        QCOMPARE(partitionHash(Partitioner::kFnv1a, "a"), 0U - 0xE40C292CU);
    }

    void declarations_areComparedByWhereTheyPlaceAKey()
    {
        const std::string kafka = "kafka:h/a?partitioned-by=id";
        const auto matches = [&](const std::string& uri) {
            return areCoPartitioned(*partitioningOf(kafka), *partitioningOf(uri), 4);
        };
        QVERIFY(matches(kafka + "&partitions=12") && !matches(kafka + "&partitions=6"));
        QVERIFY(matches("nats:h/S%7B1..8%7D?partitioned-by=x&partitioner=murmur2"));
        QVERIFY(!matches("nats:h/S{1..8}?partitioned-by=id") && !matches("kafka:h/a"));
        QVERIFY(isSameFeed("kafka:h/a", kafka) && !isSameFeed(kafka, kafka + "&partitioner=crc32"));
        for (const char* uri :
             {"kafka:h/a?partitioner=crc32", "kafka:h/a?partitioned-by=a,b", "nats:h/S{3..1}",
              "nats:h/S{0..256}", "nats:h/S{0..1}{0..1}", "nats:h/S{0..1}?subject=s.{0..2}"})
            QVERIFY2(!parseFeedOptions(uri).ok(), uri);
    }

    void files_thatAreRenamedOrRotated_areReadOnce()
    {
        FileRig rig;
        rig.open("*");
        QCOMPARE(rig.read(), 0);
        const auto forEach = [&rig](const std::function<void(const Bytes&)>& change) {
            for (char c = 'a'; c < 'm'; ++c)
                change(Bytes(1, c));
            return rig.read();
        };
        forEach([&](auto& name) { rig.append(name, "key,v\n" + name); });
        QCOMPARE(forEach([&](auto& name) { rig.append(name, "1,1\n"); }), 3);
        forEach([&](auto& name) {
            std::filesystem::rename(rig.at + name, rig.at + name + "-renamed");
            rig.append(name + "-renamed", name + "2,1\n");
            rig.append(name, "key,v\n" + name + "3,1\n");
        });
        forEach([&](auto& name) {
            rig.append(name, name + "4,1\n");
            std::filesystem::copy(rig.at + name, rig.at + name + ".1");
            std::filesystem::resize_file(rig.at + name, 0);
            rig.append(name, "key,v\n" + name + "5,1000000000\n");
        });
        QCOMPARE(rig.counts.size(), 60U);
        QVERIFY(rig.errors.empty());
        QVERIFY(std::ranges::all_of(rig.counts, [](auto& one) { return one.second == 1; }));
    }

    void files_thatAreRenamedDuringAMove_areReadOnce()
    {
        FileRig rig;
        const auto rename = [&rig](const char* from, const char* to) {
            std::filesystem::rename(rig.at + from, rig.at + to);
        };
        for (const Bytes name : {"a", "b", "c", "d", "e"})
            rig.append(name + ".csv", "key,v\n" + name + ",1\n");
        rig.open("*.csv");
        rig.read();

        rename("a.csv", "unchanged.csv");
        rename("b.csv", "a.csv");
        rig.append("a.csv", "grown,1\n");
        rename("c.csv", "c.done");
        rig.append("c.done", "unmatched,1\n");
        rename("d.csv", "reused.csv");
        std::ofstream(rig.at + "reused.csv") << "key,v\nD,1\n";
        const std::map<Bytes, int> expected{{"a", 1}, {"b", 1}, {"c", 1},     {"d", 1},
                                            {"D", 1}, {"e", 1}, {"grown", 1}, {"unmatched", 1}};

        for (int move = 0; move < 2; ++move) {
            rig.open("*.csv");
            rig.read();
            QCOMPARE(rig.counts, expected);
            QVERIFY(rig.errors.empty());
        }
    }

    void file_thatIsEditedOrCopied_isNotReadByAnotherPartition()
    {
        for (int trial = 0; trial < 48; ++trial) {
            FileRig rig;
            rig.follows = trial % 2 == 0;
            const bool moves = trial / 2 % 2 == 0;
            const Bytes changed = trial / 4 % 2 == 0 ? "a" : "copy";
            const Bytes rows = "x" + std::to_string(trial) + ",1\ny,1\n";
            rig.append("a", "key,v\n" + rows);
            rig.open("*");
            rig.read();

            std::ofstream(rig.at + changed) << "key,\"v\"\n" << rows;
            if (moves) rig.open("*");
            rig.read();

            QCOMPARE(rig.counts["y"], 1);
            QVERIFY(!rig.errors.empty());
            QVERIFY2(rig.errors.front().contains(rig.at + changed), rig.errors.front().c_str());
        }
    }

    void files_withoutAFinalLineBreak_areReadOnceTheyAreOld()
    {
        FileRig rig;
        const auto forEach = [&rig](const std::function<void(const Bytes&)>& change) {
            for (char c = 'a'; c < 'g'; ++c)
                change(Bytes(1, c));
            rig.open("*");
            rig.read();
        };
        forEach([&](auto& name) {
            rig.append(name, "key,v\n" + name + ",1");
            std::filesystem::last_write_time(rig.at + name,
                                             std::filesystem::last_write_time(rig.at + name) - 1h);
        });
        QCOMPARE(rig.counts.size(), 6U);

        forEach([&](auto& name) { rig.append(name, "\n" + name + "2,1\n"); });

        QCOMPARE(rig.counts.size(), 12U);
        QVERIFY(std::ranges::all_of(rig.counts, [](auto& one) { return one.second == 1; }));
        QVERIFY(rig.errors.empty());
    }

    // With another hash, an upgraded cluster would read its files again.
    void files_keepTheirPartitionsInLaterVersions()
    {
        const std::string owners = "022122121011";
        char key = 'a';
        for (const char owner : owners) {
            FileRig rig;
            rig.append("a", Bytes("key,v\n") + key++ + ",1\n");
            rig.open("*");
            QCOMPARE(rig.read(), 1);
            QVERIFY(rig.stored.at(static_cast<std::size_t>(owner - '0')).byte > 0);
        }
    }

    void files_withoutAFinalLineBreak_areNamedAfterAWhile()
    {
        FileRig rig;
        rig.append("first", "key,v\na,1");
        rig.append("second", "key,v\nb,1\nc,1");
        rig.append("complete", "key,v\nd,1\n");
        rig.append("header", "key,v\n");
        rig.open("*");
        rig.read();
        QVERIFY(rig.abandoned.empty());
        rig.read();
        QCOMPARE(rig.abandoned, (std::set<std::string>{"first", "second"}));
    }

    void singleFile_belongsToOnePartition()
    {
        FileRig rig;
        rig.append("a", "key,v\na,1\n");
        rig.open("a");
        QCOMPARE(rig.read(), 1);
        QCOMPARE(rig.counts["a"], 1);
    }
};

QTEST_GUILESS_MAIN(CutsTest)
#include "tst_cuts.moc"
