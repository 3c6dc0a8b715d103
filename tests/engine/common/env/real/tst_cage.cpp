// The program of this test is what runs in the cage, too.
#include "engine/common/env/real/cage.h"

#include <QtTest>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <string>
#include <string_view>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

using namespace foreshard;

namespace {

constexpr std::string_view kCaged = "caged";

Bytes said(bool done) { return done ? "done" : std::strerror(errno); }

// What somebody's program might try.
Bytes answer(BytesView question)
{
    if (question == "read") return said(::open("/etc/passwd", O_RDONLY) >= 0);
    if (question == "write") return said(::open("/tmp/caged", O_CREAT | O_WRONLY, 0600) >= 0);
    if (question == "connect") return said(::socket(AF_INET, SOCK_STREAM, 0) >= 0);
    if (question == "fork") return said(::fork() >= 0);
    if (question == "kill") return said(::kill(::getppid(), 0) == 0);
    if (question == "hold") {
        constexpr std::size_t kMuch = std::size_t{8} << 30U;
        return said(
            ::mmap(nullptr, kMuch, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
            != MAP_FAILED);
    }
    if (question == "die") ::abort();
    while (question == "never") {
    }
    return Bytes(question.rbegin(), question.rend());
}

std::vector<std::string> itself()
{
    return {std::filesystem::read_symlink("/proc/self/exe").string(), std::string(kCaged)};
}

}  // namespace

class CageTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void question_isAnswered_howeverLongItIs()
    {
        Cage cage(itself());
        QCOMPARE(cage.ask("abc", 10s).value(), Bytes("cba"));
        QCOMPARE(cage.ask("", 10s).value(), Bytes());
        const Bytes big(20'000'000, 'x');
        QVERIFY(cage.ask(big, 30s).value() == big);
    }
    void program_hasNoRights_data()
    {
        QTest::addColumn<QString>("what");
        for (const char* what : {"read", "write", "connect", "fork", "kill"})
            QTest::newRow(what) << QString::fromLatin1(what);
    }
    void program_hasNoRights()
    {
        QFETCH(QString, what);
        Cage cage(itself());
        QCOMPARE(cage.ask(what.toStdString(), 10s).value(), Bytes(std::strerror(EPERM)));
        QCOMPARE(cage.ask("ab", 10s).value(), Bytes("ba"));  // and lives
    }
    void program_getsNoMemoryWithoutEnd()
    {
        Cage cage(itself());
        QCOMPARE(cage.ask("hold", 10s).value(), Bytes(std::strerror(ENOMEM)));
    }
    void program_thatNeverAnswers_isEnded_andAnotherBegins()
    {
        Cage cage(itself());
        const Result<Bytes> never = cage.ask("never", 200ms);
        QVERIFY(!never.ok());
        QCOMPARE(never.error().code, Errc::kUnavailable);
        QVERIFY(!cage.ask("die", 10s).ok());
        QCOMPARE(cage.ask("ab", 10s).value(), Bytes("ba"));
    }
    void programThatIsNotThere_isNamed()
    {
        Cage cage({"/nowhere/foreshard"});
        const Result<Bytes> answer = cage.ask("a", 1s);
        QVERIFY(!answer.ok());
        QVERIFY(answer.error().message.find("/nowhere/foreshard") != std::string::npos);
    }
};

int main(int argc, char** argv)
{
    if (argc == 2 && argv[1] == kCaged) return serveCaged(answer);
    CageTest test;
    return QTest::qExec(&test, argc, argv);
}

#include "tst_cage.moc"
