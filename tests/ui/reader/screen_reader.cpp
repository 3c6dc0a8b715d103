#include "tests/ui/reader/screen_reader.h"

#include <QDBusArgument>
#include <QDBusConnection>
#include <QDBusConnectionInterface>
#include <QDBusPendingCall>
#include <QFile>
#include <QTest>

#include <vector>

namespace foreshard::ui {
namespace {

const QString kLauncher = QStringLiteral("/usr/libexec/at-spi-bus-launcher");
const QString kRegistryProgram = QStringLiteral("/usr/libexec/at-spi2-registryd");
const QString kRegistry = QStringLiteral("org.a11y.atspi.Registry");
const QString kConnection = QStringLiteral("reader");
constexpr const char* kAccessible = "org.a11y.atspi.Accessible";

// Of AtspiStateType.
constexpr uint kFocusable = 1U << 11U;
constexpr uint kSelected = 1U << 23U;
constexpr uint kShowing = 1U << 25U;

// It names no services: the bus starts nothing that would outlive the test.
constexpr const char* kSessionConfig =
    "<busconfig><type>session</type><listen>unix:runtime=yes</listen><policy context='default'>"
    "<allow send_destination='*'/><allow receive_sender='*'/><allow own='*'/></policy></busconfig>";

QDBusPendingCall send(const AccessibleAddress& whom, const char* interface, const char* method,
                      const QVariantList& arguments = {})
{
    QDBusMessage call = QDBusMessage::createMethodCall(
        whom.service, whom.path, QLatin1String(interface), QLatin1String(method));
    call.setArguments(arguments);
    return QDBusConnection(kConnection).asyncCall(call);
}

// Invalid: the thing has gone meanwhile.
QVariant answerTo(QDBusPendingCall call)
{
    call.waitForFinished();
    return call.isError() ? QVariant() : call.reply().arguments().value(0);
}

QVariant ask(const AccessibleAddress& whom, const char* interface, const char* method,
             const QVariantList& arguments = {})
{
    return answerTo(send(whom, interface, method, arguments));
}

// Many are under way at once: on a busy machine each turn takes long.
struct Questions {
    AccessibleAddress address;
    QDBusPendingCall state = send(address, kAccessible, "GetState");
    QDBusPendingCall role = send(address, kAccessible, "GetRoleName");
    QDBusPendingCall name = property("Name");
    QDBusPendingCall description = property("Description");
    QDBusPendingCall children = property("ChildCount");

