// foreshard-console: joins a window and engines, embedded or elsewhere.
#include "app/console/demo_backend.h"
#include "app/console/options.h"
#include "app/host/engine_host.h"
#include "app/host/program_paths.h"
#include "app/host/run_options.h"
#include "app/host/scenario_player.h"
#include "app/links/archive_link.h"
#include "app/links/console_insight.h"
#include "app/links/network_link.h"
#include "app/links/recording.h"
#include "app/links/stream_preview.h"
#include "app/links/stream_trial.h"
#include "engine/base/check.h"
#include "engine/directory/format_detection.h"
#include "engine/env/zmq/last_words.h"
#include "engine/model/endpoint_list.h"
#include "engine/model/plain_text.h"
#include "ui/bridge/console_settings.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/start/start_page.h"
#include "ui/theme/formatting.h"
#include "ui/theme/theme.h"
#include "ui/theme/translation.h"
#include "ui/window/cluster_window.h"
#include "ui/window/status_message_bar.h"
#include "ui/window/tour.h"

#include <QApplication>
#include <QCommandLineParser>
#include <QDir>
#include <QFileInfo>
#include <QLocale>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <QTimer>

#include <algorithm>
#include <clocale>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <initializer_list>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>

using namespace foreshard;

namespace {

volatile std::sig_atomic_t stopAsked = 0;

// By then the window has painted, and has loaded the libraries that it needs for that.
constexpr std::uint64_t kSnapshotsBeforeModel = 3;

int fail(const Error& error, int code)
{
    std::fprintf(stderr, "foreshard-console: %s\n", printable(error.message).c_str());
    return code;
}

// Of several with one name, the one that was used last.
std::optional<ui::SavedCluster> profileNamed(const QString& name)
{
    for (const ui::SavedCluster& cluster : ui::savedClusters())
        if (ui::titleOf(cluster) == name) return cluster;
    return std::nullopt;
}

QString unknownProfile(const QString& name)
{
    QStringList names;
    for (const ui::SavedCluster& cluster : ui::savedClusters())
        names << ui::titleOf(cluster);
    return QStringLiteral("no saved cluster is called '%1': %2")
        .arg(name, names.isEmpty() ? QStringLiteral("save one on the start page")
                                   : QStringLiteral("use one of ") + names.join(u", "));
}

// What the options name; nothing: somebody is to be asked.
std::optional<ui::SavedCluster> namedCluster(const QCommandLineParser& parser)
{
    const ui::ClusterMode mode = parser.isSet(QStringLiteral("read-only"))
                                     ? ui::ClusterMode::kReadOnly
                                     : ui::ClusterMode::kFree;
    if (parser.isSet(QStringLiteral("profile"))) {
        std::optional<ui::SavedCluster> saved =
            profileNamed(parser.value(QStringLiteral("profile")));
        if (saved && mode == ui::ClusterMode::kReadOnly) saved->mode = mode;
        return saved;
    }
    for (const auto& [option, kind] : {std::pair{QStringLiteral("open"), ui::ClusterKind::kOpen},
                                       {QStringLiteral("connect"), ui::ClusterKind::kConnect}}) {
        if (parser.isSet(option)) return ui::SavedCluster{kind, parser.value(option), {}, mode};
    }
    const bool demo = parser.isSet(QStringLiteral("demo"))
                      || parser.isSet(QStringLiteral("scenario"))
                      || parser.isSet(QStringLiteral("screenshot"));
    if (demo)
        return ui::SavedCluster{.where = parser.value(QStringLiteral("scenario")), .mode = mode};
    return std::nullopt;
}

Status openBackend(const ui::SavedCluster& cluster, const QString& keys, Backend& backend)
{
    const std::string where = cluster.where.toStdString();
    if (cluster.kind == ui::ClusterKind::kDemo) return startDemo(cluster.where, backend);
    if (cluster.kind == ui::ClusterKind::kConnect) {
        FS_TRY_STATUS(checkEndpointList("--connect", where));
        FS_TRY(backend.link, NetworkLink::remote(where, cluster.mode == ui::ClusterMode::kReadOnly,
                                                 keys.toStdString()));
        return {};
    }
    if (std::filesystem::is_regular_file(where)) {
        FS_TRY(backend.link, RecordingLink::open(where));
        return {};
    }
    backend.data = where;
    FS_TRY(backend.link, ArchiveLink::open(where));
    return {};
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

struct Showing {
    QApplication& application;
    const QCommandLineParser& parser;
    ui::MainWindow::Options options;
    ui::ThemeKind kind;
};

void savePictureLater(QWidget& window, const QCommandLineParser& parser)
{
    if (!parser.isSet(QStringLiteral("screenshot"))) return;
    const double seconds = parser.value(QStringLiteral("after")).toDouble();
    const QString path = parser.value(QStringLiteral("screenshot"));
    QTimer::singleShot(static_cast<int>(seconds * 1000), &window,
                       [&window, path] { takePicture(window, path); });
}

// Once, to whom it is new.
void offerTour(ui::MainWindow& view)
{
    QSettings kept = ui::consoleSettings();
    const QString seen = QStringLiteral("tour/seen");
    if (kept.value(seen).toBool()) return;
    kept.setValue(seen, true);
    view.tour().begin();
}

void buildBridge(Backend& backend, ui::ClusterKind kind)
{
    backend.bridge = std::make_unique<ui::EngineBridge>(*backend.link);
    ui::EngineBridge* bridge = backend.bridge.get();
    bridge->insight() = consoleInsight(backend.data);
    if (kind != ui::ClusterKind::kConnect) return;
    // An engine elsewhere may turn out to have its files here.
    QObject::connect(bridge, &ui::EngineBridge::figuresChanged, bridge, [&backend] {
        const std::string here = backend.link->directoryHere();
        if (here == backend.data) return;
        backend.data = here;
        backend.bridge->insight() = consoleInsight(here);
    });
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

// False: its model still runs, and the program can only end with _exit. All else is closed.
bool closeBackend(Backend& backend)
{
    backend.bridge.reset();
    backend.link.reset();
    backend.scenario.reset();
    const bool closed = !backend.engine || backend.engine->close();
    backend.folder.reset();
    return closed;
}

// The window, and what stands behind each of its clusters.
class Console {
public:
    explicit Console(Showing showing);
    // Until the window is closed; the exit code. Without a cluster those of the last time come
    // back, or somebody is asked for one.
    int run(const std::optional<ui::SavedCluster>& named);

private:
    Status open(ui::SavedCluster cluster);
    // False: none is there any more.
    bool reopen();
    // Until one is open; false: somebody has closed the page.
    bool ask(QWidget* parent);
    void watchLive(ui::MainWindow& files, const QString& endpoint);
    void watch();
    int show();

    Showing showing_;
    ui::Theme theme_;
    std::list<Backend> backends_;
    std::unique_ptr<ui::ClusterWindow> window_;
    QTimer timer_;
};

Console::Console(Showing showing) : showing_(std::move(showing))
{
    const QString kept = ui::consoleSettings().value(QStringLiteral("window/theme")).toString();
    const bool own =
        showing_.options.persist && showing_.kind == ui::ThemeKind::kSystem && !kept.isEmpty();
    theme_.apply(showing_.application, own ? ui::themeKindFromName(kept) : showing_.kind);
    window_ = std::make_unique<ui::ClusterWindow>(theme_);
    QObject::connect(window_.get(), &ui::ClusterWindow::removed, window_.get(),
                     [this](const ui::EngineBridge* bridge) {
                         const auto gone = std::ranges::find_if(
                             backends_,
                             [bridge](const Backend& one) { return one.bridge.get() == bridge; });
                         if (closeBackend(*gone)) backends_.erase(gone);
                     });
    QObject::connect(&timer_, &QTimer::timeout, window_.get(), [this] { watch(); });
    timer_.start(100);
}

Status Console::open(ui::SavedCluster cluster)
{
    cluster = ui::asRemembered(cluster);
    if (window_->showCluster(cluster)) return {};
    if (window_->full())
        return Error{Errc::kBusy,
                     "open another cluster: the limit of open clusters is reached: close one"};
    Backend opened;
    const QString keys = showing_.parser.value(QStringLiteral("keys"));
    FS_TRY_STATUS(openBackend(
        cluster, keys.isEmpty() ? qEnvironmentVariable("FORESHARD_KEYS") : keys, opened));
    Backend& backend = backends_.emplace_back(std::move(opened));
    buildBridge(backend, cluster.kind);
    ui::MainWindow::Options options = showing_.options;
    options.cluster = cluster;
    ui::MainWindow& view = window_->add(*backend.bridge, options);
    // To look only this once changes nothing of what was saved.
    if (options.persist) ui::saveCluster(ui::asRemembered({cluster.kind, cluster.where}));
    if (options.persist && cluster.kind == ui::ClusterKind::kDemo) offerTour(view);
    QObject::connect(&view, &ui::MainWindow::startRequested, &view, [this] { ask(window_.get()); });
    QObject::connect(&view, &ui::MainWindow::connectRequested, &view,
                     [this, &view](const QString& endpoint) { watchLive(view, endpoint); });
    return {};
}

bool Console::reopen()
{
    QString problem;
    for (const ui::SavedCluster& cluster : ui::clustersLeftOpen())
        if (const Status status = open(cluster); !status.ok())
            problem = ui::engineText(status.error().message);
    if (backends_.empty()) return false;
    if (!problem.isEmpty()) window_->current().messages().showError(problem, problem);
    return true;
}

bool Console::ask(QWidget* parent)
{
    for (QString problem;;) {
        ui::StartPage page(theme_, previewStream, parent);
        page.showProblem(problem);
        if (page.exec() != QDialog::Accepted || !page.chosen()) return false;
        const Status status = open(*page.chosen());
        if (status.ok() && showing_.options.persist)
            ui::saveCluster(ui::asRemembered(*page.chosen()));
        if (status.ok()) return true;
        problem = ui::engineText(status.error().message);
    }
}

// The one who only looks at files goes on only looking.
void Console::watchLive(ui::MainWindow& files, const QString& endpoint)
{
    const Status status =
        open({ui::ClusterKind::kConnect, endpoint, {}, ui::ClusterMode::kReadOnly});
    if (status.ok()) return window_->remove(files);
    const QString problem = ui::engineText(status.error().message);
    files.messages().showError(problem, problem);
}

void Console::watch()
{
    if (stopAsked != 0) {
        if (QWidget* dialog = QApplication::activeModalWidget())
            dialog->close();
        else
            window_->closeUnasked();
        return;
    }
    for (Backend& backend : backends_) {
        const bool seen =
            backend.bridge && backend.bridge->snapshotsSeen() >= kSnapshotsBeforeModel;
        if (!seen || !std::exchange(backend.modelWaits, false)) continue;
        // Only one that is asked elsewhere can be refused.
        const Status started = backend.engine->startPredictor();
        FS_CHECK(started.ok());
    }
}

int Console::show()
{
    const QCommandLineParser& parser = showing_.parser;
    // The window brings back the theme it was closed with; what was asked for now wins.
    if (parser.isSet(QStringLiteral("theme")) && theme_.kind() != showing_.kind)
        theme_.apply(showing_.application, showing_.kind);
    const QStringList size = parser.value(QStringLiteral("size")).split(QLatin1Char('x'));
    if (size.size() == 2) window_->resize(size[0].toInt(), size[1].toInt());
    window_->show();
    savePictureLater(*window_, parser);
    return QApplication::exec();
}

int Console::run(const std::optional<ui::SavedCluster>& named)
{
    // Who has named it on the command line is told there.
    if (const Status status = named ? open(*named) : Status{}; !status.ok())
        return fail(status.error(), status.error().code == Errc::kInvalid ? 2 : 1);
    // Closing the page is not the end: a window follows.
    QGuiApplication::setQuitOnLastWindowClosed(false);
    if (!named && !reopen() && !ask(nullptr)) return 0;
    QGuiApplication::setQuitOnLastWindowClosed(true);
    const int code = show();
    if (showing_.options.persist) ui::noteLeftOpen(window_->clusters());
    window_.reset();
    bool closed = true;
    for (Backend& backend : backends_)
        closed = closeBackend(backend) && closed;
    if (closed) return code;
    std::fflush(nullptr);
    _exit(code);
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

    return Console({application, parser, options, *kind}).run(namedCluster(parser));
}
