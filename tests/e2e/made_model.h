#pragma once
// Models that the program was not built with, made by tests/e2e/model_maker.cpp, each with a
// manifest that fits.
#include <QString>
#include <QStringList>

namespace foreshard::e2e {

// Writes `folder`/made.pt and its manifest, and gives the path; empty when it could not be made.
// `what`: see model_maker.cpp.
QString makeModel(const QString& folder, const QString& what);
// Makes one model for each of `whats`, in a folder of its own below `folder`, and loads LibTorch
// only once. Empty when one could not be made.
QStringList makeModels(const QString& folder, const QStringList& whats);

}  // namespace foreshard::e2e
