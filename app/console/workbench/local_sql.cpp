#include "app/console/workbench/local_sql.h"

#include "app/console/jobs/job_secrets.h"
#include "app/console/jobs/job_text.h"
#include "app/console/workbench/catalog_store.h"
#include "app/console/workbench/query_output.h"
#include "app/console/workbench/server_names.h"
#include "app/console/workbench/table_declaration.h"
#include "app/console/workbench/table_query.h"
#include "app/console/workbench/view_query.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/sql/column_inference.h"
#include "engine/server/sql/flag_query.h"

#include <QRegularExpression>

namespace foreshard {
namespace {

bool isStandardInput(const std::string& source)
{
    const Result<SourceUri> uri = parseSourceUri(source);
    return uri.ok() && uri->path == "-";
}

Result<std::string> translateFlags(const ui::JobDraft& job)
{
    const Error untranslatable{
        Errc::kUnsupported,
        "these flags cannot be previewed or written as SQL: start the job to see results"};
    // Checking another operator might run its script or plug-in in this process.
    static const QRegularExpression kBuiltIn(
        QStringLiteral("\\A((\\w+=)?(aggregate|window:).*)?\\z"));
    if (job.sources.size() != 1 || !QString::fromStdString(job.job.operation).contains(kBuiltIn))
        return untranslatable;
    FS_TRY_STATUS(checkHasNoSecrets(job));
    FS_TRY(const std::string text, formatJob(job));
    FS_TRY(RunSettings settings, runSettingsOf(text));
    std::erase_if(settings, [](const auto& setting) { return !isEngineOption(setting.first); });
    FS_TRY(RunWords words, parseEngineOptions(settings));
    const std::vector<std::string> unnest = std::exchange(words.unnest, {});
    const std::string envelope = std::exchange(words.envelope, {});
    FS_TRY(StreamSchema flags, streamSchema(words));
    flags.source = splitName(job.sources.front()).second;
    const Result<std::string> query = queryOfFlags(flags, unnest, envelope);
    return query.ok() ? query : untranslatable;
}

class LocalSql final : public ui::SqlService {
public:
    explicit LocalSql(const QString& root) : store_(root + QStringLiteral("/catalog")) {}

    Result<std::vector<ui::CatalogEntry>> entries() const override { return store_.entries(); }
    Result<ui::CatalogEntry> add(const std::string& address) const override
    {
        return store_.add(address);
    }
    Status forget(const std::string& address) const override { return store_.forget(address); }
    Result<std::vector<std::string>> items(const std::string& address) const override
    {
        return listCatalogItems(address);
    }
    Result<ui::DeclaredTable> declare(const ui::WantedTable& request,
                                      const std::stop_token& stop) const override
    {
        return declareTable(request, stop);
    }
    Result<std::string> sqlOfFlags(const ui::JobDraft& job) const override
    {
        return translateFlags(job);
    }
    Result<std::vector<std::string>> views(const ui::AskEngine& job) const override
    {
        return viewsOfJob(job);
    }

    Status testSource(const std::string& source) const override
    {
        FS_TRY_STATUS(foreshard::testSource(splitName(source).second));
        return {};
    }

    QStringList words(const std::string& text) const override
    {
        static const auto kBuiltInWords = std::ssize(sql::completionWords({}));
        QStringList all;
        for (const std::string& word : sql::completionWords(text))
            all << QString::fromStdString(word);
        return all.mid(kBuiltInWords) + all.first(kBuiltInWords);
    }

    Result<ui::TableColumns> columns(const std::string& declarations,
                                     const std::string& name) const override
    {
        ui::ServerNames unknown;
        FS_TRY(const SqlJob job, compile(declarations + "\n;SELECT * FROM " + name, {}, unknown));
        ui::TableColumns table{name};
        for (const sql::Field& field : job.plan.outputs.back().columns) {
            table.columns.push_back(writtenName(field.name));
            if (field.type.isNumber()) table.numbers.push_back(table.columns.back());
        }
        return table;
    }

    ui::PreparedQuery prepare(const std::string& text,
                              const ui::ServerNames& allowed) const override
    {
        ui::PreparedQuery prepared;
        Result<SqlJob> job = compile(text, allowed, prepared.unknownServers);
        if (!job.ok()) {
            if (prepared.unknownServers.empty()) prepared.problem = problemOfError(job.error());
            return prepared;
        }
        prepared.plan = sql::explainPlan(sql::redactedPlan(job->plan));
        if (prepared.unknownServers.empty()) prepared.query = makeTableQuery(std::move(*job));
        return prepared;
    }

    ui::PreparedQuery prepareOnViews(const std::string& select,
                                     const ui::AskEngine& job) const override
    {
        const Result<ui::PreparedQuery> prepared = prepareViewQuery(select, job);
        return prepared.ok() ? *prepared : ui::PreparedQuery{problemOfError(prepared.error())};
    }

private:
    // Contacts only known servers, and collects the others that reading would contact.
    Result<SqlJob> compile(const std::string& text, ui::ServerNames known,
                           ui::ServerNames& unknown) const
    {
        if (const auto saved = store_.entries(); saved.ok())
            for (const ui::CatalogEntry& entry : *saved)
                std::ranges::copy(serversOfAddress(entry.address),
                                  std::inserter(known, known.end()));
        const auto note = [&](const sql::Options& options) {
            for (const std::string& server : serversOfTable(options))
                if (!known.contains(server)) unknown.insert(server);
        };
        const auto permit = [&](const sql::Options& options) -> Status {
            note(options);
            if (unknown.empty()) return {};
            return Error{Errc::kUnavailable, "its server is not in the catalog: add the server"};
        };
        FS_TRY(SqlJob job, compileSqlJob(text, {.permit = permit}));
        if (std::ranges::any_of(job.sources, isStandardInput))
            return Error{Errc::kInvalid,
                         "a job cannot read standard input: choose a file or a named pipe"};
        for (const sql::SourceTable& table : job.plan.sources)
            note(table.options);
        for (const sql::LookupStep* lookup : sql::lookupsOf(job.plan))
            note(lookup->options);
        return job;
    }

    CatalogStore store_;
};

}  // namespace

std::shared_ptr<const ui::SqlService> makeSqlService(const QString& root)
{
    return std::make_shared<LocalSql>(root);
}

}  // namespace foreshard
