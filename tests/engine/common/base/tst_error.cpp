// The parts of an Error survive wrapping.
#include "engine/common/base/error_reason.h"
#include "engine/common/base/result.h"

#include <QTest>

using namespace foreshard;

class ErrorTest : public QObject {
    Q_OBJECT

    static Error sample()
    {
        return Error{Errc::kGap, "a: missing", ErrorReason::kFileLost}
            .withAdvice("run: repair")
            .withPosition({3, 14}, "3:14: ");
    }

private Q_SLOTS:
    void wrapping_keepsReasonPositionAndAdvice()
    {
        const Status status = Status(sample().withCode(Errc::kCorrupt)).during("open");

        const Error error = status.error().withSuffix("; retry");

        QCOMPARE(error.message, "open: 3:14: a: missing: run: repair; retry");
        QVERIFY(error.code == Errc::kCorrupt && error.reason == ErrorReason::kFileLost);
        QVERIFY(error.position.line == 3 && error.position.column == 14);
        QCOMPARE(error.advice(), "run: repair; retry");
        QCOMPARE(error.withoutPosition().message, "a: missing: run: repair; retry");
    }

    void newAdvice_replacesTheOld()
    {
        const Error error = sample().withAdvice("wait");

        QCOMPARE(error.message, "3:14: a: missing: wait");
        QCOMPARE(error.withoutPosition().advice(), "wait");
        QCOMPARE(error.withoutAdvice().withoutPosition().message, "a: missing");
    }

    void plainError_hasNothingToRemove()
    {
        const Error error = Error{Errc::kIo, "1:2: read: failed"}.withSuffix(": retry");

        QVERIFY(error.reason == ErrorReason::kUnspecified && error.advice().empty());
        QCOMPARE(error.withoutAdvice().withoutPosition().message, "1:2: read: failed: retry");
    }

    void adviceLength_beyondTheMessage_isIgnored()
    {
        for (const std::uint32_t length : {4U, 6U, UINT32_MAX}) {
            const Error error{.message = "short", .adviceBytes = length};

            QVERIFY(error.advice().empty());
            QCOMPARE(error.withAdvice("retry").message, "short: retry");
        }
    }
};

QTEST_GUILESS_MAIN(ErrorTest)
#include "tst_error.moc"
