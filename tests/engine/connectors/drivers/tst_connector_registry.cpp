// What holds for every connector. A new connector needs a row in kConnectorExamples.
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/drivers/driver.h"
#include "engine/connectors/source/synth.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/query/pipeline/table/table_options.h"

#include <QtTest>

#include <algorithm>

using namespace foreshard;

namespace {

struct ConnectorExample {
    std::string uri;
    sql::Options source = {};  // the options that CREATE TABLE requires
    sql::Options sink = {};
};

// None of these addresses is opened.
const std::map<std::string_view, ConnectorExample> kConnectorExamples = {
    {"blackhole", {"null:"}},
    {"file", {"csv:a.csv", {{"path", "a.csv"}}, {{"path", "a.csv"}}}},
    {"parquet", {"parquet:a"}},
    {"parquet+s3", {"parquet+s3://bucket/a"}},
    {"stdin", {"-", {{"format", "lines"}}}},
    {"sqlite", {"sqlite:a.db", {}, {{"path", "a.db"}}}},
    {"postgres", {"postgres:host=h?table=totals", {}, {{"url", "host=h"}}}},
    {"postgres-cdc", {"postgres-cdc:host=h?table=orders", {{"url", "host=h"}, {"table", "t"}}}},
    {"kafka",
     {"kafka:h/t", {{"brokers", "h"}, {"topic", "t"}}, {{"brokers", "h"}, {"topic", "t"}}}},
    {"nats", {"nats:h/t", {{"url", "h"}, {"stream", "t"}}, {{"url", "h"}, {"subject", "t"}}}},
    {"zmq", {"zmq:ipc:///a", {{"endpoint", "ipc:///a"}}, {{"endpoint", "ipc:///a"}}}},
    {"synth", {"synth:mixed"}},
};

bool hasText(const std::string& text, const std::string& part)
{
    return text.find(part) != std::string::npos;
}

std::string withQueryPart(const std::string& uri, const std::string& part)
{
    return hasText(uri, part) ? uri : uri + (hasText(uri, "?") ? '&' : '?') + part;
}

std::string sqlSpelling(std::string_view option)
{
    std::string name(option);
    std::ranges::replace(name, '-', '_');
    return name;
}

std::string documentText(const QString& folder, const QString& pattern)
{
    std::string text;
    for (const QFileInfo& page :
         QDir(QStringLiteral(FORESHARD_SOURCE_DIR "/") + folder).entryInfoList({pattern})) {
        QFile file(page.filePath());
        if (file.open(QIODevice::ReadOnly)) text += file.readAll().toStdString();
    }
    return text;
}

// One connector as a source or as a sink.
struct ConnectorUse {
    const Connector& connector;
    ConnectorRole role;
    const ConnectorSide& side;
    const ConnectorExample& example;

    // Validates `uri` as a job does, and returns the name under which it is shown and stored.
    Result<std::string> accept(const std::string& uri) const
    {
        if (role == ConnectorRole::kSink) {
            FS_TRY(const SinkUri sink, resolveSinkUri(uri));
            return sink.uri;
        }
        FS_TRY(const SourceUri source, parseSourceUri(uri));
        FS_TRY_STATUS(checkSourceOptions(uri));
        if (source.kind == SourceKind::kSynth) FS_TRY_STATUS(synthOptions(source, {}));
        return withoutSecrets(uri);
    }

    // `query`: further options, written as the parameters of an address.
    Result<std::string> uriOfTable(const std::string& query) const
    {
        sql::Options options = role == ConnectorRole::kSink ? example.sink : example.source;
        options["connector"] = connector.name;
        for (const std::string_view part : splitAt(query, '&'))
            options[sqlSpelling(part.substr(0, part.find('=')))] = part.substr(part.find('=') + 1);
        if (role == ConnectorRole::kSink) return sql::sinkOfTable(options);
        FS_TRY(const NamedSource source, sql::sourceOfTable(options));
        return source.uri;
    }
};

std::vector<ConnectorUse> connectorUses()
{
    std::vector<ConnectorUse> uses;
    for (const Connector& connector : allConnectors())
        for (const ConnectorRole role : {ConnectorRole::kSource, ConnectorRole::kSink})
            if (const ConnectorSide* side = sideOf(connector, role))
                uses.push_back({connector, role, *side, kConnectorExamples.at(connector.name)});
    return uses;
}

std::string textOrError(const Result<std::string>& result)
{
    return result.ok() ? *result : result.error().message;
}

}  // namespace

class ConnectorRegistryTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase() { QCOMPARE(allConnectors().size(), kConnectorExamples.size()); }

    void namesAndPrefixes_leadToTheirConnector()
    {
        for (const ConnectorUse& use : connectorUses()) {
            QVERIFY(connectorNamed(use.connector.name) == &use.connector);
            QVERIFY(connectorOf(use.example.uri, use.role) == &use.connector);
            for (const std::string_view prefix : use.side.prefixes)
                QVERIFY(connectorOf(prefix) == &use.connector);
            QVERIFY(hasText(textOrError(use.accept("unknown:x")), use.side.usage));
        }
    }

    void driver_hasTheFunctionsThatItsDescriptorNeeds()
    {
        for (const Connector& connector : allConnectors()) {
            const auto& [source, sink, storeSecrets, catalog] = driverOf(connector);
            const bool onServer = connector.location == ConnectorLocation::kServer;
            QCOMPARE(source.test != nullptr, connector.source.has_value());
            QCOMPARE(sink.test != nullptr, connector.sink.has_value());
            QCOMPARE(storeSecrets != nullptr, onServer);
            QCOMPARE(connector.isSecret(connector.login.password), onServer);
            if (connector.source && onServer)
                QVERIFY(source.check && source.publicName && source.previewUri && source.open);
            if (!connector.sink) continue;
            QCOMPARE(sink.makeStore && sink.resolve,
                     hasStore({.kind = connector.sink->kind, .target = {}}));
            QCOMPARE(sink.open != nullptr, connector.sink->kind == SinkKind::kFile);
        }
    }

    void everyOption_isAcceptedInAnAddressAndInSql()
    {
        for (const ConnectorUse& use : connectorUses()) {
            for (const ConnectorOption& option : use.side.options) {
                const std::string query = std::string(option.name) + '=' + option.example;
                const std::string base = use.example.uri.starts_with(option.onlyPrefix)
                                             ? use.example.uri
                                             : option.onlyPrefix;
                const Result<std::string> accepted = use.accept(withQueryPart(base, query));
                QVERIFY2(accepted.ok(), textOrError(accepted).c_str());
                if (use.side.uriOfTable == nullptr) continue;
                const std::string uri = textOrError(use.uriOfTable(query));
                QVERIFY2(use.accept(uri).ok(), uri.c_str());
                QVERIFY2(hasText(percentDecoded(uri), query.substr(0, query.find('&'))),
                         uri.c_str());
            }
        }
    }

    void undeclaredOption_isRefused()
    {
        for (const ConnectorUse& use : connectorUses()) {
            // In the path of a file source, ? is a wildcard.
            if (use.role == ConnectorRole::kSink || use.connector.source->kind != SourceKind::kFile)
                QVERIFY2(!use.accept(withQueryPart(use.example.uri, "colour=red")).ok(),
                         use.side.usage);
            if (use.side.uriOfTable != nullptr)
                QVERIFY(hasText(textOrError(use.uriOfTable("colour=red")), "no option 'colour'"));
        }
    }

    void everyOption_isDocumented()
    {
        const std::string tables =
            documentText(QStringLiteral("docs/appendix/lists"), QStringLiteral("connector-*.md"));
        const std::string pages =
            documentText(QStringLiteral("docs/reference/connectors"), QStringLiteral("*.md"))
            + documentText(QStringLiteral("docs/appendix/connectors"), QStringLiteral("*.md"))
            + documentText(QStringLiteral("app/cli"), QStringLiteral("manual.txt"));
        for (const ConnectorUse& use : connectorUses()) {
            const auto isInSqlReference = [&](std::string_view name) {
                return use.side.uriOfTable == nullptr
                       || hasText(tables, '`' + std::string(name) + '`');
            };
            QVERIFY2(isInSqlReference(use.connector.name), use.side.usage);
            for (const ConnectorOption& option : use.side.options) {
                const auto follows = [&](char c) {
                    return hasText(pages, c + std::string(option.name) + '=');
                };
                QVERIFY2(follows('`') || follows('?') || follows('&'), option.name);
                QVERIFY2(isInSqlReference(sqlSpelling(option.name)), option.name);
            }
        }
    }

    void everySecret_isMissingFromNamesAndErrors()
    {
        for (const ConnectorUse& use : connectorUses()) {
            for (const std::string_view secret : use.connector.secrets) {
                const std::string uri =
                    withQueryPart(use.example.uri, std::string(secret) + "=hush");
                QCOMPARE(textOrError(use.accept(uri)), use.example.uri);
                for (const char* mistake : {"&colour=red", "&hush", "&=hush"}) {
                    const Result<std::string> refused = use.accept(uri + mistake);
                    QVERIFY2(!refused.ok() && !hasText(refused.error().message, "hush"),
                             uri.c_str());
                    if (use.role == ConnectorRole::kSource)
                        QVERIFY(!hasText(withoutSecrets(uri + mistake), "hush"));
                }
            }
        }
    }

    void everySecret_isMissingFromAStoredPlan()
    {
        for (const ConnectorUse& use : connectorUses()) {
            for (const std::string_view secret : use.connector.secrets) {
                const std::string name(secret);
                sql::Plan plan;
                plan.text = "CREATE TABLE t WITH ('" + name + "' = 'hush', topic = 'shown')";
                plan.outputs.emplace_back().options = {
                    {name, "hush"}, {"uri", withQueryPart(use.example.uri, name + "=hush")}};
                const sql::Plan stored = sql::redactedPlan(plan);
                QVERIFY(hasText(stored.text, "shown") && !hasText(stored.text, "hush"));
                for (const auto& option : stored.outputs.front().options)
                    QCOMPARE(option.second, "***");
            }
        }
    }

    void everySecret_movesOutOfASavedAddress()
    {
        std::string file;
        const StoreSecret store = [&file](const std::string& text) {
            file = text;
            return std::string("/private/file");
        };
        for (const ConnectorUse& use : connectorUses()) {
            QCOMPARE(textOrError(withStoredSecrets(use.example.uri, use.role, store)),
                     use.example.uri);
            for (const std::string_view secret : use.connector.secrets) {
                file.clear();
                std::string uri = withQueryPart(use.example.uri, std::string(secret) + "=hush");
                if (use.role == ConnectorRole::kSink) uri += "&view=daily";
                const Result<std::string> saved = withStoredSecrets(uri, use.role, store);
                QVERIFY2(!hasText(textOrError(saved), "hush"), uri.c_str());
                // A password file of libpq has no field for this one.
                QCOMPARE(saved.ok(), secret != "sslpassword");
                if (!saved.ok()) continue;
                QVERIFY(hasText(file, "hush") && hasText(*saved, "=/private/file"));
                QCOMPARE(textOrError(use.accept(*saved)), use.example.uri);
                if (use.role == ConnectorRole::kSink)
                    QCOMPARE(parseSinkUri(*saved)->output, "daily");
            }
        }
    }
};

QTEST_GUILESS_MAIN(ConnectorRegistryTest)
#include "tst_connector_registry.moc"
