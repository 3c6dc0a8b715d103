#include "ui/start/connector_address.h"

#include <QObject>
#include <QRegularExpression>
#include <QStringList>
#include <QUrl>

namespace foreshard::ui {
namespace {

bool hasTable(const ConnectorKind& kind)
{
    return kind.scheme == u"sqlite" || kind.scheme == u"postgres";
}

QString takeParameter(QStringList& parameters, const QString& name)
{
    for (qsizetype i = 0; i < parameters.size() && !name.isEmpty(); ++i)
        if (parameters[i].startsWith(name + u'='))
            return QUrl::fromPercentEncoding(parameters.takeAt(i).section(u'=', 1).toUtf8());
    return {};
}

}  // namespace

std::vector<ConnectorKind> connectorKinds(ConnectorRole role)
{
    const bool source = role == ConnectorRole::kSource;
    const QString servers = QObject::tr("servers, as host:port");
    const QString options =
        source ? QStringLiteral("start=latest&format=json") : QStringLiteral("mode=immediate");
    const ConnectorKind kafka{QStringLiteral("Kafka"),
                              QStringLiteral("kafka"),
                              servers,
                              QObject::tr("Topic"),
                              options,
                              QStringLiteral("sasl.username"),
                              QStringLiteral("sasl.password")};
    const ConnectorKind nats{QStringLiteral("NATS JetStream"),
                             QStringLiteral("nats"),
                             servers,
                             source ? QObject::tr("Stream") : QObject::tr("Subject"),
                             options,
                             QStringLiteral("auth.user"),
                             QStringLiteral("auth.password")};
    const ConnectorKind zmq{QStringLiteral("ZeroMQ"),
                            QStringLiteral("zmq"),
                            QObject::tr("endpoint, as ipc:///path"),
                            {},
                            source ? QStringLiteral("format=lines") : options};
    const ConnectorKind other{QObject::tr("Other"), QStringLiteral("other"),
                              QObject::tr("complete address")};
    if (source)
        return {{.title = QObject::tr("File or folder"),
                 .scheme = QStringLiteral("file"),
                 .placeHint = QObject::tr("a CSV, JSON or log file, a folder, or a pattern with *"),
                 .onDisk = true},
                kafka,
                nats,
                zmq,
                {QObject::tr("Generator"),
                 QStringLiteral("synth"),
                 QObject::tr("shop or mixed"),
                 {},
                 QStringLiteral("rate=1000")},
                other};
    const auto file = [](const QString& title, const char* scheme, const QString& target,
                         const char* hint) {
        return ConnectorKind{title,
                             QLatin1String(scheme),
                             QObject::tr("path of the file to write"),
                             target,
                             QLatin1String(hint),
                             {},
                             {},
                             true};
    };
    return {{QObject::tr("None"),
             {},
             QObject::tr("The results stay in the data directory, and can be exported.")},
            file(QStringLiteral("SQLite"), "sqlite", QObject::tr("Table"), "form=log"),
            file(QObject::tr("CSV file"), "csv", {}, "rotate=100MB"),
            file(QObject::tr("JSON Lines file"), "jsonl", {}, "rotate=100MB"),
            {QStringLiteral("PostgreSQL"), QStringLiteral("postgres"),
             QStringLiteral("host=\u2026 port=5432 dbname=\u2026"), QObject::tr("Table"),
             QStringLiteral("sslmode=require"), QStringLiteral("user"), QStringLiteral("password")},
            kafka,
            nats,
            zmq,
            other};
}

ConnectorAddress splitAddress(ConnectorRole role, QString uri)
{
    static const QRegularExpression kName(QStringLiteral("^([\\w-]+)="));
    static const QRegularExpression kFile(QStringLiteral("^(csv|jsonl|json|lines):"));
    ConnectorAddress address{.name = kName.match(uri).captured(1)};
    uri.remove(kName);
    address.place = uri.section(u':', 1);
    if (role == ConnectorRole::kSource) address.format = kFile.match(uri).captured(1);
    if (uri.isEmpty() || uri == u"null:" || !address.format.isEmpty()) return address;
    for (const ConnectorKind& kind : connectorKinds(role)) {
        if (kind.optionsHint.isEmpty() || !uri.startsWith(kind.scheme + u':')) {
            ++address.kind;
            continue;
        }
        QStringList parameters = address.place.section(u'?', 1).split(u'&', Qt::SkipEmptyParts);
        address.place = address.place.section(u'?', 0, 0);
        if (hasTable(kind)) {
            address.target = takeParameter(parameters, QStringLiteral("table"));
        } else if (!kind.targetTitle.isEmpty() && address.place.contains(u'/')) {
            address.target = address.place.section(u'/', -1);
            address.place = address.place.section(u'/', 0, -2);
        }
        address.user = takeParameter(parameters, kind.userParameter);
        address.password = takeParameter(parameters, kind.passwordParameter);
        address.options = parameters.join(u'&');
        return address;
    }
    return {.kind = address.kind - 1, .name = address.name, .place = uri};
}

QString joinAddress(ConnectorRole role, const ConnectorAddress& address)
{
    const ConnectorKind kind = connectorKinds(role).at(static_cast<std::size_t>(address.kind));
    if (kind.scheme.isEmpty() || (role == ConnectorRole::kSource && address.place.isEmpty()))
        return {};
    QString uri = address.name.isEmpty() ? QString() : address.name + u'=';
    if (kind.scheme == u"other") return uri + address.place;
    if (kind.scheme == u"file")
        return uri + (address.format.isEmpty() ? QStringLiteral("csv") : address.format) + u':'
               + address.place;
    uri += kind.scheme + u':' + address.place;
    QStringList parameters = address.options.split(u'&', Qt::SkipEmptyParts);
    const auto add = [&parameters](const QString& name, const QString& value) {
        if (!value.isEmpty())
            parameters << name + u'=' + QLatin1String(QUrl::toPercentEncoding(value));
    };
    if (hasTable(kind))
        add(QStringLiteral("table"), address.target);
    else if (!address.target.isEmpty())
        uri += u'/' + address.target;
    add(kind.userParameter, address.user);
    const bool token = kind.scheme == u"nats" && address.user.isEmpty();
    add(token ? QStringLiteral("auth.token") : kind.passwordParameter, address.password);
    // Kafka's client ignores a login unless the protocol is one with SASL.
    if (kind.scheme == u"kafka" && !address.password.isEmpty()
        && !address.options.contains(u"settings=")) {
        if (!address.options.contains(u"security.protocol="))
            add(QStringLiteral("security.protocol"), QStringLiteral("sasl_ssl"));
        if (!address.options.contains(u"sasl.mechanism"))
            add(QStringLiteral("sasl.mechanism"), QStringLiteral("PLAIN"));
    }
    return parameters.isEmpty() ? uri
                                : uri + (uri.contains(u'?') ? u'&' : u'?') + parameters.join(u'&');
}

}  // namespace foreshard::ui
