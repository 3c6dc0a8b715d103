#include "engine/connectors/broker/schema_cache.h"

#include "engine/connectors/format/readable.h"

namespace foreshard {
namespace {

constexpr std::size_t kCachedSchemasMax = 4096;

}  // namespace

SchemaCache::SchemaCache(const FeedOptions& options, std::function<bool()> isClosed)
    : registry_(options, std::move(isClosed)), options_(options.registry)
{
    rules_.forCut = !options.until.empty();
    rules_.namesRoot = options_.readsRecordName && !rules_.forCut;
}

Result<MessageReader*> SchemaCache::readerOf(std::uint32_t id, BytesView topic, bool isKey)
{
    auto known = entries_.find(std::tuple(id, isKey, std::string(topic)));
    if (known == entries_.end()) {
        Entry entry;
        entry.status = load(id, std::string(topic), isKey, entry);
        if (!entry.status.ok() && isRegistryFailure(entry.status.error()))
            return entry.status.error();
        if (entries_.size() == kCachedSchemasMax) entries_.clear();
        known = entries_.emplace(std::tuple(id, isKey, std::string(topic)), std::move(entry)).first;
    }
    const Status& status = known->second.status;
    if (status.ok()) return known->second.reader.get();
    return Error{Errc::kNotFound, "schema " + std::to_string(id) + " cannot be used: "
                                      + readable(status.error().message, 300)};
}

Status SchemaCache::load(std::uint32_t id, const std::string& topic, bool isKey, Entry& entry)
{
    const std::string subject = topic + (isKey ? "-key" : "-value");
    FS_TRY(entry.writer, registry_.fetch(id, subject));
    if (entry.writer.type == "JSON") return {};
    const bool isAvro = entry.writer.type != "PROTOBUF";
    const DecodingRules ofKeys{.isKey = true, .forCut = rules_.forCut};
    auto reader =
        (isAvro ? makeAvroReader : makeProtobufReader)(entry.writer.texts, isKey ? ofKeys : rules_);
    if (!reader.ok()) return reader.error().withCode(Errc::kUnsupported);
    entry.reader = std::move(*reader);
    if (!isAvro || isKey || rules_.forCut) return {};
    if (options_.readerId) return resolveAgainstId(*options_.readerId, subject, entry);
    return options_.readerIsLatest ? resolveAgainstLatest(topic, entry) : Status{};
}

Status SchemaCache::resolveAgainstId(std::uint32_t id, const std::string& subject, Entry& entry)
{
    const Result<RegisteredSchema> schema = registry_.fetch(id, subject);
    if (!schema.ok() && isRegistryFailure(schema.error())) return schema.error();
    const Result<bool> resolved =
        schema.ok() ? resolve(std::make_shared<RegisteredSchema>(*schema), entry) : schema.error();
    if (resolved.ok()) return {};
    return resolved.error()
        .withCode(Errc::kInvalid)
        .during("reader-schema=" + std::to_string(id))
        .withAdvice("use the id of an Avro schema in this registry");
}

Status SchemaCache::resolveAgainstLatest(const std::string& topic, Entry& entry)
{
    // The three subject name strategies of Confluent's serializers.
    std::vector<std::string> subjects = {topic + "-value"};
    if (const std::string record = entry.reader->recordName(); !record.empty())
        subjects.insert(subjects.end(), {topic + '-' + record, record});
    for (const std::string& subject : subjects) {
        Result<RegisteredSchema> fetched = registry_.fetchLatest(subject);
        if (!fetched.ok() && fetched.error().code == Errc::kUnavailable) return fetched.error();
        // A login may be limited to reading schemas by id.
        if (!fetched.ok() || fetched->type != "AVRO") continue;
        const auto latest = std::make_shared<const RegisteredSchema>(std::move(*fetched));
        const Result<bool> resolved = resolve(latest, entry);
        if (!resolved.ok())
            return resolved.error()
                .during("subject " + readable(subject))
                .withAdvice("add reader-schema=ID or reader-schema=writer to the source");
        if (!*resolved) continue;
        entry.subject = subject;
        for (auto& [key, older] : entries_)
            if (older.subject == subject && *older.resolvedAgainst != *latest)
                FS_TRY_STATUS(resolve(latest, older));
        break;
    }
    return {};
}

Result<bool> SchemaCache::resolve(const std::shared_ptr<const RegisteredSchema>& schema,
                                  Entry& entry) const
{
    DecodingRules rules = rules_;
    rules.readerSchema = schema->texts;
    FS_TRY(auto reader, makeAvroReader(entry.writer.texts, rules));
    if (!reader->isResolved()) return false;
    entry.reader = std::move(reader);
    entry.resolvedAgainst = schema;
    return true;
}

}  // namespace foreshard
