#include "ui/workbench/connector_address.h"

#include <QObject>
#include <QRegularExpression>
#include <QStringList>
#include <QUrl>

namespace foreshard::ui {
namespace {

ConnectorKind kindOfForm(const Connector& connector, const ConnectorForm& form)
{
    return {.title = QObject::tr(form.title),
            .scheme = QString::fromUtf8(form.scheme),
            .placeHint = QObject::tr(form.placeHint),
            .targetTitle = QObject::tr(form.targetTitle),
            .optionsHint = QString::fromUtf8(form.optionsHint),
            .userParameter = QString::fromUtf8(connector.login.user),
            .passwordParameter = QString::fromUtf8(connector.login.password),
            .onDisk = connector.location == ConnectorLocation::kPath,
            .hasTable = connector.sink && connector.sink->kind == SinkKind::kDatabase,
            .tokenParameter = QString::fromUtf8(connector.login.token),
            .loginDefaults = connector.login.defaults};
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
    std::vector<ConnectorKind> kinds;
    for (const bool first : {true, false}) {
        for (const Connector& connector : allConnectors()) {
            const ConnectorSide* side = sideOf(connector, role);
            if (side == nullptr) continue;
            for (const ConnectorForm& form : side->forms)
                if (form.listedFirst == first) kinds.push_back(kindOfForm(connector, form));
        }
    }
    kinds.push_back(
        {QObject::tr("Other"), QStringLiteral("other"), QObject::tr("complete address")});
    return kinds;
}

ConnectorAddress splitAddress(ConnectorRole role, QString uri)
{
    static const QRegularExpression kName(QStringLiteral("^([\\w-]+)="));
    ConnectorAddress address{.name = kName.match(uri).captured(1)};
    uri.remove(kName);
    address.place = uri.section(u':', 1);
    const Connector* connector = connectorOf(uri.toStdString(), role);
    if (role == ConnectorRole::kSource && connector != nullptr
        && connector->source->kind == SourceKind::kFile && !connector->source->isColumnar)
        address.format = uri.section(u':', 0, 0);
    if (uri.isEmpty() || uri == u"null:" || !address.format.isEmpty()) return address;
    for (const ConnectorKind& kind : connectorKinds(role)) {
        if (kind.optionsHint.isEmpty() || !uri.startsWith(kind.scheme + u':')) {
            ++address.kind;
            continue;
        }
        QStringList parameters = address.place.section(u'?', 1).split(u'&', Qt::SkipEmptyParts);
        address.place = address.place.section(u'?', 0, 0);
        if (kind.hasTable) {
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
    if (kind.hasTable)
        add(QStringLiteral("table"), address.target);
    else if (!address.target.isEmpty())
        uri += u'/' + address.target;
    add(kind.userParameter, address.user);
    const bool token = !kind.tokenParameter.isEmpty() && address.user.isEmpty();
    add(token ? kind.tokenParameter : kind.passwordParameter, address.password);
    if (!address.password.isEmpty() && !address.options.contains(u"settings=")) {
        for (const auto& [name, value] : kind.loginDefaults)
            if (!address.options.contains(QLatin1String(name)))
                add(QLatin1String(name), QLatin1String(value));
    }
    return parameters.isEmpty() ? uri
                                : uri + (uri.contains(u'?') ? u'&' : u'?') + parameters.join(u'&');
}

}  // namespace foreshard::ui
