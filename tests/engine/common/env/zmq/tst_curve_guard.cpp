// Which keys a CurveGuard admits, and which it reports.
#include "engine/common/base/hex.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/zmq/curve_guard.h"

#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;

class CurveGuardTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void key_allowedAMomentAgo_isNotReportedAsRefused()
    {
        const QTemporaryDir folder;
        const KeyFolder keys{folder.path().toStdString()};
        QVERIFY(writePrivate(keys.secretFile(), newCurvePair().secret).ok());
        std::vector<std::string> refused;
        const WireSecurity security{keys.path, false, [&](const KeyRefusal& refusal) {
                                        refused.push_back(refusal.unlistedKey);
                                    }};
        const auto guard = CurveGuard::open(security, {PeerRole::kViewer}).value();
        const std::string key = toHex(newCurvePair().open);

        QVERIFY(writePrivate(keys.allowFile(), "viewer new " + key + '\n').ok());

        QVERIFY(guard->admit(key));
        QVERIFY(refused.empty());
        const std::string unlisted = toHex(newCurvePair().open);
        QVERIFY(!guard->admit(unlisted));
        QVERIFY(refused == std::vector{unlisted});
    }
};

QTEST_GUILESS_MAIN(CurveGuardTest)
#include "tst_curve_guard.moc"
