#pragma once
// The folder of job files, with their logs and password files. Starts nothing. Any thread.
#include "ui/start/job_service.h"

#include <QStringList>

namespace foreshard {

Result<ui::JobDraft> readJobFile(const QString& file);
QString logFileOf(const QString& file);
// For a job whose file names no endpoint.
std::string defaultEndpointOf(const QString& file);

class JobStore {
public:
    // `root` gets the folders jobs and data.
    explicit JobStore(QString root) : root_(std::move(root)) {}

    QStringList files() const;
    std::string unusedDataDirectory(const std::string& name) const;
    // Only a directory that the job has created, and that no other job names.
    bool ownsData(const ui::JobDraft& job) const;

    // Whether the name and the data directory are free, and the file is still as it was read.
    Status check(const ui::JobDraft& draft) const;
    // Returns the job's file.
    Result<QString> save(const ui::JobDraft& draft) const;
    // Records the definition with which the job starts.
    Status addVersion(const ui::JobDraft& job) const;
    // With its data, if ownsData().
    Status remove(const QString& file) const;

private:
    QString folder() const { return root_ + QStringLiteral("/jobs"); }
    std::vector<ui::JobDraft> jobsExcept(const QString& file) const;
    bool isDataOfAnother(const ui::JobDraft& draft) const;
    void removeUnusedSecrets(const std::string& formerText) const;

    QString root_;
};

}  // namespace foreshard
