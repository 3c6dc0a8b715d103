#pragma once
// Test functions that measure time run in a serial ctest entry: see fs_run_serially().
#include <QString>
#include <QStringList>
#include <QTest>

namespace foreshard::e2e {

// Call it in init(), so that the suite's parallel entry leaves those functions out.
inline void skipIfRunSerially()
{
    const QStringList serial = qEnvironmentVariable("FORESHARD_SERIAL_FUNCTIONS").split(u',');
    if (serial.contains(QLatin1String(QTest::currentTestFunction())))
        QSKIP("this function runs in the suite's serial entry");
}

}  // namespace foreshard::e2e