    QDBusPendingCall property(const char* which) const
    {
        return send(address, "org.freedesktop.DBus.Properties", "Get",
                    {QLatin1String(kAccessible), QLatin1String(which)});
    }
    Spoken answers() const
    {
        const auto value = [](const auto& call) {
            return qvariant_cast<QDBusVariant>(answerTo(call)).variant();
        };
        const uint bits = qdbus_cast<QList<uint>>(answerTo(state)).value(0);
        return {address,
                answerTo(role).toString(),
                value(name).toString(),
                value(description).toString(),
                (bits & kShowing) != 0,
                (bits & kFocusable) != 0,
                (bits & kSelected) != 0,
                value(children).toInt()};
    }
};

AccessibleAddress nextAddress(const QDBusArgument& from)
{
    QString service;
    QDBusObjectPath path;
    from.beginStructure();
    from >> service >> path;
    from.endStructure();
    return {service, path.path()};
}

QList<AccessibleAddress> childrenOf(const AccessibleAddress& parent)
{
    const QVariant reply = ask(parent, kAccessible, "GetChildren");
    if (!reply.isValid()) return {};
    const auto list = reply.value<QDBusArgument>();
    QList<AccessibleAddress> children;
    list.beginArray();
    while (!list.atEnd())
        children.append(nextAddress(list));
    list.endArray();
    return children;
}

bool appears(const QDBusConnection& bus, const QString& service)
{
    return bus.isConnected()
           && QTest::qWaitFor([&] { return bus.interface()->isServiceRegistered(service).value(); },
                              TiedProcess::kPatienceMs);
}

}  // namespace

bool ScreenReader::canBe()
{
    return QFile::exists(kLauncher) && QFile::exists(kRegistryProgram)
           && !QStandardPaths::findExecutable(QStringLiteral("dbus-daemon")).isEmpty();
}

bool ScreenReader::start(const QString& folder)
{
    QFile config(folder + QStringLiteral("/session.conf"));
    if (!config.open(QIODevice::WriteOnly) || config.write(kSessionConfig) < 0) return false;
    config.close();
    session_.start(
        QStringLiteral("dbus-daemon"),
        {QStringLiteral("--print-address"), QStringLiteral("--config-file"), config.fileName()});
    const QByteArray sessionAddress = session_.firstLine();
    if (sessionAddress.isEmpty()) return false;
    qputenv("DBUS_SESSION_BUS_ADDRESS", sessionAddress);
    qputenv("GSETTINGS_BACKEND", "memory");
    qputenv("ATSPI_DBUS_IMPLEMENTATION", "dbus-daemon");
    qunsetenv("AT_SPI_BUS_ADDRESS");
    launcher_.startCommand(kLauncher + QStringLiteral(" --a11y=1 --screen-reader=1"));
    const QDBusConnection session = QDBusConnection::sessionBus();
    const QString launcher = QStringLiteral("org.a11y.Bus");
    if (!appears(session, launcher)) return false;
    const QDBusMessage address = session.call(QDBusMessage::createMethodCall(
        launcher, QStringLiteral("/org/a11y/bus"), launcher, QStringLiteral("GetAddress")));
    QDBusConnection bus =
        QDBusConnection::connectToBus(address.arguments().value(0).toString(), kConnection);
    registry_.startCommand(kRegistryProgram);
    if (!appears(bus, kRegistry)) return false;
    // A program tells only what somebody listens to.
    for (const char* event : {"object:", "focus:", "window:"})
        ask({kRegistry, QStringLiteral("/org/a11y/atspi/registry")}, "org.a11y.atspi.Registry",
            "RegisterEvent", {QLatin1String(event)});
    // QtDBus has no other form of connection.
    return bus.connect({}, {}, QStringLiteral("org.a11y.atspi.Event.Object"),
                       QStringLiteral("StateChanged"), this, SLOT(hearState(QDBusMessage)));
}

void ScreenReader::hearState(const QDBusMessage& message)
{
    const QVariantList said = message.arguments();
    if (said.value(0).toString() == u"focused" && said.value(1).toInt() == 1)
        focused_ = {message.service(), message.path()};
}

Spoken ScreenReader::read(const AccessibleAddress& address) const
{
    return address.path.isEmpty() ? Spoken{} : Questions{address}.answers();
}

void ScreenReader::collect(const AccessibleAddress& parent, QList<Spoken>& all) const
{
    std::vector<Questions> asked;
    for (const AccessibleAddress& child : childrenOf(parent))
        asked.push_back({child});
    for (const Questions& one : asked) {
        const Spoken thing = one.answers();
        if (!thing.showing) continue;
        all.append(thing);
        if (thing.children > 0 && thing.role != u"table") collect(thing.address, all);
    }
}

QList<Spoken> ScreenReader::shown() const
{
    QList<Spoken> all;
    for (const AccessibleAddress& program :
         childrenOf({kRegistry, QStringLiteral("/org/a11y/atspi/accessible/root")}))
        collect(program, all);
    return all;
}

Spoken ScreenReader::cell(const Spoken& table, int row, int column) const
{
    const QVariant reply =
        ask(table.address, "org.a11y.atspi.Table", "GetAccessibleAt", {row, column});
    return reply.isValid() ? read(nextAddress(reply.value<QDBusArgument>())) : Spoken{};
}

void ScreenReader::press(const Spoken& thing) const
{
    ask(thing.address, "org.a11y.atspi.Action", "DoAction", {0});
}

void ScreenReader::focus(const Spoken& thing) const
{
    ask(thing.address, "org.a11y.atspi.Component", "GrabFocus");
}

}  // namespace foreshard::ui
