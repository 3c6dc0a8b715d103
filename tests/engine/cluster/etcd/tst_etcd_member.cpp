#include "engine/common/env/sim/world.h"
#include "engine/cluster/etcd/etcd_store.h"
#include "tests/engine/cluster/etcd/etcd_rig.h"
#include "tests/engine/cluster/etcd/etcd_servers.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;
using Fault = FaultyWay::Fault;

namespace {

// Somebody else who uses the same etcd.
class Outsider {
public:
    Outsider(const EtcdServer& server, std::uint64_t cluster)
        : prefix(EtcdStore::prefixOf(cluster)), servers_{*parseEtcdUri(server.url()), clock_}
    {
    }
    EtcdOutcome run(const EtcdTransaction& transaction) { return client.run(transaction).value(); }
    std::vector<EtcdPair> read(const std::string& folder)
    {
        return run({{}, {}, {}, {}, {{prefix + folder, prefix + folder + '~'}}}).read[0];
    }
    void put(const std::string& key, const Bytes& value) { run({{}, {}, {{key, value}}, {}, {}}); }
    void remove(const std::string& key) { run({{}, {}, {}, {{key, key + '~'}}, {}}); }
    bool compacts()
    {
        const std::string now = std::to_string(run({{}, {}, {}, {}, {{prefix}}}).revision);
        const Result<HttpResponse> reply =
            HttpClient().send({.method = "POST",
                               .url = servers_.uri.endpoints[0] + "/v3/kv/compaction",
                               .body = {"{\"revision\":" + now + "}"}});
        return reply.ok() && reply->body.starts_with("{\"header\"");
    }

    const Strand& clock() const { return clock_; }

