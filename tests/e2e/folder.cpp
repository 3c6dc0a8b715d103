#include "tests/e2e/folder.h"

#include <QDir>
#include <QDirIterator>
#include <QFile>

namespace foreshard::e2e {

bool copyFolder(const QString& from, const QString& to)
{
    if (!QDir().mkpath(to)) return false;
    QDirIterator entry(from, QDir::AllEntries | QDir::NoDotAndDotDot, QDirIterator::Subdirectories);
    while (entry.hasNext()) {
        const QString path = entry.next();
        const QString target = to + path.mid(from.size());
        if (entry.fileInfo().isDir()
                ? !QDir().mkpath(target)
                : !QDir().mkpath(QFileInfo(target).path()) || !QFile::copy(path, target))
            return false;
    }
    return true;
}

}  // namespace foreshard::e2e
