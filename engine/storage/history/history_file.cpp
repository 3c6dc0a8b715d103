#include "engine/storage/history/history_file.h"

#include <sqlite3.h>

namespace foreshard {
namespace {

constexpr int kLockWaitMs = 200;

Error historyError(const std::string& path, int code, const std::string& why)
{
    Errc errc = Errc::kIo;
    switch (code) {
        case SQLITE_CORRUPT:
        case SQLITE_NOTADB:
        case SQLITE_ERROR:  // no such table: another program's database
            errc = Errc::kCorrupt;
            break;
        case SQLITE_FULL:
            errc = Errc::kNoSpace;
            break;
        case SQLITE_BUSY:
        case SQLITE_LOCKED:
            errc = Errc::kBusy;
            break;
        case SQLITE_READONLY:
            errc = Errc::kReadOnly;
            break;
        default:
            break;
    }
    return {errc, "history " + path + ": " + why + ": check the file and its disk"};
}

}  // namespace

Result<std::unique_ptr<Sqlite>> openHistory(const std::string& path, bool readOnly)
{
    return Sqlite::open(path, {readOnly, kLockWaitMs, std::bind_front(historyError, path)});
}

}  // namespace foreshard
