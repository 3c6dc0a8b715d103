#include "app/console/workbench/catalog_store.h"

#include "app/console/workbench/server_names.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/connectors/drivers/catalogs.h"
#include "engine/connectors/drivers/secrets.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/source/files/file_names.h"

#include <QCryptographicHash>
#include <QDirIterator>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QLockFile>
#include <QRegularExpression>

namespace foreshard {
namespace {

constexpr int kCatalogVersion = 1;
constexpr std::size_t kCatalogItemsMax = 5000;
constexpr qint64 kCatalogBytesMax = 1 << 20;

ui::CatalogEntry catalogEntryOf(const std::string& address)
{
    const CatalogFunctions* catalog = catalogOf(address);
    if (catalog == nullptr)
        return {address,
                fileNameOf(address),
                QFileInfo(QString::fromStdString(address)).isDir(),
                {TableRole::kSource}};
    const std::vector<std::string> servers = serversOfAddress(address);
    return {address, servers.empty() ? fileNameOf(address) : servers.front(), true, catalog->roles};
}

// The data files and subfolders, and a pattern for each extension that several files have.
std::vector<std::string> itemsOfFolder(const QString& folder)
{
    static const QRegularExpression kData(
        QStringLiteral(R"(\.(csv|tsv|txt|log|json|jsonl|ndjson|parquet)(\.(gz|zst|bz2|xz))?$)"),
        QRegularExpression::CaseInsensitiveOption);
    std::vector<std::string> items;
    std::map<std::string, int> extensions;
    for (QDirIterator all(folder, QDir::AllEntries | QDir::NoDotAndDotDot);
         all.hasNext() && items.size() < kCatalogItemsMax;) {
        const QFileInfo one = all.nextFileInfo();
        const std::string extension = kData.match(one.fileName()).captured().toStdString();
        if (!one.isDir() && extension.empty()) continue;
        items.push_back(one.fileName().toStdString() + (one.isDir() ? "/" : ""));
        if (!one.isDir() && ++extensions[extension] == 2) items.push_back('*' + extension);
    }
    return items;
}

// Returns the address to save.
Result<std::string> testedAddress(std::string address)
{
    if (address.starts_with('/')) {
        const QFileInfo path(QDir::cleanPath(QString::fromStdString(address)));
        address = path.filePath().toStdString();
        if (fileStartsWith(path.filePath(), "SQLite format 3"))
            address = "sqlite:" + path.canonicalFilePath().toStdString();
        else if (!path.isDir())
            FS_TRY_STATUS(testSource("lines:" + address));
    }
    if (brokerTraitsOf(address) != nullptr) FS_TRY_STATUS(checkSourceOptions(address));
    FS_TRY_STATUS(listCatalogItems(address));
    return address;
}

}  // namespace

bool fileStartsWith(const QString& path, const QByteArray& magic)
{
    QFile file(path);
    return QFileInfo(path).isFile() && file.open(QIODevice::ReadOnly)
           && file.read(magic.size()) == magic;
}

Result<std::vector<std::string>> listCatalogItems(const std::string& address)
{
    const CatalogFunctions* catalog = catalogOf(address);
    if (catalog == nullptr && !address.starts_with('/'))
        return Error{Errc::kInvalid, "this address cannot be listed: choose a file or a server"};
    FS_TRY(std::vector<std::string> items, catalog != nullptr
                                               ? catalog->list(address)
                                               : itemsOfFolder(QString::fromStdString(address)));
    std::ranges::sort(items);
    items.resize(std::min(items.size(), kCatalogItemsMax));
    return items;
}

Result<QStringList> CatalogStore::read() const
{
    QFile saved(file());
    if (!saved.exists()) return QStringList();
    const QJsonObject content =
        QJsonDocument::fromJson(saved.open(QIODevice::ReadOnly) ? saved.read(kCatalogBytesMax)
                                                                : QByteArray())
            .object();
    if (content[u"version"].toInt() != kCatalogVersion)
        return Error{Errc::kCorrupt,
                     "the file is damaged, or a newer console wrote it: upgrade the console, or "
                     "delete the file"}
            .during("read " + file().toStdString());
    return content[u"entries"].toVariant().toStringList();
}

Result<std::vector<ui::CatalogEntry>> CatalogStore::entries() const
{
    FS_TRY(const QStringList addresses, read());
    std::vector<ui::CatalogEntry> all;
    for (const QString& address : addresses)
        all.push_back(catalogEntryOf(address.toStdString()));
    return all;
}

Status CatalogStore::setListed(const std::string& address, bool listed) const
{
    QLockFile lock(file() + QStringLiteral(".lock"));
    if (!lock.tryLock(2s))
        return Error{Errc::kBusy,
                     "another console is saving it, or its folder is read-only: try again"}
            .during("save " + file().toStdString());
    FS_TRY(QStringList addresses, read());
    addresses.removeAll(QString::fromStdString(address));
    if (listed) addresses << QString::fromStdString(address);
    const QJsonObject content{{QStringLiteral("version"), kCatalogVersion},
                              {QStringLiteral("entries"), QJsonArray::fromStringList(addresses)}};
    return writePrivate(file().toStdString(), QJsonDocument(content).toJson().toStdString());
}

Result<std::string> CatalogStore::storePassword(const std::string& address) const
{
    if (address.starts_with('/')) return address;
    const auto role =
        brokerTraitsOf(address) != nullptr ? ConnectorRole::kSource : ConnectorRole::kSink;
    FS_TRY(const std::string visible,
           withStoredSecrets(address, role, [](const std::string&) { return std::string("-"); }));
    const QByteArray hash =
        QCryptographicHash::hash(QByteArray::fromStdString(visible), QCryptographicHash::Sha256);
    const std::string path =
        folder_.toStdString() + '/' + hash.toHex().left(16).toStdString() + ".secret";
    return withStoredSecrets(address, role,
                             [&path](const std::string& text) -> Result<std::string> {
                                 FS_TRY_STATUS(writePrivate(path, text));
                                 return path;
                             });
}

Result<ui::CatalogEntry> CatalogStore::add(const std::string& address) const
{
    FS_TRY(const std::string tested, testedAddress(address));
    // If this fails, the first write reports why.
    if (QDir().mkpath(folder_))
        QFile::setPermissions(folder_, QFile::ReadOwner | QFile::WriteOwner | QFile::ExeOwner);
    FS_TRY(const std::string visible, storePassword(tested));
    FS_TRY_STATUS(setListed(visible, true));
    return catalogEntryOf(visible);
}

Status CatalogStore::forget(const std::string& address) const { return setListed(address, false); }

}  // namespace foreshard
