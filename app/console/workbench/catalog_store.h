#pragma once
// The saved entries of the catalog and their password files; see FORMAT.md. Any thread.
#include "ui/workbench/sql_service.h"

namespace foreshard {

// Blocks. Sorted, and at most 5,000.
Result<std::vector<std::string>> listCatalogItems(const std::string& address);
bool fileStartsWith(const QString& path, const QByteArray& magic);

class CatalogStore {
public:
    explicit CatalogStore(QString folder) : folder_(std::move(folder)) {}

    // See ui::SqlService.
    Result<std::vector<ui::CatalogEntry>> entries() const;
    Result<ui::CatalogEntry> add(const std::string& address) const;
    Status forget(const std::string& address) const;

private:
    QString file() const { return folder_ + QStringLiteral("/entries.json"); }
    Result<QStringList> read() const;
    Status setListed(const std::string& address, bool listed) const;
    Result<std::string> storePassword(const std::string& address) const;

    QString folder_;
};

}  // namespace foreshard
