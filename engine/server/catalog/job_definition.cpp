#include "engine/server/catalog/job_definition.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/rows/key_hash.h"

#include <charconv>
#include <set>

namespace foreshard::catalog {
namespace {

constexpr std::uint32_t kJobPartitionsMax = 64;
constexpr auto kSqlSettings = std::to_array<std::string_view>(
    {"consistency", "join_ttl", "on_error", "plan", "state_ttl", "time_zone"});
constexpr auto kFlagOptions =
    std::to_array<std::string_view>({"follow", "latency_budget", "max_rejects", "on_bad_change",
                                     "policy", "shards", "state_memory"});

// In the catalog's order, and then the object itself.
std::vector<const CatalogObject*> withDependencies(const JobCatalog& catalog,
                                                   const CatalogObject& object)
{
    std::set<ObjectId> needed(object.reads.begin(), object.reads.end());
    std::vector<const CatalogObject*> objects{&object};
    for (auto one = catalog.objects.rbegin(); one != catalog.objects.rend(); ++one) {
        if (!needed.contains(one->id)) continue;
        needed.insert(one->reads.begin(), one->reads.end());
        objects.insert(objects.begin(), &*one);
    }
    return objects;
}

// A job has no schemas, ignores the case of names, and prefers a query of WITH to a table.
std::map<ObjectId, std::string> namesInJob(const std::vector<const CatalogObject*>& objects)
{
    constexpr std::size_t kKeptNameBytes = 50;
    std::multiset<std::string> taken;
    for (const CatalogObject* const object : objects) {
        if (nameGroupOf(object->kind) != ObjectKind::kTable) continue;
        taken.insert(lowerCase(object->name));
        const Tokens words = tokensOf(object->definition);
        for (std::size_t i = 1; i + 2 < words.size() && object->kind != ObjectKind::kTable; ++i)
            if (pg::isAnyOf(words[i - 1], {"with", "recursive", ","})
                && pg::isAnyOf(words[i + 1], {"as", "("}))
                taken.insert(lowerCase(words[i].text));
    }
    std::map<ObjectId, std::string> names;
    for (const CatalogObject* const object : objects) {
        std::string name = object->name;
        const auto isOdd = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; };
        std::ranges::replace_if(name, isOdd, '_');
        if (name != object->name || taken.count(lowerCase(name)) > 1)
            name = name.substr(0, kKeptNameBytes) + '_' + std::to_string(object->id);
        names[object->id] = std::move(name);
    }
    return names;
}

class JobWriter {
public:
    JobWriter(const JobCatalog& catalog, const CatalogObject& object, const TableStreams* streams,
              std::uint64_t generation)
        : catalog_(catalog),
          objects_(withDependencies(catalog, object)),
          names_(namesInJob(objects_)),
          streams_(streams),
          generation_(generation)
    {
    }

    Result<JobDefinition> write()
    {
        const CatalogObject& last = *objects_.back();
        job_.sql = kJobDialect;
        if (last.kind != ObjectKind::kTable) FS_TRY_STATUS(takeJobOptions(last));
        for (const CatalogObject* const object : objects_) {
            if (object->kind == ObjectKind::kFunction)
                job_.sql += createStatementOf(catalog_, *object) + ";\n";
            else if (object->kind == ObjectKind::kTable)
                FS_TRY_STATUS(addTable(*object));
            else if (object->kind == ObjectKind::kSink)
                FS_TRY_STATUS(addSink(*object));
            else if (object->kind != ObjectKind::kSecret)
                job_.sql +=
                    std::string(object == &last ? "CREATE MATERIALIZED VIEW " : "CREATE VIEW ")
                    + nameOf(*object) + ' ' + object->target + " AS " + named(object->definition)
                    + ";\n";
        }
        if (last.kind == ObjectKind::kTable) job_.sql += "SELECT * FROM " + nameOf(last) + ";\n";
        return std::move(job_);
    }

private:
    std::string nameOf(const CatalogObject& object) const
    {
        return object.kind == ObjectKind::kSecret ? inQuotes(object.definition, '\'')
                                                  : pg::quotedName(names_.at(object.id));
    }
    std::string named(const std::string& text) const
    {
        return withNames(text, catalog_, [this](const CatalogObject& one) {
            return names_.contains(one.id) ? nameOf(one) : inQuotes(referenceTo(one.id), '"');
        });
    }

