// foreshard-console: reads the command line and starts the console.
#include "app/console/console.h"
#include "app/console/options.h"
#include "engine/server/host/program_paths.h"
#include "engine/common/env/zmq/last_words.h"
#include "engine/common/model/plain_text.h"
#include "ui/bridge/console_settings.h"
#include "ui/start/form_parts.h"
#include "ui/theme/theme.h"
#include "ui/theme/translation.h"
#include "ui/widgets/named_labels.h"
#include "ui/widgets/scroll_area_accessible.h"
#include "ui/widgets/wheel_guard.h"

#include <QApplication>
#include <QCommandLineParser>
#include <QLocale>
#include <QRegularExpression>
#include <QThreadPool>

#include <clocale>
#include <csignal>
#include <cstdio>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>

using namespace foreshard;

namespace {

volatile std::sig_atomic_t stopAsked = 0;

int fail(const Error& error, int code)
{
    std::fprintf(stderr, "foreshard-console: %s\n", printable(error.message).c_str());
    return code;
}

std::vector<ui::SavedCluster> profiles() { return EntryList(userJobOptions()).all(); }

// Of several with one name, the one that was used last.
std::optional<ui::SavedCluster> profileNamed(const QString& name)
{
    for (const ui::SavedCluster& cluster : profiles())
        if (ui::titleOf(cluster) == name) return cluster;
    return std::nullopt;
}

QString unknownProfile(const QString& name)
{
    QStringList names;
    for (const ui::SavedCluster& cluster : profiles())
        names << ui::titleOf(cluster);
    return QStringLiteral("no saved cluster is called '%1': %2")
        .arg(name, names.isEmpty() ? QStringLiteral("save one with Connect")
                                   : QStringLiteral("use one of ") + names.join(u", "));
}

// What the options name; nothing: what was open last.
std::optional<ui::SavedCluster> namedCluster(const QCommandLineParser& parser)
{
    const ui::ClusterMode mode = parser.isSet(QStringLiteral("read-only"))
                                     ? ui::ClusterMode::kReadOnly
                                     : ui::ClusterMode::kFree;
    const QString keys = ui::absolutePathOf(parser.value(QStringLiteral("keys")));
    if (parser.isSet(QStringLiteral("profile"))) {
        std::optional<ui::SavedCluster> saved =
            profileNamed(parser.value(QStringLiteral("profile")));
        if (saved && mode == ui::ClusterMode::kReadOnly) saved->mode = mode;
        if (saved && !keys.isEmpty()) saved->keys = keys;
        return saved;
    }
    for (const auto& [option, kind] : {std::pair{QStringLiteral("open"), ui::ClusterKind::kOpen},
                                       {QStringLiteral("connect"), ui::ClusterKind::kConnect}}) {
        if (parser.isSet(option))
            return ui::SavedCluster{kind, parser.value(option), {}, mode, {}, keys};
    }
    const bool demo = parser.isSet(QStringLiteral("demo"))
                      || parser.isSet(QStringLiteral("scenario"))
                      || parser.isSet(QStringLiteral("screenshot"));
    if (demo)
        return ui::SavedCluster{.where = parser.value(QStringLiteral("scenario")), .mode = mode};
    return std::nullopt;
}

std::optional<ui::ThemeKind> themeNamed(const QString& name)
{
    for (const ui::ThemeKind kind : {ui::ThemeKind::kSystem, ui::ThemeKind::kDark,
                                     ui::ThemeKind::kLight, ui::ThemeKind::kHighContrast}) {
        if (ui::themeKindName(kind) == name) return kind;
    }
    return std::nullopt;
}

// What is asked for, was chosen in the window, or is the desktop's. Nothing: there is no such one.
std::optional<QString> languageOf(const QCommandLineParser& parser, bool persists)
{
    const QString asked = parser.value(QStringLiteral("language"));
    const QString kept = persists ? ui::savedLanguage() : QString();
    if (asked.isEmpty())
        return ui::languageFor(kept.isEmpty() ? QLocale::system().uiLanguages()
                                              : QStringList{kept});
    const QString found = ui::languageFor({asked});
    return found == asked ? std::optional(found) : std::nullopt;
}

void nameApplication()
{
    QCoreApplication::setOrganizationName(QStringLiteral("foreshard"));
    QCoreApplication::setApplicationName(QStringLiteral("foreshard-console"));
    QCoreApplication::setApplicationVersion(QString::fromUtf8(programVersion()));
}

bool hasWord(int argc, char** argv, std::initializer_list<std::string_view> words)
{
    for (int i = 1; i < argc; ++i) {
        const std::string_view given = argv[i];
        for (const std::string_view word : words) {
            if (given.substr(0, given.find('=')) == word) return true;
        }
    }
    return false;
}

// Help, version, completion and pictures need no display; anything else says so instead of aborting
// in Qt. An exit code, or nothing to go on.
std::optional<int> withoutDisplay(int argc, char** argv)
{
    if (hasWord(argc, argv,
                {"--help", "-h", "--help-all", "--version", "-v", "--completion", "--manual"})) {
        const QCoreApplication application(argc, argv);
        nameApplication();
        QCommandLineParser parser;
        addOptions(parser);
        parser.process(application);
        return printAboutOptions(parser).value_or(0);
    }
    const bool display = qEnvironmentVariableIsSet("DISPLAY")
                         || qEnvironmentVariableIsSet("WAYLAND_DISPLAY")
                         || qEnvironmentVariableIsSet("QT_QPA_PLATFORM");
    if (display || hasWord(argc, argv, {"-platform"})) return std::nullopt;
    if (hasWord(argc, argv, {"--screenshot"})) {
        qputenv("QT_QPA_PLATFORM", "offscreen");
        return std::nullopt;
    }
    return fail(Error{Errc::kUnavailable,
                      "open a window: there is no display: start it in a desktop session, or use "
                      "`foreshard run` here"},
                1);
}

// What is wrong with the options; empty: nothing.
QString wrongOption(const QCommandLineParser& parser)
{
    if (!parser.positionalArguments().isEmpty())
        return QStringLiteral("unexpected '%1'").arg(parser.positionalArguments().constFirst());
    int clusters = 0;
    for (const char* name : {"demo", "open", "connect", "profile"})
        clusters += parser.isSet(QLatin1String(name)) ? 1 : 0;
    if (clusters > 1)
        return QStringLiteral("specify only one of --demo, --open, --connect and --profile");
    const QString profile = parser.value(QStringLiteral("profile"));
    if (parser.isSet(QStringLiteral("profile")) && !profileNamed(profile))
        return unknownProfile(profile);
    bool isNumber = false;
    const double after = parser.value(QStringLiteral("after")).toDouble(&isNumber);
    if (!isNumber || !(after >= 0 && after <= 86'400))
        return QStringLiteral("--after takes seconds, 0 to 86400");
    const QString size = parser.value(QStringLiteral("size"));
    const QRegularExpression form(QStringLiteral("^[1-9]\\d{1,4}x[1-9]\\d{1,4}$"));
    if (parser.isSet(QStringLiteral("size")) && !form.match(size).hasMatch())
        return QStringLiteral("--size takes WxH, e.g. 1280x800");
    return {};
}

int usage(const QString& what)
{
    std::fprintf(stderr, "foreshard-console: %s: see --help\n",
                 printable(what.toStdString()).c_str());
    return 2;
}

void adaptQt()
{
    ui::installWheelGuard();
    ui::installNamedLabels();
    ui::installScrollAreaAccessibility();
    // Qt paints large areas on this pool, whose threads may be waiting for a dead machine.
    constexpr int kWaitingThreads = 16;
    QThreadPool::globalInstance()->setMaxThreadCount(QThread::idealThreadCount() + kWaitingThreads);
}

// Saves the window and ends with 0, or 1 when the picture cannot be written.
void takePicture(QWidget& window, const QString& path)
{
    if (window.grab().save(path)) return QCoreApplication::exit(0);
    std::fprintf(stderr,
                 "foreshard-console: save the screenshot %s: the folder is missing or read-only, "
                 "or the extension is not an image format: choose another file\n",
                 qPrintable(path));
    QCoreApplication::exit(1);
}

// Returns the exit code when the window is closed.
int showWindow(ui::ClusterWindow& window, const QCommandLineParser& parser)
{
    const QStringList size = parser.value(QStringLiteral("size")).split(QLatin1Char('x'));
    if (size.size() == 2) window.resize(size[0].toInt(), size[1].toInt());
    window.show();
    if (parser.isSet(QStringLiteral("screenshot"))) {
        const double seconds = parser.value(QStringLiteral("after")).toDouble();
        const QString path = parser.value(QStringLiteral("screenshot"));
        QTimer::singleShot(static_cast<int>(seconds * 1000), &window,
                           [&window, path] { takePicture(window, path); });
    }
    QTimer signalWatch;
    QObject::connect(&signalWatch, &QTimer::timeout, &window, [&window] {
        if (stopAsked == 0) return;
        if (QWidget* dialog = QApplication::activeModalWidget())
            dialog->close();
        else
            window.closeUnasked();
    });
    signalWatch.start(100);
    return QApplication::exec();
}

}  // namespace

int main(int argc, char** argv)
{
    // A reader that has gone away and a file at the size limit are errors of that write.
    std::signal(SIGPIPE, SIG_IGN);
    std::signal(SIGXFSZ, SIG_IGN);
    installLastWords("foreshard-console");
    if (const std::optional<int> code = withoutDisplay(argc, argv)) return *code;
    QApplication application(argc, argv);
    // Qt has taken over the desktop's locale: files and JSON want a point in their numbers.
    std::setlocale(LC_NUMERIC, "C");
    nameApplication();
    QGuiApplication::setDesktopFileName(QStringLiteral("org.foreshard.Foreshard"));
    QCommandLineParser parser;
    addOptions(parser);
    if (!parser.parse(QCoreApplication::arguments())) return usage(parser.errorText());
    parser.process(application);
    if (const QString wrong = wrongOption(parser); !wrong.isEmpty()) return usage(wrong);
    // Ctrl-C in the terminal closes the window like its button does, and so does the terminal's
    // end.
    for (const int signal : {SIGINT, SIGTERM, SIGHUP})
        std::signal(signal, [](int) { stopAsked = 1; });
    ui::MainWindow::Options options;
    options.readOnly = parser.isSet(QStringLiteral("read-only"));
    options.startView = parser.value(QStringLiteral("view"));
    options.persist = !parser.isSet(QStringLiteral("screenshot"));
    const bool namesView = parser.isSet(QStringLiteral("view"));
    if (namesView && !ui::pageAndViewNames().contains(options.startView)) {
        return usage(QStringLiteral("unknown view '%1'").arg(options.startView));
    }
    const auto kind = parser.isSet(QStringLiteral("theme"))
                          ? themeNamed(parser.value(QStringLiteral("theme")))
                          : ui::ThemeKind::kSystem;
    if (!kind)
        return usage(
            QStringLiteral("unknown theme '%1'").arg(parser.value(QStringLiteral("theme"))));

    const auto language = languageOf(parser, options.persist);
    if (!language)
        return usage(
            QStringLiteral("unknown language '%1'").arg(parser.value(QStringLiteral("language"))));
    ui::speak(*language);

    adaptQt();
    const QString keys = parser.value(QStringLiteral("keys"));
    Console console({userJobOptions(keys.isEmpty() ? qEnvironmentVariable("FORESHARD_KEYS") : keys),
                     options, parser.isSet(QStringLiteral("theme")) ? kind : std::nullopt});
    if (const Status status = console.start(namedCluster(parser)); !status.ok())
        return fail(status.error(), status.error().code == Errc::kInvalid ? 2 : 1);
    const int code = showWindow(console.window(), parser);
    if (console.shutDown()) return code;
    std::fflush(nullptr);
    _exit(code);
}
