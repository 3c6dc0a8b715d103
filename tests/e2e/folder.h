#pragma once
// Copies of a data directory, so that one prepared state can be the start of many tests.
#include <QString>

namespace foreshard::e2e {

// The files and folders below `from`, as `to`, which must not exist yet. False when one could not
// be copied.
bool copyFolder(const QString& from, const QString& to);

}  // namespace foreshard::e2e