    Status takeJobOptions(const CatalogObject& object)
    {
        FS_TRY(const WrittenOptions options, readOptions(tokensOf(object.options)));
        for (const auto& [name, value] : options) {
            const std::string& text = value[0].text;
            if (std::ranges::count(kSqlSettings, name) > 0)
                job_.sql += "SET " + name + " = " + value[0].sql + ";\n";
            std::string flag = name;
            std::ranges::replace(flag, '_', '-');
            if (std::ranges::count(kFlagOptions, name) > 0) job_.flags[flag] = text;
            if (name == "rewrite") FS_TRY_STATUS(takeRewrite(object, lowerCase(text)));
            if (name != "partitions") continue;
            job_.choosesPartitions = false;
            const char* const end = text.data() + text.size();
            if (std::from_chars(text.data(), end, job_.partitions = 0).ptr != end
                || job_.partitions == 0 || job_.partitions > kJobPartitionsMax)
                return Error{Errc::kInvalid, "the option partitions is invalid"}.withAdvice(
                    "use a number from 1 to " + std::to_string(kJobPartitionsMax));
        }
        return {};
    }

    Status takeRewrite(const CatalogObject& object, const std::string& value)
    {
        job_.rewrites = value == "true";
        if (object.kind == ObjectKind::kSink && (job_.rewrites || value == "false")) return {};
        return Error{Errc::kInvalid, "the option rewrite is invalid"}.withAdvice(
            "use true or false, and only for a sink");
    }

    Status addTable(const CatalogObject& table)
    {
        std::string columns = table.definition;
        std::string options = named(table.options);
        if (table.stream != 0) {
            FS_TRY(const TableColumns list, TableColumns::read(tokensOf(table.definition)));
            FS_CHECK(streams_ != nullptr);
            columns = list.withoutDefaults;
            options = streams_->sourceOptions(table.stream);
            // No value may be taken for Debezium's placeholder.
            if (!shapeOf(table).primaryKey.empty())
                options += ", format = 'debezium-json', unavailable_value = 'unavailable-"
                           + std::to_string(table.stream) + '\'';
            job_.streams[names_.at(table.id)] = table.stream;
        }
        FS_TRY(const WrittenOptions written, readOptions(tokensOf(table.options)));
        const Token* const connector = optionNamed(written, "connector");
        const Token* const url = optionNamed(written, "url");
        // Each job has its own slot in each database, under a name by which it can be dropped.
        if (connector != nullptr && url != nullptr && sameName(connector->text, "postgres-cdc"))
            options +=
                ", slot = 'foreshard_" + std::to_string(generation_ ^ textHash(url->text)) + '\'';
        job_.sql += "CREATE TABLE " + nameOf(table) + (columns.empty() ? "" : " (" + columns + ')')
                    + " WITH (" + options + ");\n";
        return {};
    }

    Status addSink(const CatalogObject& sink)
    {
        for (const CatalogObject& other : catalog_.objects) {
            if (other.kind != ObjectKind::kSink) continue;
            if (other.schema == sink.schema && other.name == sink.name)
                job_.replacedStream = other.job.sinkStream;
            else
                job_.otherWriters[other.job.sinkStream] = catalog_.titleOf(other);
        }
        FS_TRY(WrittenOptions options, readOptions(tokensOf(sink.options)));
        std::erase_if(options, [](const WrittenOption& one) { return isJobOption(one.name); });
        if (sink.target.empty())
            job_.sql +=
                "CREATE TABLE " + nameOf(sink) + " WITH (" + named(optionsText(options)) + ");\n";
        job_.sql += "INSERT INTO " + (sink.target.empty() ? nameOf(sink) : named(sink.target)) + ' '
                    + named(sink.definition) + ";\n";
        return {};
    }

    const JobCatalog& catalog_;
    std::vector<const CatalogObject*> objects_;
    std::map<ObjectId, std::string> names_;
    const TableStreams* streams_;
    std::uint64_t generation_;
    JobDefinition job_;
};

}  // namespace

std::vector<std::string> tuningFlags()
{
    return {"latency-budget", "max-rejects", "on-bad-change", "policy", "state-memory"};
}

bool isJobOption(const std::string& name)
{
    return name == "partitions" || name == "rewrite" || std::ranges::count(kSqlSettings, name) > 0
           || std::ranges::count(kFlagOptions, name) > 0;
}

std::string jobOptionNames()
{
    std::vector<std::string> names{"partitions"};
    names.insert(names.end(), kFlagOptions.begin(), kFlagOptions.end());
    names.insert(names.end(), kSqlSettings.begin(), kSqlSettings.end());
    return sql::planner::listText(names);
}

Result<JobDefinition> JobDefinition::of(const JobCatalog& catalog, const CatalogObject& object,
                                        const TableStreams* streams, std::uint64_t generation)
{
    return JobWriter(catalog, object, streams, generation).write();
}

Result<SqlJob> JobDefinition::compile() const
{
    Result<SqlJob> job = compileSqlJob(sql);
    if (job.ok()) return job;
    return job.error().withoutPosition();
}

std::string functionsText(const JobCatalog& catalog, const CatalogObject& object)
{
    std::string text = kJobDialect;
    for (const CatalogObject* const one : withDependencies(catalog, object))
        text += createStatementOf(catalog, *one) + ";\n";
    return text;
}

}  // namespace foreshard::catalog