    const std::string prefix;

private:
    StrandThread clock_{"clock"};
    EtcdServers servers_;

public:
    EtcdClient client{servers_, 30s};
};

// The state, less what holds the time of day.
Bytes timeless(ControlState state)
{
    for (PlanRecord& plan : state.assignment.plans)
        plan.wallMs = 0;
    return summary(state);
}

std::vector<std::string> garbage()
{
    const std::string header = R"({"header":{"revision":"7"},"succeeded":true,"responses":)";
    return {"",
            "{}",
            "null\n",
            "<html>\x01\xff</html>",
            std::string(90'000, '[') + std::string(90'000, ']') + "\n",
            std::string(1'000'000, '['),
            R"({"error":{"message":7},"message":"\u001b[2J","code":[]})",
            R"({"header":{"revision":-1},"result":{"header":{"revision":"1"},"canceled":{}}})"
            "\n",
            header + "[]}",
            header + R"({"a":1,"b":2}})",
            header + "[1,null]}",
            header + R"([{"response_range":{"kvs":7}},{"response_range":{}}]})",
            header + R"([{"response_range":{"kvs":[{"key":"%%"}]}},{"response_range":{}}]})",
            header + R"([{"response_range":{"kvs":[{"key":"YQ=="}]}},{"response_range":{}}]})"};
}

}  // namespace

class EtcdMemberTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void init();
    void uri_isCheckedAndNoPasswordIsShown();
    void copy_fitsOnlyTheLogThatItCameFrom();
    void sameChanges_giveTheStateOfASingleLog();
    void view_showsLeaderTermAndMembers();
    void leader_thatResigns_isReplacedWithoutWaitingForItsLease();
    void leader_thatIsKilledAndStartsAgain_leadsAfterItsLease();
    void leader_thatIsCutOff_givesUpBeforeAnotherLeads();
    void leader_thatIsDeposed_appendsNothing();
    void append_thatIsLostOrItsAnswer_isMadeOnce();
    void largeEntries_goInParts();
    void member_thatIsFarBehindOrEmpty_installsTheSnapshot();
    void servers_thatAreDeadHangOrTalkGarbage_areLeft();
    void etcd_thatIsKilledAndStartsAgain_losesNothing();
    void etcd_thatWasEmptied_isRefused();
    void etcd_thatWasRestored_isRefusedAlsoWhenItHasGrownSince();
    void damage_isNamed();
    void certificates_areCheckedBothWays();
    void threeServers_goOnWithoutAnyOne();

private:
    Member member(std::uint32_t id) { return {etcd_->url(), cluster_, id}; }

    std::unique_ptr<EtcdServer> etcd_;  // shared: each test is another cluster
    std::uint64_t cluster_ = 0;
};

void EtcdMemberTest::init()
{
    ++cluster_;
    const std::string_view test = QTest::currentTestFunction();
    if (etcd_ || test.starts_with("uri_") || test.starts_with("copy_")) return;
    if (QStandardPaths::findExecutable(QStringLiteral("etcd")).isEmpty())
        QSKIP("etcd is not installed");
    etcd_ = std::make_unique<EtcdServer>();
    etcd_->start();
    Outsider outsider(*etcd_, 0);
    QVERIFY(soon([&] { return outsider.client.revoke(1).ok(); }));
}

void EtcdMemberTest::uri_isCheckedAndNoPasswordIsShown()
{
    for (const char* good : {"http://a:2379", "http://a:1/,https://[::1]:65535",
                             "https://a:1,https://b.c:2?cacert=/x@y&cert=c&key=k"})
        QVERIFY2(checkEtcdUri(good).ok(), good);
    for (const char* bad :
         {"", "a:2379", "http://a", "http://a:", "http://:1", "http://a:0", "http://a:65536",
          "http://a:1,", "http://a:1/v3", "file://a:1", "http://a b:1", "http://a:1?cacert=f",
          "https://a:1?", "https://a:1?cert=c", "https://a:1?cacert=", "https://a:1?ca=f",
          "https://a:1?cacert=f&cacert=g", "http://me:secret@a:1", "http://me:secret,2@a:1"}) {
        const Status status = checkEtcdUri(bad);
        QVERIFY2(!status.ok() && status.error().code == Errc::kInvalid, bad);
        QVERIFY2(status.error().message.find("secret") == std::string::npos, bad);
    }
}

void EtcdMemberTest::copy_fitsOnlyTheLogThatItCameFrom()
{
    EtcdSpans spans;
    for (std::uint64_t term = 1; term <= kEtcdSpansMax + 2; ++term)
        spans = withSpan(withSpan(spans, {term, 7, term * 10}), {term, term, term * 10});
    QCOMPARE(decodeEtcdSpans(encodeEtcd(spans)).value(), spans);
    QCOMPARE(spans.front(), (EtcdSpan{3, 3, 30}));
    const EtcdHead head{.term = spans.back().term, .index = 20'000};
    QVERIFY(checkCopy(0, {}, {}, {}).ok());
    QVERIFY(checkCopy(59, {5, 5, 50}, head, spans).ok());
    QVERIFY(checkCopy(3, {5, 5, 50}, head, spans).ok());
    QVERIFY(checkCopy(25, {2, 2, 20}, head, spans).ok());
    QVERIFY(!checkCopy(30, {2, 2, 20}, head, spans).ok());
    QVERIFY(!checkCopy(60, {5, 5, 50}, head, spans).ok());
    QVERIFY(!checkCopy(55, {5, 6, 50}, head, spans).ok());
    QVERIFY(!checkCopy(5, {}, head, spans).ok());
    QVERIFY(!checkCopy(20'001, spans.back(), head, spans).ok());
}

void EtcdMemberTest::sameChanges_giveTheStateOfASingleLog()
{
    sim::World world(1);
    Env env = world.env(world.strand(world.startProcess("single"), "control"));
    const auto single = SingleControlLog::open(env, "data").value();
    Member leader = member(0);
    Member follower = member(1);
    leader.options.snapshotBytesMin = 8192;
    QVERIFY(leader.startsAndLeads());
    follower.start();
    RandomChanges changes(5);
    std::vector<std::future<Member::Outcome>> outcomes;
    for (int i = 0; i < 300; ++i) {
        const ControlChange change = changes.next(single->state());
        single->propose(change, 0, [](const Member::Outcome&) {});
        world.runFor(100ms);
        outcomes.push_back(leader.propose(change));
        if (i % 5 == 0) outcomes.back().wait();  // some go alone, some together
    }
    for (auto& outcome : outcomes)
        QVERIFY(outcome.get().ok());
    QVERIFY(single->state().index > 200);
    QCOMPARE(timeless(leader.state()), timeless(single->state()));
    QVERIFY(follower.comesLevelWith(leader));
    QVERIFY(soon([&] {
        const auto read = SingleControlLog::read(follower.disk(), follower.options.dataDirectory);
        return read.ok() && summary(*read) == summary(leader.state());
    }));
    QVERIFY(!follower.commits(FenceRaised{ShardId{0}}));
}

void EtcdMemberTest::view_showsLeaderTermAndMembers()
{
    Member learner = member(1);
    Member leader = member(4);
    Member follower = member(7);
    learner.options.stands = false;
    learner.start();
    QVERIFY(leader.startsAndLeads() && leader.commits(bootstrap()));
    follower.start();
    const auto shown = [](Member& one) {
        const RaftSnapshot view = one.view();
        std::string text = std::to_string(view.leader) + " in " + std::to_string(view.term);
        for (const RaftMemberSnapshot& row : view.members) {
            text += ", " + std::to_string(row.id) + "LFCN"[static_cast<int>(row.role)]
                    + std::to_string(row.match);
        }
        return text;
    };
    for (Member* one : {&learner, &leader, &follower})
        QVERIFY(soon([&] { return shown(*one) == "4 in 1, 1N1, 4L1, 7F1"; }));
    follower.kill();
    QVERIFY(soon([&] { return leader.view().members[2].lastHeardMs > 700; }));
    QVERIFY(soon([&] { return leader.view().members[0].lastHeardMs < 600; }));
    QCOMPARE(learner.elections.load(), 0);
}

void EtcdMemberTest::leader_thatResigns_isReplacedWithoutWaitingForItsLease()
{
    Member first = member(0);
    Member second = member(1);
    QVERIFY(first.startsAndLeads() && first.commitsRandomly(10));
    second.start();
    const ControlState last = first.state();
    first.resign();
    QVERIFY(!first.leads() && second.comesToLead());
    QCOMPARE(summary(second.state()), summary(last));
    QCOMPARE(second.view().term, std::uint64_t{2});
    QVERIFY(second.commitsRandomly(10) && first.comesLevelWith(second));
    QCOMPARE(first.elections.load(), 1);
}

void EtcdMemberTest::leader_thatIsKilledAndStartsAgain_leadsAfterItsLease()
{
    Member one = member(0);
    one.options.lease = 2s;
    QVERIFY(one.startsAndLeads() && one.commits(bootstrap()));
    one.kill();
    // What a leader leaves that dies in the middle of a large append.
    Outsider outsider(*etcd_, cluster_);
    outsider.put(outsider.prefix + "entries/00000000000000000002/0001", "a part");
    one.options.lease = 120s;
    QVERIFY(one.startsAndLeads() && one.view().term > 1 && one.commitsRandomly(3));
    Member other = member(1);
    other.start();
    QVERIFY(other.comesLevelWith(one));
}

void EtcdMemberTest::leader_thatIsCutOff_givesUpBeforeAnotherLeads()
{
    FaultyWay way(etcd_->port);
    Member first(way.url(), cluster_, 0);
    Member second = member(1);
    first.options.lease = 2s;
    QVERIFY(first.startsAndLeads() && first.commits(bootstrap()));
    second.start();
    way.fault = Fault::kLosesAnswerAndHangs;
    auto unknown = first.propose(FenceRaised{ShardId{0}});
    QVERIFY(second.comesToLead());
    QVERIFY(!first.leads());
    QCOMPARE(unknown.get().error().code, Errc::kTimeout);
    QCOMPARE(second.state().fence(ShardId{0}), std::uint64_t{1});
    QVERIFY(second.commitsRandomly(3));
    way.fault = Fault::kNone;
    QVERIFY(first.comesLevelWith(second) && !first.failure());
}

void EtcdMemberTest::leader_thatIsDeposed_appendsNothing()
{
    // It neither watches nor minds a clock, like a process that was paused.
    Outsider outsider(*etcd_, cluster_);
    EtcdStore old(outsider.client, outsider.prefix);
    const EtcdLeaseId lease = 4711;
    QVERIFY(outsider.client.grant(lease, 120s).ok() && old.look().ok());
    QVERIFY(old.write(old.election({0, lease}, 1)).value());
    const auto append = old.nextPart({false, 1, 1, encodeControlEntry({1, 1, 0, bootstrap(2)})});
    QVERIFY(outsider.client.revoke(lease).ok());
    QVERIFY(!old.write(append).value());
    Member next = member(1);
    QVERIFY(next.startsAndLeads());
    QVERIFY(!old.write(append).value());
    QVERIFY(outsider.read("entries/").empty());
    // One that is deposed long before its own clock says so notices, and may be elected again.
    outsider.remove(outsider.prefix + "now/leader");
    QVERIFY(soon([&] { return next.losses == 1 && next.leads(); }));
    QVERIFY(next.view().term == 3 && next.commitsRandomly(3));
}

void EtcdMemberTest::append_thatIsLostOrItsAnswer_isMadeOnce()
{
    FaultyWay way(etcd_->port);
    Member leader(way.url(), cluster_, 0);
    QVERIFY(leader.startsAndLeads() && leader.commits(bootstrap()));
    for (const Fault fault : {Fault::kLosesAnswer, Fault::kLosesAppend, Fault::kLosesAnswer}) {
        way.fault = fault;
        QVERIFY(leader.commits(FenceRaised{ShardId{0}}));
        QCOMPARE(way.fault.load(), Fault::kNone);
    }
    Member other = member(1);
    other.start();
    QVERIFY(other.comesLevelWith(leader));
    QCOMPARE(other.state().fence(ShardId{0}), std::uint64_t{3});
    QCOMPARE(leader.losses.load(), 0);
}

void EtcdMemberTest::largeEntries_goInParts()
{
    Member leader = member(0);
    QVERIFY(leader.startsAndLeads() && leader.commits(bootstrap()));
    Member follower = member(1);
    follower.start();
    QVERIFY(follower.comesLevelWith(leader));
    Bytes raw;  // more than etcd takes in one request, and no two parts alike
    while (raw.size() < 1'700'000)
        raw += std::to_string(raw.size());
    QVERIFY(leader.commits(letterAt(1, raw)) && follower.comesLevelWith(leader));
    // The entries go by hand, as they would with the next snapshot.
    Outsider outsider(*etcd_, cluster_);
    EtcdPair head;
    QVERIFY(soon([&] {
        head = outsider.read("now/head")[0];
        return decodeEtcdHead(head.value)->snapshot == 2;
    }));
    leader.kill();
    EtcdHead shortened = decodeEtcdHead(head.value).value();
    shortened.removed = 2;
    outsider.put(head.key, encodeEtcd(shortened));
    outsider.remove(outsider.prefix + "entries/");
    Member empty = member(2);
    empty.start();
    QVERIFY(empty.comesLevelWith(follower) && empty.hasSaid("installs the snapshot"));
    for (Member* one : {&follower, &empty}) {
        QVERIFY(soon([&] {
            const auto read =
                SingleControlLog::readLetters(one->disk(), one->options.dataDirectory);
            return read.ok() && read->size() == 1 && read->front().raw == raw;
        }));
    }
}

void EtcdMemberTest::member_thatIsFarBehindOrEmpty_installsTheSnapshot()
{
    FaultyWay way(etcd_->port);
    Member leader = member(0);
    Member behind(way.url(), cluster_, 1);
    leader.options.snapshotBytesMin = 2048;
    QVERIFY(leader.startsAndLeads() && leader.commits(bootstrap()));
    behind.start();
    QVERIFY(behind.comesLevelWith(leader));
    way.fault = Fault::kHangs;
    for (int i = 0; i < 150; ++i)
        QVERIFY(leader.commits(FenceRaised{ShardId{0}}));
    Outsider outsider(*etcd_, cluster_);
    QVERIFY(outsider.read("").size() < 75);
    QVERIFY(outsider.compacts());
    way.fault = Fault::kNone;
    Member empty = member(2);
    empty.start();
    for (Member* one : {&behind, &empty})
        QVERIFY(one->comesLevelWith(leader) && one->hasSaid("installs the snapshot"));
    empty.kill();
    behind.kill();
    behind.start();
    leader.resign();
    QVERIFY(behind.comesToLead() && behind.commitsRandomly(5) && leader.comesLevelWith(behind));
}

void EtcdMemberTest::servers_thatAreDeadHangOrTalkGarbage_areLeft()
{
    const EtcdServer dead;
    FaultyWay hanging(etcd_->port, Fault::kHangs);
    FaultyWay liar(etcd_->port, Fault::kGarbles, garbage());
    Member leader(dead.url() + ',' + hanging.url() + ',' + liar.url() + ',' + etcd_->url(),
                  cluster_, 0);
    Member fooled(liar.url(), cluster_, 1);
    fooled.start();
    QVERIFY(leader.startsAndLeads() && leader.commitsRandomly(5));
    QVERIFY(leader.hasSaid(dead.url().c_str()));
    liar.fault = Fault::kNone;
    QVERIFY(fooled.comesLevelWith(leader));
    fooled.kill();
    liar.fault = Fault::kGarbles;
    Outsider outsider(*etcd_, cluster_);
    EtcdServers servers{*parseEtcdUri(liar.url()), outsider.clock()};
    EtcdClient client(servers, 30s);
    EtcdStore store(client, outsider.prefix);
    // Five calls and fourteen answers in turn: each meets each.
    for (std::size_t i = 0; i < garbage().size(); ++i) {
        const Status looked = store.look();
        QVERIFY(!looked.ok() && looked.error().code == Errc::kUnavailable);
        QVERIFY(looked.error().message.find('\x1b') == std::string::npos);
        QVERIFY(!client.grant(1, 1s).ok() && !client.renew(1).ok());
        static_cast<void>(client.revoke(1));
        client.watch(store.watched(), [](EtcdRevision) {});
    }
}

void EtcdMemberTest::etcd_thatIsKilledAndStartsAgain_losesNothing()
{
    EtcdServer etcd;
    Member leader(etcd.url(), cluster_, 0);
    Member follower(etcd.url(), cluster_, 1);
    leader.start();
    QVERIFY(soon([&] { return leader.hasSaid("trying its servers in turn"); }));
    etcd.start();
    QVERIFY(leader.comesToLead() && leader.commitsRandomly(10));
    follower.start();
    etcd.kill();
    auto waiting = leader.propose(letterAt(1));
    etcd.start();
    QVERIFY(waiting.get().ok());
    QVERIFY(leader.commitsRandomly(10) && follower.comesLevelWith(leader));
    etcd.kill();
    leader.resign();
    QVERIFY(!leader.leads());
    etcd.start();
    QVERIFY(follower.comesToLead());
}

void EtcdMemberTest::etcd_thatWasEmptied_isRefused()
{
    Member old = member(0);
    QVERIFY(old.startsAndLeads() && old.commitsRandomly(3));
    const Bytes before = summary(old.state());
    Outsider outsider(*etcd_, cluster_);
    outsider.remove(outsider.prefix);
    QVERIFY(old.failsWith(Errc::kGap, "etcd was emptied"));
    old.kill();
    Member fresh = member(1);
    QVERIFY(fresh.startsAndLeads() && fresh.commitsRandomly(10));
    old.start();
    QVERIFY(old.failsWith(Errc::kGap, "different entries"));
    QCOMPARE(summary(old.state()), before);
}

void EtcdMemberTest::etcd_thatWasRestored_isRefusedAlsoWhenItHasGrownSince()
{
    Member ahead = member(0);
    QVERIFY(ahead.startsAndLeads() && ahead.commits(bootstrap()));
    Outsider outsider(*etcd_, cluster_);
    const std::vector<EtcdPair> backup = outsider.read("");
    QVERIFY(ahead.commits(FenceRaised{ShardId{0}}));
    ahead.kill();
    outsider.remove(outsider.prefix);
    for (const EtcdPair& pair : backup)
        if (!pair.key.ends_with("leader")) outsider.put(pair.key, pair.value);
    ahead.start();
    QVERIFY(ahead.failsWith(Errc::kGap, "restored to an older state"));
    ahead.kill();
    Member other = member(1);
    QVERIFY(other.startsAndLeads() && other.commitsRandomly(5));
    ahead.start();
    QVERIFY(ahead.failsWith(Errc::kGap, "different entries"));
    QCOMPARE(ahead.state().index, LogIndex{2});
}

void EtcdMemberTest::damage_isNamed()
{
    Member leader = member(0);
    QVERIFY(leader.startsAndLeads() && leader.commitsRandomly(4));
    leader.kill();
    Outsider outsider(*etcd_, cluster_);
    for (const EtcdPair& pair : outsider.read("")) {
        if (pair.key.find("/member/") != std::string::npos) continue;
        Member reader = member(1);
        reader.options.stands = false;
        outsider.put(pair.key, pair.value + 'x');
        reader.start();
        QVERIFY(reader.failsWith(Errc::kCorrupt, pair.key.c_str()));
        outsider.put(pair.key, pair.value);
    }
    outsider.remove(outsider.read("entries/")[1].key);
    Member reader = member(1);
    reader.start();
    QVERIFY(reader.failsWith(Errc::kCorrupt, "missing"));
    QVERIFY(leader.disk().writeWhole(leader.options.dataDirectory.at("etcd.mark"), "1 1").ok());
    QVERIFY(leader.open().error().message.find("etcd.mark") != std::string::npos);
}

void EtcdMemberTest::certificates_areCheckedBothWays()
{
    const QTemporaryDir folder;
    const std::string cert = folder.path().toStdString() + "/cert";
    const std::string key = folder.path().toStdString() + "/key";
    const QString make = QStringLiteral(
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test "
        "-addext subjectAltName=IP:127.0.0.1 -out cert -keyout key");
    QProcess openssl;
    openssl.setWorkingDirectory(folder.path());
    openssl.start(QStringLiteral("openssl"), make.split(u' '));
    if (!openssl.waitForFinished()) QSKIP("openssl is not installed");
    EtcdServer etcd;
    etcd.scheme = "https";
    etcd.start({"--cert-file=" + cert, "--key-file=" + key, "--trusted-ca-file=" + cert,
                "--client-cert-auth"});
    const std::string own = "cert=" + cert + "&key=" + key;
    Member known(etcd.url() + "?cacert=" + cert + '&' + own, cluster_, 0);
    QVERIFY(known.startsAndLeads() && known.commits(bootstrap()));
    for (const std::string& files : {own, "cacert=" + cert}) {
        Member other(etcd.url() + '?' + files, cluster_, 1);
        other.start();
        QVERIFY(soon([&] { return other.hasSaid("trying its servers in turn"); }));
        QCOMPARE(other.state().index, LogIndex{0});
    }
}

void EtcdMemberTest::threeServers_goOnWithoutAnyOne()
{
    if (qEnvironmentVariableIsEmpty("FORESHARD_ETCD_THREE"))
        QSKIP("takes long: set FORESHARD_ETCD_THREE=1");
    std::array<EtcdServer, 3> servers;
    std::string peers;
    std::string uri;
    for (const EtcdServer& server : servers) {
        peers += ',' + std::to_string(server.port) + '=' + urlOf(server.peerPort);
        uri += ',' + server.url();
    }
    const std::vector<std::string> flags = {"--initial-cluster=" + peers.substr(1),
                                            "--heartbeat-interval=100", "--election-timeout=1000"};
    for (EtcdServer& server : servers)
        server.start(flags);
    Member leader(uri.substr(1), cluster_, 0);
    Member follower(uri.substr(1), cluster_, 1);
    QVERIFY(leader.startsAndLeads() && leader.commits(bootstrap()));
    follower.start();
    for (EtcdServer& server : servers) {
        auto underWay = leader.propose(FenceRaised{ShardId{0}});
        server.kill();
        QVERIFY(underWay.get().ok() && leader.commits(FenceRaised{ShardId{0}}));
        QVERIFY(follower.comesLevelWith(leader));
        server.start(flags);
        Outsider outsider(server, cluster_);
        QVERIFY(soon([&] { return outsider.client.revoke(1).ok(); }));
    }
    QCOMPARE(follower.state().fence(ShardId{0}), std::uint64_t{6});
    QCOMPARE(leader.losses.load(), 0);
}

QTEST_GUILESS_MAIN(EtcdMemberTest)
#include "tst_etcd_member.moc"
